// Checkout writes each order to `orders`, and confirms it to the customer after the broker's
// response. It retries until then, so the time that a learner takes never loses an order.
//
// It sends its own Produce requests, one for each order. A Producer would hide the throttle time and
// the missing leader, and would not tell which failed attempts can be in the log.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "broker/base/text.h"
#include "broker/client/admin/admin_client.h"
#include "broker/client/metadata.h"
#include "broker/client/producer/producer_config.h"
#include "labs/drills/shop/shop.h"
#include "labs/local/os/text_file.h"
#include "protocol/api/00_produce.h"
#include "protocol/record_batch.h"

namespace kraftlab::drills {
namespace {

using kafka::ErrorCode;
using kafka::steady_clock_ms;
using kafka::wall_clock_ms;

// The customers of a forgotten drill become rare after half an hour, and stop after ten hours.
constexpr int64_t busy_orders = 3600;
constexpr int64_t customer_orders_max = 7200;
constexpr int64_t busy_interval_ms = 500;
constexpr int64_t quiet_interval_ms = 10'000;

constexpr size_t large_order_bytes = 16'000;
constexpr int64_t order_retry_ms = 500;
constexpr int64_t error_repeat_ms = 5000;  // between equal lines of the log
constexpr int attempts_per_turn_max = 20;
constexpr int32_t produce_timeout_ms = 4000;
constexpr int16_t last_produce_version_with_names = 12;

std::string order_key(int64_t number) {
  return customer_key(number, static_cast<int32_t>(number % order_partitions));
}

std::string order_value(int64_t number) {
  const bool is_large = number % 5 == 0;
  return fmt::format(R"({{"order":{},"items":{},"total":{}{}}})", number,
                     is_large ? 250 : 1 + number % 4, 10 + number * 7 % 90,
                     is_large ? fmt::format(R"(,"lines":"{}")", filler(large_order_bytes)) : "");
}

// After these errors, the record is certainly not in the log.
bool is_rejection(ErrorCode code) {
  return code == ErrorCode::NotEnoughReplicas || code == ErrorCode::MessageTooLarge ||
         code == ErrorCode::RecordListTooLarge || code == ErrorCode::UnknownTopicOrPartition;
}

class Checkout {
 public:
  explicit Checkout(const kafka::ProducerConfig& config)
      : client_(config.network, 0), acks_(config.acks) {
    client_.leave_retries_to_caller();
  }

  ToolResult<> run() {
    const Ledger ledger = read_ledger(".");
    last_placed_ = ledger.last_placed();
    for (const auto& [number, order] : ledger.orders) {
      if (order.placed_ms && !order.confirmation) {
        unrouted_.insert(number);
        TRY(note("uncertain", number));  // the previous process may have been killed in an attempt
      }
    }
    for (bool is_busy = true; keeps_running_after(is_busy ? 0 : 40);) {
      TRY(place_orders());
      is_busy = TRY(send_pending());
    }
    return {};
  }

 private:
  // The orders of one queue wait for the same retry, so only its oldest order has to be looked at.
  struct Queue {
    int32_t partition = 0;
    bool was_too_large = false;

    auto operator<=>(const Queue&) const = default;
  };

  static ToolResult<> note(std::string_view kind, int64_t number, const std::string& more = "") {
    return append_to_ledger("checkout",
                            fmt::format("{} {} {}{}", kind, number, wall_clock_ms(), more));
  }

  ToolResult<> place_orders() {
    int64_t wanted = kafka::parse_number<int64_t>(read_file("wanted")).value_or(0);
    const int64_t placed = last_placed_ - first_order_number;
    if (steady_clock_ms() >= next_customer_ms_ && placed < customer_orders_max &&
        std::filesystem::exists("open")) {
      wanted = std::max(wanted, last_placed_ + 1);
      next_customer_ms_ =
          steady_clock_ms() + (placed < busy_orders ? busy_interval_ms : quiet_interval_ms);
    }
    while (last_placed_ < wanted) {
      TRY(note("placed", ++last_placed_));
      unrouted_.insert(last_placed_);
    }
    return {};
  }

  // True if more orders could be sent at once.
  ToolResult<bool> send_pending() {
    if ((unrouted_.empty() && queues_.empty()) || (needs_leaders_ && !find_leaders())) {
      return false;
    }
    for (const int64_t number : std::exchange(unrouted_, {})) {
      queues_[{.partition = partition_of_key(order_key(number), leaders_.size())}].insert(number);
    }
    for (int attempts = 0; attempts < attempts_per_turn_max; ++attempts) {
      const auto due = oldest_due_queue();
      if (due == queues_.end() || !keeps_running_after(0)) {
        return false;
      }
      const int32_t partition = due->first.partition;
      const int64_t number = due->second.extract(due->second.begin()).value();
      if (due->second.empty()) {
        queues_.erase(due);
      }
      const ErrorCode code = TRY(attempt(number, partition));
      if (code != ErrorCode::None) {
        queues_[{partition, code == ErrorCode::MessageTooLarge}].insert(number);
      }
    }
    return true;
  }

  std::map<Queue, std::set<int64_t>>::iterator oldest_due_queue() {
    auto oldest = queues_.end();
    for (auto at = queues_.begin(); at != queues_.end(); ++at) {
      const auto [partition, was_too_large] = at->first;
      const int64_t due_ms = std::max({retry_ms_[partition], throttled_ms_[leaders_.at(partition)],
                                       was_too_large ? large_retry_ms_ : 0});
      if (steady_clock_ms() >= due_ms &&
          (oldest == queues_.end() || *at->second.begin() < *oldest->second.begin())) {
        oldest = at;
      }
    }
    return oldest;
  }

  // A leader that is cut off from the other nodes goes on naming itself. So after its write has
  // timed out, another leader is asked.
  int32_t node_to_ask() {
    const std::optional<int32_t> suspect = std::exchange(timed_out_leader_, std::nullopt);
    for (const auto& [partition, leader] : leaders_) {
      if (suspect && leader >= 0 && leader != *suspect) {
        return leader;
      }
    }
    return kafka::any_node;
  }

  // False if the partitions have never been known.
  bool find_leaders() {
    client_.forget_nodes();
    const auto response = client_.ask<kafka::MetadataResponse>(
        node_to_ask(), kafka::metadata_request(std::optional(std::vector<std::string>{"orders"})));
    if (response && !response->topics.empty() && !response->topics.front().partitions.empty()) {
      if (response->topics.front().partitions.size() != leaders_.size()) {
        for (auto& [queue, numbers] : std::exchange(queues_, {})) {
          unrouted_.merge(numbers);
        }
      }
      leaders_.clear();
      for (const auto& partition : response->topics.front().partitions) {
        leaders_[partition.partition_index] = partition.leader_id;
      }
      needs_leaders_ = false;
      return true;
    }
    warn("metadata", "Cannot fetch the metadata of orders: " +
                         (response ? "UNKNOWN_TOPIC_OR_PARTITION" : response.error().message));
    keeps_running_after(order_retry_ms);
    return !leaders_.empty();
  }

  ToolResult<ErrorCode> attempt(int64_t number, int32_t partition) {
    const int32_t leader = leaders_.at(partition);
    const std::string key = order_key(number);
    const std::string value = order_value(number);
    const int64_t sent_ms = wall_clock_ms();
    const auto response = leader < 0 ? std::unexpected(kafka::server_error(
                                           std::to_underlying(ErrorCode::LeaderNotAvailable)))
                                     : produce(leader, partition, sent_ms, key, value);
    const auto outcome = response ? response->responses.at(0).partition_responses.at(0)
                                  : kafka::ProduceResponse::PartitionProduceResponse{};
    const ErrorCode code = response     ? static_cast<ErrorCode>(outcome.error_code)
                           : leader < 0 ? ErrorCode::LeaderNotAvailable
                                        : ErrorCode::NetworkException;
    const int32_t throttle_ms = response ? response->throttle_time_ms : 0;
    if (throttle_ms > 0) {
      throttled_ms_[leader] = steady_clock_ms() + throttle_ms;
      shop_log(Severity::Warning, fmt::format("The response of broker {} has throttle_time_ms={}",
                                              leader, throttle_ms));
    }
    if (code == ErrorCode::None) {
      const Record record = identified({partition, outcome.base_offset, sent_ms}, key, value);
      append_to_journal("checkout", journal_line("wrote", "orders", record));
      TRY(note("confirmed", number,
               fmt::format(" {} {} {} {}", partition, outcome.base_offset, acks_, throttle_ms)));
      shop_log(Severity::Info, fmt::format("Confirmed order {} (orders-{}, offset {})", number,
                                           partition, outcome.base_offset));
      return code;
    }
    if (leader >= 0 && !is_rejection(code)) {
      TRY(note("uncertain", number));
    }
    if (code == ErrorCode::RequestTimedOut) {
      timed_out_leader_ = leader;
    }
    const bool is_too_large = code == ErrorCode::MessageTooLarge;
    (is_too_large ? large_retry_ms_ : retry_ms_[partition]) = steady_clock_ms() + order_retry_ms;
    needs_leaders_ = needs_leaders_ || !is_too_large;
    warn(fmt::format("{} {}", partition, kafka::name(code)),
         fmt::format("Order {} ({} bytes) failed on orders-{}, and will be retried. Error: {}",
                     number, value.size(), partition, kafka::name(code)));
    return code;
  }

  ToolResult<kafka::ProduceResponse> produce(int32_t leader, int32_t partition, int64_t sent_ms,
                                             const std::string& key, const std::string& value) {
    kafka::BatchBuilder batch;
    batch.add(sent_ms, kafka::bytes_of(key), kafka::bytes_of(value));
    kafka::ProduceRequest request{.acks = acks_, .timeout_ms = produce_timeout_ms};
    request.topic_data.push_back({"orders", {}, {{partition, kafka::Records::of(batch.build())}}});
    return client_.ask_once<kafka::ProduceResponse>(leader, request,
                                                    last_produce_version_with_names);
  }

  void warn(const std::string& subject, const std::string& text) {
    if (steady_clock_ms() >= next_warning_ms_[subject]) {
      next_warning_ms_[subject] = steady_clock_ms() + error_repeat_ms;
      shop_log(Severity::Error, text);
    }
  }

  kafka::AdminClient client_;
  int16_t acks_;
  std::optional<int32_t> timed_out_leader_;
  // The numbers of the orders that are not confirmed. No queue is empty.
  std::set<int64_t> unrouted_;
  std::map<Queue, std::set<int64_t>> queues_;
  int64_t last_placed_ = 0;
  int64_t next_customer_ms_ = 0;
  std::map<int32_t, int32_t> leaders_;  // by partition
  bool needs_leaders_ = true;
  // No attempt is made before these times.
  std::map<int32_t, int64_t> retry_ms_;      // by partition
  std::map<int32_t, int64_t> throttled_ms_;  // by broker
  int64_t large_retry_ms_ = 0;
  std::map<std::string, int64_t> next_warning_ms_;
};

}  // namespace

ToolResult<> run_checkout(const ClientProperties& settings) {
  const auto config =
      TRY(kafka::ProducerConfig::make(with_defaults(settings, {{"request.timeout.ms", "6000"}})));
  return Checkout(config).run();
}

}  // namespace kraftlab::drills
