// Shipping reads `orders`, ships each order, writes it to `shipments`, and then commits. It never
// skips a record: one that it cannot read blocks its partition.
#include <fmt/format.h>

#include <map>

#include "broker/base/text.h"
#include "broker/client/consumer/consumer.h"
#include "broker/client/producer/producer.h"
#include "labs/drills/shop/shop.h"

namespace kraftlab::drills {
namespace {

constexpr int64_t shipments_per_commit_max = 50;
constexpr int64_t blocked_retry_ms = 5000;

class Shipping {
 public:
  Shipping(kafka::ConsumerConfig reading, kafka::ProducerConfig writing)
      : shipments_(std::move(writing), "shipments", note_shipment),
        orders_(std::move(reading), {.topic = "orders"},
                [this](bool is_assigned, const kafka::PartitionSet& partitions) {
                  note_rebalance(is_assigned, partitions);
                }) {}

  ToolResult<> run() {
    ToolResult<> done;
    while (done && keeps_running_after(0)) {
      done = ship_next_records();
      log_blocked_partitions();
    }
    orders_.close();
    return done;
  }

 private:
  struct Blocked {
    std::string error;
    int64_t next_log_ms = 0;
  };

  static void note_shipment(const kafka::ProducerRecord& record, const kafka::Delivery& delivery) {
    if (delivery.error) {
      shop_log(Severity::Error, fmt::format("Cannot write {} to shipments: {}",
                                            record.value.value_or(""), delivery.error->message));
    } else {
      append_to_journal("shipping", delivery_line("shipments", record, delivery));
    }
  }

  void note_rebalance(bool is_assigned, const kafka::PartitionSet& partitions) {
    std::vector<std::string> names;
    for (const kafka::TopicPartition& partition : partitions) {
      names.push_back(to_string(partition));
      // The partition's next owner starts from the committed offset.
      blocked_.erase(partition.partition);
      uncommitted_.erase(partition.partition);
    }
    shop_log(Severity::Info,
             fmt::format("{} partitions: [{}]", is_assigned ? "Assigned" : "Revoked",
                         kafka::join_with(", ", names)));
  }

  static ToolResult<> note(std::string_view kind, int64_t number,
                           const kafka::ConsumedRecord& record) {
    return append_to_ledger("shipping",
                            fmt::format("{} {} {} {} {}", kind, number, kafka::wall_clock_ms(),
                                        record.partition, record.offset));
  }

  ToolResult<> ship_next_records() {
    const auto records = TRY(orders_.poll(shipments_per_commit_max));
    for (const kafka::ConsumedRecord& record : records) {
      if (blocked_.contains(record.partition)) {
        break;
      }
      const auto number = order_number_in(record.value.value_or(""));
      if (!number) {
        blocked_[record.partition].error = fmt::format(
            "RecordDeserializationException: Error deserializing VALUE for partition orders-{} at "
            "offset {}. Retrying",
            record.partition, record.offset);
        break;
      }
      TRY(ship(*number, record));
      uncommitted_[record.partition] = {*number,
                                        {.topic = "orders",
                                         .partition = record.partition,
                                         .offset = record.offset,
                                         .leader_epoch = record.leader_epoch}};
    }
    return commit();
  }

  // After a failure, the next call tries again.
  ToolResult<> commit() {
    while (!uncommitted_.empty()) {
      const auto& [number, record] = uncommitted_.begin()->second;
      shipments_.flush();
      if (const auto committed = orders_.commit_after(record); !committed) {
        shop_log(Severity::Warning, "The commit failed: " + committed.error().message);
        return {};
      }
      TRY(note("committed", number, record));
      uncommitted_.erase(uncommitted_.begin());
    }
    return {};
  }

  ToolResult<> ship(int64_t number, const kafka::ConsumedRecord& record) {
    TRY(note("shipped", number, record));
    shop_log(Severity::Info, fmt::format("Shipped order {} (orders-{}, offset {})", number,
                                         record.partition, record.offset));
    shipments_.send({.key = std::string(record.key.value_or("")),
                     .value = fmt::format(R"({{"order":{},"partition":{},"offset":{}}})", number,
                                          record.partition, record.offset)});
    return {};
  }

  void log_blocked_partitions() {
    for (auto& [partition, blocked] : blocked_) {
      if (kafka::steady_clock_ms() >= blocked.next_log_ms) {
        blocked.next_log_ms = kafka::steady_clock_ms() + blocked_retry_ms;
        shop_log(Severity::Error, blocked.error);
      }
    }
  }

  std::map<int32_t, Blocked> blocked_;  // by partition
  // The last shipped order of each partition, and its record without the key and the value.
  std::map<int32_t, std::pair<int64_t, kafka::ConsumedRecord>> uncommitted_;
  kafka::Producer shipments_;
  kafka::Consumer orders_;
};

}  // namespace

ToolResult<> run_shipping(const ClientProperties& settings) {
  auto reading =
      TRY(kafka::ConsumerConfig::make(with_defaults(settings, {{"heartbeat.interval.ms", "300"},
                                                               {"session.timeout.ms", "10000"},
                                                               {"default.api.timeout.ms", "4000"},
                                                               {"request.timeout.ms", "4000"}})));
  reading.commits_automatically = false;  // it would commit the records behind a blocked one
  auto writing =
      TRY(kafka::ProducerConfig::make({{"bootstrap.servers", settings.at("bootstrap.servers")},
                                       {"client.id", reading.network.client_id},
                                       {"request.timeout.ms", "4000"},
                                       {"delivery.timeout.ms", "15000"},
                                       {"max.block.ms", "15000"}}));
  return Shipping(std::move(reading), std::move(writing)).run();
}

}  // namespace kraftlab::drills
