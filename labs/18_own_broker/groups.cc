#include "labs/18_own_broker/groups.h"

#include <algorithm>
#include <ranges>

#include "labs/grader/verdict/check.h"

namespace kraftlab::own_broker {
namespace {

// How long a broker may take to notice what another connection or its clock has told it.
constexpr int64_t notice_us = 3'000'000;
// A request may overtake an earlier request on another connection by this much.
constexpr int64_t overtaking_us = 150'000;

const std::string& member_id_in(const Request& request) {
  return request.body["member_id"].text;
}

// Reads the generation by its position, because OffsetCommit has another name for that field.
int64_t generation_in(const Request& request) {
  return request.body.parts.at(1).number;
}

bool has_code(const Field& error, ErrorCode code) {
  return error.number == std::to_underlying(code);
}

std::optional<std::string> metadata_for(const Field& protocols, const std::string& name) {
  for (const Field& protocol : protocols.parts) {
    if (protocol["name"].text == name) {
      return protocol["metadata"].text;
    }
  }
  return std::nullopt;
}

Message alive_advice() {
  return msg(
      "this member is in the group. Its session begins anew with each answer to it, even an error, "
      "and does not end while a request of its own waits");
}

Message no_rebalance_advice() {
  return msg(
      "no member has joined, left or timed out since the last rebalance ended. A closed "
      "connection removes no member");
}

}  // namespace

const Request* Groups::Group::join_of(const std::string& id) const {
  const auto found =
      std::ranges::find(joins, id, [](const auto& join) { return member_id_in(join.second); });
  return found != joins.end() ? &found->second : nullptr;
}

bool Groups::Group::may_have_expired(const std::string& id, int64_t now_us) const {
  const Member& member = members.at(id);
  return !member.is_held && now_us >= member.asked_us + member.session_us;
}

bool Groups::Group::may_rebalance(int64_t now_us) const {
  return cause || std::ranges::any_of(members | std::views::keys, [&](const std::string& id) {
           return may_have_expired(id, now_us);
         });
}

void Groups::Group::remove(const std::string& id) {
  former_ids.insert(id);
  members.erase(id);
}

void Groups::note_restart() {
  for (Group& group : groups_ | std::views::values) {
    for (const std::string& id : group.members | std::views::keys) {
      group.former_ids.insert(id);
    }
    group = {.former_ids = group.former_ids};
  }
  last_frame_before_restart_ = last_frame_;
}

void Groups::take_request(const Request& request) {
  last_frame_ = request.frame;
  if (request.key == ApiKey::OffsetCommit) {
    for_each_partition(request.body["topics"], [&](const Partition& partition, const Field& one) {
      commits_[{request.body["group_id"].text, partition}][request.frame] = {
          one["committed_offset"].number};
    });
  }
  if (request.key != ApiKey::JoinGroup && request.key != ApiKey::SyncGroup &&
      request.key != ApiKey::LeaveGroup) {
    return;
  }
  Group& group = groups_[request.body["group_id"].text];
  const std::string& id = member_id_in(request);
  const auto member = group.members.find(id);
  if (member == group.members.end() && (request.key != ApiKey::JoinGroup || !id.empty())) {
    return;
  }
  if (member != group.members.end() && request.key != ApiKey::LeaveGroup) {
    member->second.waits_since_us = request.time_us;
  }
  if (request.key == ApiKey::JoinGroup) {
    group.joins[request.frame] = request;
  } else if (request.key == ApiKey::LeaveGroup) {
    member->second.is_leaving = true;
  } else if (generation_in(request) == group.generation) {
    member->second.is_syncing = true;
    if (id == group.leader) {
      group.released_us = request.time_us;
      group.assignments.emplace();
      for (const Field& one : request.body["assignments"].parts) {
        (*group.assignments)[one["member_id"].text] = one["assignment"].text;
      }
    }
  }
  if (request.key != ApiKey::SyncGroup && !group.cause) {
    group.cause = request;
  }
}

// True if the request comes from a member of this generation, and `error` does not deny that.
bool Groups::check_membership(Answer& answer, Group& group, const Field& error) {
  const Request& request = answer.request();
  const std::string& id = member_id_in(request);
  if (!group.members.contains(id)) {
    answer.expect(error, ErrorCode::UnknownMemberId,
                  msg("the group has no member {}; check that first", shown(id)));
    return false;
  }
  if (has_code(error, ErrorCode::UnknownMemberId)) {
    const bool has_left = group.members.at(id).is_leaving && request.key != ApiKey::LeaveGroup;
    if (!has_left && !group.may_have_expired(id, answer.time_us())) {
      answer.reject(error, msg("another code"), alive_advice());
    }
    group.remove(id);
    group.cause = group.cause.value_or(request);
    return false;
  }
  const bool has_generation = request.key != ApiKey::JoinGroup && request.key != ApiKey::LeaveGroup;
  if (has_generation && generation_in(request) != group.generation) {
    answer.expect(error, ErrorCode::IllegalGeneration,
                  msg("the request has the generation {}, but the group is in generation {}",
                      generation_in(request), group.generation));
    return false;
  }
  return true;
}

// Starts a new generation. It is called for the first JoinGroup response of a rebalance.
void Groups::begin_generation(Answer& answer, Group& group) {
  const Field& generation = answer["generation_id"];
  for (const auto& [id, member] : std::map(group.members)) {
    if (group.join_of(id) != nullptr) {
      continue;
    }
    if (!member.is_leaving && !group.may_have_expired(id, answer.time_us())) {
      answer.object(
          generation, msg("a JoinGroup waits until every member has joined again"),
          msg("the answer came before the member {} had joined again", shown(id)),
          msg("keep the request waiting, and answer the other members' heartbeats with 27"));
    }
    group.remove(id);
  }
  if (generation.number <= group.generation) {
    answer.expect(generation, group.generation + 1,
                  msg("add 1 to the generation when a rebalance ends, and keep it while the group "
                      "is empty"));
  }
  group.generation = generation.number;
  group.leader = answer["leader"].text;
  group.protocol = answer["protocol_name"].text;
  group.listed.reset();
  group.assignments.reset();
  group.cause.reset();
  group.told_us = 0;
  group.joins_of_generation.clear();
  for (const auto& [frame, join] : group.joins) {
    group.joins_of_generation.insert(frame);
    group.released_us = join.time_us;
  }
}

void Groups::check_member_list(Answer& answer, Group& group) {
  const Field& members = answer["members"];
  const Message advice =
      msg("the leader's answer lists every member of this generation, with the "
          "metadata that it sent for protocol_name");
  const auto newcomers = std::ranges::count(group.joins | std::views::values, "", member_id_in);
  if (members.number > std::ssize(group.members) + newcomers) {
    answer.expect(members, std::ssize(group.members) + newcomers, advice);
  }
  for (const auto& [id, member] : group.members) {
    const Request* join = group.join_of(id);
    const Field& protocols = join != nullptr ? join->body["protocols"] : member.protocols;
    const Field* listed = answer.element(members, "member_id", id);
    if (listed != nullptr &&
        metadata_for(protocols, group.protocol) != (*listed)["metadata"].text) {
      answer.object((*listed)["metadata"], msg("metadata has the bytes of that member's JoinGroup"),
                    msg("the metadata of {} has other bytes", shown(id)), advice);
    }
  }
  group.listed.emplace();
  for (const Field& one : members.parts) {
    group.listed->insert(one["member_id"].text);
  }
}

void Groups::check_join(Answer& answer) {
  const Request& request = answer.request();
  Group& group = group_of(answer);
  const std::string& asked_id = member_id_in(request);
  if (!asked_id.empty() && !check_membership(answer, group, answer["error_code"])) {
    group.joins.erase(request.frame);
    answer.expect(answer["generation_id"], -1);
    return;
  }
  if (!answer.expect(answer["error_code"], ErrorCode::None,
                     has_code(answer["error_code"], ErrorCode::UnknownMemberId) ? alive_advice()
                                                                                : Message())) {
    return;
  }
  const Field& id = answer["member_id"];
  if (!asked_id.empty()) {
    answer.expect_text(id, asked_id, msg("a member that joins again keeps its id"));
  } else if (id.text.empty() || group.members.contains(id.text) ||
             group.former_ids.contains(id.text)) {
    answer.reject(id, msg("an id that no other member has had"));
  }
  if (answer["generation_id"].number != group.generation ||
      !group.joins_of_generation.contains(request.frame)) {
    begin_generation(answer, group);
  }
  group.joins.erase(request.frame);
  group.joins_of_generation.erase(request.frame);
  group.members[id.text] = {.session_us = request.body["session_timeout_ms"].number * 1000,
                            .asked_us = std::max(request.time_us, group.released_us),
                            .answered_us = answer.time_us(),
                            .protocols = request.body["protocols"]};
  joined_[request.connection] = {static_cast<int32_t>(group.generation), id.text,
                                 id.text == group.leader};
  const Message same =
      msg("all answers of one rebalance have the same generation, protocol and leader");
  answer.expect_text(answer["protocol_name"], group.protocol, same);
  answer.expect_text(answer["leader"], group.leader, same);
  answer.expect_text(answer["protocol_name"], request.body["protocols"].parts.at(0)["name"].text,
                     msg("protocol_name is the name of the leader's first protocol"));
  if (id.text == group.leader) {
    check_member_list(answer, group);
  } else if (group.joins_of_generation.empty() && !group.members.contains(group.leader)) {
    answer.reject(answer["leader"], msg("the id of a member"),
                  msg("choose the leader among those that have joined in this rebalance"));
  } else if (group.listed && !group.listed->contains(id.text)) {
    answer.reject(id, msg("one of the members in the leader's answer"));
  } else {
    answer.expect(answer["members"], 0, msg("only the leader gets the list of members"));
  }
}

void Groups::check_sync(Answer& answer) {
  Group& group = group_of(answer);
  const Field& error = answer["error_code"];
  if (!check_membership(answer, group, error)) {
    return;
  }
  const std::string& id = member_id_in(answer.request());
  Member& member = group.members.at(id);
  member.is_syncing = member.is_held = false;
  member.waits_since_us = 0;
  member.answered_us = answer.time_us();
  member.asked_us = answer.request().time_us;
  if (group.told_us != 0 && group.told_us < answer.request().time_us) {
    answer.expect(error, ErrorCode::RebalanceInProgress,
                  msg("a rebalance is in progress, so the old assignments do not count"));
    return;
  }
  if ((has_code(error, ErrorCode::RebalanceInProgress) && group.may_rebalance(answer.time_us())) ||
      !answer.expect(error, ErrorCode::None, no_rebalance_advice())) {
    return;
  }
  member.asked_us = std::max(member.asked_us, group.released_us);
  const Field& assignment = answer["assignment"];
  const Message expected = msg("assignment has the bytes that the leader sent for this member");
  if (!group.assignments) {
    answer.object(assignment, expected, msg("the answer came before the leader's SyncGroup"),
                  msg("a member's SyncGroup may arrive first. Keep it waiting for the leader's"));
  } else if (assignment.text != (*group.assignments)[id]) {
    answer.object(assignment, expected, msg("the member {} gets other bytes", shown(id)),
                  msg("store the leader's assignments by member id, anew in each generation"));
  }
}

void Groups::check_rebalance_is_told(Answer& answer, const Group& group) {
  const int64_t long_ago_us = answer.request().time_us - notice_us;
  if (group.cause && group.cause->time_us < long_ago_us) {
    answer.expect(answer["error_code"], ErrorCode::RebalanceInProgress,
                  msg("{} has begun a rebalance. A member learns that only from this error",
                      name_of(*group.cause)));
  }
  for (const auto& [id, member] : group.members) {
    if (id != member_id_in(answer.request()) && !member.is_syncing &&
        member.answered_us + member.session_us < long_ago_us) {
      answer.expect(answer["error_code"], ErrorCode::RebalanceInProgress,
                    msg("the member {} has been silent for more than its session timeout of {} ms. "
                        "Remove it, and begin a rebalance",
                        shown(id), member.session_us / 1000));
    }
  }
}

void Groups::check_heartbeat(Answer& answer) {
  Group& group = group_of(answer);
  const Field& error = answer["error_code"];
  if (!check_membership(answer, group, error)) {
    return;
  }
  Member& member = group.members.at(member_id_in(answer.request()));
  if (has_code(error, ErrorCode::RebalanceInProgress) && group.may_rebalance(answer.time_us())) {
    member.has_heartbeat = false;
    group.told_us = group.told_us != 0 ? group.told_us : answer.time_us();
  } else if (answer.expect(error, ErrorCode::None, no_rebalance_advice())) {
    check_rebalance_is_told(answer, group);
    member.has_heartbeat = true;
  }
  member.asked_us = answer.request().time_us;
  member.answered_us = answer.time_us();
  // By now the broker has read each request that came well before this heartbeat.
  for (Member& other : group.members | std::views::values) {
    other.is_held |= other.waits_since_us != 0 &&
                     other.waits_since_us + overtaking_us < answer.request().time_us &&
                     answer.time_us() < other.asked_us + other.session_us;
  }
}

void Groups::check_leave(Answer& answer) {
  Group& group = group_of(answer);
  const std::string& id = member_id_in(answer.request());
  // The end of a rebalance may have removed the member before this response.
  const bool has_left_already = group.former_ids.contains(id);
  if (!has_left_already && check_membership(answer, group, answer["error_code"])) {
    answer.expect(answer["error_code"], ErrorCode::None);
    group.remove(id);
  }
  if (group.members.empty() && group.joins.empty()) {
    group.cause.reset();
    group.told_us = 0;
  }
}

void Groups::check_commit(Answer& answer) {
  const Request& request = answer.request();
  Group& group = group_of(answer);
  answer.match_partitions(
      request.body["topics"], answer["topics"],
      [&](const Partition& partition, const Field& /*asked*/, const Field& got) {
        auto& commits = commits_.at({request.body["group_id"].text, partition});
        if (generation_in(request) < 0 || check_membership(answer, group, got["error_code"])) {
          answer.expect(got["error_code"], ErrorCode::None,
                        msg("accept a commit with the generation -1, and a member's commit in its "
                            "generation, even during a rebalance"));
          commits.at(request.frame).answered_at = last_frame_;
        } else {
          commits.erase(request.frame);
        }
      });
}

void Groups::check_offset_fetch(Answer& answer) const {
  const Request& request = answer.request();
  const std::string& group = request.body["group_id"].text;
  answer.match_partitions(
      request.body["topics"], answer["topics"],
      [&](const Partition& partition, const Field& /*asked*/, const Field& got) {
        answer.expect(got["error_code"], ErrorCode::None);
        int64_t wanted = -1;
        Message advice =
            msg("the group {} has no accepted commit for this partition", shown(group));
        const auto found = commits_.find({group, partition});
        for (const auto& [frame, commit] :
             found != commits_.end() ? found->second : std::map<uint64_t, Commit>()) {
          if (commit.answered_at < request.frame) {
            wanted = commit.offset;
            advice =
                frame <= last_frame_before_restart_
                    ? msg("frame {} committed it before the kill. Write each commit to a file "
                          "before you answer",
                          Frame{frame})
                    : msg("frame {} is the last accepted commit of this group for this partition",
                          Frame{frame});
          } else if (commit.offset == got["committed_offset"].number) {
            return;  // This commit was still in flight, so the broker may already return it.
          }
        }
        answer.expect(got["committed_offset"], wanted, advice);
      });
}

bool Groups::may_wait(const Request& request, int64_t now_us) const {
  const auto found = groups_.find(request.body["group_id"].text);
  if (found == groups_.end()) {
    return false;
  }
  const Group& group = found->second;
  if (request.key == ApiKey::SyncGroup) {
    const auto member = group.members.find(member_id_in(request));
    return member != group.members.end() && member->second.is_syncing && !group.assignments &&
           !group.cause;
  }
  return group.joins.contains(request.frame) && !group.former_ids.contains(member_id_in(request)) &&
         !group.joins_of_generation.contains(request.frame) &&
         std::ranges::any_of(group.members, [&](const auto& one) {
           const auto& [id, member] = one;
           return group.join_of(id) == nullptr && now_us < member.answered_us + member.session_us;
         });
}

Groups::Joined Groups::joined_on(uint64_t connection) const {
  const auto found = joined_.find(connection);
  return found != joined_.end() ? found->second : Joined();
}

bool Groups::is_rebalancing(const std::string& group) const {
  const auto found = groups_.find(group);
  return found != groups_.end() && found->second.told_us != 0;
}

std::optional<Groups::Stable> Groups::stable(const std::string& group) const {
  const auto found = groups_.find(group);
  if (found == groups_.end() || found->second.cause || !found->second.joins.empty()) {
    return std::nullopt;
  }
  Stable stable{static_cast<int32_t>(found->second.generation), {}};
  for (const auto& [id, member] : found->second.members) {
    if (!member.has_heartbeat) {
      return std::nullopt;
    }
    stable.members.push_back(id);
  }
  return stable;
}

}  // namespace kraftlab::own_broker
