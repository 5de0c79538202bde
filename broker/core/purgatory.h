// Purgatory: requests that wait for partitions to change, or for their timeout.
//
// A fetch waits for min.bytes, a produce with acks=all for the in-sync replicas. A waiting request
// costs nothing until one of its partitions changes or its deadline comes. Then it is tried again.
// If the try succeeds, it has answered the request, and the request is removed.
//
//   moved(partition), expire(now)    mark what to do, however many requests wait there
//   step()                           does a small part of it; returns false when all is done
//
// So the owner can stop between two steps and serve other clients:
// 100,000 fetches may wait for one partition.
//
// Pure: deadlines are data; call expire() at next_deadline_ms().
//
// Invariants: one try covers all partitions that moved since the last one, and the try lists them.
// After a try returned true the request is never tried again. A try at its deadline must answer.
// Closing a connection costs time only for the requests of that connection.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <unordered_map>
#include <utility>
#include <vector>

#include "broker/base/types.h"
#include "broker/core/reply_to.h"
#include "protocol/api_keys.h"

namespace kafka {

struct ParkedRequest {
  // The reason for a try.
  struct Try {
    bool expired = false;
    std::span<const uint32_t> moved;  // places in waits_for
  };

  ReplyTo reply_to;
  int64_t deadline_ms = 0;
  std::vector<TopicIdPartition> waits_for;
  bool try_soon = false;  // they may have moved since the caller read them
  // The memory that it holds, if it may be answered early to free memory: a Fetch may.
  size_t bytes = 0;
  // Responses leave in order. A request of this API on the same connection ends the wait.
  std::optional<ApiKey> yields_to;
  // Answers and returns true, or returns false to keep waiting.
  std::function<bool(const Try&)> attempt;
};

class Purgatory {
 public:
  // The most memory that requests which may be answered early hold together, without small ones.
  // Above it, the oldest request of the connection that holds the most is answered at once.
  static constexpr size_t bytes_max = 32u << 20;
  static constexpr size_t uncounted_bytes = 4096;

  void park(ParkedRequest request);

  // The partition changed: its waiting requests will be tried.
  void moved(const TopicIdPartition& partition);
  // Requests whose deadline has come will be tried for the last time.
  void expire(int64_t now_ms);
  // So will the requests that yield to this new one.
  void yield_to(const ReplyTo& request);
  int64_t next_deadline_ms() const;  // INT64_MAX when nothing waits

  // Checks or tries one request. False: there is nothing left to do.
  bool step();

  // Removes the requests of a closed connection.
  void drop_connection(uint64_t connection_id);

  size_t size() const { return size_; }
  size_t bytes() const { return bytes_; }

 private:
  struct Name {  // of a parked request
    uint64_t connection_id = 0;
    uint64_t id = 0;
    friend auto operator<=>(const Name&, const Name&) = default;
  };
  struct Parked {
    uint64_t id = 0;
    ParkedRequest request;
    std::vector<uint32_t> moved;
    bool is_due = false;  // in due_
    bool expired = false;
    size_t counted_bytes = 0;  // in held_
  };
  struct Watcher {
    Name name;
    uint32_t place;  // in waits_for
  };
  // The requests that wait for a partition, and which one is checked next for removal.
  struct Watchers {
    std::vector<Watcher> list;
    size_t next_look = 0;
  };
  using Deadline = std::pair<int64_t, Name>;

  Parked* find(const Name& name);
  void remove(const Name& name);
  void count(const Name& name, Parked& parked);
  void discount(const Name& name, Parked& parked);
  void answer_early();
  bool expire_next();
  void make_due(const Name& name, Parked& parked);
  void look_at(const Watcher& watcher);
  void attempt(const Name& name);
  void watch(const TopicIdPartition& partition, const Watcher& watcher);

  uint64_t last_id_ = 0;
  size_t size_ = 0;
  size_t bytes_ = 0;
  std::map<uint64_t, size_t> held_;                           // bytes_ by connection
  std::unordered_map<uint64_t, std::vector<Parked>> parked_;  // by connection, by id
  // Removed requests stay here until their partition moves or a check finds them.
  std::unordered_map<TopicIdPartition, Watchers> watchers_;
  std::set<Deadline> deadlines_;
  // Pending work: deadlines up to this time, watchers of partitions that moved, requests to try.
  int64_t expired_ms_ = INT64_MIN;
  std::deque<std::vector<Watcher>> moved_;
  size_t looked_at_ = 0;  // of moved_.front()
  std::deque<Name> due_;
};

}  // namespace kafka
