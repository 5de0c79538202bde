// kafka-verifiable-producer.sh: sends 0, 1, 2 … and reports in JSON what became of each of them.
#include <fmt/format.h>

#include <optional>

#include "broker/client/common/console.h"
#include "broker/client/common/stop_signal.h"
#include "broker/client/producer/producer.h"
#include "broker/tools/common/subcommands.h"
#include "broker/tools/perf/events.h"
#include "broker/tools/perf/pace.h"
#include "broker/tools/perf/perf_options.h"
#include "broker/tools/tools.h"

namespace kafka {

namespace {

CommandParser verifiable_producer_parser() {
  return CommandParser(
      "verifiable-producer", "Produces increasing numbers, and reports each of them.",
      {value_option("--topic", "Produce to this topic.", true),
       value_option("--bootstrap-server", "host:port,... of brokers.", true),
       value_option("--max-messages", "How many records; -1: until the tool is stopped (-1)."),
       value_option("--throughput", "At most this many records a second; -1: no limit (-1)."),
       value_option("--acks", "0, 1 or -1 (-1)."),
       value_option("--message-create-time", "Timestamps begin here, in milliseconds since 1970."),
       value_option("--value-prefix", "A number in front of each value, and a dot."),
       value_option("--repeating-keys", "Keys that count from 0 and start over at this number."),
       value_option("--command-config", "Properties of the producer."),
       value_option("--producer.config", "Deprecated: --command-config.")},
      {}, {}, 1);
}

struct NumbersPlan {
  std::string topic;
  int64_t numbers = -1;
  double records_per_second = -1;
  std::optional<int64_t> create_time_ms;
  std::optional<int64_t> prefix;
  std::optional<int64_t> keys;
  ClientProperties properties;
};

ToolResult<NumbersPlan> plan_numbers(const ParsedCommand& command) {
  const auto numbers = TRY(perf_number(command, "--max-messages", -1));
  const auto create_time_ms = TRY(perf_number(command, "--message-create-time", -1));
  const auto prefix = TRY(perf_number(command, "--value-prefix", INT32_MIN));
  const auto keys = TRY(perf_number(command, "--repeating-keys", 1));
  const auto records_per_second = TRY(perf_rate(command, "--throughput"));
  auto properties = TRY(perf_given_properties(command, "producer"));
  // As in Apache Kafka, this tool's file wins against its options.
  properties.try_emplace("bootstrap.servers", command.text("--bootstrap-server").value_or(""));
  properties.try_emplace("acks", command.text("--acks").value_or("-1"));
  properties.try_emplace("retries", "0");  // a failure shall show
  return NumbersPlan{
      .topic = command.text("--topic").value_or(""),
      .numbers = numbers.value_or(-1),
      .records_per_second = records_per_second,
      .create_time_ms = create_time_ms.value_or(-1) == -1 ? std::nullopt : create_time_ms,
      .prefix = prefix,
      .keys = keys,
      .properties = std::move(properties)};
}

class VerifiableProducer {
 public:
  explicit VerifiableProducer(const NumbersPlan& plan) : plan_(plan) {}

  ToolResult<> run() {
    auto config = TRY(ProducerConfig::make(plan_.properties));
    TRY(refuse_transactions(config));
    Producer client(std::move(config), plan_.topic,
                    [this](const auto& record, const auto& delivery) { report(record, delivery); });
    const int64_t start_ms = steady_clock_ms();
    print_event("startup_complete");
    const Pace pace(plan_.records_per_second, start_ms);
    while ((plan_.numbers < 0 || sent_ < plan_.numbers) && stop_signal() == 0) {
      client.send(next_record(steady_clock_ms() - start_ms));
      pace.wait(sent_);
    }
    client.flush();
    print_event("shutdown_complete");
    const auto took_ms = static_cast<double>(std::max<int64_t>(steady_clock_ms() - start_ms, 1));
    print_event("tool_data",
                {{"sent", sent_},
                 {"acked", acknowledged_},
                 {"target_throughput", static_cast<int64_t>(plan_.records_per_second)},
                 {"avg_throughput", 1000.0 * static_cast<double>(acknowledged_) / took_ms}});
    return {};
  }

 private:
  ProducerRecord next_record(int64_t since_start_ms) {
    ProducerRecord record;
    record.value =
        plan_.prefix ? fmt::format("{}.{}", *plan_.prefix, sent_) : std::to_string(sent_);
    if (plan_.keys) {
      record.key = std::to_string(sent_ % *plan_.keys);
    }
    if (plan_.create_time_ms) {
      record.timestamp_ms = *plan_.create_time_ms + since_start_ms;
    }
    sent_ += 1;
    return record;
  }

  void report(const ProducerRecord& record, const Delivery& delivery) {
    const EventFields key = text_or_null(record.key);
    const EventFields value = text_or_null(record.value);
    if (delivery.error) {
      print_event("producer_send_error", {{"topic", plan_.topic},
                                          {"key", key},
                                          {"value", value},
                                          {"exception", "class " + delivery.error->exception},
                                          {"message", delivery.error->message}});
      return;
    }
    acknowledged_ += 1;
    print_event("producer_send_success", {{"key", key},
                                          {"value", value},
                                          {"topic", plan_.topic},
                                          {"partition", delivery.partition},
                                          {"offset", delivery.offset}});
  }

  const NumbersPlan& plan_;
  int64_t sent_ = 0;
  int64_t acknowledged_ = 0;
};

}  // namespace

int run_verifiable_producer(const Words& words) {
  int exit_code = 0;
  const auto command = verifiable_producer_parser().parse(words, exit_code);
  if (!command) {
    return exit_code;
  }
  const auto plan = plan_numbers(*command);
  if (!plan) {
    return print_perf_error("verifiable-producer", plan.error());
  }
  heed_stop_signals();
  const auto done = VerifiableProducer(*plan).run();
  if (!done) {
    return print_uncaught(done.error());
  }
  return stop_signal() == 0 ? 0 : 128 + stop_signal();
}

}  // namespace kafka
