#include "tests/sim/limit_filler.h"

#include <fmt/format.h>

#include <utility>

#include "broker/base/types.h"
#include "protocol/api/08_offset_commit.h"
#include "protocol/api/22_init_producer_id.h"
#include "protocol/api/42_delete_groups.h"
#include "protocol/api/91_alter_share_group_offsets.h"

namespace kafka::sim {

namespace {

constexpr int64_t filling_pause_ms = 30;

// Long ids reach the limits with few requests.
std::string draw_id(World& world, std::string_view kind, int count, size_t bytes) {
  return fmt::format("{:->{}}", fmt::format("filler-{}-{}", kind, world.between(1, count)), bytes);
}

bool accepts_first_partition(const auto& topics) {
  return !topics.empty() && topics[0].partitions.at(0).error_code == 0;
}

}  // namespace

SimLimitFiller::SimLimitFiller(World& world, Wire& wire, Machine machine,
                               std::vector<int32_t> brokers, std::vector<TopicPlan> plans)
    : SimClient(world, wire, machine, "filler", std::move(brokers)), plans_(std::move(plans)) {}

void SimLimitFiller::start() {
  after(world_.between(100, 500), [this] { refresh([this] { fill(); }); });
}

void SimLimitFiller::continue_after(const std::string& id, bool is_accepted) {
  if (!is_accepted) {
    return start();
  }
  accepted_.insert(id);
  after(filling_pause_ms, [this] { fill(); });
}

void SimLimitFiller::fill() {
  if (is_stopped_) {
    return;
  }
  auto send = &SimLimitFiller::commit_offsets;
  std::string id = draw_id(world_, "group", 40, 0);
  if (world_.one_in(4)) {
    send = &SimLimitFiller::init_producer_id;
    id = draw_id(world_, "producer", 24, 3'000);
  } else if (!commits_offsets_ || world_.one_in(2)) {
    send = &SimLimitFiller::alter_share_offsets;
    id = draw_id(world_, "share", 12, 1'000);
  }
  accepted_.contains(id) ? continue_after(id, true) : (this->*send)(id);
}

void SimLimitFiller::commit_offsets(const std::string& group) {
  OffsetCommitRequest request;
  request.group_id = group;
  request.generation_id_or_member_epoch = -1;
  for (const TopicPlan& plan : plans_) {
    const TopicView* view = topic(plan.name);
    auto& of_topic = request.topics.emplace_back();
    of_topic.topic_id = view == nullptr ? Uuid() : view->id;
    for (int32_t index = 0; index < plan.partitions; ++index) {
      of_topic.partitions.push_back({index, 0, -1, ""});
    }
  }
  groups_.insert(group);
  ask<OffsetCommitRequest, OffsetCommitResponse>(
      coordinator_of(offsets_topic, group), request,
      [this, group](const Result<OffsetCommitResponse>& answer) {
        continue_after(group, answer && accepts_first_partition(answer->topics));
      });
}

void SimLimitFiller::alter_share_offsets(const std::string& group) {
  AlterShareGroupOffsetsRequest request{group, {}};
  for (const TopicPlan& plan : plans_) {
    request.topics.push_back({plan.name, {}});
    for (int32_t index = 0; index < plan.partitions; ++index) {
      request.topics.back().partitions.push_back({index, 0});
    }
  }
  groups_.insert(group);
  ask<AlterShareGroupOffsetsRequest, AlterShareGroupOffsetsResponse>(
      coordinator_of(offsets_topic, group), request,
      [this, group](const Result<AlterShareGroupOffsetsResponse>& answer) {
        continue_after(group, answer && accepts_first_partition(answer->responses));
      });
}

void SimLimitFiller::init_producer_id(const std::string& transactional_id) {
  ask<InitProducerIdRequest, InitProducerIdResponse>(
      coordinator_of(transactions_topic, transactional_id),
      {.transactional_id = transactional_id, .transaction_timeout_ms = 5'000},
      [this, transactional_id](const Result<InitProducerIdResponse>& answer) {
        continue_after(transactional_id, error_of(answer) == ErrorCode::None);
      });
}

void SimLimitFiller::stop() {
  is_stopped_ = true;
  after(0, [this] { refresh([this] { delete_groups(); }); });
}

// A broker deletes the groups that it coordinates, and refuses the others.
void SimLimitFiller::delete_groups() {
  if (groups_.empty()) {
    return;
  }
  const std::vector<std::string> left(groups_.begin(), groups_.end());
  ask<DeleteGroupsRequest, DeleteGroupsResponse>(
      coordinator_of(offsets_topic, left[world_.random().below(left.size())]), {left},
      [this](const Result<DeleteGroupsResponse>& answer) {
        for (size_t i = 0; answer && i < answer->results.size(); ++i) {
          const auto& result = answer->results[i];
          const ErrorCode error{result.error_code};
          if (error == ErrorCode::None || error == ErrorCode::GroupIdNotFound) {
            groups_.erase(result.group_id);
          }
        }
        after(retry_ms, [this] { stop(); });
      });
}

}  // namespace kafka::sim
