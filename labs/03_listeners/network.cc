#include "labs/03_listeners/network.h"

#include <algorithm>

#include "broker/base/text.h"
#include "labs/grader/model/action.h"
#include "labs/local/os/words.h"

namespace kraftlab {
namespace {

std::string port_of_address(const std::string& address) {
  return address.substr(address.rfind(':') + 1);
}

// Returns the entries of a list that the evidence records (labs/grader/run/composed_run.cc).
std::vector<std::string> recorded_list(const Model& model, const std::string& name) {
  std::vector<std::string> entries;
  for (const action::Setting& setting : actions_of<action::Setting>(model)) {
    if (setting.name == name) {
      for (const std::string& entry : split_at(',', setting.value)) {
        entries.emplace_back(kafka::trim(entry));
      }
    }
  }
  return entries;
}

bool has_failed_at(const Model& model, const std::string& place, const std::string& address) {
  const auto is_of_address = [&](const action::LookupFailed& lookup) {
    return lookup.place == place && address.starts_with(lookup.host + ":");
  };
  return std::ranges::any_of(actions_of<action::LookupFailed>(model), is_of_address) ||
         (has_dialled(model, place, address) && !why_unreachable(model, place, address).empty());
}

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
  const std::string port = port_of_address(address);
  if (place == "inside") {
    return why_port_is_closed(listeners, port);
  }
  for (const auto& [host_port, container_port] : actions_of<action::Publishes>(model)) {
    if (host_port == port) {
      return why_port_is_closed(listeners, container_port);
    }
  }
  return msg("port {} is not published", port);
}

std::vector<std::string> dialled_by(const Model& model, const std::string& place) {
  std::vector<std::string> addresses;
  for (const auto& [from, address] : actions_of<action::Dialled>(model)) {
    if (from == place && std::ranges::count(addresses, address) == 0) {
      addresses.push_back(address);
    }
  }
  return addresses;
}

bool has_dialled(const Model& model, const std::string& place, const std::string& address) {
  return std::ranges::count(dialled_by(model, place), canonical_address(address)) > 0;
}

bool is_cut_off(const Model& model, const std::string& place) {
  const std::vector<std::string> servers = recorded_list(model, place + ".properties");
  if (!servers.empty() && std::ranges::all_of(servers, [&](const std::string& address) {
        return has_failed_at(model, place, address);
      })) {
    return true;
  }
  const auto listeners = actions_of<action::Listens>(model);
  const auto is_open = [&](const std::string& address) {
    return why_port_is_closed(listeners, port_of_address(address)).empty();
  };
  return !listeners.empty() &&
         (place == "inside" ? std::ranges::none_of(listeners, is_open, &action::Listens::listener)
                            : std::ranges::none_of(actions_of<action::Publishes>(model), is_open,
                                                   &action::Publishes::container_port));
}

std::vector<ClientListener> client_listeners(const Model& model) {
  const auto listeners = actions_of<action::Listens>(model);
  std::vector<ClientListener> open;
  for (const auto& [written] : listeners) {
    ClientListener listener{.name = written.substr(0, written.find(':')),
                            .port = port_of_address(written),
                            .advertised = {}};
    const std::string prefix = listener.name + "://";
    for (const std::string& entry : recorded_list(model, "advertised.listeners")) {
      if (entry.starts_with(prefix)) {
        listener.advertised = canonical_address(entry.substr(prefix.size()));
      }
    }
    // An entry without a host advertises the container's name.
    if (listener.advertised.starts_with(':')) {
      listener.advertised.insert(0, "broker");
    }
    if (why_port_is_closed(listeners, listener.port).empty()) {
      open.push_back(listener);
    }
  }
  return open;
}

std::optional<ClientListener> listener_for(const Model& model, const std::string& place) {
  for (const ClientListener& listener : client_listeners(model)) {
    if (listener.advertised.starts_with(place == "inside" ? "broker:" : "localhost:")) {
      return listener;
    }
  }
  return std::nullopt;
}

Message missing_edits(const Model& model, const std::string& place) {
  const auto listener = listener_for(model, place);
  if (!listener) {
    return {};
  }
  const std::string port = port_of_address(listener->advertised);
  const auto leads_to_listener = [&](const action::Publishes& one) {
    return one.host_port == port && one.container_port == listener->port;
  };
  std::vector<Message> edits;
  if (place == "outside" &&
      std::ranges::none_of(actions_of<action::Publishes>(model), leads_to_listener)) {
    edits.push_back(
        msg("under ports: in compose.yml, publish it as \"{}:{}\"", port, listener->port));
  }
  const std::string bootstrap =
      place == "inside" ? "broker:" + listener->port : listener->advertised;
  if (!has_dialled(model, place, bootstrap)) {
    edits.push_back(msg("in {}.properties, set bootstrap.servers={}", place, bootstrap));
  }
  return edits.empty() ? Message()
                       : msg("the listener for {} is {}, which advertises {}: {}", place,
                             listener->name, listener->advertised, joined(edits, "; "));
}

}  // namespace kraftlab
