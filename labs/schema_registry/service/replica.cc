#include "labs/schema_registry/service/replica.h"

#include <algorithm>

#include "broker/client/channel.h"

namespace kraftlab::schemas {
namespace {

using kafka::ErrorCode;

// How long a request waits while another request uses the log.
constexpr std::chrono::milliseconds turn_wait_max{500};
constexpr std::chrono::seconds unreachable_period{3};

bool needs_no_broker(const Outcome<Decision>& decision) {
  return decision ? decision->records.empty()
                  : decision.error().code == Code::InvalidVersion ||
                        decision.error().code == Code::InvalidLevel;
}

}  // namespace

// A sequence error is retriable here, because it means that another registry wrote first.
bool is_transient(const kafka::ToolError& error) {
  return kafka::is_retriable(error) || error.code == ErrorCode::OutOfOrderSequenceNumber ||
         error.code == ErrorCode::DuplicateSequenceNumber;
}

Replica::Replica(SchemaLog::Plan plan, const Level& default_level, Warn warn)
    : topic_(plan.topic),
      warn_(std::move(warn)),
      store_(default_level),
      log_(std::move(plan),
           {.start_over =
                [this] {
                  const std::scoped_lock lock(store_mutex_);
                  if (!store_.subjects().empty()) {
                    warn_(fmt::format(
                        "{} was replaced, or has lost unread records: reading it again", topic_));
                  }
                  reloading_ = store_.emptied();
                },
            .take =
                [this](int64_t offset, const LogRecord& record) {
                  const std::scoped_lock lock(store_mutex_);
                  if (const auto applied = (reloading_ ? *reloading_ : store_).apply(record);
                      !applied) {
                    warn_(fmt::format("offset {} of {} is skipped: {}", offset, topic_,
                                      applied.error()));
                  }
                }}) {}

kafka::ToolResult<> Replica::catch_up() {
  const std::scoped_lock lock(log_mutex_);
  return read_log();
}

kafka::ToolResult<> Replica::read_log() {
  TRY(log_.catch_up());
  if (reloading_) {
    const std::scoped_lock lock(store_mutex_);
    store_ = *std::exchange(reloading_, std::nullopt);
  }
  return {};
}

// Runs `decide`. A batch with a tombstone also gets a NOOP record with the highest id. That record
// keeps compaction from removing the batch, and with it the latest sequence number.
Outcome<Decision> Replica::decided(const Decide& decide) const {
  const std::scoped_lock lock(store_mutex_);
  Decision decision = TRY(decide(store_));
  if (std::ranges::any_of(decision.records,
                          [](const LogRecord& record) { return !record.value; })) {
    decision.records.push_back(store_.keep_highest_id());
  }
  return decision;
}

Outcome<Decision> Replica::run(const Decide& decide, int64_t timeout_ms) {
  if (Clock::now() < unreachable_until_.load()) {
    if (auto known = decided(decide); needs_no_broker(known)) {
      return known;
    }
  }
  const auto deadline = Clock::now() + std::chrono::milliseconds(timeout_ms);
  kafka::Patience patience(timeout_ms, {1, 200});
  std::unique_lock turn(log_mutex_, std::defer_lock);
  std::optional<Decision> sent;
  kafka::ToolResult<> done;
  do {
    const bool has_turn = turn.owns_lock() || turn.try_lock_for(turn_wait_max);
    const kafka::ToolResult<> read =
        has_turn ? read_log()
                 : std::unexpected(kafka::ToolError{"", "other requests are still waiting for it",
                                                    ErrorCode::RequestTimedOut});
    if (sent && log_.has_appended()) {
      return std::move(*sent);
    }
    if (has_turn) {
      unreachable_until_ = read ? Clock::time_point() : Clock::now() + unreachable_period;
    }
    auto decision = decided(decide);
    if (read ? !decision || decision->records.empty() : !sent && needs_no_broker(decision)) {
      return decision;
    }
    if (read && sent && Clock::now() >= deadline) {
      break;
    }
    if (read) {
      sent = std::move(*decision);
    }
    done = read ? log_.append(std::move(sent->records)) : read;
  } while (done || (is_transient(done.error()) && patience.wait()));
  return given_up(
      done ? kafka::ToolError{"", "other registries kept writing to it", ErrorCode::RequestTimedOut}
           : done.error(),
      sent.has_value());
}

Outcome<Decision> Replica::given_up(const kafka::ToolError& error, bool has_sent) const {
  if (error.code == ErrorCode::MessageTooLarge) {
    return failure(Code::TooLarge,
                   "The schema is too large for the topic {}: raise its max.message.bytes", topic_);
  }
  warn_(fmt::format("a request failed, because of the topic {}: {}", topic_, error.message));
  return failure(
      is_transient(error) ? Code::TimedOut : Code::StoreFailed, "The topic {} cannot be {}: {}{}",
      topic_, has_sent ? "written" : "read", error.message,
      has_sent && is_transient(error) ? " The change may still be stored: send the request again"
                                      : "");
}

}  // namespace kraftlab::schemas
