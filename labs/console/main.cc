// kraftlab-console: serves the page on which a browser shows a cluster. ./lab console starts it.
#include <fmt/format.h>
#include <ifaddrs.h>
#include <malloc.h>
#include <netdb.h>

#include <CLI/CLI.hpp>
#include <array>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/address.hpp>
#include <boost/asio/ip/host_name.hpp>
#include <boost/asio/signal_set.hpp>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "broker/base/text.h"
#include "broker/client/config_file.h"
#include "labs/console/console.h"
#include "labs/local/os/text_file.h"

namespace kraftlab::console {
namespace {

constexpr uint16_t usual_port = 8088;
constexpr uint16_t ports_to_try = 20;
// A browser keeps six connections for a minute, and one for each open page.
constexpr int connections_max = 256;

struct Options {
  ConsolePlan plan{.bootstrap = "127.0.0.1:9092"};
  std::string address = "127.0.0.1";
  std::optional<uint16_t> port;
  bool no_token = false;
  bool names_broker = false;  // else the console contacts nobody until its page asks
  std::optional<std::string> command_config;
};

std::string token_of_start(std::string_view key) {
  if (const char* kept = std::getenv("KRAFTLAB_CONSOLE_TOKEN"); kept != nullptr && *kept != '\0') {
    const std::string token = kept;
    unsetenv("KRAFTLAB_CONSOLE_TOKEN");  // a learner's program must not inherit it
    return token;
  }
  return new_token(key);
}

bool is_loopback(const std::string& address) {
  boost::system::error_code error;
  const auto parsed = boost::asio::ip::make_address(address, error);
  if (error) {
    throw Refusal(400, fmt::format("'{}' is not an IP address", address),
                  "--address takes one, like 0.0.0.0");
  }
  return parsed.is_loopback();
}

// The port that was asked for, else the first free one from 8088 on.
uint16_t listen(web::HttpServer& server, const Options& options) {
  const uint16_t first = options.port.value_or(usual_port);
  const uint16_t last = options.port ? first : first + ports_to_try;
  for (uint16_t port = first;; ++port) {
    try {
      return server.listen(options.address, port);
    } catch (const boost::system::system_error& error) {
      if (port < last && error.code() == boost::asio::error::address_in_use) {
        continue;
      }
      throw Refusal(
          503,
          fmt::format("cannot listen on {}:{}: {}", options.address, port, error.code().message()),
          lab_advice("take another port: ./lab console --port 8090"));
    }
  }
}

// How browsers may call a console that listens at every address of this machine.
std::vector<std::string> names_of_machine() {
  std::vector<std::string> names(1, boost::asio::ip::host_name());
  ifaddrs* addresses = nullptr;
  if (getifaddrs(&addresses) != 0) {
    return names;
  }
  for (const ifaddrs* each = addresses; each != nullptr; each = each->ifa_next) {
    std::array<char, NI_MAXHOST> text{};
    if (each->ifa_addr != nullptr && each->ifa_addr->sa_family == AF_INET &&
        getnameinfo(each->ifa_addr, sizeof(sockaddr_in), text.data(), text.size(), nullptr, 0,
                    NI_NUMERICHOST) == 0) {
      names.emplace_back(text.data());
    }
  }
  freeifaddrs(addresses);
  return names;
}

// ./lab reads it there.
void keep(const std::filesystem::path& state, const char* name, const std::string& line) {
  if (state.empty()) {
    return;
  }
  const std::filesystem::path file = state / "console" / name;
  std::filesystem::create_directories(file.parent_path());
  if (!write_private_file(file, line + "\n")) {
    throw Refusal(507, fmt::format("{} cannot be written", file.string()));
  }
}

// The key outlasts the console, so that the next one recognizes this one's token.
std::string token_key(const std::filesystem::path& state) {
  std::string key(kafka::trim(state.empty() ? "" : read_file(state / "console/key")));
  if (key.empty()) {
    key = new_token_key();
    keep(state, "key", key);
  }
  return key;
}

kafka::NetworkConfig security_in(const std::string& path) {
  auto security = kafka::read_security_config(path);
  if (!security) {
    throw Refusal(400, fmt::format("--command-config {}: {}", path, security.error().message),
                  "it takes the client properties that kafka-topics.sh takes");
  }
  return std::move(*security);
}

void run(const Options& options) {
  mallopt(M_ARENA_MAX, 1);  // so that malloc_trim() gives back what the requests' threads used
  boost::asio::io_context context(1);
  const bool is_local = is_loopback(options.address);
  const bool is_everywhere = boost::asio::ip::make_address(options.address).is_unspecified();
  ConsolePlan plan = options.plan;
  plan.is_unguarded = !is_local && options.no_token;
  Console console(context, std::move(plan));
  web::HttpServer server(context, console, connections_max);
  const uint16_t port = listen(server, options);
  const std::string key = token_key(options.plan.state);
  const std::string token = options.no_token ? "" : token_of_start(key);
  const std::string host =
      options.address.contains(':') ? fmt::format("[{}]", options.address) : options.address;
  std::vector<std::string> names = {host};
  if (is_everywhere) {
    names = names_of_machine();
  }
  console.set_gate({.names = names,
                    .port = port,
                    .token = token,
                    .key = key,
                    .read_only = options.plan.read_only,
                    .is_local = is_local});
  server.serve();
  const std::string address = fmt::format("http://{}:{}{}", is_local ? host : names.back(), port,
                                          is_local || token.empty() ? "" : "/?token=" + token);
  keep(options.plan.state, "token", token);
  keep(options.plan.state, "url", address);
  fmt::print("Console: {}\n", address);
  std::fflush(stdout);
  if (options.names_broker) {
    console.start_charts();
  }

  boost::asio::signal_set signals(context, SIGINT, SIGTERM);
  signals.async_wait([&](const boost::system::error_code&, int) { context.stop(); });
  context.run();
  // A request may still wait for a broker or a program. Its thread and its child end with this.
  console.remove_uploads();
  console.stop_grading();
  std::_Exit(0);
}

void describe(CLI::App& app, Options& options) {
  ConsolePlan& plan = options.plan;
  app.add_option("--bootstrap", plan.bootstrap, "a broker's HOST:PORT, or several with commas")
      ->capture_default_str()
      ->take_last();
  app.add_option("--command-config", options.command_config,
                 "a file of client properties, for a listener with TLS or SASL")
      ->take_last();
  app.add_option("--port", options.port, "the page's port (default: 8088, or the next free port)")
      ->envname("KRAFTLAB_CONSOLE_PORT");
  app.add_option("--address", options.address,
                 "the address to listen on; outside loopback, requests need the printed token")
      ->capture_default_str();
  app.add_flag("--read-only", plan.read_only, "refuse to write, create and delete");
  app.add_flag("--no-token", options.no_token,
               "require no token; for a container whose port is published on loopback only");
  app.add_option("--live", plan.live, "the folder of a live recording (kraftlab.live.path)")
      ->take_last();
  app.add_option("--state", plan.state, "the state folder, .lab, with the runs");
  app.add_option("--labs", plan.labs, "the program kraftlab, which prints those runs")
      ->check(CLI::ExistingFile);
  app.add_flag("--cluster", plan.is_cluster, "the brokers are those of ./lab cluster");
  app.add_option("--layout", plan.layout, "the running layout, as ./lab switch names it");
  app.add_flag("--layout-fixed", plan.is_layout_fixed, "the page cannot switch that layout");
  app.add_option("--page", plan.page, "for development: read the page's files from this folder")
      ->check(CLI::ExistingDirectory);
}

}  // namespace
}  // namespace kraftlab::console

int main(int argc, char** argv) {
  using namespace kraftlab::console;
  Options options;
  CLI::App app{"Shows a Kafka cluster in the browser: topics, records, groups", "./lab console"};
  describe(app, options);
  try {
    app.parse(argc, argv);
    options.names_broker = app.count("--bootstrap") > 0;
    if (options.command_config) {
      options.plan.command_config = std::filesystem::absolute(*options.command_config);
      options.plan.security = security_in(*options.command_config);
    }
    run(options);
  } catch (const CLI::ParseError& problem) {
    return app.exit(problem) == 0 ? 0 : 1;
  } catch (const Refusal& refusal) {
    fmt::print(stderr, "console: {}\n         {}\n", refusal.what(), refusal.next());
    return 1;
  }
  return 0;
}
