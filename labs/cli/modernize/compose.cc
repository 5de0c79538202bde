// A compose file: gives the brokers of each cluster their places, and leaves out ZooKeeper if no
// service needs it any more.
#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "broker/base/text.h"
#include "labs/cli/modernize/broker_service.h"
#include "labs/cli/modernize/free_numbers.h"
#include "labs/cli/modernize/neighbors.h"
#include "labs/cli/modernize/service_commands.h"
#include "labs/cli/modernize/vendors.h"

namespace kraftlab {
namespace {

constexpr size_t services_max = 200;

// Docker Compose no longer reads the first format, which had the services at the top.
std::string with_services_key(std::string_view text, const YamlNode& root) {
  const size_t first = line_begin(text, root.children.front()->entry);
  TextChanges changes;
  changes.insert(first,
                 fmt::format("services:  # Docker Compose needs this key now{}", newline_of(text)));
  for (const std::string_view line : lines_in(text.substr(first, root.end - first))) {
    changes.insert(static_cast<size_t>(line.data() - text.data()), line.empty() ? "" : "  ");
  }
  return changes.apply_to(text);
}

// A majority of the controllers must start before any broker is healthy.
bool always_starts_at_once(const Service& service, const OldCluster& cluster) {
  const YamlNode* waits = service.field("depends_on");
  return service.field("profiles") == nullptr &&
         (waits == nullptr || std::ranges::none_of(cluster.brokers, [&](const Service* other) {
            const YamlNode* wait = waits->find(other->name);
            return wait != nullptr && wait->text_of("condition") == "service_healthy";
          }));
}

size_t brokers_that_start(const OldCluster& cluster) {
  const auto count = std::ranges::count_if(
      cluster.brokers, [](const Service* each) { return each->field("profiles") == nullptr; });
  return count == 0 ? cluster.brokers.size() : static_cast<size_t>(count);
}

class ComposeFile {
 public:
  ComposeFile(std::string_view text, const YamlNode& root, const ReadFile& read_file)
      : text_(text),
        root_(root),
        read_file_(read_file),
        services_(services_in(root, read_file)),
        roles_(roles_of(services_, read_file)),
        clusters_(clusters_of(services_, roles_)) {}

  bool has_broker() const {
    return !clusters_.empty() || std::ranges::count(roles_, ServiceRole::KRaftNode) > 0;
  }
  bool has_old_broker() const { return !clusters_.empty(); }

  std::vector<YamlChange> changes() {
    for (size_t i = 0; i < clusters_.size(); ++i) {
      const bool is_alone =
          clusters_.size() == 1 && std::ranges::count(roles_, ServiceRole::KRaftNode) == 0;
      translate(clusters_[i], is_alone ? "" : fmt::format("modernized-cluster{:03}A", i + 1));
    }
    std::set<std::string> volumes;
    if (const YamlNode* declared = root_.find("volumes"); declared != nullptr) {
      std::ranges::transform(declared->entries(), std::inserter(volumes, volumes.end()),
                             &YamlNode::key);
    }
    for (const OldCluster& cluster : clusters_) {
      if (!cluster.address.empty()) {
        record_brokers(cluster, volumes);
      }
    }
    change_others();
    leave_out_zookeepers();
    return std::move(changes_.all);
  }

 private:
  bool is_broker_or_zookeeper(size_t i) const {
    return roles_[i] != ServiceRole::Other && roles_[i] != ServiceRole::Tool;
  }

  void keep_zookeepers(const OldCluster& cluster, const Service& user) {
    for (const Service* each : cluster.zookeepers) {
      kept_.emplace(each->name, user.name);
    }
  }

  bool needs_inner_listener(const OldCluster& cluster) const {
    for (size_t i = 0; i < services_.size(); ++i) {
      if (!is_broker_or_zookeeper(i) && !keeps_data_in_zookeeper(services_[i]) &&
          asks_zookeeper(services_[i], cluster)) {
        return true;
      }
    }
    return std::ranges::any_of(cluster.brokers, [&](const Service* each) {
      const YamlNode* health = each->field("healthcheck");
      const std::string commands = each->script() + (health == nullptr ? "" : canonical(*health));
      return !todays_value(*each, "KAFKA_CREATE_TOPICS").empty() ||
             commands.contains("--zookeeper");
    });
  }

  // The numbers that may be ports in the brokers' containers, or on the machine that they share.
  std::set<std::string> taken_ports(const OldCluster& cluster) const {
    std::string all;
    for (const Service* each : cluster.brokers) {
      all += each->field("network_mode") == nullptr ? canonical(*each->layers.front())
                                                    : std::string(text_);
      for (const auto& [name, value] : each->variables()) {
        all += fmt::format(" {} {}", value, interpolated(value, each->known));
      }
    }
    return numbers_in(all);
  }

  std::vector<Seat> seats_of(const OldCluster& cluster) {
    std::set<std::string> ids;
    std::set<std::string> folders;  // one for all, so that brokers can go on sharing their lines
    for (const Service* each : cluster.brokers) {
      folders.insert(brokers_.at(each->name).new_data_folder());
      ids.insert(interpolated(brokers_.at(each->name).id(), each->known));
    }
    std::vector<const Service*> controllers;
    std::ranges::copy_if(
        cluster.brokers, std::back_inserter(controllers),
        [&](const Service* each) { return always_starts_at_once(*each, cluster); });
    controllers.resize(controllers.size() < 3 ? 1 : 3, cluster.brokers.front());
    std::set<std::string> ports = taken_ports(cluster);
    ports.insert(shared_ports_.begin(), shared_ports_.end());
    const std::string controller_port = take_number(9093, ports);
    const std::string inner_port = needs_inner_listener(cluster) ? take_number(19092, ports) : "";
    std::vector<Seat> seats;
    Words voters;
    for (const Service* each : cluster.brokers) {
      const std::string id = brokers_.at(each->name).id();
      Seat seat{.id = id.empty() ? take_number(1, ids) : id,
                .hosts = each->hosts(),
                .controller_port = controller_port,
                .is_controller = std::ranges::count(controllers, each) > 0,
                .brokers = brokers_that_start(cluster),
                .data = folders.size() == 1 ? *folders.begin() : std::string(data_subfolder),
                .inner_port = inner_port,
                .known = each->known};
      if (each->field("network_mode") != nullptr) {
        seat.controller_port = take_number(9093, ports);
        seat.inner_port = inner_port.empty() ? "" : take_number(19092, ports);
        shared_ports_ = ports;
      }
      if (seat.is_controller) {
        voters.push_back(
            fmt::format("{}@{}:{}", seat.id, seat.hosts.front(), seat.controller_port));
      }
      seats.push_back(std::move(seat));
    }
    for (Seat& seat : seats) {
      seat.voters = kafka::join_with(",", voters);
    }
    return seats;
  }

  // A cluster with a broker whose settings are not known stays as it is, and gets no address.
  void translate(OldCluster& cluster, const std::string& cluster_id) {
    bool is_known = true;
    for (const Service* each : cluster.brokers) {
      const std::string obstacle = brokers_.emplace(each->name, *each).first->second.obstacle();
      if (!obstacle.empty()) {
        changes_.mark(each->path(), "this cluster still uses ZooKeeper, because " + obstacle);
        is_known = false;
      }
    }
    if (!is_known) {
      for (const Service* each : cluster.zookeepers) {
        kept_[each->name] = "";
      }
      return;
    }
    const std::vector<Seat> seats = seats_of(cluster);
    for (size_t i = 0; i < seats.size(); ++i) {
      brokers_.at(cluster.brokers[i]->name).translate(seats[i], cluster_id);
    }
    const auto first = std::ranges::find(seats, true, &Seat::is_controller) - seats.begin();
    cluster.address = brokers_.at(cluster.brokers.at(static_cast<size_t>(first))->name).address();
  }

  void record_brokers(const OldCluster& cluster, std::set<std::string>& volumes) {
    std::set<std::string> topics = {""};
    for (const Service* each : cluster.brokers) {
      const auto base = brokers_.find(each->base);
      brokers_.at(each->name)
          .record(cluster, base == brokers_.end() ? nullptr : &base->second, volumes, changes_);
      if (topics.insert(todays_value(*each, "KAFKA_CREATE_TOPICS")).second) {
        std::string name = each->name + "-topics";
        while (std::ranges::count(services_, name, &Service::name) > 0) {
          name += "-kraft";
        }
        add_topics_service(*each, name, cluster, changes_);
      }
    }
  }

  // The cluster that the service most likely works with.
  const OldCluster& cluster_of(const Service& service) const {
    const Words needed = needed_by(service);
    std::string text = service.script();
    for (const auto& [name, value] : service.variables()) {
      text += " " + value;
    }
    const auto is_needed = [&](const Service* each) {
      return std::ranges::count(needed, each->name) > 0;
    };
    return *std::ranges::max_element(clusters_, {}, [&](const OldCluster& each) {
      const bool asks = asks_zookeeper(service, each);
      return std::tuple(asks, asks && text.contains(each.chroot) ? each.chroot.size() + 1 : 0,
                        std::ranges::any_of(each.brokers, is_needed),
                        std::ranges::any_of(each.zookeepers, is_needed));
    });
  }

  void change_others() {
    for (size_t i = 0; i < services_.size(); ++i) {
      const Service& service = services_[i];
      const OldCluster& cluster = cluster_of(service);
      if (is_broker_or_zookeeper(i) || cluster.address.empty()) {
        continue;
      }
      if (roles_[i] == ServiceRole::Tool) {
        change_tool(service, cluster, read_file_, changes_);
      } else if (change_neighbor(service, cluster, changes_)) {
        keep_zookeepers(cluster, service);
      }
    }
  }

  void leave_out_zookeepers() {
    std::set<std::string> removed;
    for (const OldCluster& cluster : clusters_) {
      std::ranges::transform(cluster.zookeepers, std::inserter(removed, removed.end()),
                             &Service::name);
    }
    for (const Service& each : services_) {
      const YamlNode* volumes = each.field("volumes_from");
      Words parts = volumes == nullptr ? Words{} : volumes->texts();
      parts.push_back(each.base);
      parts.push_back(each.text("network_mode").starts_with("service:") ? each.hosts().front()
                                                                        : "");
      for (const std::string& name : parts) {
        if (removed.contains(name) && !removed.contains(each.name)) {
          kept_.emplace(name, each.name);
        }
      }
    }
    for (const auto& [name, user] : kept_) {
      removed.erase(name);
      if (!user.empty()) {
        changes_.comment({"services", name},
                         fmt::format("it stays for {}; Kafka 4 does not use it", user));
      }
    }
    for (const Service& each : services_) {
      if (removed.contains(each.name)) {
        changes_.leave_out(each.path(), "Kafka 4 runs without ZooKeeper");
      } else {
        forget(each, removed);
      }
    }
  }

  void forget(const Service& service, const std::set<std::string>& removed) {
    for (const char* key : {"depends_on", "links"}) {
      for (const YamlNode* layer : service.layers) {
        const YamlNode* list = layer->find(key);
        for (const YamlNode* each :
             list == nullptr ? std::vector<const YamlNode*>{} : list->entries()) {
          const std::string item = each->key.empty() ? item_key(*each) : each->key;
          const std::string name = item.substr(0, item.find(':'));
          if (removed.contains(name) && layer == service.layers.front()) {
            changes_.leave_out(service.path({key, item}),
                               fmt::format("the service {} is gone", name));
          } else if (removed.contains(name) && !root_.contains(*layer)) {
            changes_.mark(service.path({"extends"}),
                          fmt::format("remove {} from {} in that file", name, key));
          }
        }
      }
    }
  }

  std::string_view text_;
  const YamlNode& root_;
  const ReadFile& read_file_;
  std::vector<Service> services_;
  std::vector<ServiceRole> roles_;
  std::vector<OldCluster> clusters_;
  std::map<std::string, BrokerService> brokers_;
  std::set<std::string> shared_ports_;       // of brokers in another's network
  std::map<std::string, std::string> kept_;  // ZooKeeper services, and a service that needs each
  ComposeChanges changes_;
};

}  // namespace

Result<Modernized> todays_compose(std::string_view text, const ReadFile& read_file) {
  const auto root = TRY(read_yaml(text));
  const YamlNode* services = root->find("services");
  if ((services == nullptr ? *root : *services).entries().size() > services_max) {
    return kafka::fail(
        kafka::ErrorCode::InvalidRequest,
        fmt::format("the file has more than the limit of {} services", services_max));
  }
  if ((text.contains("ZOOKEEPER") || text.contains("zookeeper")) && has_several_documents(text)) {
    return kafka::fail(kafka::ErrorCode::InvalidRequest,
                       "the file has several YAML documents, divided by ---. Join them first, for "
                       "example with docker compose config --no-interpolate");
  }
  ComposeFile file(text, *root, read_file);
  if (!file.has_old_broker()) {
    return Modernized{.text = std::string(text), .is_of_kafka = file.has_broker()};
  }
  if (services == nullptr) {
    if (root->is_flow || root->kind != YamlNode::Kind::Map) {
      return kafka::fail(kafka::ErrorCode::InvalidRequest,
                         "put the services under the key `services`");
    }
    return todays_compose(with_services_key(text, *root), read_file);
  }
  auto made = TRY(edit_yaml(std::string(text), file.changes()));
  return Modernized{.text = std::move(made), .is_of_kafka = true};
}

}  // namespace kraftlab
