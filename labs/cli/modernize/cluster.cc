#include "labs/cli/modernize/cluster.h"

#include <algorithm>
#include <cctype>

#include "labs/cli/modernize/commands.h"
#include "labs/cli/modernize/shell_words.h"
#include "labs/cli/modernize/vendors.h"

namespace kraftlab {
namespace {

bool is_in_host(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '-' || c == '_' || c == '.';
}

bool runs_zookeeper(const Service& service) {
  const std::string image = image_name(service.text("image"));
  const std::string last = image.substr(image.rfind('/') + 1);
  const std::string script = service.script();
  if (script.contains("zookeeper-server-start")) {
    return !script.contains("kafka-server-start");
  }
  const bool is_named =
      last.contains("zookeeper") && !last.contains("exporter") && !last.contains("ui");
  return broker_vendor(image).empty() &&
         (is_named || service.variables().contains("ZOOKEEPER_CLIENT_PORT") ||
          (image.empty() && service.name.starts_with("zookeeper")));
}

std::string zookeeper_of(const Service& service) {
  const std::string connect = todays_value(service, "KAFKA_ZOOKEEPER_CONNECT");
  return connect == "ignored" ? "" : interpolated(connect, service.known);
}

bool has_addresses(const Service& service) {
  return std::ranges::any_of(
      Words{"KAFKA_LISTENERS", "KAFKA_ADVERTISED_LISTENERS", "KAFKA_ADVERTISED_HOST_NAME",
            "HOSTNAME_COMMAND"},
      [&](const std::string& name) { return !todays_value(service, name).empty(); });
}

bool runs_broker(const Service& service, const ReadFile& read_file) {
  std::string script = service.script();
  if (script.empty() || script == "start") {
    return true;
  }
  for (const auto& [name, text] : mounted_scripts(service, read_file)) {
    script += "\n" + text.value_or("");
  }
  const Words programs = programs_in(script);
  const auto is_idle = [](const std::string& each) { return each == "sleep" || each == "tail"; };
  if (script.contains("docker/run") || script.contains("kafka-server-start") ||
      std::ranges::any_of(shell_words(without_quotes(script)), starts_old_broker,
                          &ShellWord::text)) {
    return true;
  }
  return has_addresses(service) && !zookeeper_of(service).empty() &&
         std::ranges::none_of(programs, is_kafka_tool) && !std::ranges::all_of(programs, is_idle);
}

ServiceRole role_of(const Service& service, const Words& zookeepers, const ReadFile& read_file) {
  const std::string vendor = broker_vendor(service.text("image"));
  const bool has_zookeeper = !zookeeper_of(service).empty();
  const bool names_zookeeper =
      std::ranges::find_first_of(zookeepers, needed_by(service)) != zookeepers.end();
  const bool has_id = !todays_value(service, "KAFKA_BROKER_ID").empty();
  const bool is_hidden = service.field("image") == nullptr && !service.unread.empty() &&
                         service.field("extends") != nullptr && names_zookeeper;
  if (vendor.empty() && !is_hidden && !(has_zookeeper && (has_addresses(service) || has_id))) {
    return ServiceRole::Other;
  }
  if (!runs_broker(service, read_file)) {
    return vendor.empty() ? ServiceRole::Other : ServiceRole::Tool;
  }
  if (!todays_value(service, "KAFKA_PROCESS_ROLES").empty()) {
    return ServiceRole::KRaftNode;
  }
  const bool is_old = has_zookeeper || names_zookeeper || service.script().contains("zookeeper") ||
                      !broker_rows("bundles", vendor).empty() ||
                      (!service.unread.empty() && !zookeepers.empty());
  return is_old ? ServiceRole::OldBroker : ServiceRole::KRaftNode;
}

// The ZooKeeper services that the broker names, and the rest of their ensembles.
std::vector<const Service*> ensemble_of(const Service& broker, const Words& addresses,
                                        const std::vector<const Service*>& zookeepers) {
  std::vector<const Service*> found;
  std::ranges::copy_if(zookeepers, std::back_inserter(found), [&](const Service* each) {
    return std::ranges::any_of(addresses, [&](const std::string& address) {
      return std::ranges::count(each->hosts(), address.substr(0, address.find(':'))) > 0;
    });
  });
  // The broker reaches ZooKeeper through a link, or through a port of the host.
  if (found.empty()) {
    const Words needed = needed_by(broker);
    std::ranges::copy_if(zookeepers, std::back_inserter(found), [&](const Service* each) {
      return zookeepers.size() == 1 || std::ranges::count(needed, each->name) > 0;
    });
  }
  const auto lists = [](const Service* one, const Service* other) {
    const OldCluster cluster{.zookeeper_addresses = other->hosts()};
    return std::ranges::any_of(one->variables(), [&](const auto& variable) {
      return !cluster.zookeeper_in(variable.second).empty();
    });
  };
  for (size_t i = 0; i < found.size(); ++i) {
    for (const Service* each : zookeepers) {
      if (std::ranges::count(found, each) == 0 &&
          (lists(each, found[i]) || lists(found[i], each))) {
        found.push_back(each);
      }
    }
  }
  return found;
}

OldCluster cluster_around(const Service& broker, const std::vector<const Service*>& zookeepers) {
  OldCluster cluster{.brokers = {&broker}};
  std::string connect = zookeeper_of(broker);
  connect.erase(0, connect.contains("://") ? connect.find("://") + 3 : 0);
  cluster.chroot = connect.substr(std::min(connect.find('/'), connect.size()));
  cluster.zookeeper_addresses = split_at(connect.substr(0, connect.find('/')), ",");
  if (!broker_rows("bundles", broker_vendor(broker.text("image"))).empty()) {
    cluster.zookeeper_addresses = {broker.name + ":2181"};
    return cluster;
  }
  cluster.zookeepers = ensemble_of(broker, cluster.zookeeper_addresses, zookeepers);
  for (const Service* each : cluster.zookeepers) {
    for (const std::string& host : each->hosts()) {
      const bool is_shared = each->field("network_mode") != nullptr;
      cluster.zookeeper_addresses.push_back(is_shared ? host + ":2181" : host);
    }
  }
  return cluster;
}

}  // namespace

std::string todays_variable(const std::string& name, const Service& service) {
  const std::string vendor = broker_vendor(service.text("image"));
  for (const char* kind : {"alias", "rename"}) {
    for (const Words& row : broker_rows(kind, vendor)) {
      if (row.at(0) == name) {
        return row.at(1);
      }
    }
  }
  for (const Words& row : broker_rows("prefix", vendor)) {
    if (row.at(0) != "KAFKA" && name.starts_with(row[0] + "_")) {
      return "KAFKA" + name.substr(row[0].size());
    }
  }
  return name;
}

std::string todays_value(const Service& service, std::string_view name) {
  std::string found;
  for (const auto& [variable, value] : service.variables()) {
    if (variable == name) {
      return value;
    }

    found = todays_variable(variable, service) == name ? value : found;
  }
  return found;
}

bool starts_old_broker(std::string_view program) {
  return std::ranges::any_of(broker_rows("entry", ""), [&](const Words& row) {
    const bool is_on_path = row.at(0).starts_with("/usr/bin/") && row[0].substr(9) == program;
    return row.at(1) == "/etc/kafka/docker/run" && (row[0] == program || is_on_path);
  });
}

std::vector<std::pair<std::string, std::optional<std::string>>> mounted_scripts(
    const Service& service, const ReadFile& read_file) {
  const std::string script = without_quotes(service.script());
  const std::string folder = service.text("working_dir");
  std::vector<std::pair<std::string, std::optional<std::string>>> scripts;
  for (const ShellWord& word : shell_words(script)) {
    const std::string relative = word.text.substr(word.text.starts_with("./") ? 2 : 0);
    const std::string path = relative.starts_with('/') ? relative : folder + "/" + relative;
    for (const Mount& mount : service.mounts()) {
      const bool is_inside = path == mount.target || path.starts_with(mount.target + "/");
      const bool is_script = path.ends_with(".sh") || (path == mount.target && !path.contains('.'));
      if (is_inside && is_script && !is_kafka_tool(path) && !mount.source.empty()) {
        const std::string file =
            interpolated(mount.source, service.known) + path.substr(mount.target.size());
        if (std::ranges::count(scripts, file, &decltype(scripts)::value_type::first) == 0) {
          scripts.emplace_back(file, read_file(file));
        }
      }
    }
  }
  return scripts;
}

Words needed_by(const Service& service) {
  Words names;
  for (const char* key : {"depends_on", "links", "volumes_from"}) {
    const YamlNode* list = service.field(key);
    for (const YamlNode* each :
         list == nullptr ? std::vector<const YamlNode*>{} : list->entries()) {
      const std::string name = each->key.empty() ? each->value().text : each->key;
      names.push_back(name.substr(0, name.find(':')));
    }
  }
  if (const std::string mode = service.text("network_mode"); mode.starts_with("service:")) {
    names.push_back(mode.substr(mode.find(':') + 1));
  }
  return names;
}

std::vector<ServiceRole> roles_of(const std::vector<Service>& services, const ReadFile& read_file) {
  Words zookeepers;
  for (const Service& service : services) {
    if (runs_zookeeper(service)) {
      zookeepers.push_back(service.name);
    }
  }
  std::vector<ServiceRole> roles;
  roles.reserve(services.size());
  for (const Service& service : services) {
    roles.push_back(runs_zookeeper(service) ? ServiceRole::ZooKeeper
                                            : role_of(service, zookeepers, read_file));
  }
  return roles;
}

std::vector<TextChange> OldCluster::zookeeper_in(std::string_view text) const {
  std::vector<TextChange> found;
  for (size_t at = 0; at < text.size(); ++at) {
    for (const std::string& each : zookeeper_addresses) {
      const std::string host = each.substr(0, each.find(':'));
      const size_t colon = at + host.size();
      // The address may be a variable's default, as in ${ZK:-zk:2181}.
      const bool is_default = at >= 2 && text.substr(at - 2, 2) == ":-";
      if ((at > 0 && is_in_host(text[at - 1]) && !is_default) ||
          !text.substr(at).starts_with(host) || colon + 1 >= text.size() ||
          (text[colon] != ':' && text[colon] != ' ')) {
        continue;
      }
      const bool is_variable = text.substr(colon).starts_with(":${");
      const size_t end =
          is_variable ? std::min(text.find('}', colon), text.size() - 1) + 1
                      : std::min(text.find_first_not_of("0123456789", colon + 1), text.size());
      const std::string port(text.substr(colon + 1, end - colon - 1));
      if (port.size() > 2 && (each == host || each == host + ":" + port)) {
        found.push_back({at, end, std::string(1, text[colon])});
        at = end - 1;
        break;
      }
    }
  }
  return found;
}

std::vector<OldCluster> clusters_of(const std::vector<Service>& services,
                                    const std::vector<ServiceRole>& roles) {
  std::vector<const Service*> zookeepers;
  for (size_t i = 0; i < services.size(); ++i) {
    if (roles[i] == ServiceRole::ZooKeeper) {
      zookeepers.push_back(&services[i]);
    }
  }
  std::vector<OldCluster> clusters;
  for (size_t i = 0; i < services.size(); ++i) {
    if (roles[i] != ServiceRole::OldBroker) {
      continue;
    }
    OldCluster own = cluster_around(services[i], zookeepers);
    const auto same = std::ranges::find_if(clusters, [&](const OldCluster& each) {
      return each.chroot == own.chroot &&
             std::ranges::find_first_of(each.zookeeper_addresses, own.zookeeper_addresses) !=
                 each.zookeeper_addresses.end();
    });
    if (same == clusters.end()) {
      clusters.push_back(std::move(own));
      continue;
    }
    same->brokers.push_back(&services[i]);
    std::ranges::copy(own.zookeepers, std::back_inserter(same->zookeepers));
    std::ranges::copy(own.zookeeper_addresses, std::back_inserter(same->zookeeper_addresses));
  }
  return clusters;
}

}  // namespace kraftlab
