#include "labs/03_listeners/network.h"

#include <algorithm>

namespace kraftlab {
namespace {

Message why_port_is_closed(const std::vector<std::string>& listeners, const std::string& port) {
  const auto listener = std::ranges::find_if(
      listeners, [&](const std::string& one) { return one.ends_with(":" + port); });
  if (listener == listeners.end()) {
    return msg("no listener in KAFKA_LISTENERS has the container's port {}", port);
  }
  if (listener->starts_with("CONTROLLER:")) {
    return msg("port {} belongs to the controller. Clients need another listener", port);
  }
  if (listener->contains("//localhost:") || listener->contains("//127.0.0.1:")) {
    return msg(
        "{} accepts connections only from the broker's own container. Leave out the host "
        "in KAFKA_LISTENERS",
        *listener);
  }
  return {};
}

}  // namespace

std::vector<std::string> deeds_with_prefix(const Model& model, const std::string& prefix) {
  std::vector<std::string> found;
  for (const Deed& deed : model.deeds) {
    if (deed.text.starts_with(prefix) &&
        std::ranges::count(found, deed.text.substr(prefix.size())) == 0) {
      found.push_back(deed.text.substr(prefix.size()));
    }
  }
  return found;
}

std::string canonical_address(const std::string& address) {
  return address.starts_with("127.0.0.1:") ? "localhost" + address.substr(address.find(':'))
                                           : address;
}

Message why_unreachable(const Model& model, const std::string& place, const std::string& address) {
  const bool is_local = canonical_address(address).starts_with("localhost:");
  if (place == "inside" && !address.starts_with("broker:")) {
    return is_local
               ? msg("in a container, localhost is the container itself, and no broker listens "
                     "there. Use the name of the broker's service")
               : msg("inside the container network, use the name of the broker's service: broker");
  }
  if (place == "outside" && !is_local) {
    return address.starts_with("broker:")
               ? msg("a service's name exists only inside the container network. From your "
                     "machine, connect to a published port on localhost")
               : msg("from your machine, only localhost leads to the published ports");
  }
  const auto listeners = deeds_with_prefix(model, "the broker listens on ");
  if (listeners.empty()) {
    return {};
  }
  const std::string port = address.substr(address.rfind(':') + 1);
  if (place == "inside") {
    return why_port_is_closed(listeners, port);
  }
  const auto targets = deeds_with_prefix(model, "compose publishes " + port + ":");
  return targets.empty() ? msg("port {} is not published. Under ports:, your machine's port comes "
                               "first, then the container's",
                               port)
                         : why_port_is_closed(listeners, targets.front());
}

bool is_cut_off(const Model& model, const std::string& place) {
  const auto listeners = deeds_with_prefix(model, "the broker listens on ");
  const auto is_open = [&](const std::string& address) {
    return why_port_is_closed(listeners, address.substr(address.rfind(':') + 1)).empty();
  };
  return !listeners.empty() &&
         std::ranges::none_of(
             place == "inside" ? listeners : deeds_with_prefix(model, "compose publishes "),
             is_open);
}

}  // namespace kraftlab
