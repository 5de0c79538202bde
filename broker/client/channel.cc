#include "broker/client/channel.h"

#include <fmt/format.h>

#include <algorithm>
#include <mutex>
#include <set>
#include <utility>

#include "broker/client/metadata.h"

namespace kafka {

namespace {

// Several channels connect to the same broker; the user needs one warning.
void warn_about_address(const std::string& address, const Error& error) {
  static std::mutex mutex;
  static std::set<std::string> warned;
  const std::scoped_lock lock(mutex);
  if (warned.insert(address).second) {
    log_from_worker(Severity::Warning,
                    fmt::format("{}. Is a broker running there, and does one of its listeners have "
                                "that address? Trying again.",
                                error.message),
                    "org.apache.kafka.clients.NetworkClient");
  }
}

}  // namespace

bool is_retriable(const ToolError& error) {
  return error.code && is_retriable(*error.code);
}

ToolResult<BrokerLink*> Channel::connect(const HostPort& address) {
  return open(address, INT64_MAX, [this, &address, began_ms = steady_clock_ms()] {
    metadata_.request_update();
    return !metadata_.has_dropped(address, began_ms);
  });
}

ToolResult<BrokerLink*> Channel::open(const HostPort& address, int64_t timeout_ms_max,
                                      KeepWaiting keep_waiting) {
  close_if_stale();
  if (link_ && link_->connection().address() == address) {
    return &*link_;
  }
  close();
  const std::string name = to_string(address);
  int64_t& failures = failures_[name];
  if (failures > 0) {
    worker_.pause(config_.reconnect_backoff.after(failures - 1));
  }
  const int64_t timeout_ms = std::min(config_.setup_timeout.after(failures), timeout_ms_max);
  auto opened = BrokerLink::open(address, config_, timeout_ms, worker_.cancel_descriptor(),
                                 std::move(keep_waiting));
  if (opened) {
    failures = 0;
    return &link_.emplace(std::move(*opened));
  }
  if (!worker_.is_stopping()) {
    ++failures;
    const bool may_be_slow =
        timeout_ms == timeout_ms_max && opened.error().code == ErrorCode::RequestTimedOut;
    if (config_.warns && is_retriable(opened.error().code) && !may_be_slow) {
      warn_about_address(name, opened.error());
    }
  }
  return std::unexpected(client_error(opened.error()));
}

ToolResult<HostPort> Channel::connect_to_any(const std::vector<HostPort>& addresses) {
  const HostPort& address = addresses[turn_++ % addresses.size()];
  const bool has_alternative = ++failed_attempts_ < std::ssize(addresses);
  TRY(open(address, has_alternative ? first_look_ms : INT64_MAX, {}));
  failed_attempts_ = 0;
  return address;
}

void Channel::close_if_stale() {
  if (link_ && link_->is_stale()) {
    close();
  }
}

}  // namespace kafka
