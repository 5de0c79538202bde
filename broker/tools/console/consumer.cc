// kafka-console-consumer.sh: prints records until --max-messages, --timeout-ms or Ctrl-C.
//
// As in Apache Kafka: without --group a group is made up and commits nothing; the count of records
// goes to stderr at the end; a timeout is an error in the log and not of the exit code. A group
// gets an offset for every partition that was assigned here.
#include "broker/client/consumer/consumer.h"

#include <fmt/format.h>

#include <csignal>
#include <cstdio>

#include "broker/client/common/console.h"
#include "broker/client/common/stop_signal.h"
#include "broker/tools/console/consumer_options.h"
#include "broker/tools/console/extensions.h"
#include "broker/tools/console/formatter.h"
#include "broker/tools/tools.h"

namespace kafka {

namespace {

constexpr std::string_view logger = "org.apache.kafka.tools.consumer.ConsoleConsumer";

ToolResult<ConsumerSubscription> subscription_of(const Options& options, const ConsumerPlan& plan) {
  ConsumerSubscription subscription{options.text_or("topic", ""), {}, plan.partition, plan.offset};
  if (const auto include = options.text("include")) {
    subscription.pattern = TRY(JavaPattern::parse(*include));
  }
  return subscription;
}

// What ends the reading, but not as a failure of the program.
void say(const ToolError& error) {
  tool_log(Severity::Error, "Error processing message, terminating consumer process: ", logger);
  print_error("{}\n", error.to_string());
}

class ConsoleConsumer {
 public:
  ConsoleConsumer(Consumer& consumer, Formatter formatter, const Options& options)
      : consumer_(consumer),
        formatter_(std::move(formatter)),
        max_messages_(options.number_or("max-messages", -1)),
        timeout_ms_(options.number_or("timeout-ms", -1)),
        skip_errors_(options.has("skip-message-on-error")) {}

  // Until there is enough, nothing comes, or a signal does. A record that cannot be printed is an
  // error of the program; all else is only said.
  ToolResult<> run() {
    int64_t last_record_ms = steady_clock_ms();
    while (stop_signal() == 0 && (max_messages_ < 0 || count_ < max_messages_)) {
      const auto records = consumer_.poll(max_messages_ < 0 ? INT64_MAX : max_messages_ - count_);
      if (!records) {
        say(records.error());
        return {};
      }
      if (records->empty()) {
        if (timeout_ms_ >= 0 && steady_clock_ms() - last_record_ms >= timeout_ms_) {
          say({exception_of(ErrorCode::RequestTimedOut), "", {}});
          return {};
        }
        continue;
      }
      TRY(print(*records));
      // Records count as processed with the next poll, so they must have left the buffer.
      if (std::fflush(stdout) != 0 || std::ferror(stdout) != 0) {
        consumer_.give_back(records->front());
        print_error("Unable to write to standard out, closing consumer.\n");
        return {};
      }
      last_record_ms = steady_clock_ms();
    }
    return {};
  }

  [[nodiscard]] int64_t count() const { return count_; }

 private:
  ToolResult<> print(std::span<const ConsumedRecord> records) {
    for (size_t i = 0; i < records.size(); ++i) {
      ++count_;
      text_.clear();
      auto formatted = formatter_(records[i], text_);
      if (formatted) {
        std::fwrite(text_.data(), 1, text_.size(), stdout);
      } else if (skip_errors_) {
        tool_log(Severity::Error, formatted.error().to_string(), logger);
      } else {
        if (i + 1 < records.size()) {
          consumer_.give_back(records[i + 1]);
        }
        return formatted;
      }
    }
    return {};
  }

  Consumer& consumer_;
  Formatter formatter_;
  int64_t max_messages_;
  int64_t timeout_ms_;
  bool skip_errors_;
  int64_t count_ = 0;
  std::string text_;
};

int report_unknown(const ToolError& error) {
  tool_log(Severity::Error, "Unknown error when running consumer: ", logger);
  print_error("{}\n", error.to_string());
  return 1;
}

int consume(const Options& options, const ConsumerPlan& plan, Formatter formatter) {
  std::signal(SIGPIPE, SIG_IGN);  // a closed stdout ends the reading, not the process
  heed_stop_signals();
  auto config = ConsumerConfig::make(plan.properties);
  auto subscription = subscription_of(options, plan);
  if (!config || !subscription) {
    return report_unknown(config ? subscription.error() : config.error());
  }
  Consumer consumer(std::move(*config), std::move(*subscription));
  ConsoleConsumer console(consumer, std::move(formatter), options);
  const auto done = console.run();
  std::fflush(stdout);
  consumer.close();  // first: the terminal may be gone
  print_error("Processed a total of {} messages\n", console.count());
  if (options.has("enable-systest-events")) {
    fmt::print("shutdown_complete\n");
  }
  if (!done) {
    return report_unknown(done.error());
  }
  return stop_signal() == 0 ? 0 : 128 + stop_signal();
}

int run(const OptionParser& parser, const Options& options,
        const FormatterFactory& formatter_named) {
  auto formatting = formatter_properties(options);
  if (!formatting) {
    return print_uncaught(formatting.error());
  }
  const std::string formatter_name = options.text_or("formatter", default_formatter);
  auto formatter = formatter_named(formatter_name, *formatting);
  if (!formatter) {
    return print_usage(parser, formatter.error().message);
  }
  auto plan = plan_consumer(options);
  if (!plan) {
    return print_uncaught(plan.error());
  }
  if (plan->complaint) {
    return print_usage(parser, *plan->complaint);
  }
  if (plan->conflict) {
    print_error("{}\n", *plan->conflict);
    return 1;
  }
  return consume(options, *plan, std::move(*formatter));
}

}  // namespace

int run_console_consumer(const Words& words) {
  return run_console_consumer_with(words, make_formatter);
}

int run_console_consumer_with(const Words& words, const FormatterFactory& formatter_named) {
  const OptionParser parser = consumer_option_parser();
  auto options = read_command_line(parser, words, [&](const ToolError& error) {
    return print_parse_error(parser, error, true);
  });
  if (!options) {
    return options.error();
  }
  if (const auto complaint = consumer_options_complaint(*options)) {
    return print_usage(parser, *complaint);
  }
  if (const auto complaint = options->adopt_deprecated(consumer_deprecation)) {
    return print_usage(parser, *complaint);
  }
  if (auto checked = options->check_values(); !checked) {
    return print_uncaught(checked.error());
  }
  return run(parser, *options, formatter_named);
}

}  // namespace kafka
