// Share groups (KIP-932): their members, and administrators who move or delete their start offsets.
//
// An administrator's request has three steps, and the group decides nothing else meanwhile:
//
//   store the intention  ->  the share coordinators change the state  ->  store the outcome, reply
#include <utility>

#include "broker/core/group/epochs.h"
#include "broker/core/group/limits.h"
#include "broker/core/group/shard.h"
#include "broker/core/group/share/share_heartbeat.h"

namespace kafka {

namespace {

void set_outcome(auto& part, ErrorCode error) {
  if (error != ErrorCode::None) {
    part.error_code = static_cast<int16_t>(error);
    part.error_message = describe(error);
  }
}

size_t bytes_of(const ShareStateChange* change) {
  return change == nullptr ? 0 : change->items.size() * share_state_bytes(change->group_id);
}

void add_outcome(GroupResponse& response, const ShareStateChange& change) {
  if (change.deletes) {
    for (auto& topic : std::get<DeleteShareGroupOffsetsResponse>(response).responses) {
      if (topic.error_code == 0) {
        set_outcome(topic, change.first_error_of(topic.topic_id));
      }
    }
    return;
  }
  for (auto& topic : std::get<AlterShareGroupOffsetsResponse>(response).responses) {
    for (auto& partition : topic.partitions) {
      if (partition.error_code != 0) {
        continue;  // denied
      }
      const auto item = change.items.find({topic.topic_id, partition.partition_index});
      set_outcome(partition, item == change.items.end() ? ErrorCode::UnknownTopicOrPartition
                                                        : item->second.error);
    }
  }
}

}  // namespace

// ---- members

void GroupShard::share_heartbeat(const ShareGroupHeartbeatRequest& request, const Joiner& joiner,
                                 TimeMs now_ms, GroupOutput& out) {
  using Answer = ShareGroupHeartbeatResponse;
  const std::string& id = request.group_id;
  if (is_deciding(id)) {
    return postpone_heartbeat<Answer>(&GroupShard::share_heartbeat, request, joiner, now_ms, out);
  }
  ShareGroup fresh(id, settings_.share, now_ms);
  ShareGroup& group = group_as<ShareGroup>(id) != nullptr ? *group_as<ShareGroup>(id) : fresh;
  const MetadataImage& image = settings_.image();
  const auto admitted = admit_heartbeat(
      id, {ShareGroup::type_name, request.member_epoch, joiner.client(), member_bytes});
  auto decided = admitted ? decide_heartbeat(group, {request, joiner.client_id, joiner.client_host,
                                                     image, ledger_.metadata_hashes,
                                                     ledger_.topics_version,
                                                     settings_.share.of_group(image, id), now_ms})
                          : std::unexpected(admitted.error());
  const bool subscribes = decided && !decided->records.empty() &&
                          std::holds_alternative<ShareMemberRecord>(decided->records.front());
  if (subscribes &&
      !has_room(id, joiner.client(), member_bytes + bytes_of(decided->change.get()))) {
    decided = fail(ErrorCode::CoordinatorNotAvailable, "No room for another subscription.");
  }
  if (!decided) {
    return out.reply(GroupReply{joiner.reply_to, response_with<Answer>(decided.error())});
  }
  if (request.member_epoch != leaving_epoch) {
    begin_session(group, request.member_id, now_ms);
    group.note_checked(ledger_.topics_version);
  }
  if (decided->records.empty() && decided->change) {
    send_share_change(std::move(decided->change));  // a retry: the intention is stored already
  }
  decide_for(id,
             {.records = std::move(decided->records),
              .reply = GroupReply{joiner.reply_to, std::move(decided->response)},
              .purpose = {.from = joiner.client(),
                          .decided_by = request.member_id,
                          .share_change = std::move(decided->change)}},
             out);
}

void GroupShard::remove_from(const ShareGroup& group, const std::vector<std::string>& members,
                             std::optional<GroupReply> reply, TimeMs /*now_ms*/, GroupOutput& out) {
  auto records = remove_members(group, members, settings_.image(), ledger_.metadata_hashes);
  decide_for(group.id(), {std::move(records), std::move(reply)}, out);
}

// ---- start offsets

bool GroupShard::must_wait_for_share_group(const std::string& group_id) {
  ShareGroup* group = group_as<ShareGroup>(group_id);
  if (group != nullptr && group->is_empty() && group->is_changing_state() &&
      deciding_.try_emplace(group_id).second) {
    group->block_until_changed();
  }
  return is_deciding(group_id);
}

Result<const ShareGroup*> GroupShard::idle_share_group(const std::string& group_id) const {
  const ShareGroup* group = TRY(find_as<ShareGroup>(group_id));
  const ErrorCode error = group->may_delete();
  if (error != ErrorCode::None) {
    return fail(error, std::string(kafka::describe(error)));
  }
  return group;
}

// It creates the group if there is none.
void GroupShard::alter_share_offsets(const AlterShareGroupOffsetsRequest& request,
                                     const Joiner& asker, TimeMs now_ms, GroupOutput& out) {
  using Answer = AlterShareGroupOffsetsResponse;
  const std::string& id = request.group_id;
  if (must_wait_for_share_group(id)) {
    return postpone_heartbeat<Answer>(&GroupShard::alter_share_offsets, request, asker, now_ms,
                                      out);
  }
  const ShareGroup fresh(id, settings_.share, now_ms);
  const auto group = find(id) != nullptr ? idle_share_group(id) : Result<const ShareGroup*>(&fresh);
  if (!group) {
    return out.reply(GroupReply{asker.reply_to, response_with<Answer>(group.error())});
  }
  Answer response;
  ShareStateChange change{id};
  for (const auto& asked : request.topics) {
    const bool is_denied = asker.may_use && !asker.may_use(asked.topic_name);
    const TopicImage* topic = settings_.image().topic(asked.topic_name);
    response.responses.push_back({asked.topic_name, topic != nullptr ? topic->id : Uuid()});
    for (const auto& [index, start_offset] : asked.partitions) {
      response.responses.back().partitions.push_back({index});
      if (is_denied) {
        set_outcome(response.responses.back().partitions.back(),
                    ErrorCode::TopicAuthorizationFailed);
      } else if (topic != nullptr && topic->partition(index) != nullptr) {
        change.items[{topic->id, index}].start_offset = std::max(start_offset, no_offset);
      }
    }
  }
  if (!has_room(id, asker.client(), bytes_of(&change))) {
    const Error no_room{ErrorCode::CoordinatorNotAvailable, "No room."};
    return out.reply(GroupReply{asker.reply_to, response_with<Answer>(no_room)});
  }
  change_share_state(**group, std::move(change), asker, std::move(response), out);
}

void GroupShard::delete_share_offsets(const DeleteShareGroupOffsetsRequest& request,
                                      const Joiner& asker, TimeMs now_ms, GroupOutput& out) {
  using Answer = DeleteShareGroupOffsetsResponse;
  if (must_wait_for_share_group(request.group_id)) {
    return postpone_heartbeat<Answer>(&GroupShard::delete_share_offsets, request, asker, now_ms,
                                      out);
  }
  const auto group = idle_share_group(request.group_id);
  if (!group) {
    return out.reply(GroupReply{asker.reply_to, response_with<Answer>(group.error())});
  }
  Answer response;
  ShareStateChange change{.group_id = request.group_id, .deletes = true};
  for (const auto& asked : request.topics) {
    const TopicImage* topic = settings_.image().topic(asked.topic_name);
    if (asker.may_use && !asker.may_use(asked.topic_name)) {
      response.responses.push_back({asked.topic_name});
      set_outcome(response.responses.back(), ErrorCode::TopicAuthorizationFailed);
    } else if (topic == nullptr || !(*group)->stateful().has(topic->id)) {
      response.responses.push_back({asked.topic_name});
      set_outcome(response.responses.back(), ErrorCode::UnknownTopicOrPartition);
      if (topic != nullptr) {
        response.responses.back().error_message = "There is no offset information to delete.";
      }
    } else if (!change.items.contains({topic->id, 0})) {
      response.responses.push_back({topic->name, topic->id});
      change.add_all_of(*topic);
    }
  }
  change_share_state(**group, std::move(change), asker, std::move(response), out);
}

// The new group epoch becomes the state epoch, and fences leaders that still have the old state.
void GroupShard::change_share_state(const ShareGroup& group, ShareStateChange wanted,
                                    const Joiner& asker, GroupResponse response, GroupOutput& out) {
  GroupReply reply{asker.reply_to, std::move(response)};
  if (wanted.items.empty()) {
    add_outcome(reply.response, wanted);
    return out.reply(std::move(reply));
  }
  const auto change = std::make_shared<ShareStateChange>(std::move(wanted));
  change->blocks_group = true;
  change->state_epoch = group.epoch() + 1;
  StatefulPartitions stateful = group.stateful();
  stateful.begin(*change);
  const std::string& id = change->group_id;
  decide_for(id,
             {.records = {ShareEpochRecord{{id}, {{change->state_epoch, group.metadata_hash()}}},
                          stateful.record(id, settings_.image())},
              .purpose = {.from = asker.client(), .share_change = change}},
             out);
  deciding_.at(id).push_front(
      {reply, [this, change, stateful, reply](TimeMs, GroupOutput& later) mutable {
         stateful.complete(*change);
         add_outcome(reply.response, *change);
         decide_for(change->group_id,
                    {{stateful.record(change->group_id, settings_.image())}, std::move(reply)},
                    later);
       }});
}

// ---- the share coordinators

void GroupShard::send_share_change(std::shared_ptr<ShareStateChange> change) {
  if (ShareGroup* group = group_as<ShareGroup>(change->group_id)) {
    group->note_change(change);
  }
  ledger_.share_changes.push_back(std::move(change));
}

void GroupShard::share_change_over(const ShareStateChange& change, TimeMs now_ms,
                                   GroupOutput& out) {
  const ShareGroup* group = group_as<ShareGroup>(change.group_id);
  if (change.blocks_group && group != nullptr && group->last_change() == &change) {
    decision_over(change.group_id, true, now_ms, out);
  }
}

std::vector<const TopicImage*> GroupShard::topics_with_share_state(
    std::string_view group_id) const {
  const AnyGroup* group = find(group_id);
  return group != nullptr && group->as<ShareGroup>() != nullptr
             ? group->as<ShareGroup>()->stateful().topics(settings_.image())
             : std::vector<const TopicImage*>();
}

}  // namespace kafka
