#include "labs/03_listeners/network.h"

#include <algorithm>

#include "labs/grader/model/action.h"

namespace kraftlab {
namespace {

Message why_port_is_closed(const std::vector<action::Listens>& listeners, const std::string& port) {
  const auto found = std::ranges::find_if(
      listeners, [&](const action::Listens& one) { return one.listener.ends_with(":" + port); });
  if (found == listeners.end()) {
    return msg("no listener in KAFKA_LISTENERS has the container's port {}", port);
  }
  const std::string& listener = found->listener;
  if (listener.starts_with("CONTROLLER:")) {
    return msg("port {} belongs to the controller. Clients need another listener", port);
  }
  if (listener.contains("//localhost:") || listener.contains("//127.0.0.1:")) {
    return msg(
        "{} accepts connections only from the broker's own container. Leave out the host "
        "in KAFKA_LISTENERS",
        listener);
  }
  return {};
}

}  // namespace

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
  const auto listeners = actions_of<action::Listens>(model);
  if (listeners.empty()) {
    return {};
  }
  const std::string port = address.substr(address.rfind(':') + 1);
  if (place == "inside") {
    return why_port_is_closed(listeners, port);
  }
  for (const auto& [host_port, container_port] : actions_of<action::Publishes>(model)) {
    if (host_port == port) {
      return why_port_is_closed(listeners, container_port);
    }
  }
  return msg(
      "port {} is not published. Under ports:, your machine's port comes first, then the "
      "container's",
      port);
}

bool is_cut_off(const Model& model, const std::string& place) {
  const auto listeners = actions_of<action::Listens>(model);
  const auto is_open = [&](const std::string& address) {
    return why_port_is_closed(listeners, address.substr(address.rfind(':') + 1)).empty();
  };
  return !listeners.empty() &&
         (place == "inside" ? std::ranges::none_of(listeners, is_open, &action::Listens::listener)
                            : std::ranges::none_of(actions_of<action::Publishes>(model), is_open,
                                                   &action::Publishes::container_port));
}

}  // namespace kraftlab
