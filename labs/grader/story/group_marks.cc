#include "labs/grader/story/group_marks.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "labs/grader/story/participants.h"
#include "labs/grader/verdict/check.h"
#include "protocol/api/11_join_group.h"
#include "protocol/api/14_sync_group.h"
#include "protocol/api/68_consumer_group_heartbeat.h"
#include "protocol/consumer_protocol.h"

namespace kraftlab {
namespace {

using kafka::evidence::GroupMember;
using kafka::evidence::PartitionsByTopic;

// Returns a member id without its trailing UUID.
std::string shown_member(const std::string& id) {
  constexpr size_t uuid_length = 36;
  return id.size() > uuid_length + 1 && id[id.size() - uuid_length - 1] == '-'
             ? id.substr(0, id.size() - uuid_length - 1)
             : id;
}

std::string shown_cause(const std::string& what, const std::string& who) {
  return what == "asked"          ? "the lab asked for it"
         : what == "topics"       ? "its topics changed"
         : what == "downgraded"   ? "its last member of the consumer protocol left"
         : what == "expired"      ? who + " timed out"
         : what == "resubscribed" ? who + " changed its subscription"
                                  : who + " " + what;
}

// Lists the partitions that are in `now` and not in `before`, as in "orders[0,1], payments[0]".
std::string shown_gain(const PartitionsByTopic& before, const PartitionsByTopic& now) {
  std::vector<std::string> gained;
  for (auto [topic, partitions] : now) {
    const auto known = std::ranges::find(before, topic, &PartitionsByTopic::value_type::first);
    std::erase_if(partitions, [&](int32_t partition) {
      return known != before.end() && std::ranges::count(known->second, partition) > 0;
    });
    if (!partitions.empty()) {
      gained.push_back(fmt::format("{}[{}]", topic, fmt::join(partitions, ",")));
    }
  }
  return fmt::format("{}", fmt::join(gained, ", "));
}

Mark generation_mark(const kafka::evidence::GroupState& group) {
  const std::string word =
      fmt::format("{} {}", group.is_consumer_group ? "epoch" : "generation", group.generation);
  return {.text = fmt::format("{}: {}, {}", group.group, word,
                              counted(static_cast<size_t>(group.members), "member")),
          .icon = "group",
          .group = group.group,
          .generation = group.generation,
          .word = word,
          .members = group.assigned};
}

// Derives a classic group's state from the assignments in its leader's SyncGroup. This is for
// Apache Kafka, which records no group events.
kafka::evidence::GroupState synced_group(const kafka::SyncGroupRequest& request) {
  kafka::evidence::GroupState group{.group = request.group_id, .generation = request.generation_id};
  for (const auto& given : request.assignments) {
    GroupMember member{.id = given.member_id};
    // Other kinds of groups, as Kafka Connect's, assign no partitions.
    if (const auto assignment = kafka::decode_assignment(given.assignment)) {
      for (const auto& [topic, partitions] : assignment->assigned_partitions) {
        member.partitions.emplace_back(topic, partitions);
      }
    }
    group.assigned.push_back(std::move(member));
    ++group.members;
  }
  return group;
}

}  // namespace

void GroupMarks::take(const History& piece, std::span<const std::string> speakers,
                      std::vector<Mark>& marks) {
  note_members(piece, speakers);
  for (const Event& event : piece.events) {
    const auto* group = std::get_if<GroupState>(&event.state);
    if (auto mark = group != nullptr ? changed(*group) : std::nullopt) {
      marks.emplace_back(std::move(*mark)).time_us = event.time_us;
    }
  }
  for_each<kafka::SyncGroupRequest, kafka::SyncGroupResponse>(
      piece, [&](const Exchange& exchange, const auto& request, const auto* response) {
        if (groups_.empty() && response != nullptr && response->error_code == 0 &&
            !request.assignments.empty()) {
          marks.emplace_back(generation_mark(synced_group(request))).time_us =
              exchange.response_time_us;
        }
      });
}

void GroupMarks::note_members(const History& piece, std::span<const std::string> speakers) {
  constexpr size_t members_max = 10'000;
  if (members_.size() >= members_max) {
    members_.clear();  // Until their next join or heartbeat, members are shown by their ids.
  }
  const auto note = [&](const Exchange& exchange, const auto& request, const auto* response) {
    const std::string& speaker = speakers[exchange.frame - 1];
    if (!speaker.starts_with(client_speaker_prefix)) {
      return;
    }
    const std::string given =
        response != nullptr ? std::optional<std::string>(response->member_id).value_or("") : "";
    members_[given.empty() ? request.member_id : given] =
        speaker.substr(client_speaker_prefix.size());
  };
  for_each<kafka::JoinGroupRequest, kafka::JoinGroupResponse>(piece, note);
  for_each<kafka::ConsumerGroupHeartbeatRequest, kafka::ConsumerGroupHeartbeatResponse>(piece,
                                                                                        note);
}

std::string GroupMarks::name_of(const std::string& member_id) const {
  const auto known = members_.find(member_id);
  return known != members_.end() ? known->second : shown_member(member_id);
}

// Returns a mark if the group has a new generation or its partitions have moved. A live recording
// repeats group states, and a repeat gets no mark.
std::optional<Mark> GroupMarks::changed(const GroupState& group) {
  const GroupState before = std::exchange(groups_[group.group], group);
  if (!group.exists || group.causes.empty() || group.generation == before.generation) {
    return group.is_consumer_group ? moved(before, group) : std::nullopt;
  }
  Mark mark = generation_mark(group);
  for (const auto& cause : group.causes) {
    mark.more += (mark.more.empty() ? "" : ", ") + shown_cause(cause.what, name_of(cause.member));
  }
  return mark;
}

// Returns a mark if a member of a consumer group got partitions, or was told to give some up.
std::optional<Mark> GroupMarks::moved(const GroupState& before, const GroupState& now) const {
  for (const GroupMember& member : now.assigned) {
    const auto known = std::ranges::find(before.assigned, member.id, &GroupMember::id);
    const GroupMember last = known != before.assigned.end() ? *known : GroupMember{};
    const std::string got = shown_gain(last.partitions, member.partitions);
    const std::string lost = shown_gain(last.revoking, member.revoking);
    if (!got.empty() || !lost.empty()) {
      return Mark{.text = got.empty() ? fmt::format("{} gives up {}", name_of(member.id), lost)
                                      : fmt::format("{} gets {}", name_of(member.id), got),
                  .more = fmt::format("{}, epoch {}", now.group, member.epoch),
                  .icon = "group",
                  .is_minor = true,
                  .group = now.group};
    }
  }
  return std::nullopt;
}

}  // namespace kraftlab
