#include "broker/client/admin/admin_client.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <iterator>
#include <thread>

#include "broker/client/common/console.h"
#include "protocol/api/03_metadata.h"
#include "protocol/api/10_find_coordinator.h"
#include "protocol/api/55_describe_quorum.h"
#include "protocol/api/60_describe_cluster.h"

namespace kafka {

namespace {

constexpr int64_t election_ms_max = 5'000;  // what the controllers need to elect a leader, at most
constexpr int8_t controller_endpoints = 2;

// The next step for who has given a broker's address for a controller's.
std::string where_controllers_are(auto& broker, int32_t timeout_ms) {
  DescribeQuorumRequest request;
  request.topics = {{"__cluster_metadata", {{0}}}};
  const auto quorum = broker.template ask<DescribeQuorumResponse>(request, timeout_ms);
  std::vector<std::string> addresses;
  for (const auto& node : quorum.value_or(DescribeQuorumResponse{}).nodes) {
    if (!node.listeners.empty()) {
      addresses.push_back(fmt::format("{}:{}", node.listeners[0].host, node.listeners[0].port));
    }
  }
  return fmt::format("\n{} is a broker. Use --bootstrap-server, or a controller's address: {}",
                     to_string(broker.connection().address()),
                     addresses.empty() ? "controller.listener.names names its listener"
                                       : fmt::format("{}", fmt::join(addresses, ",")));
}

Error from(const ToolError& error) {
  return {error.code.value_or(ErrorCode::UnknownServerError), error.message};
}

// Whether another try may find a different answer.
bool is_passing(ErrorCode code) {
  return code == ErrorCode::NetworkException || code == ErrorCode::RequestTimedOut ||
         code == ErrorCode::LeaderNotAvailable || code == ErrorCode::BrokerNotAvailable ||
         code == ErrorCode::NotController;
}

Result<> only_connect(BrokerLink&, int64_t /*timeout_ms*/) {
  return {};
}

}  // namespace

Patience::Patience(int64_t limit_ms, Backoff backoff)
    : deadline_ms_(add_sat(steady_clock_ms(), limit_ms)), backoff_(backoff) {}

bool Patience::wait() {
  const int64_t left = left_ms();
  if (left <= 0) {
    return false;
  }
  std::this_thread::sleep_for(std::chrono::milliseconds(std::min(backoff_.after(waits_++), left)));
  return true;
}

ToolResult<AdminClient> AdminClient::make(std::string_view bootstrap,
                                          const ClientProperties& properties,
                                          EndpointKind endpoint) {
  const auto config = TRY(ClientConfig::make(ClientKind::Admin, properties));
  auto network = TRY(NetworkConfig::make(config, bootstrap));
  if (network.client_id.empty()) {
    network.client_id = "adminclient-1";
  }
  AdminClient client(std::move(network), config.number("default.api.timeout.ms"));
  if (!config.is_given("default.api.timeout.ms")) {  // as in Java, one request always fits
    client.limit_api_time(std::max<int64_t>(client.api_timeout_ms(), client.request_timeout_ms()));
  }
  client.endpoint_ = endpoint;
  client.retries_ = config.number("retries");
  return client;
}

// --- asking --------------------------------------------------------------------------------------

ToolResult<> AdminClient::call(int32_t node, ApiKey key, Retry retry,
                               const std::function<Result<>(Link&, int64_t timeout_ms)>& attempt) {
  Patience retrying(api_timeout_ms_, network_.retry_backoff);
  Patience reconnecting(api_timeout_ms_, network_.reconnect_backoff);
  int64_t first_failure_ms = INT64_MAX;
  for (int64_t retries = 0;;) {
    const int64_t left_ms =
        api_timeout_ms_ == 0 ? INT64_MAX : std::max(retrying.left_ms(), first_look_ms);
    auto link = link_to(node, left_ms);
    auto done = link ? attempt(*link, std::min<int64_t>(request_timeout_ms(), left_ms))
                     : Result<>(std::unexpected(link.error()));
    if (done || !is_passing(done.error().code)) {
      if (link) {
        links_->give_back(std::move(*link));
      }
      return done ? ToolResult<>{} : std::unexpected(client_error(done.error()));
    }
    const Error& error = done.error();
    const bool was_connected = link.has_value();
    const auto connected = link ? std::optional(link->connection().address()) : std::nullopt;
    link = std::unexpected(error);  // closes it
    first_failure_ms = std::min(first_failure_ms, steady_clock_ms());
    if (!was_connected && node == controller_node && endpoint_ == EndpointKind::Controller &&
        !nodes_.empty() && steady_clock_ms() - first_failure_ms >= election_ms_max) {
      return std::unexpected(no_leader(std::vector<ClusterNode>(nodes_)));
    }
    forget_nodes();
    if (network_.warns && error.code != ErrorCode::LeaderNotAvailable) {
      network_.warns = false;  // one warning is enough
      warn(key, error, connected);
    }
    ToolError failure = give_up(key, error);
    if (was_connected && retries++ >= retries_) {
      return std::unexpected(failure);
    }
    if (retry == Retry::Rerouted) {
      failure.code = needs_rerouting;
      return std::unexpected(failure);
    }
    if (!(was_connected ? retrying : reconnecting).wait()) {
      return std::unexpected(failure);
    }
  }
}

void AdminClient::warn(ApiKey key, const Error& error, const std::optional<HostPort>& connected) {
  const bool is_running =
      connected && error.code == ErrorCode::RequestTimedOut && answers(*connected);
  const std::string what =
      is_running
          ? fmt::format(
                "{} is running, but has not responded to {}. The request may be waiting for "
                "the controllers: kafka-metadata-quorum.sh describe --status shows whether "
                "they have a leader.",
                kafka::to_string(*connected), name(key))
          : fmt::format(
                "{}. Is a {} running there, and does one of its listeners have that address?",
                error.message, endpoint_ == EndpointKind::Broker ? "broker" : "controller");
  tool_log(Severity::Warning,
           fmt::format("{} Trying again for {} s.", what, api_timeout_ms_ / 1000),
           "org.apache.kafka.clients.NetworkClient");
}

ToolError AdminClient::give_up(ApiKey key, const Error& last) const {
  if (api_timeout_ms_ == 0) {
    return {exception_of(ErrorCode::RequestTimedOut), last.message, ErrorCode::RequestTimedOut};
  }
  return {exception_of(ErrorCode::RequestTimedOut),
          fmt::format("Timed out after {} ms waiting for an answer to {}: {}", api_timeout_ms_,
                      name(key), last.message),
          ErrorCode::RequestTimedOut};
}

ToolResult<std::map<int16_t, VersionRange>> AdminClient::versions_of(int32_t node) {
  auto link = link_to(node);
  if (!link) {
    return std::unexpected(
        ToolError{exception_of(link.error().code), link.error().message, link.error().code});
  }
  auto versions = link->versions();
  links_->give_back(std::move(*link));
  return versions;
}

ToolResult<ClusterNode> AdminClient::coordinator(const std::string& key, CoordinatorType type) {
  FindCoordinatorRequest request;
  request.key_type = static_cast<int8_t>(type);
  request.coordinator_keys = {key};
  const auto answer_of = [](const FindCoordinatorResponse& response) {
    FindCoordinatorResponse::Coordinator found;
    if (!response.coordinators.empty()) {
      return response.coordinators.front();
    }
    found.error_code = response.error_code;
    found.error_message = response.error_message;
    found.node_id = response.node_id;
    found.host = response.host;
    found.port = response.port;
    return found;
  };
  auto response = ask_again<FindCoordinatorResponse>(
      any_node, request, [&](const FindCoordinatorResponse& found) {
        const auto code = static_cast<ErrorCode>(answer_of(found).error_code);
        return code == ErrorCode::CoordinatorNotAvailable ||
               code == ErrorCode::CoordinatorLoadInProgress;
      });
  if (!response) {
    return std::unexpected(std::move(response.error()));
  }
  const auto found = answer_of(*response);
  if (found.error_code != 0) {
    return std::unexpected(server_error(found.error_code, found.error_message));
  }
  return ClusterNode{found.node_id, {found.host, found.port}, std::nullopt, false};
}

// --- whom to ask ---------------------------------------------------------------------------------

ToolResult<std::vector<ClusterNode>> AdminClient::nodes() {
  TRY(call(any_node, ApiKey::Metadata, Retry::SameNode, only_connect));
  return nodes_;
}

ToolResult<std::set<int32_t>> AdminClient::live_nodes(
    const std::optional<std::set<int32_t>>& among) {
  const auto round = [&]() -> ToolResult<std::set<int32_t>> {
    const auto listed = TRY(nodes());
    std::set<int32_t> live;
    for (const ClusterNode& node : listed) {
      if (!among || among->contains(node.id)) {
        TRY(call(node.id, ApiKey::ApiVersions, Retry::Rerouted, only_connect));
        live.insert(node.id);
      }
    }
    return live;
  };
  return with_rerouting(round, [](const auto&) { return false; });
}

ToolResult<int32_t> AdminClient::controller_id() {
  TRY(nodes());
  return controller_id_;
}

ToolResult<std::string> AdminClient::cluster_id() {
  TRY(nodes());
  return cluster_id_;
}

Result<AdminClient::Link> AdminClient::link_to(int32_t node, int64_t timeout_ms_max) {
  if (nodes_.empty()) {
    TRY(learn_nodes(timeout_ms_max));
  }
  if (node == controller_node && brokers_forward_) {
    node = any_node;
  }
  const int32_t wanted = node == controller_node ? controller_id_ : node;
  if (node == controller_node && wanted < 0) {
    return fail(ErrorCode::LeaderNotAvailable, "the controllers have no leader");
  }
  std::vector<HostPort> addresses;
  for (const ClusterNode& candidate : nodes_) {
    if (node == any_node ? !candidate.is_fenced : candidate.id == wanted) {
      addresses.push_back(candidate.address);
    }
  }
  if (addresses.empty()) {
    return fail(ErrorCode::BrokerNotAvailable, fmt::format("the cluster knows no node {}", wanted));
  }
  return link_to_any(addresses, timeout_ms_max);
}

// First a short look at each, then the full time for those that have failed, now or earlier.
Result<AdminClient::Link> AdminClient::link_to_any(const std::vector<HostPort>& addresses,
                                                   int64_t timeout_ms_max,
                                                   const std::function<Result<>(Link&)>& check) {
  Error last{ErrorCode::NetworkException, "no bootstrap address"};
  for (const bool is_first_look : {true, false}) {
    for (const HostPort& address : addresses) {
      const std::string name = kafka::to_string(address);
      if (is_first_look == (addresses.size() == 1 || unreachable_.contains(name))) {
        continue;
      }
      auto link = links_->take(address, network_, is_first_look ? first_look_ms : timeout_ms_max);
      Result<> usable = !link           ? std::unexpected(link.error())
                        : is_first_look ? link->check_responsive(network_)
                                        : Result<>();
      if (usable && check) {
        usable = check(*link);
      }
      if (usable) {
        unreachable_.erase(name);
        return link;
      }
      if (is_passing(usable.error().code)) {
        unreachable_.insert(name);
      }
      if (is_passing(last.code)) {  // a dead broker must not hide a refused login
        last = usable.error();
      }
    }
  }
  return std::unexpected(last);
}

Result<> AdminClient::learn_nodes(int64_t timeout_ms_max) {
  const auto learn = [this](Link& link) -> Result<> {
    TRY(endpoint_ == EndpointKind::Broker ? learn_brokers(link) : learn_controllers(link));
    if (nodes_.empty()) {
      return fail(ErrorCode::BrokerNotAvailable,
                  kafka::to_string(link.connection().address()) + " knows no broker yet");
    }
    return {};
  };
  std::vector<HostPort> addresses = network_.bootstrap;
  for (const HostPort& address : learned_addresses_) {
    if (std::ranges::find(addresses, address) == addresses.end()) {
      addresses.push_back(address);
    }
  }
  auto link = TRY(link_to_any(addresses, timeout_ms_max, learn));
  links_->give_back(std::move(link));
  if (nodes_.size() > 1) {  // a single node has just answered, so its address is known already
    learned_addresses_.clear();
    std::ranges::transform(nodes_, std::back_inserter(learned_addresses_), &ClusterNode::address);
  }
  return {};
}

Result<> AdminClient::learn_brokers(Link& link) {
  const auto request = metadata_request(std::optional(std::vector<std::string>{}));
  auto response = TRY(link.ask<MetadataResponse>(request, request_timeout_ms()));
  if (response.error_code != 0) {
    return std::unexpected(from(server_error(response.error_code)));
  }
  nodes_.clear();
  for (auto& broker : response.brokers) {
    nodes_.push_back({broker.node_id, {broker.host, broker.port}, broker.rack, false});
  }
  controller_id_ = response.controller_id;
  brokers_forward_ = link.offers(ApiKey::DescribeQuorum, 0);
  cluster_id_ = response.cluster_id.value_or("");
  return {};
}

Result<> AdminClient::learn_controllers(Link& link) {
  DescribeClusterRequest request;
  request.endpoint_type = controller_endpoints;
  auto response = TRY(link.ask<DescribeClusterResponse>(request, request_timeout_ms()));
  if (response.error_code != 0) {
    Error error = from(server_error(response.error_code, response.error_message));
    if (error.code == ErrorCode::MismatchedEndpointType) {
      error.message += where_controllers_are(link, request_timeout_ms());
    }
    return std::unexpected(error);
  }
  nodes_.clear();
  for (auto& node : response.brokers) {
    nodes_.push_back({node.broker_id, {node.host, node.port}, node.rack, false});
  }
  controller_id_ = response.controller_id;
  cluster_id_ = response.cluster_id;
  return {};
}

}  // namespace kafka
