// cub zk-ready and cub kafka-ready: what compose files for Confluent's images call to wait for a
// cluster. The arguments and exit statuses are those of Confluent's cub: 0 when ready, 1 when the
// time is over, 2 for a wrong command line.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <functional>
#include <map>

#include "broker/client/admin/admin_client.h"
#include "broker/client/common/console.h"
#include "broker/client/common/text.h"
#include "broker/tools/tools.h"
#include "broker/tools/zookeeper/brokers.h"

namespace kafka {

namespace {

constexpr std::string_view cub_usage =
    "usage: cub zk-ready CONNECT TIMEOUT\n"
    "       cub kafka-ready [-b BROKERS | -z CONNECT] [-c CONFIG] [-s PROTOCOL] COUNT TIMEOUT\n"
    "Waits at most TIMEOUT seconds for a ZooKeeper session, or for COUNT brokers.\n";

struct CubArguments {
  std::map<char, std::string> options;  // The key is the option's short name, such as 'b'.
  Words positional;
};

std::unexpected<Error> cub_misuse(std::string message) {
  return fail(ErrorCode::InvalidConfig, std::move(message));
}

// Options and positional arguments come in any order.
Result<CubArguments> parse_cub_arguments(const Words& words) {
  constexpr auto long_names = std::to_array<std::string_view>(
      {"--bootstrap_broker_list", "--zookeeper_connect", "--config", "--security_protocol"});
  CubArguments arguments;
  for (size_t i = 1; i < words.size(); ++i) {
    const std::string& word = words[i];
    if (word.size() < 2 || !word.starts_with('-')) {
      arguments.positional.push_back(word);
      continue;
    }
    const bool is_long = word.starts_with("--");
    const size_t name_end = is_long ? std::min(word.find('='), word.size()) : 2;
    std::string name = word.substr(0, name_end);
    std::replace(name.begin() + 2, name.end(), '-', '_');
    const auto* known = std::ranges::find_if(long_names, [&](std::string_view candidate) {
      return is_long ? name.size() > 2 && candidate.starts_with(name) : candidate[2] == name[1];
    });
    if (known == long_names.end()) {
      return cub_misuse("unrecognized argument: " + word);
    }
    if (name_end == word.size() && i + 1 == words.size()) {
      return cub_misuse(word + " needs a value");
    }
    arguments.options[(*known)[2]] = name_end == word.size()
                                         ? words[++i]
                                         : word.substr(name_end + (word[name_end] == '=' ? 1 : 0));
  }
  return arguments;
}

Result<int64_t> cub_number(std::string_view name, const std::string& text) {
  const auto number = parse_number(text, 0, INT32_MAX);
  if (!number) {
    return cub_misuse(fmt::format("{} must be a whole number, but it is '{}'", name, text));
  }
  return *number;
}

// Repeats `check` until it succeeds or the time is up, and returns the exit status. A configuration
// error ends the wait at once.
int wait_until_ready(int64_t seconds, const std::function<Result<>()>& check) {
  Patience patience(seconds * 1000, {100, 500});
  for (;;) {
    const Result<> ready = check();
    if (ready) {
      return 0;
    }
    if (ready.error().code == ErrorCode::InvalidConfig || !patience.wait()) {
      print_error("cub: not ready within {} s: {}\n", seconds, ready.error().message);
      return 1;
    }
  }
}

Result<zookeeper::Client> open_session(const std::string& connect) {
  const auto address = TRY(zookeeper::parse_connect_string(connect));
  return zookeeper::Client::connect(address, lookup_timeout_ms);
}

Result<int> cub_zk_ready(const CubArguments& arguments) {
  // Before Confluent 3.1, two more arguments followed: RETRIES and WAIT. They are ignored.
  const Words& words = arguments.positional;
  if (!arguments.options.empty() || (words.size() != 2 && words.size() != 4)) {
    return cub_misuse("zk-ready takes CONNECT and TIMEOUT");
  }
  const int64_t seconds = TRY(cub_number("TIMEOUT", words[1]));
  return wait_until_ready(seconds, [&]() -> Result<> {
    TRY(open_session(words[0]));
    return {};
  });
}

Result<> has_brokers(const std::map<char, std::string>& options, int64_t expected,
                     const ClientProperties& properties) {
  std::string servers =
      options.contains('b') ? options.at('b') : text_of(properties, "bootstrap.servers", "");
  if (options.contains('z')) {
    auto client = TRY(open_session(options.at('z')));
    auto found = TRY(find_brokers(client, properties));
    servers = std::move(found);
  }
  const size_t count = TRY(count_brokers(servers, properties));
  if (static_cast<int64_t>(count) < expected) {
    return fail(ErrorCode::BrokerNotAvailable,
                fmt::format("Expected {} brokers but found only {}", expected, count));
  }
  return {};
}

Result<int> cub_kafka_ready(const CubArguments& arguments) {
  const auto& options = arguments.options;
  if (arguments.positional.size() != 2) {
    return cub_misuse("kafka-ready takes COUNT and TIMEOUT");
  }
  const int64_t expected = TRY(cub_number("COUNT", arguments.positional[0]));
  const int64_t seconds = TRY(cub_number("TIMEOUT", arguments.positional[1]));
  auto properties = options.contains('c') ? read_client_properties(options.at('c'))
                                          : ToolResult<ClientProperties>();
  if (!properties) {
    print_error("cub: {}\n", properties.error().to_string());
    return 1;
  }
  if (options.contains('z')
          ? options.contains('b')
          : !options.contains('b') && !properties->contains("bootstrap.servers")) {
    return cub_misuse("kafka-ready takes either -b or -z");
  }
  // The option -s only selects among the endpoints that ZooKeeper lists.
  if (options.contains('z') && options.contains('s')) {
    (*properties)["security.protocol"] = options.at('s');
  }
  return wait_until_ready(seconds, [&] { return has_brokers(options, expected, *properties); });
}

Result<int> run_cub_command(const Words& words) {
  if (words.empty() || (words[0] != "zk-ready" && words[0] != "kafka-ready")) {
    return cub_misuse("this cub has the commands zk-ready and kafka-ready");
  }
  const CubArguments arguments = TRY(parse_cub_arguments(words));
  return words[0] == "zk-ready" ? cub_zk_ready(arguments) : cub_kafka_ready(arguments);
}

}  // namespace

int run_cub(const Words& words) {
  if (std::ranges::any_of(words,
                          [](const auto& word) { return word == "-h" || word == "--help"; })) {
    fmt::print("{}", cub_usage);
    return 0;
  }
  const Result<int> status = run_cub_command(words);
  if (!status) {
    print_error("{}cub: error: {}\n", cub_usage, status.error().message);
  }
  return status.value_or(2);
}

}  // namespace kafka
