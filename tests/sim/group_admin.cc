#include "tests/sim/group_admin.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/base/types.h"
#include "protocol/api/08_offset_commit.h"
#include "protocol/api/19_create_topics.h"
#include "protocol/api/20_delete_topics.h"
#include "protocol/api/42_delete_groups.h"
#include "protocol/api/47_offset_delete.h"
#include "protocol/api/91_alter_share_group_offsets.h"
#include "protocol/api/92_delete_share_group_offsets.h"
#include "tests/sim/mixed_member.h"

namespace kafka::sim {

namespace {

constexpr const char* idle_share_group = "idle-workers";
constexpr size_t administered_groups = 6;

std::string channel_of(size_t administrator) {
  return fmt::format("administrator-{}", administrator);
}

}  // namespace

SimGroupAdmin::SimGroupAdmin(World& world, Wire& wire, Machine machine,
                             const std::vector<int32_t>& brokers, std::string shared_topic,
                             size_t id_bytes)
    : SimClient(world, wire, machine, "group admin", brokers),
      shared_topic_(std::move(shared_topic)),
      replication_factor_(static_cast<int16_t>(std::min<size_t>(2, brokers.size()))) {
  for (size_t i = 0; i < administered_groups; ++i) {
    groups_.push_back(fmt::format("{:->{}}", fmt::format("archive-{}", i), id_bytes));
  }
}

void SimGroupAdmin::start() {
  after(world_.between(300, 3'000), [this] {
    refresh([this] {
      if (!is_stopped_) {
        send_several();
        start();
      }
    });
  });
}

void SimGroupAdmin::send_several() {
  if (!has_topic_) {
    create_topic();
  } else if (world_.one_in(3)) {
    for (size_t i = 0; i < groups_.size(); ++i) {
      commit(groups_[i], channel_of(i % 2));
    }
    if (world_.one_in(2)) {
      after(world_.one_in(2) ? 0 : world_.between(0, 1'000), [this] { delete_topic(); });
    }
    return;
  }
  const bool of_share_group = world_.one_in(2);
  for (auto left = static_cast<size_t>(world_.between(2, 4)); left > 0; --left) {
    after(world_.between(0, 3), [this, of_share_group, channel = channel_of(left - 1)] {
      of_share_group ? change_share_group(channel) : change_offsets(channel);
    });
  }
}

void SimGroupAdmin::change_share_group(const std::string& channel) {
  const int32_t coordinator = coordinator_of(offsets_topic, idle_share_group);
  const std::string name = world_.one_in(4) ? std::string(temporary_topic) : shared_topic_;
  if (world_.one_in(6)) {
    return delete_groups({idle_share_group}, channel);
  }
  if (world_.one_in(5)) {
    return ask<DeleteShareGroupOffsetsRequest, DeleteShareGroupOffsetsResponse>(
        coordinator, {idle_share_group, {{name}}}, [](const auto&) {}, channel);
  }
  ++share_changes_under_way_;
  const auto partition = static_cast<int32_t>(world_.between(0, 2));
  ask<AlterShareGroupOffsetsRequest, AlterShareGroupOffsetsResponse>(
      coordinator, {idle_share_group, {{name, {{partition, 0}}}}},
      [this](const Result<AlterShareGroupOffsetsResponse>& answer) {
        if (--share_changes_under_way_ >= 2 && error_of(answer) == ErrorCode::None) {
          world_.reach(Situation::ShareOffsetsAlteredConcurrently);
        }
      },
      channel);
}

void SimGroupAdmin::change_offsets(const std::string& channel) {
  const std::string& group = groups_[world_.random().below(groups_.size())];
  switch (world_.random().below(4)) {
    case 0:
      return delete_groups({group, MixedGroup::id}, channel);
    case 1:
      return ask<OffsetDeleteRequest, OffsetDeleteResponse>(
          coordinator_of(offsets_topic, group), {group, {{std::string(temporary_topic), {{0}}}}},
          [](const auto&) {}, channel);
    default:
      commit(group, channel);
  }
}

void SimGroupAdmin::commit(const std::string& group, const std::string& channel) {
  const TopicView* view = topic(temporary_topic);
  if (view == nullptr) {
    return;
  }
  OffsetCommitRequest request;
  request.group_id = group;
  request.generation_id_or_member_epoch = -1;
  request.topics.push_back({std::string(temporary_topic), view->id, {{0, 500, -1, ""}}});
  const bool by_name = world_.one_in(2);
  if (by_name) {
    request.topics[0].topic_id = {};
  }
  ask<OffsetCommitRequest, OffsetCommitResponse>(
      coordinator_of(offsets_topic, group), request, [](const auto&) {}, channel,
      request_timeout_ms,
      by_name ? last_commit_version_with_names : OffsetCommitRequest::max_version);
}

void SimGroupAdmin::delete_groups(const std::vector<std::string>& groups,
                                  const std::string& channel) {
  ask<DeleteGroupsRequest, DeleteGroupsResponse>(
      coordinator_of(offsets_topic, groups.front()), {groups},
      [this](const Result<DeleteGroupsResponse>& answer) {
        if (answer && holds_error(*answer, ErrorCode::None)) {
          world_.reach(Situation::GroupDeleted);
        }
      },
      channel);
}

void SimGroupAdmin::create_topic() {
  CreateTopicsRequest request;
  request.timeout_ms = 2'000;
  auto& created = request.topics.emplace_back();
  created.name = temporary_topic;
  created.num_partitions = 1;
  created.replication_factor = replication_factor_;
  ask<CreateTopicsRequest, CreateTopicsResponse>(
      some_broker(), request, [this](const Result<CreateTopicsResponse>& answer) {
        has_topic_ = answer && (holds_error(*answer, ErrorCode::None) ||
                                holds_error(*answer, ErrorCode::TopicAlreadyExists));
      });
}

void SimGroupAdmin::delete_topic() {
  has_topic_ = false;
  DeleteTopicsRequest request;
  request.timeout_ms = 2'000;
  request.topics.push_back({std::string(temporary_topic), {}});
  ask<DeleteTopicsRequest, DeleteTopicsResponse>(some_broker(), request, [](const auto&) {});
}

}  // namespace kafka::sim
