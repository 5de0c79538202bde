// FetchSessions: incremental fetches (KIP-227). A client does not repeat what the broker remembers.
//
//   epoch in the request   meaning
//   -1                     no session; ends the named one
//   0                      begins a session with these partitions; ends the named one
//   n >= 1                 continues: names only partitions that are new, changed or no longer
//                          wanted; n must be the next epoch
//
// A session remembers each partition's position and what the client was last told. A response then
// names only partitions with records, an error, a new high watermark or a new log start. Partitions
// that had records move to the end of the order, so that a small max.bytes starves no partition.
//
// Limits: max.incremental.fetch.session.cache.slots sessions, and `bytes_max` for their
// partitions. At a limit a new session replaces the first of these: one whose connection is
// closed; one that was idle for two minutes; one that is two minutes old and smaller; one of a
// client that holds more than the new one's client (core/shares.h). Otherwise the new client
// fetches without a session (id 0). A follower may replace a consumer's session, but never the
// other way round. Apache Kafka has the rules for idle, old and follower sessions, but no limit
// for partitions.
//
// Interface: begin() turns a request into the list of partitions to read; finish() removes what the
// client already knows. Pure: the caller passes time and randomness.
#pragma once

#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include "broker/base/env.h"
#include "broker/base/types.h"
#include "broker/core/shares.h"
#include "protocol/api/01_fetch.h"
#include "protocol/error.h"

namespace kafka {

// A partition as a Fetch names it: by id since v13, by name before.
struct FetchKey {
  Uuid topic_id;
  std::string topic;
  int32_t partition = -1;

  friend bool operator==(const FetchKey&, const FetchKey&) = default;
};

}  // namespace kafka

template <>
struct std::hash<kafka::FetchKey> {
  size_t operator()(const kafka::FetchKey& key) const noexcept {
    return kafka::combine_hashes(kafka::combine_hashes(std::hash<kafka::Uuid>{}(key.topic_id),
                                                       std::hash<std::string>{}(key.topic)),
                                 std::hash<int32_t>{}(key.partition));
  }
};

namespace kafka {

// One partition to read, and then what was read.
struct FetchItem {
  FetchKey key;
  FetchRequest::FetchPartition wanted;
  FetchResponse::PartitionData data;
  // What the client was last told; -1: nothing yet.
  int64_t told_high_watermark = -1;
  int64_t told_log_start_offset = -1;
  int64_t available_bytes = 0;  // what it counts towards min_bytes
};

struct FetchContext {
  ErrorCode error = ErrorCode::None;  // not None: the whole answer is this error
  int32_t session_id = 0;             // 0: none
  bool incremental = false;           // the answer may leave out what the client knows
  std::vector<FetchItem> items;       // in the order to read them
};

// The client or follower that fetches.
struct FetchReader {
  bool is_follower = false;
  ClientKey client;
};

class FetchSessions {
 public:
  static constexpr size_t bytes_max = 32u << 20;  // some 140,000 partitions

  // How many partitions one incremental fetch may add, change and remove. If there are more, the
  // session ends and the client begins a new one.
  static constexpr size_t changes_max = 20'000;

  FetchSessions(Random& random, size_t slots) : random_(random), slots_(slots) {}
  void set_slots(size_t slots) { slots_ = slots; }
  void set_connected(IsConnected is_connected) { is_connected_ = std::move(is_connected); }

  FetchContext begin(const FetchRequest& request, int16_t version, int64_t now_ms,
                     const FetchReader& reader = {});

  // More partitions of a request that begins a new session. begin() got the first ones.
  void extend(FetchContext& context, const FetchRequest& request, int64_t now_ms);

  // Remembers what the items say. Removes unchanged items from an incremental answer.
  void finish(FetchContext& context);

  size_t size() const { return sessions_.size(); }
  size_t bytes() const { return shares_.total(); }

 private:
  struct Entry {
    FetchKey key;
    FetchRequest::FetchPartition wanted;
    int64_t told_high_watermark = -1;
    int64_t told_log_start_offset = -1;
  };
  using Entries = std::list<Entry>;
  // Entries by their key, which stays where it is: names are long.
  struct EntryHash {
    using is_transparent = void;
    size_t operator()(const FetchKey& key) const { return std::hash<FetchKey>{}(key); }
    size_t operator()(Entries::iterator entry) const { return (*this)(entry->key); }
  };
  struct EntryEqual {
    using is_transparent = void;
    static const FetchKey& key_of(const FetchKey& key) { return key; }
    static const FetchKey& key_of(Entries::iterator entry) { return entry->key; }
    bool operator()(const auto& a, const auto& b) const { return key_of(a) == key_of(b); }
  };
  struct Session {
    int32_t id = 0;
    int32_t next_epoch = 1;
    bool by_topic_id = false;
    FetchReader reader;
    size_t bytes = 0;
    int64_t created_ms = 0;
    int64_t last_used_ms = 0;
    Entries entries;
    std::unordered_set<Entries::iterator, EntryHash, EntryEqual> by_key;
    std::list<int32_t>::iterator use;  // in by_use_
  };

  FetchContext begin_full(const FetchRequest& request, int16_t version, int64_t now_ms,
                          bool wants_session, const FetchReader& reader);
  FetchContext go_on(const FetchRequest& request, int16_t version, int64_t now_ms,
                     const FetchReader& reader);
  // Returns what a session keeps of them.
  static size_t add_items(const FetchRequest& request, FetchContext& context);
  void update(Session& session, const FetchRequest& request);
  void forget(Session& session, const FetchRequest& request);

  // The client that requests this memory; `id` is set for a session that grows.
  struct Newcomer {
    const FetchReader& reader;
    size_t partitions = 0;
    size_t bytes = 0;
    int32_t id = 0;
  };
  bool make_room(const Newcomer& newcomer, int64_t now_ms);
  const Session* dispensable(const Newcomer& newcomer, int64_t now_ms) const;
  const Session* of_larger_client(const Newcomer& newcomer) const;
  bool gives_way(const Session& session, const Newcomer& newcomer, int64_t now_ms) const;
  bool is_abandoned(const Session& session) const;
  void end(int32_t session_id);
  int32_t new_id();

  Random& random_;
  size_t slots_;
  IsConnected is_connected_;
  std::unordered_map<int32_t, Session> sessions_;
  std::list<int32_t> by_use_;  // least recently used first
  Shares shares_;              // bytes
};

}  // namespace kafka
