#include "labs/grader/compose/container.h"

#include <fmt/format.h>

#include <sstream>

#include "broker/base/text.h"
#include "labs/grader/language/recorded_text.h"
#include "labs/local/os/words.h"

namespace kraftlab {
namespace {

namespace fs = std::filesystem;

constexpr int machine_host = 1;
constexpr int broker_host = 2;
constexpr int program_host = 3;
constexpr int loopback_host = 4;  // nobody else reaches it
constexpr int hidden_host = 5;    // Apache Kafka, behind the proxies

void replace_all(std::string& text, const std::string& from, const std::string& to) {
  for (size_t at = text.find(from); at != std::string::npos; at = text.find(from, at + to.size())) {
    text.replace(at, from.size(), to);
  }
}

// A broker advertises its listeners by default. settings() gives those the run's own addresses,
// which no program may get.
kafka::ConfigMap written_settings(const ComposeService& broker) {
  kafka::ConfigMap settings = kafka::properties_from_environment(broker.environment);
  if (const auto listeners = settings.find("listeners"); listeners != settings.end()) {
    settings.try_emplace("advertised.listeners", listeners->second);
  }
  return settings;
}

}  // namespace

ContainerNet::ContainerNet(ComposeService broker, uint16_t number, fs::path evidence,
                           bool is_relayed)
    : broker_(std::move(broker)),
      number_(number),
      evidence_(std::move(evidence)),
      is_relayed_(is_relayed) {}

std::string ContainerNet::address(int host) const {
  return fmt::format("127.{}.{}.{}", 128 + (number_ >> 9), (number_ >> 1) & 0xff,
                     (number_ & 1) * 100 + host);
}

std::string ContainerNet::broker_address() const {
  return address(is_relayed_ ? hidden_host : broker_host);
}

// Those of the compose file; names of the container network have become addresses.
kafka::ConfigMap ContainerNet::settings() const {
  kafka::ConfigMap settings = written_settings(broker_);
  for (auto& [name, value] : settings) {
    if (name == "advertised.listeners") {
      replace_all(value, "//:", "//broker:");  // no host stands for the container's name
    }
    if (name == "listeners") {
      for (const char* host : {"localhost:", "127.0.0.1:"}) {
        replace_all(value, std::string("//") + host, "//" + address(loopback_host) + ":");
      }
      for (const char* host : {"0.0.0.0:", "broker:", ":"}) {
        replace_all(value, std::string("//") + host, "//" + broker_address() + ":");
      }
    }
    if (name == "controller.quorum.voters" || name == "controller.quorum.bootstrap.servers") {
      replace_all(value, "broker:", broker_address() + ":");
      replace_all(value, "localhost:", broker_address() + ":");
    }
  }
  return settings;
}

std::string ContainerNet::properties(const fs::path& data) const {
  std::string text;
  for (const auto& [name, value] : settings()) {
    if (name != "log.dirs" && name != "log.dir") {  // those are of the container
      text += fmt::format("{}={}\n", name, value);
    }
  }
  return text + fmt::format("log.dirs={}\n", data.string());
}

std::string ContainerNet::as_written(std::string message) const {
  kafka::ConfigMap written = written_settings(broker_);
  for (const auto& [name, value] : settings()) {
    // settings() changes only hosts, so both lists have the same entries in the same order.
    const std::vector<std::string> changed = split_at(',', value);
    const std::vector<std::string> original = split_at(',', written[name]);
    for (size_t i = 0; i < changed.size() && i < original.size(); ++i) {
      if (changed[i] != original[i]) {
        replace_all(message, std::string(kafka::trim(changed[i])),
                    std::string(kafka::trim(original[i])));
      }
    }
  }
  return message;
}

std::vector<ContainerNet::Relay> ContainerNet::relays() const {
  kafka::ConfigMap all = settings();
  const std::string controllers = "," + all["controller.listener.names"] + ",";
  std::vector<Relay> relays;
  std::istringstream entries(all["listeners"]);
  for (std::string entry; std::getline(entries, entry, ',');) {
    const std::string before = "://" + broker_address() + ":";
    const size_t middle = entry.find(before);
    const std::string name = entry.substr(0, std::min(middle, entry.size()));
    if (middle != std::string::npos && !controllers.contains("," + name + ",")) {
      const std::string port = entry.substr(middle + before.size());
      relays.push_back({name, address(broker_host) + ":" + port, broker_address() + ":" + port});
    }
  }
  return relays;
}

std::vector<Action> ContainerNet::deeds() const {
  kafka::ConfigMap written = kafka::properties_from_environment(broker_.environment);
  std::vector<Action> lines;
  if (!written.contains("advertised.listeners")) {
    lines.emplace_back(action::ComposeRemark{nothing_advertised});
  }
  for (const std::string& listener : split_at(',', written["listeners"])) {
    lines.emplace_back(action::Listens{std::string(kafka::trim(listener))});
  }
  if (const std::string& advertised = written["advertised.listeners"]; !advertised.empty()) {
    lines.emplace_back(action::Setting{"advertised.listeners", advertised});
  }
  for (const PublishedPort& port : broker_.ports) {
    lines.emplace_back(
        action::Publishes{std::to_string(port.host), std::to_string(port.container)});
  }
  return lines;
}

Environment ContainerNet::environment(const std::string& place) const {
  Environment environment = {{"LAB_PLACE", place},
                             {"LAB_EVIDENCE", evidence_.string()}};
  if (place == "inside") {
    environment["LAB_NAMES"] = fmt::format("localhost={0},127.0.0.1={0},0.0.0.0={0},broker={1}",
                                           address(program_host), address(broker_host));
    return environment;
  }
  environment["LAB_NAMES"] = fmt::format("localhost={0},127.0.0.1={0},0.0.0.0={0}", address(machine_host));
  std::string& ports = environment["LAB_PORTS"];
  for (const PublishedPort& port : broker_.ports) {
    ports += fmt::format("{}{}:{}>{}:{}", ports.empty() ? "" : ",", address(machine_host),
                         port.host, address(broker_host), port.container);
  }
  return environment;
}

}  // namespace kraftlab
