// kafka-producer-perf-test.sh: how many records a second a cluster takes, and how long each of them
// waits for its acknowledgment.
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <mutex>
#include <optional>
#include <random>

#include "broker/client/common/console.h"
#include "broker/client/common/java_pattern.h"
#include "broker/client/common/stop_signal.h"
#include "broker/client/common/text.h"
#include "broker/client/producer/producer.h"
#include "broker/io/whole_file.h"
#include "broker/tools/common/subcommands.h"
#include "broker/tools/perf/latency_stats.h"
#include "broker/tools/perf/pace.h"
#include "broker/tools/perf/perf_options.h"
#include "broker/tools/tools.h"

namespace kafka {

namespace {

CommandParser producer_perf_parser() {
  const auto payload = [](std::string name, std::string doc, bool takes_value = true) {
    ArgumentSpec spec = value_option(std::move(name), std::move(doc));
    spec.takes_value = takes_value;
    spec.group = "payload";
    return spec;
  };
  ArgumentSpec metrics =
      value_option("--print-metrics", "Not supported: metrics of the Java client.");
  metrics.takes_value = false;
  return CommandParser(
      "kafka-producer-perf-test", "Measures how fast records are produced.",
      {value_option("--topic", "Produce to this topic.", true),
       value_option("--num-records", "How many records.", true),
       value_option("--throughput", "At most this many records a second; -1: no limit.", true),
       payload("--record-size", "Random records of this many bytes."),
       payload("--payload-file", "Records from the lines of this file, chosen at random."),
       payload("--payload-monotonic", "Records that count from 0.", false),
       value_option("--payload-delimiter", "A regular expression between those records (\\n)."),
       value_option("--bootstrap-server", "host:port,... of brokers."),
       perf_properties("--command-property", "Properties of the producer: linger.ms=10 acks=1"),
       value_option("--command-config", "A file of such properties."),
       perf_properties("--producer-props", "Deprecated: --command-property."),
       value_option("--producer.config", "Deprecated: --command-config."),
       value_option("--transactional-id", "Produce in transactions, with this id."),
       value_option("--transaction-duration-ms", "Commit after this many milliseconds (3000)."),
       value_option("--warmup-records", "Leave the first records out of a second summary."),
       value_option("--reporting-interval", "Milliseconds between two lines (5000)."),
       value_option("--key-distribution",
                    "none: no keys (the default); range: each key in turn; random."),
       value_option("--record-key-range", "The keys are the numbers from 0 to one below this."),
       value_option("--random-seed", "The seed of random keys and records (0)."),
       metrics},
      {}, {"payload"}, 1);
}

struct PerfPlan {
  std::string topic;
  int64_t records = 0;
  int64_t warmup_records = 0;
  int64_t interval_ms = 0;
  double records_per_second = -1;
  std::optional<int64_t> record_size;
  std::vector<std::string> payloads;  // to choose from
  ClientProperties properties;
  std::optional<int64_t> transaction_ms;  // in transactions of this length
  std::optional<int64_t> key_range;       // Without it, records have no key.
  bool random_keys = false;
  int64_t random_seed = 0;
};

// A missing file counts as an empty one, as in Apache Kafka's tool.
ToolResult<std::string> read_payload_file(const std::string& path) {
  auto bytes = read_whole_file(path);
  if (!bytes && bytes.error() != std::errc::no_such_file_or_directory) {
    return tool_failure("java.io.IOException", path + ": " + bytes.error().message());
  }
  return std::move(bytes).value_or("");
}

ToolResult<std::vector<std::string>> read_payloads(const std::string& path,
                                                   const std::string& delimiter) {
  fmt::print("Reading payloads from: {}\n", std::filesystem::absolute(path).string());
  const std::string text = TRY(read_payload_file(path));
  if (text.empty()) {
    return tool_failure(illegal_argument, "File does not exist or empty file provided.");
  }
  const auto separator = TRY(Separator::parse(delimiter, "--payload-delimiter"));
  const auto pieces = separator.split(text);
  if (pieces.empty()) {
    return tool_failure(illegal_argument, "The payload file holds nothing but delimiters.");
  }
  // Java's Scanner skips a delimiter at the start.
  std::vector<std::string> payloads(pieces.begin() + (pieces.front().empty() ? 1 : 0),
                                    pieces.end());
  fmt::print("Number of records read: {}\n", payloads.size());
  return payloads;
}

ToolResult<> plan_transactions(const ParsedCommand& command, PerfPlan& plan) {
  const auto duration = TRY(perf_number(command, "--transaction-duration-ms", 1));
  const auto id = command.text("--transactional-id");
  if (id) {
    plan.properties["transactional.id"] = *id;
  }
  if (duration || plan.properties.contains("transactional.id")) {
    plan.properties.try_emplace(
        "transactional.id", fmt::format("performance-producer-{:016x}", std::random_device{}()));
    plan.transaction_ms = duration.value_or(3000);
  }
  return {};
}

ToolResult<> plan_keys(const ParsedCommand& command, PerfPlan& plan) {
  const std::string distribution = command.text("--key-distribution").value_or("none");
  if (distribution != "none" && distribution != "range" && distribution != "random") {
    return tool_failure(
        usage_error,
        fmt::format(
            "argument --key-distribution: invalid choice: '{}' (choose from {{none,range,random}})",
            distribution));
  }
  plan.key_range = TRY(perf_number(command, "--record-key-range", 1));
  if (plan.key_range.has_value() == (distribution == "none")) {
    return tool_failure(
        usage_error,
        plan.key_range
            ? "--key-distribution must be 'range' or 'random' when --record-key-range is specified."
            : "--record-key-range is required when --key-distribution is 'range' or 'random'.");
  }
  plan.random_keys = distribution == "random";
  const auto seed = TRY(perf_number(command, "--random-seed", INT64_MIN));
  plan.random_seed = seed.value_or(0);
  return {};
}

ToolResult<PerfPlan> plan_of(const ParsedCommand& command) {
  const auto records = TRY(perf_number(command, "--num-records", 1));
  const auto warmup_records = TRY(perf_number(command, "--warmup-records", 0));
  const auto interval_ms = TRY(perf_number(command, "--reporting-interval", 1));
  const auto record_size = TRY(perf_number(command, "--record-size", 1));
  const auto records_per_second = TRY(perf_rate(command, "--throughput"));
  auto properties = TRY(perf_client_properties(command, "producer"));
  PerfPlan plan{.topic = command.text("--topic").value_or(""),
                .records = records.value_or(0),
                .warmup_records = warmup_records.value_or(0),
                .interval_ms = interval_ms.value_or(5000),
                .records_per_second = records_per_second,
                .record_size = record_size,
                .properties = std::move(properties)};
  if (plan.warmup_records >= plan.records) {
    return tool_failure(usage_error,
                        "The value for --warmup-records must be strictly fewer than the number of "
                        "records in the test, --num-records.");
  }
  if (const auto path = command.text("--payload-file")) {
    auto payloads = TRY(read_payloads(*path, command.text("--payload-delimiter").value_or("\\n")));
    plan.payloads = std::move(payloads);
  }
  plan.properties.try_emplace("client.id", "perf-producer-client");
  TRY(plan_keys(command, plan));
  TRY(plan_transactions(command, plan));
  return plan;
}

class PerfTest {
 public:
  explicit PerfTest(const PerfPlan& plan)
      : plan_(plan),
        stats_(plan.records, plan.interval_ms, steady_clock_ms()),
        random_(static_cast<uint64_t>(plan.random_seed) + 1) {}

  ToolResult<> run() {
    auto config = TRY(ProducerConfig::make(plan_.properties));
    Producer client(std::move(config), plan_.topic,
                    [this](const auto& record, const auto& delivery) { count(record, delivery); });
    if (plan_.transaction_ms) {
      TRY(client.init_transactions());
    }
    if (plan_.warmup_records > 0) {
      fmt::print(
          "Warmup first {} records. Steady state results will print after the complete test "
          "summary.\n",
          plan_.warmup_records);
    }
    stats_ = LatencyStats(plan_.records, plan_.interval_ms, steady_clock_ms());
    TRY(send_all(client));
    client.flush();
    fmt::print("{}", stats_.total("", steady_clock_ms()));
    if (steady_state_) {
      fmt::print("{}", steady_state_->total(" steady state", steady_clock_ms()));
    }
    return {};
  }

 private:
  ToolResult<> send_all(Producer& client) {
    const Pace pace(plan_.records_per_second, steady_clock_ms());
    std::optional<int64_t> transaction_began_ms;
    for (int64_t i = 0; i < plan_.records && stop_signal() == 0; ++i) {
      if (plan_.transaction_ms && !transaction_began_ms) {
        transaction_began_ms = steady_clock_ms();
      }
      if (plan_.warmup_records > 0 && i == plan_.warmup_records) {
        const std::scoped_lock lock(mutex_);
        steady_state_.emplace(plan_.records - i, plan_.interval_ms, steady_clock_ms());
      }
      const int64_t now_ms = steady_clock_ms();
      client.send({.key = key(i), .value = payload(i)});
      if (transaction_began_ms && now_ms - *transaction_began_ms >= *plan_.transaction_ms) {
        TRY(client.commit_transaction());
        transaction_began_ms.reset();
      }
      pace.wait(i + 1);
    }
    return transaction_began_ms ? client.commit_transaction() : ToolResult<>();
  }

  std::optional<std::string> key(int64_t index) {
    if (!plan_.key_range) {
      return std::nullopt;
    }
    const int64_t drawn = plan_.random_keys ? static_cast<int64_t>(random_()) : index;
    return std::to_string(drawn % *plan_.key_range);
  }

  std::string payload(int64_t index) {
    if (!plan_.payloads.empty()) {
      return plan_.payloads[random_() % plan_.payloads.size()];
    }
    if (!plan_.record_size) {
      return std::to_string(index);
    }
    std::string bytes(static_cast<size_t>(*plan_.record_size), '\0');
    std::ranges::generate(bytes, [&] { return static_cast<char>('A' + random_() % 26); });
    return bytes;
  }

  void count(const ProducerRecord& record, const Delivery& delivery) {
    if (delivery.error) {
      print_error("{}\n", delivery.error->to_string());
      return;
    }
    const int64_t now_ms = steady_clock_ms();
    const int64_t latency_ms = now_ms - record.sent_ms;
    const auto bytes = static_cast<int64_t>(record.value->size());
    const std::scoped_lock lock(mutex_);
    std::string line = stats_.record(latency_ms, bytes, now_ms);
    if (steady_state_) {
      const bool first = steady_state_->count() == 0;
      line = steady_state_->record(latency_ms, bytes, now_ms);
      line = first && !line.empty() ? "In steady state.\n" + line : line;
    }
    fmt::print("{}", line);
  }

  const PerfPlan& plan_;
  std::mutex mutex_;  // the producer's threads count
  LatencyStats stats_;
  std::optional<LatencyStats> steady_state_;  // without the warm-up
  std::minstd_rand random_;                   // The same seed gives the same records.
};

}  // namespace

int run_producer_perf_test(const Words& words) {
  int exit_code = 0;
  const auto command = producer_perf_parser().parse(words, exit_code);
  if (!command) {
    return exit_code;
  }
  const auto plan = plan_of(*command);
  if (!plan) {
    return print_perf_error("kafka-producer-perf-test", plan.error());
  }
  if (command->has("--print-metrics")) {
    print_error("--print-metrics shows metrics of the Java client; this tool has none.\n");
  }
  heed_stop_signals();
  const auto done = PerfTest(*plan).run();
  if (!done) {
    return print_uncaught(done.error());
  }
  return stop_signal() == 0 ? 0 : 128 + stop_signal();
}

}  // namespace kafka
