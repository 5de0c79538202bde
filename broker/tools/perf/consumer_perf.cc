// kafka-consumer-perf-test.sh: how many records a second a group's member reads, with and without
// the time that it needed to join.
#include <fmt/format.h>

#include <algorithm>
#include <random>

#include "broker/client/common/console.h"
#include "broker/client/common/stop_signal.h"
#include "broker/client/consumer/consumer.h"
#include "broker/client/given_properties.h"
#include "broker/tools/common/options.h"
#include "broker/tools/perf/date_format.h"
#include "broker/tools/tools.h"

namespace kafka {

namespace {

constexpr double megabyte = 1024.0 * 1024.0;
constexpr std::string_view perf_logger = "org.apache.kafka.tools.ConsumerPerformance";

OptionParser consumer_perf_parser() {
  OptionParser parser("Measures how fast records are consumed.");
  parser.value("bootstrap-server", "host:port,...", "Brokers to ask first. Required.")
      .value("topic", "name", "The topic. This or --include is required.")
      .value("include", "regular expression", "Topics whose names match.")
      .number("num-records", "count", "How many records. Required.", ValueType::Int64)
      .deprecated("messages")
      .value("group", "id", "The consumer group. Defaults to a new group with a generated id.")
      .number("fetch-size", "bytes", "The most bytes to fetch per partition (1048576).")
      .number("socket-buffer-size", "bytes", "The socket's receive buffer (2097152).")
      .flag("from-latest", "Start from the end, if the group has no offsets yet.")
      .repeated("command-property", "key=value", "A property of the consumer.")
      .value("command-config", "file", "Properties of the consumer.")
      .deprecated("consumer.config")
      .flag("print-metrics", "Not supported: metrics of the Java client.")
      .flag("show-detailed-stats", "A line for each --reporting-interval.")
      .number("reporting-interval", "ms", "Milliseconds between two lines (5000).",
              ValueType::Int64)
      .number("timeout", "ms", "Exit if no record arrives for this long (10000).", ValueType::Int64)
      .value("date-format", "pattern", "The format of timestamps: yyyy-MM-dd HH:mm:ss:SSS")
      .flag("hide-header", "Leave out the names of the columns.")
      .help_and_version();
  return parser;
}

std::optional<std::string> complaint_about(const Options& options) {
  if (auto missing = missing_option(options, {"bootstrap-server"})) {
    return missing;
  }
  if (options.has("topic") == options.has("include")) {
    return "Exactly one of the following arguments is required: [topic], [include]";
  }
  if (options.has("num-records") == options.has("messages")) {
    return "Exactly one of the following arguments is required: [num-records], [messages]";
  }
  return std::nullopt;
}

ToolResult<ClientProperties> consumer_perf_properties(const Options& options) {
  const auto from_file = TRY(file_properties(options.text("command-config")));
  ClientProperties properties = overridden(from_file, options.all("command-property"));
  properties["bootstrap.servers"] = options.text_or("bootstrap-server", "");
  properties["group.id"] =
      options.text_or("group", fmt::format("perf-consumer-{}", std::random_device{}() % 100'000));
  properties["receive.buffer.bytes"] = options.text_or("socket-buffer-size", "2097152");
  properties["max.partition.fetch.bytes"] = options.text_or("fetch-size", "1048576");
  properties["auto.offset.reset"] = options.has("from-latest") ? "latest" : "earliest";
  properties["check.crcs"] = "false";
  properties.try_emplace("client.id", "perf-consumer-client");
  return properties;
}

struct Read {
  int64_t records = 0;
  int64_t bytes = 0;
};

double per_second(double amount, int64_t ms) {
  return ms <= 0 ? 0 : amount * 1000.0 / static_cast<double>(ms);
}

double megabytes(int64_t bytes) {
  return static_cast<double>(bytes) / megabyte;
}

class ConsumerPerfTest {
 public:
  explicit ConsumerPerfTest(const Options& options)
      : date_format_(options.text_or("date-format", "yyyy-MM-dd HH:mm:ss:SSS")),
        records_(options.number_or("num-records", 0)),
        timeout_ms_(options.number_or("timeout", 10'000)),
        interval_ms_(options.number_or("reporting-interval", 5000)),
        detailed_(options.has("show-detailed-stats")) {}

  ToolResult<> run(ConsumerConfig config, ConsumerSubscription subscription) {
    const int64_t start_ms = wall_clock_ms();
    const std::string started = TRY(format_date(date_format_, start_ms));
    join_start_ms_ = start_ms;
    Consumer client(std::move(config), std::move(subscription),
                    [this](bool assigned, const auto&) { rebalanced(assigned); });
    const auto done = read(client);
    const int64_t end_ms = wall_clock_ms();
    client.close();
    TRY(done);
    if (!detailed_) {
      const std::string ended = TRY(format_date(date_format_, end_ms));
      const int64_t fetch_ms = end_ms - start_ms - join_ms_;
      fmt::print("{}, {}, {:.4f}, {:.4f}, {}, {:.4f}, {}, {}, {:.4f}, {:.4f}\n", started, ended,
                 megabytes(all_.bytes), per_second(megabytes(all_.bytes), end_ms - start_ms),
                 all_.records, per_second(static_cast<double>(all_.records), end_ms - start_ms),
                 join_ms_, fetch_ms, per_second(megabytes(all_.bytes), fetch_ms),
                 per_second(static_cast<double>(all_.records), fetch_ms));
    }
    return {};
  }

 private:
  void rebalanced(bool assigned) {
    if (assigned) {
      const int64_t took_ms = wall_clock_ms() - join_start_ms_;
      join_ms_ += took_ms;
      join_ms_in_interval_ += took_ms;
    } else {
      join_start_ms_ = wall_clock_ms();
    }
  }

  ToolResult<> read(Consumer& client) {
    int64_t last_record_ms = wall_clock_ms();
    interval_start_ms_ = last_record_ms;
    while (all_.records < records_ && stop_signal() == 0) {
      const auto records = TRY(client.poll(INT64_MAX));
      const int64_t now_ms = wall_clock_ms();
      if (!records.empty()) {
        last_record_ms = now_ms;
      } else if (now_ms - last_record_ms > timeout_ms_) {
        fmt::print(
            "WARNING: Exiting before consuming the expected number of records: timeout ({} ms) "
            "exceeded. You can use the --timeout option to increase the timeout.\n",
            timeout_ms_);
        return {};
      }
      for (const auto& record : records) {
        all_.records += 1;
        all_.bytes += std::ssize(record.key.value_or("")) + std::ssize(record.value.value_or(""));
      }
      if (!records.empty() && now_ms - interval_start_ms_ >= interval_ms_) {
        TRY(end_interval(now_ms));
      }
    }
    return {};
  }

  ToolResult<> end_interval(int64_t now_ms) {
    if (detailed_) {
      const std::string time = TRY(format_date(date_format_, now_ms));
      const int64_t took_ms = now_ms - interval_start_ms_;
      const int64_t fetch_ms = took_ms - join_ms_in_interval_;
      const double mb = megabytes(all_.bytes - before_.bytes);
      const auto records = static_cast<double>(all_.records - before_.records);
      fmt::print("{}, 0, {:.4f}, {:.4f}, {}, {:.4f}, {}, {}, {:.4f}, {:.4f}\n", time,
                 megabytes(all_.bytes), per_second(mb, took_ms), all_.records,
                 per_second(records, took_ms), join_ms_in_interval_, fetch_ms,
                 per_second(mb, fetch_ms), per_second(records, fetch_ms));
    }
    join_ms_in_interval_ = 0;
    interval_start_ms_ = now_ms;
    before_ = all_;
    return {};
  }

  std::string date_format_;
  int64_t records_;
  int64_t timeout_ms_;
  int64_t interval_ms_;
  bool detailed_;
  Read all_;
  Read before_;  // this interval
  int64_t interval_start_ms_ = 0;
  int64_t join_start_ms_ = 0;
  int64_t join_ms_ = 0;
  int64_t join_ms_in_interval_ = 0;
};

ToolResult<> run_perf_test(const Options& options) {
  TRY(options.check_values());
  const auto properties = TRY(consumer_perf_properties(options));
  if (options.number_or("reporting-interval", 1) <= 0) {
    return tool_failure(illegal_argument, "Reporting interval must be greater than 0.");
  }
  if (!options.has("hide-header")) {
    fmt::print(
        "{}, data.consumed.in.MB, MB.sec, data.consumed.in.nMsg, nMsg.sec, rebalance.time.ms, "
        "fetch.time.ms, fetch.MB.sec, fetch.nMsg.sec\n",
        options.has("show-detailed-stats") ? "time, threadId" : "start.time, end.time");
  }
  auto config = TRY(ConsumerConfig::make(properties));
  ConsumerSubscription subscription{options.text_or("topic", "")};
  if (const auto include = options.text("include")) {
    subscription.pattern = TRY(JavaPattern::parse(*include));
  }
  return ConsumerPerfTest(options).run(std::move(config), std::move(subscription));
}

}  // namespace

int run_consumer_perf_test(const Words& words) {
  const OptionParser parser = consumer_perf_parser();
  auto options = read_command_line(parser, words, [&](const ToolError& error) {
    return print_parse_error(parser, error, true);
  });
  if (!options) {
    return options.error();
  }
  if (const auto complaint = complaint_about(*options)) {
    return print_usage(parser, *complaint);
  }
  if (const auto complaint = options->adopt_deprecated(
          {.warning = "Warning: --{0} is deprecated. Use --{1} instead."})) {
    return print_usage(parser, *complaint);
  }
  if (options->has("print-metrics")) {
    tool_log(Severity::Warning, "--print-metrics shows metrics of the Java client; there are none.",
             perf_logger);
  }
  heed_stop_signals();
  if (const auto done = run_perf_test(*options); !done) {
    return print_failure(done.error());
  }
  return stop_signal() == 0 ? 0 : 128 + stop_signal();
}

}  // namespace kafka
