#include "broker/node/zookeeper/join.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <thread>
#include <utility>

#include "broker/base/text.h"
#include "broker/config/missing.h"
#include "broker/core/controller/features.h"
#include "broker/core/controller/format.h"
#include "broker/io/host.h"
#include "broker/io/log_format.h"
#include "broker/node/node.h"
#include "broker/zookeeper/client.h"
#include "broker/zookeeper/properties.h"
#include "broker/zookeeper/znodes.h"

namespace kafka {
namespace {

constexpr std::string_view join_logger = "kafka.zookeeper.ZooKeeperClient";
constexpr std::string_view joined_marker = ".kraftlab_zookeeper";
// Scripts start both servers at once, so even a broker for which ZooKeeper is optional waits this
// long.
constexpr int32_t optional_wait_ms = 3000;
constexpr int32_t zookeeper_timeout_ms = 5000;
constexpr auto zookeeper_retry_backoff = std::chrono::milliseconds(50);

std::vector<std::string> directories_of(const BrokerConfig& config) {
  std::vector<std::string> directories = config.log_dirs;
  directories.push_back(config.metadata_log_dir);
  return directories;
}

// A directory that cannot be read counts as having the file, so that the normal startup reports it.
bool any_directory_has(Files& files, const BrokerConfig& config, std::string_view name) {
  return std::ranges::any_of(directories_of(config), [&](const std::string& directory) {
    const auto status = files.status(fmt::format("{}/{}", directory, name));
    return !status || status->has_value();
  });
}

// Returns the identity in the first formatted directory. format_storage() compares the others.
Result<std::optional<MetaProperties>> stored_identity(Files& files, const BrokerConfig& config) {
  for (const std::string& directory : directories_of(config)) {
    const std::string path = directory + "/meta.properties";
    const auto text = TRY(read_file(files, path));
    if (!text) {
      continue;
    }
    const Result<MetaProperties> identity = parse_meta_properties(*text);
    if (!identity) {
      return invalid_config(fmt::format("{}: {}", path, identity.error().message));
    }
    return *identity;
  }
  return std::nullopt;
}

// Formats without eligible leader replicas, as in ZooKeeper-based clusters. With that feature, the
// controller's min.insync.replicas would replace that of the brokers.
Result<> format_if_empty(Host& host, const BrokerConfig& config, const std::string& cluster_id) {
  SeededRandom random(host.entropy());
  const FormatOptions options{.cluster_id = cluster_id,
                              .ignore_formatted = true,
                              .features = {{std::string(elr_feature), 0}}};
  const auto report =
      TRY(format_storage(host.files(), random, config, options, host.now_ms().wall));
  for (const std::string& directory : report.formatted) {
    log_info(join_logger, "Formatted {} for cluster {}", directory, cluster_id);
  }
  return {};
}

// Call this before formatting, so that a crash cannot leave a formatted directory without the
// marker.
Result<> write_joined_marker(Files& files, const BrokerConfig& config) {
  std::error_code error;
  std::filesystem::create_directories(config.metadata_log_dir, error);
  if (error) {
    return invalid_config(fmt::format("Cannot create {}: {}. Correct log.dirs, or its owner",
                                      config.metadata_log_dir, error.message()));
  }
  return write_file_atomically(files, fmt::format("{}/{}", config.metadata_log_dir, joined_marker),
                               "This broker's controller is at zookeeper.connect.\n");
}

// Rewrites a node's error to use the setting names of zookeeper.properties.
std::unexpected<Error> in_zookeepers_terms(Error error) {
  for (const auto& [kafkas, zookeepers] :
       {std::pair<std::string_view, std::string_view>{"`listeners`", "`clientPort`"},
        {"log.dirs", "dataDir"}}) {
    if (const size_t at = error.message.find(kafkas); at != std::string::npos) {
      error.message.replace(at, kafkas.size(), zookeepers);
    }
  }
  return std::unexpected(std::move(error));
}

ConfigMap trimmed(ConfigMap properties) {
  for (auto& [name, value] : properties) {
    value = std::string(trim(value));
  }
  return properties;
}

class Joining {
 public:
  Joining(const ConfigMap& given, const ConfigMap& from_variables)
      : given_(given), from_variables_(from_variables), names_(given, from_variables) {}

  Result<ConfigMap> join() {
    TRY(read_settings());
    auto client = connect(broker_.connection_timeout_ms);
    if (!client) {
      return invalid_config(silence(broker_.connection_timeout_ms, client.error()));
    }
    return join(*client);
  }

  Result<ConfigMap> join_if_possible() {
    const auto own = parse_broker_config(given_, from_variables_);
    if (own && any_directory_has(host_->files(), own->config, "meta.properties") &&
        !has_marker(own->config)) {
      if (!zookeeper::has_default_address(given_)) {
        log_warn(join_logger, "{} has no effect: the directories are formatted for {}",
                 names_.of("zookeeper.connect"), names_.of("process.roles"));
      }
      return given_;
    }
    if (own && has_marker(own->config)) {
      return join();
    }
    if (!read_settings()) {
      return given_;  // The normal startup will report the wrong setting.
    }
    if (!own && has_marker(config_)) {
      return join();
    }
    auto client = connect(optional_wait_ms);
    const Result<> usable = client ? read_cluster_id(*client)
                                   : invalid_config(silence(optional_wait_ms, client.error()));
    if (!usable) {
      log_warn(join_logger, "Starting without ZooKeeper, so the directories must be formatted. {}",
               usable.error().message);
      return given_;
    }
    return join(*client);
  }

 private:
  bool has_marker(const BrokerConfig& config) const {
    const auto status =
        host_->files().status(fmt::format("{}/{}", config.metadata_log_dir, joined_marker));
    return status && status->has_value();
  }

  Result<BrokerConfig> config_of(const ConfigMap& properties) const {
    auto parsed = TRY(parse_broker_config(properties, from_variables_));
    return std::move(parsed.config);
  }

  // Validates the settings first, so that a wrong one is reported before any wait for ZooKeeper.
  Result<> read_settings() {
    auto address = TRY(zookeeper::parse_connect_string(given_.at("zookeeper.connect")));
    address_ = std::move(address);
    TRY(zookeeper::check_chroot(address_.chroot, std::nullopt));
    auto broker = zookeeper::read_broker_properties(given_);
    if (!broker) {
      return invalid_config(names_.translated(broker.error().message));
    }
    broker_ = std::move(*broker);
    auto config = TRY(config_of(broker_.joined(broker_.id.value_or(0), address_.servers.front())));
    config_ = std::move(config);
    return {};
  }

  Result<zookeeper::Client> connect(int32_t wait_ms) const {
    const int64_t deadline_ms = host_->now_ms() + wait_ms;
    for (bool is_first = true;; is_first = false) {
      auto client = zookeeper::Client::connect({address_.servers, ""},
                                               std::min(wait_ms, zookeeper_timeout_ms));
      if (client || host_->now_ms() >= deadline_ms) {
        return client;
      }
      if (is_first) {
        log_info(join_logger, "Waiting up to {} ms for ZooKeeper at {}", wait_ms,
                 client.error().message);
      }
      std::this_thread::sleep_for(zookeeper_retry_backoff);
    }
  }

  std::string silence(int32_t wait_ms, const Error& error) const {
    const auto without = complaint_about_missing(given_, names_);
    return fmt::format("ZooKeeper did not answer within {} ms ({}). {}{}", wait_ms, error.message,
                       names_.are_variables()
                           ? "Start its service with kraftlab's image, and read that service's log."
                           : "To use it, start it first: bin/zookeeper-server-start.sh "
                             "config/zookeeper.properties",
                       without ? "\nOr start the broker without it. " + *without : "");
  }

  Result<> read_cluster_id(zookeeper::Client& client) {
    const auto znode = client.get_data(zookeeper::kraft_path);
    if (!znode && zookeeper::is_no_node(znode.error())) {
      return invalid_config(fmt::format(
          "The server at {} is a real ZooKeeper, and kraftlab's broker needs kraftlab's. {}",
          to_string(client.server()),
          names_.are_variables()
              ? "Swap the image of the ZooKeeper service for kraftlab's, too."
              : "Stop it, and start bin/zookeeper-server-start.sh of this distribution. In a "
                "compose file, swap ZooKeeper's image for kraftlab's, too."));
    }
    const zookeeper::Data kraft = TRY(znode);
    auto id = TRY(zookeeper::parse_kraft_json(kraft.data));
    cluster_id_ = std::move(id);
    return {};
  }

  Result<ConfigMap> join(zookeeper::Client& client) {
    TRY(read_cluster_id(client));
    const auto stored = TRY(stored_identity(host_->files(), config_));
    TRY(stored ? check_owner(*stored) : Result<>());
    TRY(hand_over_settings(client));
    const int32_t id = TRY(broker_id(client, stored));
    ConfigMap properties = broker_.joined(id, client.server());
    const BrokerConfig config = TRY(config_of(properties));
    if (!stored) {
      TRY(write_joined_marker(host_->files(), config));
    }
    TRY(format_if_empty(*host_, config, cluster_id_));
    if (std::ranges::any_of(config.listeners, [](const Listener& listener) {
          return listener.protocol != SecurityProtocol::Plaintext;
        })) {
      log_warn(join_logger,
               "TLS and SASL do not protect this cluster from who can reach {}: ZooKeeper's port "
               "also serves Kafka's protocol, without a login. Anybody there can add a SCRAM user, "
               "and read stored passwords. Open it only to the brokers, or move to KRaft: "
               "./lab modernize FILE",
               to_string(client.server()));
    }
    log_info(join_logger,
             "This is KRaft behind ZooKeeper's interface: broker {} joins the controller at {}, "
             "with its data in {}. ./lab modernize translates your files for Kafka 4",
             id, to_string(client.server()), join_with(",", config.log_dirs));
    return properties;
  }

  Result<> check_owner(const MetaProperties& stored) const {
    const std::string directories = join_with(",", config_.log_dirs);
    if (stored.cluster_id != cluster_id_) {
      return invalid_config(fmt::format(
          "{} belongs to cluster {}, but ZooKeeper has cluster {}. Either ZooKeeper has lost its "
          "dataDir, or a real ZooKeeper kept the metadata of these logs. Nothing was changed. "
          "Restore ZooKeeper's dataDir, or give {} an empty directory",
          directories, stored.cluster_id, cluster_id_, names_.of("log.dirs")));
    }
    if (broker_.id && *broker_.id != stored.node_id) {
      return invalid_config(fmt::format(
          "{} belongs to broker {}, but {} is {}. Give each broker its own {}", directories,
          stored.node_id, names_.of("broker.id"), *broker_.id, names_.of("log.dirs")));
    }
    return {};
  }

  Result<> hand_over_settings(zookeeper::Client& client) const {
    const auto znode = TRY(client.get_data(zookeeper::broker_settings_path));
    auto settings = TRY(zookeeper::parse_broker_settings_json(znode.data));
    TRY(zookeeper::check_chroot(address_.chroot, settings.chroot));
    settings.chroot = address_.chroot;
    settings.config = zookeeper::controller_settings_in(given_);
    const auto written =
        client.set_data(zookeeper::broker_settings_path, zookeeper::broker_settings_json(settings));
    if (!written) {
      return invalid_config(
          fmt::format("ZooKeeper did not take this broker's settings: {}. Its log has the reason",
                      written.error().message));
    }
    return {};
  }

  Result<int32_t> broker_id(zookeeper::Client& client,
                            const std::optional<MetaProperties>& stored) const {
    if (broker_.id || stored) {
      return broker_.id ? *broker_.id : stored->node_id;
    }
    if (!broker_.generated_ids_after) {
      return invalid_config(fmt::format("{} is false, so set {}",
                                        names_.of("broker.id.generation.enable"),
                                        names_.of("broker.id")));
    }
    const auto sequence =
        TRY(client.set_data(address_.chroot + std::string(zookeeper::sequence_path), ""));
    return static_cast<int32_t>(int64_t{*broker_.generated_ids_after} + sequence.version);
  }

  const ConfigMap& given_;
  const ConfigMap& from_variables_;
  PropertyNames names_;
  std::unique_ptr<Host> host_ = real_host();
  zookeeper::ConnectString address_;
  zookeeper::BrokerProperties broker_;
  BrokerConfig config_;  // Its broker id may be a placeholder until ZooKeeper assigns one.
  std::string cluster_id_;
};

}  // namespace

Result<std::unique_ptr<Node>> start_zookeeper(const ConfigMap& as_written) {
  const ConfigMap zookeeper_properties = trimmed(as_written);
  const auto server = TRY(zookeeper::read_server_properties(zookeeper_properties));
  auto parsed = TRY(parse_broker_config(server.controller));
  std::unique_ptr<Host> host = real_host();
  const auto stored = TRY(stored_identity(host->files(), parsed.config));
  if (stored && stored->node_id != zookeeper::controller_id) {
    return invalid_config(
        fmt::format("dataDir={} has the data of node {}. Choose another directory",
                    parsed.config.metadata_log_dir, stored->node_id));
  }
  if (!stored && any_directory_has(host->files(), parsed.config, "version-2")) {
    log_warn(join_logger, "{}/version-2 has a real ZooKeeper's data, which is not read or changed",
             parsed.config.metadata_log_dir);
  }
  SeededRandom random(host->entropy());
  TRY(format_if_empty(*host, parsed.config,
                      stored ? stored->cluster_id : random_uuid(random).to_string()));
  auto node = Node::start(std::move(parsed.config), std::move(host));
  if (!node) {
    return in_zookeepers_terms(node.error());
  }
  TRY((*node)->serve_zookeeper(server.timeouts));
  return node;
}

Result<ConfigMap> join_zookeeper(const ConfigMap& as_written, const ConfigMap& from_variables) {
  const ConfigMap properties = trimmed(as_written);
  switch (zookeeper::use_of_zookeeper(properties)) {
    case zookeeper::Use::Required:
      return Joining(properties, from_variables).join();
    case zookeeper::Use::Optional:
      return Joining(properties, from_variables).join_if_possible();
    case zookeeper::Use::None:
      break;
  }
  return as_written;
}

}  // namespace kafka
