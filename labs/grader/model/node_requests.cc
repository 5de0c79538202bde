#include "labs/grader/model/node_requests.h"

#include <algorithm>
#include <charconv>

#include "labs/grader/model/fetcher_client.h"
#include "protocol/api/01_fetch.h"

namespace kraftlab {
namespace {

bool is_fetch_of_replica(const Exchange& exchange) {
  const auto fetch = request_in<kafka::FetchRequest>(exchange);
  return fetch && std::max(fetch->replica_id, fetch->replica_state.replica_id) >= 0;
}

}  // namespace

std::optional<int> node_with_client_id(std::string_view client_id) {
  constexpr std::string_view of_raft = "raft-client-";
  constexpr std::string_view of_broker = "broker-";
  if (client_id.starts_with(of_raft)) {
    client_id.remove_prefix(of_raft.size());
  } else if (client_id.starts_with(of_broker)) {
    client_id.remove_prefix(of_broker.size());
    client_id = client_id.substr(0, client_id.find('-'));
  }
  int node = -1;
  const auto [end, error] = std::from_chars(client_id.begin(), client_id.end(), node);
  return error == std::errc() && end == client_id.end() && node >= 0 ? std::optional(node)
                                                                     : std::nullopt;
}

bool is_nodes_request(const Exchange& exchange) {
  const auto api = static_cast<kafka::ApiKey>(exchange.header.api_key);
  return node_with_client_id(exchange.header.client_id.value_or(""))
             ? !kafka::name(api).starts_with("Describe")
             : is_fetch_of_replica(exchange);
}

bool is_replicas_request(const Exchange& exchange) {
  using kafka::ApiKey;
  const std::string client_id = exchange.header.client_id.value_or("");
  if (!is_fetcher_client_id(client_id) || !node_with_client_id(client_id)) {
    return false;
  }
  // Besides its fetches, a follower only logs in and looks things up.
  const auto api = static_cast<ApiKey>(exchange.header.api_key);
  return api == ApiKey::ApiVersions || api == ApiKey::SaslHandshake ||
         api == ApiKey::SaslAuthenticate || api == ApiKey::Metadata ||
         api == ApiKey::OffsetForLeaderEpoch || api == ApiKey::ListOffsets ||
         is_fetch_of_replica(exchange);
}

}  // namespace kraftlab
