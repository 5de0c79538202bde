#include "tests/sim/consumer_member.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "protocol/api/09_offset_fetch.h"
#include "protocol/api/10_find_coordinator.h"
#include "tests/sim/plan.h"

namespace kafka::sim {

namespace {

constexpr int64_t heartbeat_pause_ms = 400;
constexpr int64_t commit_pause_ms = 300;
constexpr int heartbeats_per_full_one = 5;

// It has to give up everything, and join with epoch 0.
bool must_join_anew(ErrorCode error) {
  return error == ErrorCode::FencedMemberEpoch || error == ErrorCode::UnknownMemberId ||
         error == ErrorCode::GroupIdNotFound;
}

}  // namespace

SimConsumerMember::SimConsumerMember(World& world, Wire& wire, Machine machine, int number,
                                     std::string group, std::string topic,
                                     std::vector<int32_t> brokers, OwnershipHistory& history,
                                     SessionHistory& sessions)
    : SimClient(world, wire, machine, fmt::format("consumer member {}", number),
                std::move(brokers)),
      group_(std::move(group)),
      topic_name_(std::move(topic)),
      history_(history),
      sessions_(sessions) {}

std::string SimConsumerMember::state() const {
  return fmt::format("{} in epoch {} at coordinator {}: {}, {} partitions", member_id_, epoch_,
                     coordinator_, doing_, reading_.size());
}

std::vector<int32_t> SimConsumerMember::partitions_read_since(int64_t us) const {
  std::vector<int32_t> read;
  for (const auto& [partition, reading] : reading_) {
    if (reading.last_commit_us >= us) {
      read.push_back(partition);
    }
  }
  return read;
}

void SimConsumerMember::lose_everything() {
  reading_.clear();
  history_.gone(member_id_);
  epoch_ = 0;
}

void SimConsumerMember::failed(std::string_view what, ErrorCode error) {
  doing_ = fmt::format("{} failed: {}", what, name(error));
  says_everything_ = true;
  if (must_join_anew(error)) {
    lose_everything();
  } else if (!is_retriable(error)) {
    unexpected_error(what, error);
  }
  ++run_;
  after(retry_ms, [this, run = run_] {
    if (run == run_) {
      find_coordinator();
    }
  });
}

void SimConsumerMember::find_coordinator() {
  doing_ = "looks for its coordinator";
  FindCoordinatorRequest request;
  request.coordinator_keys = {group_};
  ask<FindCoordinatorRequest, FindCoordinatorResponse>(
      some_broker(), request,
      [this, run = run_](const Result<FindCoordinatorResponse>& answer) {
        if (run != run_) {
          return;
        }
        const ErrorCode error = answer
                                    ? static_cast<ErrorCode>(answer->coordinators.at(0).error_code)
                                    : answer.error().code;
        if (error != ErrorCode::None) {
          failed("FindCoordinator", error);
          return;
        }
        coordinator_ = answer->coordinators[0].node_id;
        refresh([this, run] {
          if (run == run_) {
            join();
          }
        });
      },
      "find");
}

// For the first time, or with the partitions that it has.
void SimConsumerMember::join() {
  if (topic(topic_name_) == nullptr) {
    failed("Metadata", ErrorCode::UnknownTopicOrPartition);
    return;
  }
  if (member_id_.empty()) {
    member_id_ = fmt::format("{} life {}", name_, ++lives_);
  }
  const int run = ++run_;
  heartbeat(run);
  after(commit_pause_ms, [this, run] { commit(run); });
  if (restless_ && world_.one_in(3)) {
    after(world_.between(500, 10'000), [this, run] {
      if (run == run_ && restless_) {
        leave();
      }
    });
  }
}

ConsumerGroupHeartbeatRequest SimConsumerMember::heartbeat_request() const {
  ConsumerGroupHeartbeatRequest request;
  request.group_id = group_;
  request.member_id = member_id_;
  request.member_epoch = epoch_;
  if (says_everything_) {
    request.rebalance_timeout_ms = patient_rebalance_timeout_ms;
    request.subscribed_topic_names = {topic_name_};
  }
  request.topic_partitions.emplace();
  if (!reading_.empty()) {
    auto& owned = request.topic_partitions->emplace_back();
    owned.topic_id = topic(topic_name_)->id;
    for (const auto& [partition, reading] : reading_) {
      owned.partitions.push_back(partition);
    }
  }
  return request;
}

void SimConsumerMember::heartbeat(int run) {
  if (run != run_) {
    return;
  }
  doing_ = "sends a heartbeat";
  if ((history_.has_replays() || has_lost_a_heartbeat_) &&
      ++heartbeats_ % heartbeats_per_full_one == 0) {
    says_everything_ = true;
  }
  ask<ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse>(
      coordinator_, heartbeat_request(),
      [this, run, sent_us = world_.now_us()](const Result<ConsumerGroupHeartbeatResponse>& answer) {
        if (run != run_) {
          return;
        }
        ErrorCode error = answer ? static_cast<ErrorCode>(answer->error_code) : answer.error().code;
        has_lost_a_heartbeat_ = has_lost_a_heartbeat_ || !answer;
        const SessionHistory::Heartbeat sent{member_id_, coordinator_, sent_us};
        error == ErrorCode::None ? sessions_.renewed(sent) : sessions_.answered(sent, error);
        // A coordinator that was deposed, and has not heard of it, answers by what it knows.
        if (error == ErrorCode::None && history_.is_deposed(coordinator_)) {
          error = ErrorCode::NotCoordinator;
        }
        if (error != ErrorCode::None) {
          failed("ConsumerGroupHeartbeat", error);
          return;
        }
        history_.heard(member_id_, answer->member_epoch, coordinator_, sent_us);
        take(*answer);
        after(heartbeat_pause_ms, [this, run] { heartbeat(run); });
      });
}

void SimConsumerMember::take(const ConsumerGroupHeartbeatResponse& answer) {
  doing_ = "reads";
  says_everything_ = false;
  epoch_ = answer.member_epoch;
  if (!answer.assignment) {
    return;
  }
  std::set<int32_t> wanted;
  for (const auto& of_topic : answer.assignment->topic_partitions) {
    wanted.insert(of_topic.partitions.begin(), of_topic.partitions.end());
  }
  std::vector<int32_t> ending;
  for (auto& [partition, reading] : reading_) {
    if (!wanted.contains(partition)) {
      reading.ends = true;
      ending.push_back(partition);
    }
  }
  for (const int32_t partition : wanted) {
    if (reading_.try_emplace(partition, Reading{.since = epoch_}).second) {
      history_.given(member_id_, partition, epoch_);
    }
  }
  if (!ending.empty()) {
    after(world_.between(0, 600), [this, run = run_, ending] {
      if (run == run_) {
        give_up(ending);
      }
    });
  }
  fetch_offsets(run_);
}

void SimConsumerMember::give_up(const std::vector<int32_t>& partitions) {
  for (const int32_t partition : partitions) {
    const auto found = reading_.find(partition);
    if (found == reading_.end() || !found->second.ends) {
      continue;
    }
    if (world_.one_in(2)) {
      after(world_.between(0, 3'000),
            [this, partition, since = found->second.since, epoch = epoch_, member = member_id_] {
              if (member == member_id_) {
                commit_lost(partition, since, epoch);
              }
            });
    }
    reading_.erase(found);
    history_.gave_up(member_id_, partition);
  }
}

void SimConsumerMember::fetch_offsets(int run) {
  OffsetFetchRequest request;
  request.require_stable = true;
  auto& group = request.groups.emplace_back();
  group.group_id = group_;
  group.member_id = member_id_;
  group.member_epoch = epoch_;
  auto& of_topic = group.topics->emplace_back();
  of_topic.name = topic_name_;
  of_topic.topic_id = topic(topic_name_)->id;
  std::map<int32_t, uint64_t> since;
  for (const auto& [partition, reading] : reading_) {
    if (reading.position < 0 && !reading.ends) {
      of_topic.partition_indexes.push_back(partition);
      since[partition] = history_.begin_fetch(partition);
    }
  }
  if (since.empty()) {
    return;
  }
  ask<OffsetFetchRequest, OffsetFetchResponse>(
      coordinator_, request, [this, run, since](const Result<OffsetFetchResponse>& answer) {
        if (run != run_) {
          return;
        }
        const bool is_well =
            answer && answer->groups.at(0).error_code == 0 &&
            !holds_error(*answer, ErrorCode::UnstableOffsetCommit);
        if (!is_well) {  // its epoch may have grown meanwhile
          after(retry_ms, [this, run] {
            if (run == run_) {
              fetch_offsets(run);
            }
          });
          return;
        }
        for (const auto& partition : answer->groups[0].topics.at(0).partitions) {
          const auto reading = reading_.find(partition.partition_index);
          if (reading == reading_.end() || partition.error_code != 0) {
            continue;
          }
          if (!history_.is_deposed(coordinator_)) {
            history_.fetched(partition.partition_index, since.at(partition.partition_index),
                             partition.committed_offset);
          }
          reading->second.position = std::max<int64_t>(0, partition.committed_offset);
        }
      });
}

// It has read a little more of each of its partitions.
void SimConsumerMember::commit(int run) {
  if (run != run_) {
    return;
  }
  std::vector<OwnershipHistory::CommitTerms> terms;
  for (auto& [partition, reading] : reading_) {
    if (reading.position >= 0 && !reading.ends) {
      reading.position += world_.between(1, 5);
      terms.push_back({epoch_, reading.since, partition, reading.position});
    }
  }
  send_commits(member_id_, terms);
  after(commit_pause_ms, [this, run] { commit(run); });
}

void SimConsumerMember::commit_lost(int32_t partition, int32_t since, int32_t epoch) {
  send_commits(member_id_, {{epoch, since, partition, world_.between(0, 1'000)}});
}

void SimConsumerMember::send_commits(const std::string& member_id,
                                     const std::vector<OwnershipHistory::CommitTerms>& terms) {
  if (terms.empty()) {
    return;
  }
  OffsetCommitRequest request;
  request.group_id = group_;
  request.member_id = member_id;
  request.generation_id_or_member_epoch = terms.front().epoch;
  auto& of_topic = request.topics.emplace_back();
  of_topic.name = topic_name_;
  of_topic.topic_id = topic(topic_name_)->id;
  std::map<int32_t, uint64_t> commits;
  for (const auto& term : terms) {
    of_topic.partitions.push_back({term.partition, term.offset, -1, ""});
    commits[term.partition] = history_.begin_commit(term, epoch_);
  }
  ask<OffsetCommitRequest, OffsetCommitResponse>(
      coordinator_, request, [this, commits](const Result<OffsetCommitResponse>& answer) {
        for (size_t i = 0; answer && i < answer->topics.at(0).partitions.size(); ++i) {
          const auto& partition = answer->topics[0].partitions[i];
          const auto error = static_cast<ErrorCode>(partition.error_code);
          if (error == ErrorCode::None) {
            history_.committed(commits.at(partition.partition_index));
            if (const auto reading = reading_.find(partition.partition_index);
                reading != reading_.end()) {
              reading->second.last_commit_us = world_.now_us();
            }
          } else if (error == ErrorCode::StaleMemberEpoch || error == ErrorCode::UnknownMemberId) {
            history_.refused(commits.at(partition.partition_index));
          }
        }
      });
}

// Or it dies without a word; then its partitions wait until its session is over.
void SimConsumerMember::leave() {
  sessions_.leaves(member_id_);
  ++run_;
  if (world_.one_in(2)) {
    ConsumerGroupHeartbeatRequest request;
    request.group_id = group_;
    request.member_id = member_id_;
    request.member_epoch = -1;
    ask<ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse>(
        coordinator_, request, [](const Result<ConsumerGroupHeartbeatResponse>&) {});
  }
  lose_everything();
  member_id_.clear();
  says_everything_ = true;
  doing_ = "has left";
  after(world_.between(10, 2'000), [this] { find_coordinator(); });
}

}  // namespace kafka::sim
