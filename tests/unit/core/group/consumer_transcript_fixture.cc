// The part of group transcripts that speaks the consumer protocol (KIP-848).
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <sstream>

#include "broker/base/check.h"
#include "tests/unit/core/group/transcript_fixture.h"

namespace kafka::test {

namespace {

std::vector<std::string> items(const std::string& text) {
  std::vector<std::string> parts;
  std::istringstream in(text);
  for (std::string part; std::getline(in, part, ',');) {
    parts.push_back(part);
  }
  return parts;
}

std::optional<std::string> if_said(const std::string& text) {
  return text.empty() ? std::nullopt : std::optional(text);
}

PartitionSet without_epochs(const OwnedPartitions& owned) {
  PartitionSet set;
  for (const auto& [topic, partitions] : owned) {
    for (const auto& [partition, epoch] : partitions) {
      set[topic].insert(partition);
    }
  }
  return set;
}

}  // namespace

// ---- requests

void GroupTranscript::make_topic(const Command& command) {
  grow_topic(image_, command.words.at(0), command.number("partitions", 1),
             static_cast<uint64_t>(command.number("life", 0)));
  coordinator_->topics_changed();
}

void GroupTranscript::consume(const Command& command) {
  const std::string& who = command.words.at(0);
  Client& client = clients_[who];
  if (client.member_id.empty() || command.option("id", "known") == "new") {
    note_member_id(who, who + std::string(static_cast<size_t>(ids_given_[who]), '\''));
  }
  client.instance_id = command.option("instance", client.instance_id);
  client.generation = joining_epoch;
  client.owned.clear();
  ConsumerGroupHeartbeatRequest request;
  request.group_id = group_of(command);
  request.rebalance_timeout_ms = static_cast<int32_t>(command.number("rebalance", 60'000));
  request.rack_id = if_said(command.option("rack", ""));
  request.server_assignor = if_said(command.option("assignor", ""));
  request.subscribed_topic_regex = if_said(command.option("pattern", ""));
  request.subscribed_topic_names =
      items(command.option("topics", request.subscribed_topic_regex ? "" : "t"));
  request.topic_partitions.emplace();
  send_heartbeat(who, std::move(request));
}

void GroupTranscript::beat(const Command& command) {
  const std::string& who = command.words.at(0);
  Client& client = clients_[who];
  client.generation = static_cast<int32_t>(command.number("epoch", client.generation));
  ConsumerGroupHeartbeatRequest request;
  request.group_id = group_of(command);
  if (command.options.contains("topics")) {
    request.subscribed_topic_names = items(command.option("topics", ""));
  }
  if (command.options.contains("pattern")) {
    request.subscribed_topic_regex = command.option("pattern", "");
  }
  if (const std::string owns = command.option("owns", "told"); owns != "told") {
    client.owned.clear();
    for (const std::string& item : owns == "-" ? std::vector<std::string>() : items(owns)) {
      const size_t dash = item.rfind('-');
      client.owned[image_.topic(item.substr(0, dash))->id].insert(std::stoi(item.substr(dash + 1)));
    }
  }
  fill_with(request.topic_partitions.emplace(), client.owned);
  if (command.words.size() > 1) {
    request.rebalance_timeout_ms = 60'000;
    request.subscribed_topic_names = items(command.option("topics", "t"));
  }
  send_heartbeat(who, std::move(request));
}

void GroupTranscript::quit(const Command& command) {
  const std::string& who = command.words.at(0);
  clients_[who].generation = command.words.size() > 1 ? static_leaving_epoch : leaving_epoch;
  ConsumerGroupHeartbeatRequest request;
  request.group_id = group_of(command);
  send_heartbeat(who, std::move(request));
}

void GroupTranscript::send_heartbeat(const std::string& who,
                                     ConsumerGroupHeartbeatRequest request) {
  const Client& client = clients_[who];
  request.member_id = client.member_id;
  request.member_epoch = client.generation;
  request.instance_id = if_said(client.instance_id);
  drive(coordinator_->consumer_heartbeat(std::move(request), {who, "/127.0.0.1"}, ask(who, 1),
                                         now_ms_));
}

void GroupTranscript::describe_consumers(const Command& command) {
  const auto group =
      coordinator_->describe_as<ConsumerGroup>(command.words.empty() ? "g" : command.words.front());
  if (group.error_code != 0) {
    return say(
        fmt::format("{}: {}", group.group_id, name(static_cast<ErrorCode>(group.error_code))));
  }
  say(fmt::format("{}: {}, epoch {}, assignment epoch {}, {}", group.group_id, group.group_state,
                  group.group_epoch, group.assignment_epoch, group.assignor_name));
  for (const auto& member : group.members) {
    const auto owned = to_partition_set(member.assignment.topic_partitions);
    const auto target = to_partition_set(member.target_assignment.topic_partitions);
    say(fmt::format("  {} at epoch {} owns {}{}{}", letter_of(member.member_id),
                    member.member_epoch, text_of(owned),
                    owned == target ? "" : ", shall own " + text_of(target),
                    member.member_type == 0 ? ", classic" : ""));
  }
}

// ---- what is shown

std::string GroupTranscript::text_of(const PartitionSet& partitions) const {
  std::vector<std::string> names;
  for (const auto& [topic, numbers] : partitions) {
    for (const int32_t number : numbers) {
      const TopicImage* known = image_.topic(topic);
      names.push_back(fmt::format("{}-{}", known == nullptr ? "?" : known->name, number));
    }
  }
  return names.empty() ? "nothing" : fmt::format("{}", fmt::join(names, " "));
}

std::string GroupTranscript::text_of(const std::vector<std::string>& topics,
                                     const std::string& pattern) const {
  return fmt::format("{}", fmt::join(topics, " ")) + (pattern.empty() ? "" : "/" + pattern + "/");
}

void GroupTranscript::show(const std::string& who, const ConsumerGroupHeartbeatResponse& response) {
  if (response.error_code != 0) {
    return say(fmt::format("{} <- {}", who, name(static_cast<ErrorCode>(response.error_code))));
  }
  Client& client = clients_[who];
  client.generation = response.member_epoch;
  std::string line = fmt::format("{} <- epoch {}", who, response.member_epoch);
  if (response.assignment) {
    client.owned = to_partition_set(response.assignment->topic_partitions);
    line += ", read " + text_of(client.owned);
  }
  say(line);
}

std::string GroupTranscript::text_of(const GroupEpochRecord& record) const {
  return record.value ? fmt::format("epoch {}", record.value->epoch) : "removed";
}

std::string GroupTranscript::text_of(const PartitionMetadataRecord&) const {
  return "partition metadata removed";
}

std::string GroupTranscript::text_of(const MemberRecord& record) const {
  const std::string who = letter_of(record.key.member_id);
  return record.value ? fmt::format("{} subscribes to {}", who,
                                    text_of(record.value->subscribed_topic_names,
                                            record.value->subscribed_topic_regex.value_or("")))
                      : who + " removed";
}

std::string GroupTranscript::text_of(const TargetEpochRecord& record) const {
  return record.value ? fmt::format("assignment epoch {}", record.value->assignment_epoch)
                      : "assignment epoch removed";
}

std::string GroupTranscript::text_of(const TargetAssignmentRecord& record) const {
  const std::string who = letter_of(record.key.member_id);
  return record.value ? fmt::format("{} shall own {}", who,
                                    text_of(to_partition_set(record.value->topic_partitions)))
                      : "target of " + who + " removed";
}

std::string GroupTranscript::text_of(const CurrentAssignmentRecord& record) const {
  const std::string who = letter_of(record.key.member_id);
  if (!record.value) {
    return "assignment of " + who + " removed";
  }
  ConsumerMember member(record.key.member_id);
  member.set_assignment(*record.value);
  std::string line = fmt::format("{} at epoch {} owns {}", who, member.epoch,
                                 text_of(without_epochs(member.assigned)));
  if (!member.revoking.empty()) {
    line += ", gives up " + text_of(without_epochs(member.revoking));
  }
  return line + (member.state == MemberState::UnreleasedPartitions ? ", waits for the rest" : "");
}

std::string GroupTranscript::text_of(const PatternRecord& record) const {
  const std::string pattern = "/" + record.key.regular_expression + "/";
  return record.value ? fmt::format("{} is {}", pattern, fmt::join(record.value->topics, " "))
                      : pattern + " removed";
}

}  // namespace kafka::test
