#include "broker/node/clients/lost_clients_watch.h"

#include <algorithm>

#include "broker/base/types.h"
#include "broker/config/broker_config.h"
#include "broker/core/controller/image.h"
#include "broker/io/log_format.h"
#include "broker/node/node.h"
#include "protocol/api/03_metadata.h"
#include "protocol/api/10_find_coordinator.h"

namespace kafka {

namespace {

constexpr std::string_view lost_clients_logger = "kafka.server.KafkaApis";
constexpr size_t question_bytes_max = 4096;  // who asks for more topics looks around

}  // namespace

void LostClientsWatch::on_request(const Request& request) {
  const Caller& connection = *request.caller;
  if (connection.id == last_served_ || connection.is_controller_listener) {
    return;
  }
  const auto key = static_cast<ApiKey>(request.header.api_key);
  if (!LostClients::is_greeting(key)) {
    last_served_ = connection.id;
    if (served_.insert(connection.id).second) {
      clients_.on_served({connection.listener, connection.peer_host, connection.client_id},
                         node_.now_ms());
    }
  } else if (key == ApiKey::ApiVersions) {
    clients_.on_connect(connection.id, node_.now_ms());
  } else if ((key == ApiKey::Metadata || key == ApiKey::FindCoordinator) &&
             !served_.contains(connection.id)) {
    on_question(request, key == ApiKey::FindCoordinator);
  }
}

void LostClientsWatch::on_question(const Request& request, bool about_group) {
  const Caller& connection = *request.caller;
  if (request.body.size() > question_bytes_max || dialed_what_is_advertised(connection)) {
    return;
  }
  ClientQuestion question;
  question.connection_id = connection.id;
  question.client = {connection.listener, connection.peer_host, connection.client_id};
  question.is_java = connection.client_software_name == "apache-kafka-java";
  question.about_group = about_group;
  question.sends_here =
      about_group ? read_group(request, question) : read_topics(request, question);
  if (const auto lost = clients_.on_question(question, node_.now_ms())) {
    report(question, *lost);
  }
}

// Whether the answer leaves no broker but this one to go to. A list of all topics is an answer in
// itself, and so is one that names a topic which is not there.
bool LostClientsWatch::read_topics(const Request& request, ClientQuestion& question) const {
  const Result<MetadataRequest> asked = request.decode<MetadataRequest>();
  if (!asked || !asked->topics) {
    return false;
  }
  for (const MetadataRequest::MetadataRequestTopic& topic : *asked->topics) {
    question.text += topic.name.value_or(topic.topic_id.to_string()) + " ";
  }
  return asked->topics->empty() ? node_.image().brokers().size() == 1
                                : std::ranges::all_of(*asked->topics, [&](const auto& topic) {
                                    return topic.name && leads_all(*topic.name);
                                  });
}

bool LostClientsWatch::read_group(const Request& request, ClientQuestion& question) const {
  constexpr int8_t group_key = 0;
  const Result<FindCoordinatorRequest> asked = request.decode<FindCoordinatorRequest>();
  const TopicImage* topic = node_.image().topic(offsets_topic);
  if (!asked || asked->key_type != group_key || topic == nullptr) {
    return false;
  }
  question.text =
      asked->coordinator_keys.empty() ? asked->coordinator_key : asked->coordinator_keys.front();
  const PartitionImage* partition =
      topic->partition(node_.key_partition(offsets_topic, question.text));
  return partition != nullptr && partition->leader == node_.config().node_id;
}

bool LostClientsWatch::leads_all(const std::string& topic) const {
  const TopicImage* found = node_.image().topic(topic);
  return found != nullptr && std::ranges::all_of(found->partitions, [&](const auto& partition) {
           return partition.leader == node_.config().node_id;
         });
}

// Nothing is missing then. Where addresses are translated on the way (Docker's published ports), or
// where a name is advertised, it cannot be known from here.
bool LostClientsWatch::dialed_what_is_advertised(const Caller& connection) const {
  const Listener* advertised = node_.config().advertised(connection.listener);
  if (advertised == nullptr || advertised->port != connection.local_port) {
    return false;
  }
  const bool is_loopback = connection.local_host == "127.0.0.1" || connection.local_host == "::1";
  return advertised->host == connection.local_host ||
         (advertised->host == "localhost" && is_loopback);
}

void LostClientsWatch::on_disconnect(const Caller& connection) {
  clients_.on_disconnect(connection.id,
                         {connection.listener, connection.peer_host, connection.client_id});
  served_.erase(connection.id);
}

void LostClientsWatch::report(const ClientQuestion& question, const LostClient& client) const {
  const Listener* advertised = node_.config().advertised(question.client.listener);
  if (advertised == nullptr) {
    return;
  }
  const std::string address = to_string(HostPort{advertised->host, advertised->port});
  log_warn(lost_clients_logger,
           "The client \"{}\" at {} asked listener {} for metadata, was told {}, and asked {} more "
           "times in {} s without connecting to that address: it probably cannot reach {}. Change "
           "{}://{} in advertised.listeners to an address that the client can reach; if other "
           "clients need this one, give that client's network a listener of its own (listeners, "
           "advertised.listeners, listener.security.protocol.map).",
           question.client.client_id, question.client.peer_host, question.client.listener, address,
           client.retries, client.for_ms / 1000, address, advertised->name, address);
}

}  // namespace kafka
