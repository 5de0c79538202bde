#include "tests/sim/share_member.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/core/share/sessions.h"
#include "protocol/api/10_find_coordinator.h"
#include "protocol/api/79_share_acknowledge.h"
#include "tests/sim/plan.h"

namespace kafka::sim {

SimShareMember::SimShareMember(World& world, Wire& wire, Machine machine, int number,
                               std::string topic, const std::vector<int32_t>& brokers,
                               Checker& checker, ShareHistory& history)
    : SimClient(world, wire, machine, fmt::format("share member {}", number), brokers),
      topic_name_(std::move(topic)),
      checker_(checker),
      history_(history),
      commits_(number % 2 == 1) {
  for (const int32_t broker : brokers) {
    sessions_.try_emplace(broker);
  }
}

void SimShareMember::start() {
  after(0, [this] {
    find_coordinator();
    for (const auto& [broker, session] : sessions_) {
      fetch(broker);
    }
  });
}

// ---- membership

void SimShareMember::find_coordinator() {
  FindCoordinatorRequest request;
  request.coordinator_keys = {share_group_id};
  ask<FindCoordinatorRequest, FindCoordinatorResponse>(
      some_broker(), request,
      [this](const Result<FindCoordinatorResponse>& answer) {
        if (answer && answer->coordinators.at(0).error_code == 0) {
          return heartbeat(answer->coordinators[0].node_id);
        }
        after(3 * retry_ms, [this] { find_coordinator(); });
      },
      "find");
}

void SimShareMember::heartbeat(int32_t coordinator) {
  refresh();
  const bool leaves = restless_ && world_.one_in(25);
  const SessionHistory::Heartbeat sent{fmt::format("{} life {}", name_, lives_), coordinator,
                                       world_.now_us()};
  if (leaves) {
    checker_.sessions().leaves(sent.member);
    ++lives_;
  }
  const ShareGroupHeartbeatRequest request{
      share_group_id, sent.member, leaves ? -1 : epoch_, {}, std::vector{topic_name_}};
  ask<ShareGroupHeartbeatRequest, ShareGroupHeartbeatResponse>(
      coordinator, request, [=, this](const Result<ShareGroupHeartbeatResponse>& answer) {
        const ErrorCode error = answer ? ErrorCode{answer->error_code} : answer.error().code;
        checker_.sessions().answered(sent, error);
        if (leaves || error == ErrorCode::FencedMemberEpoch ||
            error == ErrorCode::UnknownMemberId || error == ErrorCode::GroupIdNotFound) {
          epoch_ = 0;
          assigned_.clear();
        } else if (error == ErrorCode::None) {
          checker_.sessions().renewed(sent);
          epoch_ = answer->member_epoch;
          assigned_.clear();
          for (const auto& of_topic : answer->assignment.value().topic_partitions) {
            assigned_.insert(of_topic.partitions.begin(), of_topic.partitions.end());
          }
          return after(1'000, [=, this] { heartbeat(coordinator); });
        } else if (!is_retriable(error)) {
          unexpected_error("ShareGroupHeartbeat", error);
        }
        after(3 * retry_ms, [this] { find_coordinator(); });
      });
}

// ---- records

int32_t SimShareMember::epoch_if_leader(int32_t broker, int32_t partition) const {
  const TopicIdPartition id{topic(topic_name_)->id, partition};
  return checker_.last_leader_of(id) == broker ? checker_.last_epoch_of(id) : -1;
}

// The request only raises the session's epoch. The next fetch carries the acknowledgements.
void SimShareMember::commit_and_fetch(int32_t broker) {
  const Session& session = sessions_.at(broker);
  if (!commits_ || session.epoch == opening_share_epoch) {
    return fetch(broker);
  }
  const ShareAcknowledgeRequest request{
      .group_id = share_group_id,
      .member_id = fmt::format("{} session {}", name_, session.id),
      .share_session_epoch = session.epoch};
  ask<ShareAcknowledgeRequest, ShareAcknowledgeResponse>(
      broker, request,
      [=, this](const Result<ShareAcknowledgeResponse>& answer) {
        if (error_of(answer) != ErrorCode::None) {
          return on_fetched(broker, fail(error_of(answer)));
        }
        sessions_.at(broker).epoch += 1;
        fetch(broker);
      },
      "share");
}

void SimShareMember::fetch(int32_t broker) {
  Session& session = sessions_.at(broker);
  std::set<int32_t> wanted = assigned_;
  std::erase_if(wanted, [&](int32_t index) {
    const PartitionView* view = partition(topic_name_, index);
    return view == nullptr || view->leader != broker;
  });
  if (session.epoch == opening_share_epoch) {
    if (wanted.empty()) {
      return after(3 * retry_ms, [=, this] { fetch(broker); });
    }
    session.id = history_.new_session();
    session.turns = {};
  } else if (wanted.empty()) {
    session.epoch = closing_share_epoch;
  } else if (restless_ && world_.one_in(30)) {
    session.epoch = closing_share_epoch;
    session.held.clear();
  }
  session.asked_us = world_.now_us();
  for (const int32_t index : wanted) {
    session.leader_epochs[index] = epoch_if_leader(broker, index);
  }
  ask<ShareFetchRequest, ShareFetchResponse>(
      broker, request_for(session, std::move(wanted)),
      [=, this](const Result<ShareFetchResponse>& answer) { on_fetched(broker, answer); }, "share");
}

// Each session has a member id of its own: a late request of an earlier one cannot touch its records.
ShareFetchRequest SimShareMember::request_for(Session& session, std::set<int32_t> wanted) {
  ShareFetchRequest request{
      .group_id = share_group_id,
      .member_id = fmt::format("{} session {}", name_, session.id),
      .share_session_epoch = session.epoch,
      .max_wait_ms = 500,
      .max_records = static_cast<int32_t>(restless_ ? world_.between(1, commits_ ? 3 : 80) : 2'000),
      .batch_size = 20,
      .share_acquire_mode = world_.one_in(2)};
  std::map<int32_t, std::vector<Acknowledgement>> named;
  for (const auto& [delivery, type] : session.held) {
    history_.acknowledging(delivery, type);
    auto& ranges = named[delivery.partition];
    if (ranges.empty() || ranges.back().last_offset + 1 != delivery.offset) {
      ranges.push_back({delivery.offset});
    }
    ranges.back().last_offset = delivery.offset;
    ranges.back().acknowledge_types.push_back(static_cast<int8_t>(type));
  }
  request.topics = {{topic(topic_name_)->id}};
  request.forgotten_topics_data = {{topic(topic_name_)->id}};
  session.partitions.insert(wanted.begin(), wanted.end());
  for (const int32_t index : std::exchange(session.partitions, wanted)) {
    request.topics[0].partitions.push_back({index, 0, std::move(named[index])});
    if (!wanted.contains(index)) {
      request.forgotten_topics_data[0].partitions.push_back(index);
      session.turns.forget(index);
    }
  }
  return request;
}

void SimShareMember::on_fetched(int32_t broker, const Result<ShareFetchResponse>& answer) {
  Session& session = sessions_.at(broker);
  const ErrorCode error = answer ? ErrorCode{answer->error_code} : answer.error().code;
  if (error != ErrorCode::None) {
    if (!is_retriable(error)) {
      unexpected_error("ShareFetch", error);
    }
    session = {};
    return after(3 * retry_ms, [=, this] { fetch(broker); });
  }
  history_.session_lived(session.id, session.asked_us);
  const auto sent = std::exchange(session.held, {});
  if (std::ranges::any_of(answer->responses, [](const auto& of_topic) {
        return std::ranges::any_of(of_topic.partitions,
                                   [](const auto& data) { return !data.acquired_records.empty(); });
      })) {
    session.turns.begin_delivery(session.partitions.size());
  }
  for (const auto& of_topic : answer->responses) {
    for (const auto& data : of_topic.partitions) {
      for (const auto& [delivery, type] : sent) {
        if (delivery.partition == data.partition_index && data.acknowledge_error_code == 0) {
          history_.confirmed(delivery, type);
        }
      }
      take(broker, data);
    }
  }
  session.epoch += 1;  // after closing, the next request opens a session
  const bool is_behind =
      session.held.size() > 100 ||
      std::ranges::any_of(session.held, [](const auto& one) { return one.first.count > 1; });
  const int64_t work_ms = !restless_          ? (is_behind ? 0 : 200)
                          : world_.one_in(20) ? share_lock_duration_ms + 500
                                              : world_.between(50, 900);
  after(work_ms, [=, this] { commit_and_fetch(broker); });
}

void SimShareMember::take(int32_t broker, const ShareFetchResponse::PartitionData& data) {
  if (data.error_code != 0 && !is_retriable(ErrorCode{data.error_code})) {
    unexpected_error("ShareFetch of a partition", ErrorCode{data.error_code});
  }
  std::set<int64_t> received;
  const Result<> read = for_each_record(
      data.records.bytes, [&](const RecordView& record) { received.insert(record.offset); });
  Session& session = sessions_.at(broker);
  const int32_t index = data.partition_index;
  const int32_t epoch = epoch_if_leader(broker, index);
  for (const auto& range : data.acquired_records) {
    checker_.on_read({topic(topic_name_)->id, index}, range.last_offset);
    for (int64_t offset = range.first_offset; offset <= range.last_offset; ++offset) {
      if (!read || !received.contains(offset)) {
        throw Violation("no record is skipped",
                        fmt::format("{} acquired offset {} without its record", name_, offset));
      }
      const ShareHistory::Delivery delivery{index,
                                            offset,
                                            range.delivery_count,
                                            session.id,
                                            epoch == session.leader_epochs[index] ? epoch : -1,
                                            session.asked_us};
      history_.delivered(delivery);
      longest_wait_ = std::max(longest_wait_, session.turns.delivered(delivery));
      if (session.partitions.contains(index)) {  // a replayed request may have added others
        session.held.emplace_back(delivery, verdict_on(offset));
      }
    }
  }
  if (data.error_code != 0) {
    session.turns.forget(index);
  } else if (!data.acquired_records.empty()) {
    const int64_t next = data.acquired_records.back().last_offset + 1;
    if (received.contains(next) && history_.may_be_acquired(index, next)) {
      session.turns.left_over(index, next, epoch == session.leader_epochs[index] ? epoch : -1);
    }
  }
}

AcknowledgeType SimShareMember::verdict_on(int64_t offset) {
  const bool is_poisonous = offset % 97 == 40;
  if (restless_ && (is_poisonous || world_.one_in(20))) {
    return AcknowledgeType::Release;
  }
  return restless_ && world_.one_in(40) ? AcknowledgeType::Reject : AcknowledgeType::Accept;
}

}  // namespace kafka::sim
