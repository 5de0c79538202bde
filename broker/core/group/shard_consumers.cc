// Members of consumer groups (KIP-848).
#include <algorithm>
#include <iterator>
#include <utility>

#include "broker/core/group/consumer/migration.h"
#include "broker/core/group/limits.h"
#include "broker/core/group/shard.h"

namespace kafka {

namespace {

// A classic group without members only makes way.
Result<std::vector<GroupRecord>> upgrade_of(const Group& group, const GroupSurroundings& around) {
  return group.is(GroupState::Empty) ? group.tombstones()
                                     : upgrade(group, around.settings, around.image);
}

size_t bytes_of(const ConsumerGroupHeartbeatRequest& request) {
  size_t bytes = member_bytes;
  if (request.subscribed_topic_names) {
    for (const std::string& topic : *request.subscribed_topic_names) {
      bytes += topic.size();
    }
  }
  return bytes;
}

}  // namespace

GroupSurroundings GroupShard::surroundings_of(const std::string& group_id, TimeMs now_ms) const {
  const MetadataImage& image = settings_.image();
  return {image, ledger_.metadata_hashes, ledger_.topics_version, ledger_.topic_names_version,
          settings_.consumer.of_group(image, group_id), now_ms};
}

void GroupShard::consumer_heartbeat(const ConsumerGroupHeartbeatRequest& request,
                                    const Joiner& joiner, TimeMs now_ms, GroupOutput& out) {
  const std::string& id = request.group_id;
  if (is_deciding(id)) {
    return postpone_heartbeat<ConsumerGroupHeartbeatResponse>(&GroupShard::consumer_heartbeat,
                                                              request, joiner, now_ms, out);
  }
  const auto refuse = [&](const Error& error) {
    out.reply(GroupReply{joiner.reply_to, response_with<ConsumerGroupHeartbeatResponse>(error)});
  };
  Entry* known = entry(id);
  const auto admitted =
      admit_heartbeat(id, {.type_name = ConsumerGroup::type_name,
                           .member_epoch = request.member_epoch,
                           .from = joiner.client(),
                           .bytes = bytes_of(request),
                           .may_convert = known != nullptr && known->group.classic() != nullptr});
  if (!admitted) {
    return refuse(admitted.error());
  }
  ConsumerGroup* existing = group_as<ConsumerGroup>(id);
  GroupSurroundings around = surroundings_of(id, now_ms);
  around.may_describe = joiner.may_use;
  Decision decision;
  std::optional<ConsumerGroup> fresh;
  if (existing == nullptr) {
    fresh.emplace(id, settings_.consumer, now_ms);
  }
  if (known != nullptr && existing == nullptr) {
    auto upgraded = upgrade_of(*known->group.classic(), around);
    if (!upgraded) {
      return refuse(upgraded.error());
    }
    decision.records = std::move(*upgraded);
    fresh->replay(decision.records, now_ms);
    // A static member that returns changes no subscription, so nothing else would raise the epoch.
    const Group& classic = *known->group.classic();
    around.needs_new_epoch =
        !classic.is(GroupState::Empty) &&
        (!classic.is(GroupState::Stable) || has_unassigned_partition(*fresh, around.image));
  }
  auto decided = decide_heartbeat(existing != nullptr ? *existing : *fresh, request,
                                  joiner.client_id, joiner.client_host, around);
  if (!decided) {
    return refuse(decided.error());
  }
  if (existing != nullptr && request.member_epoch >= 0) {
    existing->deadlines().heard_from(request.member_id, around.settings.session_timeout_ms, now_ms);
    existing->note_checked(around.topics_version);
  }
  if (known != nullptr && existing == nullptr) {  // whoever waits in the classic group joins again
    GroupEffects effects;
    known->group.classic()->abandon(ErrorCode::RebalanceInProgress, effects);
    out.reply(std::move(effects.replies));
  }
  if (!decided->leaving.empty()) {
    return remove_from(*existing, decided->leaving,
                       GroupReply{joiner.reply_to, std::move(decided->response)}, now_ms, out);
  }
  std::ranges::move(decided->records, std::back_inserter(decision.records));
  decision.purpose.from = joiner.client();
  decision.purpose.decided_by = request.member_epoch >= joining_epoch ? request.member_id : "";
  decision.reply = GroupReply{joiner.reply_to, std::move(decided->response)};
  decide_for(id, std::move(decision), out);
}

// The last member of the consumer protocol may leave only classic ones behind: they go on as a classic
// group.
void GroupShard::remove_from(const ConsumerGroup& group, const std::vector<std::string>& members,
                             std::optional<GroupReply> reply, TimeMs now_ms, GroupOutput& out) {
  const std::string id = group.id();
  const GroupSurroundings around = surroundings_of(id, now_ms);
  Decision decision{.reply = std::move(reply)};
  if (!members.empty() && can_downgrade(group, members, around.settings)) {
    decision.records = downgrade(group, members, true, around.image, now_ms.wall);
    decision.purpose.downgrades = true;
  } else if (!members.empty()) {
    decision.records = remove_members(group, members, around);
  }
  decide_for(id, std::move(decision), out);
}

}  // namespace kafka
