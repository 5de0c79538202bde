// The part of group transcripts that speaks the streams protocol (KIP-1071). The application is the word
// count of streams_model.h. Task 1_0 is partition 0 of subtopology 1; (1_0) is its standby.
//
//   stream A join    [process=A endpoint= source=t topology=0]     topology: its epoch
//                    [instance= state=0_0:5,1_0:9]                 state: its task offsets
//   stream A beat    [epoch=current] [silent] [shutdown]           silent: it does not report its tasks
//                    [idle]                                        it reports no active task
//                    [tag= v=1]                                    tag: the key of its client tag
//   stream A leave   [shutdown] [back]                             back: a static member will return
//   threads                 describes the group's members
//   refuse-topic words      the controller does not create it
//   group-config streams.num.standby.replicas=1
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <ranges>

#include "broker/base/text.h"
#include "tests/unit/core/group/transcript_fixture.h"

namespace kafka::test {

namespace {

std::string task_names(const auto& tasks) {
  std::vector<std::string> names;
  for (const StreamsTask& task : tasks) {
    const std::string name = fmt::format("{}_{}", task.subtopology, task.partition);
    names.push_back(task.role == TaskRole::Active ? name : "(" + name + ")");
  }
  return names.empty() ? "nothing" : fmt::format("{}", fmt::join(names, " "));
}

std::string endpoint_text(const StreamsGroupHeartbeatResponse::EndpointToPartitions& endpoint) {
  std::string text;
  for (const auto& [topic, numbers] : endpoint.active_partitions) {
    text += fmt::format(" {}-{}", topic, fmt::join(numbers, ","));
  }
  for (const auto& [topic, numbers] : endpoint.standby_partitions) {
    text += fmt::format(" ({}-{})", topic, fmt::join(numbers, ","));
  }
  return endpoint.user_endpoint.host + " has" + (text.empty() ? " nothing" : text);
}

}  // namespace

void GroupTranscript::stream(const Command& command) {
  const std::string& who = command.words.at(0);
  const auto says = [&](std::string_view word) {
    return std::ranges::count(command.words, word) > 0;
  };
  if (says("join")) {
    threads_[who] = {who, command.option("process", who)};
    if (command.options.contains("instance")) {
      threads_[who].instance_id = command.option("instance", "");
    }
    note_member_id(who, who);
  }
  StreamsGroupHeartbeatRequest request = threads_.at(who).heartbeat();
  request.member_epoch = says("leave")
                             ? (says("back") ? static_leaving_epoch : leaving_epoch)
                             : static_cast<int32_t>(command.number("epoch", request.member_epoch));
  request.shutdown_application = says("shutdown");
  if (says("join")) {
    request.topology->epoch = static_cast<int32_t>(command.number("topology", 0));
    request.topology->subtopologies[0].source_topics = {command.option("source", "t")};
  }
  if (says("silent")) {
    request.active_tasks = request.standby_tasks = request.warmup_tasks = std::nullopt;
  }
  if (says("idle")) {
    request.active_tasks.emplace();
  }
  if (command.options.contains("endpoint")) {
    request.user_endpoint = {command.option("endpoint", ""), 80};
  }
  if (command.options.contains("state")) {
    request.task_offsets.emplace();
    for (const std::string& item : split_at(',', command.option("state", ""))) {
      request.task_offsets->push_back(
          {item.substr(0, 1), std::stoi(item.substr(2)), std::stoll(split_at(':', item).at(1))});
    }
  }
  if (command.options.contains("tag")) {
    request.client_tags.emplace().push_back({command.option("tag", ""), "1"});
  }
  const auto version = static_cast<int16_t>(command.number("v", 1));
  drive(coordinator_->streams_heartbeat(request, {who, "/h"}, ask(who, version), now_ms_));
}

void GroupTranscript::describe_threads(const Command& /*command*/) {
  const auto group = coordinator_->describe_as<StreamsGroup>("g");
  for (const auto& member : group.members) {
    const auto& [active, standby, warmup] = member.assignment;
    std::string line =
        member.member_id + " has " + task_names(to_task_set(active, standby, warmup));
    for (const auto& [subtopology, partition, offset] : member.task_offsets) {
      line += fmt::format(", {}_{} at {}", subtopology, partition, offset);
    }
    say(line);
  }
}

void GroupTranscript::refuse_topic(const Command& command) {
  coordinator_->topic_creation_failed("g", command.words.at(0), "too few brokers", now_ms_);
}

void GroupTranscript::set_group_config(const Command& command) {
  for (const auto& [name, value] : command.options) {
    const ConfigRecord record{static_cast<int8_t>(ConfigResourceType::Group), "g", name, value};
    CHECK(image_.apply(record).has_value(), "{} cannot be set", name);
  }
}

void GroupTranscript::show(const std::string& who, const StreamsGroupHeartbeatResponse& response) {
  if (response.error_code != 0) {
    return say(fmt::format("{} <- {}", who, name(static_cast<ErrorCode>(response.error_code))));
  }
  StreamThread& thread = threads_.at(who);
  thread.hear(response);
  clients_[who].generation = thread.epoch;
  say(fmt::format("{} <- epoch {}{}", who, thread.epoch,
                  response.active_tasks ? ", run " + task_names(thread.tasks) : ""));
  for (const auto& status : *response.status) {
    say("     " + status.status_detail);
  }
  if (response.partitions_by_user_endpoint) {
    for (const auto& endpoint : *response.partitions_by_user_endpoint) {
      say("     " + endpoint_text(endpoint));
    }
  }
}

std::string GroupTranscript::text_of(const StreamsEpochRecord& record) const {
  return record.value ? fmt::format("epoch {}{}", record.value->epoch,
                                    record.value->validated_topology_epoch < 0 ? ", not ready" : "")
                      : "removed";
}

std::string GroupTranscript::text_of(const TopologyRecord& record) const {
  return record.value ? fmt::format("topology {}", record.value->epoch) : "topology removed";
}

std::string GroupTranscript::text_of(const StreamsMemberRecord& record) const {
  return record.key.member_id +
         (record.value ? " is in process " + record.value->process_id : " removed");
}

std::string GroupTranscript::text_of(const StreamsTargetEpochRecord& record) const {
  return "assignment epoch " +
         (record.value ? std::to_string(record.value->assignment_epoch) : "removed");
}

std::string GroupTranscript::text_of(const TargetTasksRecord& record) const {
  if (!record.value) {
    return "target of " + record.key.member_id + " removed";
  }
  const auto& [active, standby, warmup] = *record.value;
  return record.key.member_id + " shall run " + task_names(to_task_set(active, standby, warmup));
}

std::string GroupTranscript::text_of(const CurrentTasksRecord& record) const {
  if (!record.value) {
    return "tasks of " + record.key.member_id + " removed";
  }
  StreamsMember member{record.key.member_id};
  member.set_assignment(*record.value);
  return fmt::format(
      "{} at epoch {} runs {}{}{}", member.id, member.epoch,
      task_names(member.assigned | std::views::keys),
      member.revoking.empty() ? "" : ", closes " + task_names(member.revoking | std::views::keys),
      member.state == StreamsMember::State::UnreleasedTasks ? ", waits for the rest" : "");
}

}  // namespace kafka::test
