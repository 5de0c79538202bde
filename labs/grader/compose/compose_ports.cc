#include "labs/grader/compose/compose_ports.h"

#include <charconv>

namespace kraftlab {
namespace {

struct PortRange {
  uint16_t first = 0;
  uint16_t last = 0;
};

std::optional<uint16_t> port_number(std::string_view text) {
  uint16_t port = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), port);
  const bool is_port = error == std::errc{} && end == text.data() + text.size() && port > 0;
  return is_port ? std::optional(port) : std::nullopt;
}

std::optional<PortRange> port_range(std::string_view text) {
  const size_t dash = text.find('-');
  const auto first = port_number(text.substr(0, dash));
  const auto last = dash == std::string_view::npos ? first : port_number(text.substr(dash + 1));
  return first && last && *first <= *last ? std::optional(PortRange{*first, *last}) : std::nullopt;
}

}  // namespace

PortParts parts_of_port(std::string_view text) {
  PortParts parts;
  if (const size_t slash = text.rfind('/'); slash != std::string_view::npos) {
    parts.protocol = text.substr(slash + 1);
    text = text.substr(0, slash);
  }
  const size_t colon = text.rfind(':');
  parts.target = text.substr(colon == std::string_view::npos ? 0 : colon + 1);
  if (colon != std::string_view::npos) {
    const std::string_view before = text.substr(0, colon);  // perhaps behind an address
    parts.published = before.substr(before.rfind(':') + 1);
  }
  return parts;
}

std::optional<std::vector<PublishedPort>> published_ports(const PortParts& parts) {
  const auto target = port_range(parts.target);
  const auto published = parts.published.empty() ? PortRange{} : port_range(parts.published);
  if (!target || !published) {
    return std::nullopt;
  }
  // A range before a single port is a choice of the host's: Docker takes the first that is free.
  const bool chosen = target->first == target->last || published->first == 0;
  if (!chosen && published->last - published->first != target->last - target->first) {
    return std::nullopt;
  }
  std::vector<PublishedPort> ports;
  for (int i = 0; parts.protocol == "tcp" && i <= target->last - target->first; ++i) {
    ports.push_back({static_cast<uint16_t>(published->first == 0 ? 0 : published->first + i),
                     static_cast<uint16_t>(target->first + i)});
  }
  return ports;
}

std::optional<int> base_60_number(std::string_view text) {
  const size_t colon = text.find(':');
  if (colon == std::string_view::npos) {
    return std::nullopt;
  }
  const auto high = port_number(text.substr(0, colon));
  const auto low = port_number(text.substr(colon + 1));
  return high && low && *low < 60 ? std::optional(*high * 60 + *low) : std::nullopt;
}

}  // namespace kraftlab
