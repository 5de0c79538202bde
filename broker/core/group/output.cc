#include "broker/core/group/output.h"

#include <utility>

namespace kafka {

namespace {

void fit(JoinGroupResponse& response, int16_t version) {
  if (version < 7 && !response.protocol_name) {  // may be null from v7 on
    response.protocol_name = "";
  }
}

// Java's poll() throws at COORDINATOR_LOAD_IN_PROGRESS in this response (KAFKA-21468).
void fit(SyncGroupResponse& response, int16_t /*version*/) {
  if (response.error_code == static_cast<int16_t>(ErrorCode::CoordinatorLoadInProgress)) {
    response.error_code = static_cast<int16_t>(ErrorCode::RebalanceInProgress);
  }
}

// Before v3 one member left at a time, and its error was the whole answer.
void fit(LeaveGroupResponse& response, int16_t version) {
  if (version >= 3) {
    return;
  }
  if (response.error_code == 0 && !response.members.empty()) {
    response.error_code = response.members.front().error_code;
  }
  response.members.clear();
}

void fit(auto& /*says the same in all versions*/, int16_t /*version*/) {}

// Commits in transactions are decided like others, and have an API of their own.
TxnOffsetCommitResponse of_transaction(const OffsetCommitResponse& response, int16_t version) {
  TxnOffsetCommitResponse result;
  for (const auto& topic : response.topics) {
    auto& answered = result.topics.emplace_back();
    answered.name = topic.name;
    answered.topic_id = topic.topic_id;
    for (const auto& partition : topic.partitions) {
      auto error = static_cast<ErrorCode>(partition.error_code);
      if (version < 2 && error == ErrorCode::CoordinatorLoadInProgress) {
        error = ErrorCode::CoordinatorNotAvailable;  // the other one crashes clients before 2.0
      }
      answered.partitions.push_back({partition.partition_index, static_cast<int16_t>(error)});
    }
  }
  return result;
}

}  // namespace

void GroupOutput::reply(GroupReply reply) {
  const auto* committed = std::get_if<OffsetCommitResponse>(&reply.response);
  if (committed != nullptr && reply.to.api_key == static_cast<int16_t>(ApiKey::TxnOffsetCommit)) {
    reply.response = of_transaction(*committed, reply.to.api_version);
  }
  std::visit([&](auto& response) { fit(response, reply.to.api_version); }, reply.response);
  replies.push_back(std::move(reply));
}

void GroupOutput::reply(std::vector<GroupReply> several) {
  for (GroupReply& each : several) {
    reply(std::move(each));
  }
}

}  // namespace kafka
