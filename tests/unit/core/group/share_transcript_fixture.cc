// The part of group transcripts about share groups (KIP-932).
//
//   share A join     [topics=t]        share A beat [epoch=current]        share A leave
//   share-offsets t  [to=5]            moves the start offset of partition 0; without `to`, deletes t's
//   share-state      [fails]           the share coordinators answer what they were asked
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "tests/unit/core/group/transcript_fixture.h"

namespace kafka::test {

void GroupTranscript::share(const Command& command) {
  const std::string& who = command.words.at(0);
  const std::string& what = command.words.at(1);
  ShareGroupHeartbeatRequest request{"g", who, what == "leave" ? leaving_epoch : joining_epoch};
  if (what == "join") {
    request.subscribed_topic_names = {command.option("topics", "t")};
  } else if (what == "beat") {
    request.member_epoch = static_cast<int32_t>(command.number("epoch", clients_[who].generation));
  }
  drive(coordinator_->share_heartbeat(request, {who, "/h"}, ask(who, 1), now_ms_));
}

void GroupTranscript::share_offsets(const Command& command) {
  const std::string& topic = command.words.at(0);
  drive(command.options.contains("to")
            ? coordinator_->alter_share_offsets({"g", {{topic, {{0, command.number("to", 0)}}}}},
                                                {}, ask("admin", 0), now_ms_)
            : coordinator_->delete_share_offsets({"g", {{topic}}}, ask("admin", 0), now_ms_));
}

void GroupTranscript::share_state(const Command& command) {
  for (const auto& change : coordinator_->take_share_changes()) {
    PartitionSet partitions;
    std::string from;
    for (auto& [id, item] : change->items) {
      partitions[id.topic_id].insert(id.partition);
      from = item.start_offset == no_offset ? "" : fmt::format(" at {}", item.start_offset);
      item.error = command.words.empty() ? ErrorCode::None : ErrorCode::CoordinatorNotAvailable;
    }
    say(fmt::format("share coordinator <- {} {}{} in state epoch {}",
                    change->deletes ? "delete" : "initialize", text_of(partitions), from,
                    change->state_epoch));
    drive(coordinator_->share_change_over(*change, now_ms_));
  }
}

bool GroupTranscript::show_share_response(const std::string& who, const GroupResponse& response) {
  int16_t error = 0;
  std::string text = "done";
  if (const auto* beat = std::get_if<ShareGroupHeartbeatResponse>(&response)) {
    error = beat->error_code;
    clients_[who].generation = error == 0 ? beat->member_epoch : clients_[who].generation;
    text = fmt::format("epoch {}", beat->member_epoch);
    if (beat->assignment) {
      text += ", fetch " + text_of(to_partition_set(beat->assignment->topic_partitions));
    }
  } else if (const auto* moved = std::get_if<AlterShareGroupOffsetsResponse>(&response)) {
    error =
        moved->responses.empty() ? moved->error_code : moved->responses[0].partitions[0].error_code;
  } else if (const auto* deleted = std::get_if<DeleteShareGroupOffsetsResponse>(&response)) {
    error = deleted->responses.empty() ? deleted->error_code : deleted->responses[0].error_code;
  } else {
    return false;
  }
  say(fmt::format("{} <- {}", who, error != 0 ? name(ErrorCode{error}) : std::string_view(text)));
  return true;
}

std::string GroupTranscript::text_of(const ShareEpochRecord& record) const {
  return record.value ? fmt::format("epoch {}", record.value->epoch) : "removed";
}

std::string GroupTranscript::text_of(const ShareMemberRecord& record) const {
  return record.value ? fmt::format("{} subscribes to {}", record.key.member_id,
                                    fmt::join(record.value->subscribed_topic_names, " "))
                      : record.key.member_id + " removed";
}

std::string GroupTranscript::text_of(const ShareTargetEpochRecord& record) const {
  return "assignment epoch " +
         (record.value ? std::to_string(record.value->assignment_epoch) : "removed");
}

std::string GroupTranscript::text_of(const ShareTargetRecord& record) const {
  return "target of " + record.key.member_id +
         (record.value ? " is " + text_of(to_partition_set(record.value->topic_partitions))
                       : " removed");
}

std::string GroupTranscript::text_of(const ShareAssignmentRecord& record) const {
  return record.value ? fmt::format("{} at epoch {} has {}", record.key.member_id,
                                    record.value->member_epoch,
                                    text_of(to_partition_set(record.value->assigned_partitions)))
                      : "assignment of " + record.key.member_id + " removed";
}

std::string GroupTranscript::text_of(const SharePartitionsRecord& record) const {
  if (!record.value) {
    return "state removed";
  }
  const auto stateful = StatefulPartitions::of(*record.value);
  std::string text = "has state for " + text_of(stateful.initialized);
  if (!stateful.initializing.empty()) {
    text += ", initializes " + text_of(stateful.initializing);
  }
  for (const auto& topic : record.value->deleting_topics) {
    text += ", deletes " + topic.topic_name;
  }
  return text;
}

}  // namespace kafka::test
