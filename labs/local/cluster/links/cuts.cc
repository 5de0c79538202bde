#include <fmt/format.h>

#include <string>

#include "broker/evidence/peer_process.h"
#include "labs/local/cluster/links/links.h"
#include "labs/local/os/words.h"

namespace kraftlab {

namespace {

constexpr int64_t node_max = 1000;

}  // namespace

std::optional<Link> parse_link(std::string_view text) {
  const std::vector<std::string> parts = split_at(':', text);
  if (parts.size() != 3) {
    return std::nullopt;
  }
  const auto node = number_in(parts[0], 0, node_max);
  const auto listen_port = number_in(parts[1], 1, UINT16_MAX);
  const auto target_port = number_in(parts[2], 1, UINT16_MAX);
  if (!node || !listen_port || !target_port) {
    return std::nullopt;
  }
  return Link{*node, static_cast<uint16_t>(*listen_port), static_cast<uint16_t>(*target_port)};
}

void Cuts::heal(int node) {
  std::erase_if(pairs_, [&](const auto& cut) { return cut.first == node || cut.second == node; });
}

std::string Cuts::to_string() const {
  std::string out;
  for (const auto& [a, b] : pairs_) {
    out += fmt::format("{}{}-{}", out.empty() ? "" : " ", a, b);
  }
  return out;
}

int owner_of_connection(uint16_t from, uint16_t to, const std::map<int, pid_t>& processes) {
  const uint32_t inode = kafka::evidence::socket_of_peer({"127.0.0.1", from, "127.0.0.1", to});
  for (const auto& [node, process] : processes) {
    if (inode != 0 && kafka::evidence::owns_socket(process, inode)) {
      return node;
    }
  }
  return 0;
}

}  // namespace kraftlab
