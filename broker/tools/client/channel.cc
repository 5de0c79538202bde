#include "broker/tools/client/channel.h"

#include <fmt/core.h>

#include <mutex>
#include <set>

namespace kafka {

namespace {

// Several channels connect to the same broker; the user needs one warning.
void warn_about_address(const std::string& address, const Error& error) {
  static std::mutex mutex;
  static std::set<std::string> warned;
  const std::scoped_lock lock(mutex);
  if (warned.insert(address).second) {
    log_from_worker(Severity::Warn,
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
  auto opened = BrokerLink::open(address, config_, config_.setup_timeout.after(failures),
                                 worker_.cancel_descriptor());
  if (opened) {
    failures = 0;
    return &link_.emplace(std::move(*opened));
  }
  if (!worker_.is_stopping()) {
    ++failures;
    if (config_.warns && is_retriable(opened.error().code)) {
      warn_about_address(name, opened.error());
    }
  }
  return std::unexpected(client_error(opened.error()));
}

void Channel::close_if_stale() {
  if (link_ && link_->is_stale()) {
    close();
  }
}

}  // namespace kafka
