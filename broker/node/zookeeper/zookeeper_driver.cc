#include "broker/node/zookeeper/zookeeper_driver.h"

#include <fmt/format.h>

#include <utility>

#include "broker/io/log_format.h"
#include "broker/node/node.h"
#include "broker/node/parts.h"
#include "broker/node/rpc/to_controller.h"

namespace kafka {
namespace {

constexpr std::string_view zookeeper_logger = "org.apache.zookeeper.server.ZooKeeperServer";

std::string broker_settings_file(const BrokerConfig& config) {
  return config.metadata_log_dir + "/broker-settings.json";
}

Result<BrokerConfig> with_broker_settings(const BrokerConfig& config, ConfigMap settings) {
  ConfigMap properties = config.layers().static_values;
  for (const auto& [name, value] : zookeeper::controller_settings_in(properties)) {
    properties.erase(name);
  }
  properties.merge(settings);
  const auto parsed = TRY(parse_broker_config(properties));
  return parsed.config.with_dynamic(config.layers().cluster_dynamic,
                                    config.layers().broker_dynamic);
}

Result<> store_broker_settings(NodeParts& parts, const zookeeper::BrokerSettings& settings) {
  auto changed = TRY(with_broker_settings(parts.config, settings.config));
  TRY(write_file_atomically(parts.files, broker_settings_file(parts.config),
                            zookeeper::broker_settings_json(settings)));
  parts.reconfigure(std::move(changed));
  return {};
}

Result<zookeeper::BrokerSettings> load_broker_settings(NodeParts& parts) {
  const std::string path = broker_settings_file(parts.config);
  const auto text = TRY(read_file(parts.files, path));
  if (!text) {
    return zookeeper::BrokerSettings{};
  }
  auto settings = zookeeper::parse_broker_settings_json(*text);
  auto changed = settings ? with_broker_settings(parts.config, settings->config)
                          : std::unexpected(settings.error());
  if (!changed) {
    return invalid_config(fmt::format(
        "{} cannot be used: {}. Remove the file, start this server, and restart the brokers", path,
        changed.error().message));
  }
  parts.reconfigure(std::move(*changed));
  return settings;
}

}  // namespace

Result<> Node::serve_zookeeper(const zookeeper::SessionTimeouts& timeouts) {
  auto settings = TRY(load_broker_settings(*parts_));
  parts_->zookeeper_driver =
      std::make_unique<ZooKeeperDriver>(*parts_, timeouts, std::move(settings));
  const Listener& listener = config().listeners.front();
  log_info(zookeeper_logger,
           "This is KRaft behind ZooKeeper's interface: Kafka 4 has no ZooKeeper, and ./lab "
           "modernize translates your files for it");
  log_info(zookeeper_logger, "binding to port {0}/{0}:{1}",  // tutorials say to wait for this line
           listener.host.empty() ? "0.0.0.0" : listener.host, listener.port);
  return {};
}

ZooKeeperDriver::ZooKeeperDriver(NodeParts& parts, const zookeeper::SessionTimeouts& timeouts,
                                 zookeeper::BrokerSettings settings)
    : parts_(parts),
      service_(parts.node->image(), parts.config, parts.random, timeouts, std::move(settings),
               parts.now_ms) {}

bool ZooKeeperDriver::takes(const Caller& connection, uint64_t sequence,
                            std::span<const uint8_t> frame) {
  if (service_.serves(connection.id)) {
    service_.on_frame(connection.id, frame, parts_.now_ms);
  } else if (sequence == 0 && zookeeper::is_connect_request(frame)) {
    parts_.server.find(connection.id)->set_max_frame_bytes(zookeeper::frame_bytes_max);
    service_.on_connect(connection.id,
                        to_string(HostPort{connection.peer_host, connection.peer_port}), frame,
                        parts_.now_ms);
    arm_expiry();
  } else {
    return false;
  }
  parts_.server.reply_nothing(connection.id, sequence);
  carry_out();
  return true;
}

void ZooKeeperDriver::on_invalid_length(uint64_t connection, int32_t length) {
  service_.on_invalid_length(connection, length);
  carry_out();
}

void ZooKeeperDriver::on_metadata(const MetadataDelta& delta) {
  service_.on_metadata(delta, parts_.now_ms);
  carry_out();
}

void ZooKeeperDriver::carry_out() {
  const zookeeper::Output output = service_.take_output();
  for (const std::string& warning : output.warnings) {
    log_warn(zookeeper_logger, "{}", warning);
  }
  for (const zookeeper::Action& action : output.actions) {
    carry_out(action);
  }
  if (output.operation) {
    start(*output.operation);
  }
}

void ZooKeeperDriver::carry_out(const zookeeper::Action& action) {
  Connection* connection = parts_.server.find(action.connection);
  if (connection == nullptr) {
    return;
  }
  switch (action.kind) {
    case zookeeper::Action::Kind::Send:
      connection->push(action.bytes);
      break;
    case zookeeper::Action::Kind::Hold:
      connection->hold();
      break;
    case zookeeper::Action::Kind::Release:
      connection->release();
      break;
    case zookeeper::Action::Kind::Close:
      action.reason.empty() ? connection->close_after_sending() : connection->close(action.reason);
      break;
  }
}

// Each request names one resource, so its response has one result.
template <class Response, class Request>
void ZooKeeperDriver::ask_controller(const Request& request, auto Response::* results) {
  parts_.node->to_controller<Request, Response>(request, [this, results](Result<Response> answer) {
    if (!answer) {
      finish(std::unexpected(answer.error()));
    } else if (const auto& result = ((*answer).*results).at(0); result.error_code != 0) {
      finish(fail(ErrorCode{result.error_code}, result.error_message.value_or("")));
    } else {
      finish({});
    }
  });
}

void ZooKeeperDriver::start(const zookeeper::Operation& operation) {
  if (const auto* creation = std::get_if<CreateTopicsRequest>(&operation)) {
    ask_controller(*creation, &CreateTopicsResponse::topics);
  } else if (const auto* growth = std::get_if<CreatePartitionsRequest>(&operation)) {
    ask_controller(*growth, &CreatePartitionsResponse::results);
  } else if (const auto* deletion = std::get_if<DeleteTopicsRequest>(&operation)) {
    ask_controller(*deletion, &DeleteTopicsResponse::responses);
  } else if (const auto* configs = std::get_if<AlterConfigsRequest>(&operation)) {
    ask_controller(*configs, &AlterConfigsResponse::responses);
  } else if (const auto* quotas = std::get_if<AlterClientQuotasRequest>(&operation)) {
    ask_controller(*quotas, &AlterClientQuotasResponse::entries);
  } else {
    parts_.loop.post([this, settings = std::get<zookeeper::BrokerSettings>(operation)] {
      finish(store_broker_settings(parts_, settings));
    });
  }
}

void ZooKeeperDriver::finish(const Result<>& outcome) {
  service_.on_done(outcome, parts_.now_ms);
  carry_out();
}

// Sets the timer for the next session expiry. Requests only postpone deadlines, so the timer may
// fire early but never late.
void ZooKeeperDriver::arm_expiry() {
  parts_.timers.cancel(expiry_timer_);
  if (const int64_t at_ms = service_.next_deadline_ms(); at_ms != INT64_MAX) {
    expiry_timer_ = parts_.timers.run_at(at_ms, parts_.now_ms, [this] {
      service_.expire_sessions(parts_.now_ms);
      carry_out();
      arm_expiry();
    });
  }
}

}  // namespace kafka
