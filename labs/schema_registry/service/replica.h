// Replica: a store that follows the registry's topic. It reads new records before each decision,
// and responds only once it has read the decision's records back. It has no thread, and sends
// nothing while idle. While the brokers are unreachable, it still serves what it knows.
//
// Thread: any; each call may block.
#pragma once

#include <atomic>
#include <chrono>
#include <mutex>

#include "labs/schema_registry/api/api.h"
#include "labs/schema_registry/service/schema_log.h"

namespace kraftlab::schemas {

class Replica {
 public:
  using Warn = std::function<void(const std::string& text)>;

  Replica(SchemaLog::Plan plan, const Level& default_level, Warn warn);

  // Reads the topic to its end, without retries.
  kafka::ToolResult<> catch_up();

  // Runs a request's decision and stores its records, retrying for up to `timeout_ms`.
  Outcome<Decision> run(const Decide& decide, int64_t timeout_ms);

  // Calls `look` with the current store, without reading the topic first.
  auto with_store(const auto& look) const {
    const std::scoped_lock lock(store_mutex_);
    return look(store_);
  }

 private:
  using Clock = std::chrono::steady_clock;

  kafka::ToolResult<> read_log();
  Outcome<Decision> decided(const Decide& decide) const;
  Outcome<Decision> given_up(const kafka::ToolError& error, bool has_sent) const;

  std::string topic_;
  Warn warn_;
  mutable std::mutex store_mutex_;
  Store store_;
  std::optional<Store> reloading_;  // Replaces store_ once it has read the whole topic.
  std::timed_mutex log_mutex_;      // Held from a decision until its records are read back.
  SchemaLog log_;
  std::atomic<Clock::time_point> unreachable_until_ = Clock::time_point();
};

// Whether an operation that failed with this error may succeed later.
bool is_transient(const kafka::ToolError& error);

}  // namespace kraftlab::schemas
