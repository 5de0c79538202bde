#include "broker/core/share/sessions.h"

#include "broker/core/share/limits.h"

namespace kafka {

std::vector<TopicIdPartition> ShareSession::fetch_order() const {
  const auto next = partitions.upper_bound(last_turn);
  std::vector<TopicIdPartition> order(next, partitions.end());
  order.insert(order.end(), partitions.begin(), next);
  return order;
}

Result<> ShareSessions::open(const ShareMemberKey& member, const ClientKey& client) {
  remove(member);  // it keeps its locks
  if (!make_room(session_count_, sessions_max_, client, 1)) {
    return fail(ErrorCode::ShareSessionLimitReached);
  }
  sessions_.emplace(member, ShareSession{++last_id_, client});
  by_connection_.emplace(client.connection_id, member);
  session_count_.add(client, 1);
  return {};
}

Result<> ShareSessions::advance(const ShareMemberKey& member, int32_t epoch) {
  if (epoch == opening_share_epoch) {
    return fail(ErrorCode::InvalidShareSessionEpoch);
  }
  const auto found = sessions_.find(member);
  if (found == sessions_.end()) {
    return fail(ErrorCode::ShareSessionNotFound);
  }
  if (epoch == found->second.next_epoch) {
    found->second.next_epoch = epoch == INT32_MAX ? 1 : epoch + 1;
  } else if (epoch != closing_share_epoch) {
    return fail(ErrorCode::InvalidShareSessionEpoch);
  }
  return {};
}

Result<> ShareSessions::change(const ShareMemberKey& member,
                               std::span<const TopicIdPartition> added,
                               std::span<const TopicIdPartition> forgotten) {
  ShareSession& session = sessions_.at(member);
  partition_count_.remove(session.client, session.partitions.size());
  session.partitions.insert(added.begin(), added.end());
  for (const TopicIdPartition& partition : forgotten) {
    session.partitions.erase(partition);
    session.existed.erase(partition);
  }
  const size_t count = session.partitions.size();
  const bool fits =
      count <= share_session_partitions_max &&
      make_room(partition_count_, share_sessions_partitions_max, session.client, count);
  partition_count_.add(session.client, count);
  if (!fits) {
    close(member);
    return fail(ErrorCode::ShareSessionLimitReached);
  }
  return {};
}

bool ShareSessions::make_room(const Shares& used, size_t limit, const ClientKey& client,
                              size_t amount) {
  while (used.total() + amount > limit) {
    const std::optional<ClientKey> other = used.gives_way_to(client, amount);
    if (!other) {
      return false;
    }
    close(ShareMemberKey(by_connection_.lower_bound({other->connection_id, {}})->second));
  }
  return true;
}

void ShareSessions::close(const ShareMemberKey& member) {
  if (remove(member)) {
    closed_.push_back(member);
  }
}

void ShareSessions::close_connection(uint64_t connection_id) {
  auto at = by_connection_.lower_bound({connection_id, {}});
  while (at != by_connection_.end() && at->first == connection_id) {
    close(ShareMemberKey((at++)->second));
  }
}

bool ShareSessions::remove(const ShareMemberKey& member) {
  const auto removed = sessions_.extract(member);
  if (removed) {
    const ShareSession& session = removed.mapped();
    by_connection_.erase({session.client.connection_id, member});
    session_count_.remove(session.client, 1);
    partition_count_.remove(session.client, session.partitions.size());
  }
  return !removed.empty();
}

const ShareSession* ShareSessions::find(const ShareMemberKey& member) const {
  const auto found = sessions_.find(member);
  return found == sessions_.end() ? nullptr : &found->second;
}

bool ShareSessions::has_group(const std::string& group_id) const {
  const auto first = sessions_.lower_bound({group_id, ""});
  return first != sessions_.end() && first->first.group_id == group_id;
}

}  // namespace kafka
