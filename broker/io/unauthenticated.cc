#include "broker/io/unauthenticated.h"

#include <algorithm>
#include <ranges>
#include <utility>

namespace kafka {

std::optional<uint64_t> Unauthenticated::add(const ClientKey& client, size_t waiting_steps) {
  clients_.emplace(client.connection_id, client);
  std::set<uint64_t>& own = by_address_[client.host];
  own.insert(client.connection_id);
  if (clients_.size() <= connections_max) {
    return std::nullopt;
  }
  const auto addresses = std::views::values(by_address_);
  const std::set<uint64_t>& most = *std::ranges::max_element(
      addresses, {}, [](const auto& ids) { return std::pair(ids.size(), ~*ids.begin()); });
  const bool has_its_share = 2 * own.size() >= most.size();
  return has_its_share && waiting_steps > waiting_steps_max ? client.connection_id : *most.begin();
}

// A single message may exceed bytes_max, because sasl.server.max.receive.size may allow that.
std::optional<uint64_t> Unauthenticated::reserve(uint64_t connection_id, size_t bytes) {
  const auto found = clients_.find(connection_id);
  if (found == clients_.end() || bytes <= std::max(bytes_.of(found->second), free_bytes)) {
    return std::nullopt;
  }
  const ClientKey& client = found->second;
  const size_t held = bytes_.of(client);
  if (const size_t others = bytes_.total() - held; others > 0 && others + bytes > bytes_max) {
    return bytes_.gives_way_to(client, bytes - held).value_or(client).connection_id;
  }
  bytes_.add(client, bytes - held);
  return std::nullopt;
}

void Unauthenticated::remove(uint64_t connection_id) {
  const auto removed = clients_.extract(connection_id);
  if (!removed) {
    return;
  }
  const ClientKey& client = removed.mapped();
  bytes_.remove(client, bytes_.of(client));
  std::set<uint64_t>& ids = by_address_.at(client.host);
  ids.erase(connection_id);
  if (ids.empty()) {
    by_address_.erase(client.host);
  }
}

}  // namespace kafka
