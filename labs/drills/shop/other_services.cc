// The services of other teams. They are part of every drill, so that their presence tells nothing.
#include <fmt/format.h>

#include <utility>

#include "broker/client/consumer/consumer.h"
#include "broker/client/producer/producer.h"
#include "labs/drills/shop/shop.h"

namespace kraftlab::drills {
namespace {

constexpr int64_t report_interval_ms = 10'000;

// With short timeouts, so that a service stops soon even if its topic is unavailable.
ToolResult<kafka::ProducerConfig> producer_config_of(const ClientProperties& settings) {
  return kafka::ProducerConfig::make(with_defaults(
      settings,
      {{"request.timeout.ms", "4000"}, {"delivery.timeout.ms", "8000"}, {"max.block.ms", "8000"}}));
}

// Notices that new orders were requested, as each check does.
class RequestWatch {
 public:
  // Waits for this time at most. True if there was a request since the previous call.
  bool await_request(int64_t wait_ms) {
    constexpr int64_t poll_ms = 200;
    const int64_t deadline_ms = kafka::steady_clock_ms() + wait_ms;
    do {
      std::error_code is_missing;
      const auto requested = std::filesystem::last_write_time("wanted", is_missing);
      if (requested != std::exchange(seen_, requested)) {
        return true;
      }
    } while (kafka::steady_clock_ms() < deadline_ms && keeps_running_after(poll_ms));
    return false;
  }

 private:
  std::filesystem::file_time_type seen_ = std::filesystem::file_time_type::min();
};

// Keeps a transaction open nearly all the time, and commits it every few seconds. For a check, it
// books one more payment and commits at once, so the check need not wait for two transactions.
ToolResult<> book_payments(const kafka::ProducerConfig& config) {
  constexpr int64_t transaction_ms = 4000;
  std::string uncommitted;  // journal lines
  kafka::Producer producer(config, "payments", [&](const auto& record, const auto& delivery) {
    uncommitted += delivery_line("payments", record, delivery);
  });
  const auto book = [&] {
    producer.send({.value = fmt::format(R"({{"settled_at":{}}})", kafka::wall_clock_ms())});
  };
  TRY(producer.init_transactions());
  for (RequestWatch watch; keeps_running_after(0);) {
    book();
    if (watch.await_request(transaction_ms)) {
      book();
    }
    TRY(producer.commit_transaction());
    append_to_journal("payments", std::exchange(uncommitted, ""));
    shop_log(Severity::Info, "Committed a transaction with the latest payments");
  }
  return {};
}

void note_page(const kafka::ProducerRecord& page, const kafka::Delivery& delivery) {
  if (delivery.error) {
    shop_log(Severity::Warning, "A page was not written: " + delivery.error->message);
    return;
  }
  append_to_journal("backfill", delivery_line("search-index", page, delivery));
  if (delivery.offset % 10 == 0) {
    shop_log(Severity::Info, fmt::format("Wrote page {} of the search index", delivery.offset));
  }
}

}  // namespace

ToolResult<> run_payments(const ClientProperties& settings) {
  constexpr int64_t restart_ms = 2000;
  const auto config = TRY(producer_config_of(settings));
  if (!config.transactional_id) {
    return kafka::tool_failure(kafka::config_exception, "Payments needs a transactional.id.");
  }
  do {
    if (const auto booked = book_payments(config); !booked) {
      shop_log(Severity::Error, "The transaction failed: " + booked.error().to_string());
    }
  } while (keeps_running_after(restart_ms));
  return {};
}

// It counts in memory, and commits no offset.
ToolResult<> run_analytics(const ClientProperties& settings) {
  auto config = TRY(kafka::ConsumerConfig::make(with_defaults(
      settings, {{"heartbeat.interval.ms", "300"}, {"session.timeout.ms", "10000"}})));
  config.commits_automatically = false;
  kafka::Consumer consumer(std::move(config), {.topic = "orders"});
  size_t count = 0;
  int64_t next_report_ms = kafka::steady_clock_ms() + report_interval_ms;
  while (keeps_running_after(0)) {
    const auto records = TRY(consumer.poll(INT64_MAX));
    count += records.size();
    if (!records.empty()) {
      const kafka::ConsumedRecord& last = records.back();
      append_to_journal("analytics", journal_line("read", last.topic,
                                                  {last.partition, last.offset, last.timestamp}));
    }
    if (kafka::steady_clock_ms() >= next_report_ms) {
      next_report_ms = kafka::steady_clock_ms() + report_interval_ms;
      shop_log(Severity::Info, fmt::format("New orders on the dashboard: {}", count));
      count = 0;
    }
  }
  consumer.close();
  return {};
}

// It would write faster than its quota allows.
ToolResult<> run_backfill(const ClientProperties& settings) {
  constexpr size_t page_bytes = 1500;
  constexpr int64_t page_interval_ms = 1000;
  const auto config = TRY(producer_config_of(settings));
  kafka::Producer producer(config, "search-index", note_page);
  do {
    producer.send({.value = fmt::format("{} {}", kafka::wall_clock_ms(), filler(page_bytes))});
    producer.flush();
  } while (keeps_running_after(page_interval_ms));
  return {};
}

}  // namespace kraftlab::drills
