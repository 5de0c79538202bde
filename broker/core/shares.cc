#include "broker/core/shares.h"

#include <algorithm>

#include "broker/base/check.h"

namespace kafka {

void Shares::add(const ClientKey& client, size_t amount) {
  if (amount == 0) {
    return;
  }
  Host& host = hosts_[client.host];
  host.total += amount;
  host.connections[client.connection_id] += amount;
  total_ += amount;
}

void Shares::remove(const ClientKey& client, size_t amount) {
  if (amount == 0) {
    return;
  }
  CHECK(of(client) >= amount, "{} gives back {} and has {}", client.host, amount, of(client));
  const auto host = hosts_.find(client.host);
  const auto connection = host->second.connections.find(client.connection_id);
  total_ -= amount;
  host->second.total -= amount;
  connection->second -= amount;
  if (connection->second == 0) {
    host->second.connections.erase(connection);
  }
  if (host->second.total == 0) {
    hosts_.erase(host);
  }
}

size_t Shares::of(const ClientKey& client) const {
  const auto host = hosts_.find(client.host);
  if (host == hosts_.end()) {
    return 0;
  }
  const auto connection = host->second.connections.find(client.connection_id);
  return connection == host->second.connections.end() ? 0 : connection->second;
}

size_t Shares::of_host(const std::string& host) const {
  const auto found = hosts_.find(host);
  return found == hosts_.end() ? 0 : found->second.total;
}

std::optional<ClientKey> Shares::gives_way_to(const ClientKey& newcomer, size_t amount) const {
  if (hosts_.empty()) {
    return std::nullopt;
  }
  const auto own = hosts_.find(newcomer.host);
  const size_t own_total = own == hosts_.end() ? 0 : own->second.total;
  auto host =
      std::ranges::max_element(hosts_, {}, [](const auto& one) { return one.second.total; });
  if (2 * (own_total + amount) >= host->second.total) {
    host = own;  // no address holds more: the connections of this one share what it has
  }
  if (host == hosts_.end()) {
    return std::nullopt;
  }
  const auto& connections = host->second.connections;
  const auto most =
      std::ranges::max_element(connections, {}, [](const auto& one) { return one.second; });
  if (host == own && 2 * (of(newcomer) + amount) >= most->second) {
    return std::nullopt;
  }
  return ClientKey{host->first, most->first};
}

}  // namespace kafka
