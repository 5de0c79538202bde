// ShareSessions: which partitions each member of a share group fetches from this broker (KIP-932).
//
//   epoch 0    opens a session, and replaces the member's earlier one
//   epoch n    the n-th request after that; it names only partitions that it adds, forgets or acknowledges
//   epoch -1   closes the session
//
// A session also ends with its connection. The caller then releases the member's records, so the records
// of a crashed consumer are available at once.
//
// A fetch gives its records to the first partitions that have some. The next fetch begins after the
// first of these, so a busy partition cannot keep the others waiting.
//
// Limits: group.share.max.share.sessions, and limits.h. The client that holds the most gives way.
// Pure. Thread: the core thread.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "broker/base/types.h"
#include "broker/core/shares.h"
#include "protocol/result.h"

namespace kafka {

inline constexpr int32_t opening_share_epoch = 0;
inline constexpr int32_t closing_share_epoch = -1;

struct ShareMemberKey {
  std::string group_id;
  std::string member_id;

  friend auto operator<=>(const ShareMemberKey&, const ShareMemberKey&) = default;
};

struct ShareSession {
  uint64_t id = 0;  // no two sessions of a broker have the same
  ClientKey client;
  int32_t next_epoch = 1;
  std::set<TopicIdPartition> partitions = {};
  // The partitions whose topic existed when the member named them. After the topic's deletion they
  // get UNKNOWN_TOPIC_OR_PARTITION, and not UNKNOWN_TOPIC_ID.
  std::set<TopicIdPartition> existed = {};
  TopicIdPartition last_turn = {};  // The partition that came first in the last delivery.

  // Returns the partitions in the order in which the next fetch tries them.
  std::vector<TopicIdPartition> fetch_order() const;
};

class ShareSessions {
 public:
  explicit ShareSessions(size_t sessions_max) : sessions_max_(sessions_max) {}

  // SHARE_SESSION_LIMIT_REACHED
  Result<> open(const ShareMemberKey& member, const ClientKey& client);
  // SHARE_SESSION_NOT_FOUND, INVALID_SHARE_SESSION_EPOCH
  Result<> advance(const ShareMemberKey& member, int32_t epoch);
  // Changes an open session. SHARE_SESSION_LIMIT_REACHED closes it.
  Result<> change(const ShareMemberKey& member, std::span<const TopicIdPartition> added,
                  std::span<const TopicIdPartition> forgotten);
  void note_existing(const ShareMemberKey& member, const TopicIdPartition& partition) {
    if (ShareSession& session = sessions_.at(member); session.partitions.contains(partition)) {
      session.existed.insert(partition);
    }
  }
  // Notes the first partition from which a fetch of an open session has acquired records.
  void took_turn(const ShareMemberKey& member, const TopicIdPartition& partition) {
    sessions_.at(member).last_turn = partition;
  }
  void close(const ShareMemberKey& member);
  void close_connection(uint64_t connection_id);
  // The members whose sessions were closed since the last call, for any reason.
  std::vector<ShareMemberKey> take_closed() { return std::exchange(closed_, {}); }

  const ShareSession* find(const ShareMemberKey& member) const;
  bool has_group(const std::string& group_id) const;

 private:
  bool remove(const ShareMemberKey& member);
  bool make_room(const Shares& used, size_t limit, const ClientKey& client, size_t amount);

  size_t sessions_max_;
  uint64_t last_id_ = 0;
  std::map<ShareMemberKey, ShareSession> sessions_;
  std::set<std::pair<uint64_t, ShareMemberKey>> by_connection_;
  Shares session_count_;
  Shares partition_count_;
  std::vector<ShareMemberKey> closed_;
};

}  // namespace kafka
