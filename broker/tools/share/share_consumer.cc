// kafka-console-share-consumer.sh: prints the records that it acquires as a member of a share group.
//
// As in Apache Kafka 4.3: an error of the cluster and --timeout-ms end it with exit code 0, a wrong
// property and a record that cannot be printed with 1. It acknowledges a record only after the record
// has left stdout's buffer.
#include <fmt/format.h>

#include <csignal>

#include "broker/client/common/console.h"
#include "broker/client/common/stop_signal.h"
#include "broker/tools/console/consumer_options.h"
#include "broker/tools/share/share_reader.h"
#include "broker/tools/tools.h"

namespace kafka {

namespace {

OptionParser share_consumer_parser() {
  OptionParser parser("Prints the records of a topic, as a member of a share group.");
  parser.value("topic", "name", "The topic. Required.")
      .value("bootstrap-server", "host:port,...", "Brokers to ask first. Required.")
      .value("group", "id", "The share group (console-share-consumer).")
      .number("max-messages", "count", "Exit after this many records.")
      .number("timeout-ms", "ms", "Exit if no record arrives for this long.")
      .flag("release", "Release each record: the broker delivers it again.")
      .flag("reject", "Reject each record: the broker does not deliver it again.")
      .flag("reject-message-on-error", "Reject a record that cannot be printed, and continue.")
      .repeated("command-property", "key=value", "A property of the consumer.")
      .deprecated("consumer-property")
      .value("command-config", "file", "Properties of the consumer.")
      .deprecated("consumer-config")
      .value("formatter", "class", "As in kafka-console-consumer.sh.")
      .repeated("formatter-property", "key=value",
                "As in kafka-console-consumer.sh. print.delivery=true prints the delivery count.")
      .deprecated("property")
      .value("formatter-config", "file", "A file of --formatter-property.")
      .value("key-deserializer", "class", "One of Kafka's own, like LongDeserializer.")
      .value("value-deserializer", "class", "One of Kafka's own, like LongDeserializer.")
      .flag("enable-systest-events", "Print when the consumer has shut down.")
      .help_and_version();
  return parser;
}

std::optional<std::string> share_consumer_complaint(const Options& options) {
  if (!options.has("topic")) {
    return "--topic is a required argument";
  }
  if (options.has("reject") && options.has("release")) {
    return "At most one of --reject and --release may be specified.";
  }
  return missing_option(options, {"bootstrap-server"});
}

ToolResult<ConsumerPlan> plan_share_consumer(const Options& options) {
  TRY(options.check_values());
  auto plan = TRY(given_consumer_plan(options, "consumer-config"));
  plan.properties.try_emplace("group.id", options.text_or("group", "console-share-consumer"));
  plan.properties.try_emplace("client.id", "console-share-consumer");
  return plan;
}

void log_error(std::string_view sentence, const ToolError& error) {
  tool_log(Severity::Error, sentence, "org.apache.kafka.tools.consumer.ConsoleShareConsumer");
  print_error("{}\n", error.to_string());
}

class SharePrinter {
 public:
  SharePrinter(Formatter formatter, const Options& options)
      : formatter_(std::move(formatter)),
        max_messages_(options.number_or("max-messages", -1)),
        timeout_ms_(options.number_or("timeout-ms", -1)),
        rejects_on_error_(options.has("reject-message-on-error")),
        fate_(options.has("reject")    ? RecordFate::Reject
              : options.has("release") ? RecordFate::Release
                                       : RecordFate::Accept) {}

  // Fails only for a record that cannot be printed.
  ToolResult<> run(ShareReader& reader) {
    if (const auto read = read_all(reader); !read) {
      log_error("Error processing message, terminating consumer process: ", read.error());
    }
    reader.leave();
    print_error("Processed a total of {} messages\n", count_);
    return printed_;
  }

 private:
  bool wants_more() const {
    return printed_ && stop_signal() == 0 && (max_messages_ == -1 || count_ < max_messages_);
  }

  ToolResult<> read_all(ShareReader& reader) {
    int64_t last_record_ms = steady_clock_ms();
    while (wants_more()) {
      const int64_t count_before = count_;
      const auto polled = reader.poll([this](const ConsumedRecord& one) { return print(one); });
      if (std::fflush(stdout) != 0 || std::ferror(stdout) != 0) {
        print_error("Unable to write to standard out, closing consumer.\n");
        return polled;
      }
      reader.acknowledge();
      TRY(polled);
      if (count_ > count_before) {
        last_record_ms = steady_clock_ms();
      } else if (timeout_ms_ >= 0 && steady_clock_ms() - last_record_ms > timeout_ms_) {
        return tool_failure(exception_of(ErrorCode::RequestTimedOut), "");
      }
    }
    return {};
  }

  std::optional<RecordFate> print(const ConsumedRecord& record) {
    if (!wants_more()) {
      return std::nullopt;
    }
    ++count_;
    text_.clear();
    const auto formatted = formatter_(record, text_);
    if (formatted) {
      std::fwrite(text_.data(), 1, text_.size(), stdout);
      return fate_;
    }
    if (rejects_on_error_) {
      log_error("Error processing message, rejecting this message: ", formatted.error());
      return RecordFate::Reject;
    }
    printed_ = formatted;
    return std::nullopt;
  }

  Formatter formatter_;
  int64_t max_messages_;
  int64_t timeout_ms_;
  bool rejects_on_error_;
  RecordFate fate_;
  int64_t count_ = 0;
  ToolResult<> printed_;
  std::string text_;
};

ToolResult<> print_shared(const Options& options, const ConsumerPlan& plan, Formatter formatter) {
  std::signal(SIGPIPE, SIG_IGN);  // a closed stdout ends the reading, not the process
  heed_stop_signals();
  auto reader = TRY(ShareReader::make(options.text_or("topic", ""), plan.properties));
  const auto done = SharePrinter(std::move(formatter), options).run(reader);
  if (options.has("enable-systest-events")) {
    std::fputs("shutdown_complete\n", stdout);
  }
  return done;
}

ToolResult<Formatter> formatter_of(const Options& options) {
  const auto properties = TRY(formatter_properties(options));
  return make_formatter(options.text_or("formatter", default_formatter), properties);
}

}  // namespace

int run_console_share_consumer(const Words& words) {
  const OptionParser parser = share_consumer_parser();
  auto options = read_command_line(parser, words, [&](const ToolError& error) {
    return print_parse_error(parser, error, true);
  });
  if (!options) {
    return options.error();
  }
  if (const auto complaint = share_consumer_complaint(*options)) {
    return print_usage(parser, *complaint);
  }
  if (const auto complaint = options->adopt_deprecated(consumer_deprecation)) {
    return print_usage(parser, *complaint);
  }
  const auto plan = plan_share_consumer(*options);
  if (!plan) {
    return print_uncaught(plan.error());
  }
  auto formatter = formatter_of(*options);
  if (plan->complaint || !formatter) {
    return print_usage(parser, plan->complaint ? *plan->complaint : formatter.error().message);
  }
  if (const auto done = print_shared(*options, *plan, std::move(*formatter)); !done) {
    log_error("Unknown error when running consumer: ", done.error());
    return 1;
  }
  return stop_signal() == 0 ? 0 : 128 + stop_signal();
}

}  // namespace kafka
