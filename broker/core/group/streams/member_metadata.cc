#include "broker/core/group/streams/member_metadata.h"

#include <map>
#include <string>
#include <vector>

#include "broker/core/group/epochs.h"

namespace kafka {

namespace {

// Apache Kafka's coordinator cannot load a record that has a key twice.
auto tags_by_key(const std::vector<StreamsGroupHeartbeatRequest::KeyValue>& sent) {
  std::map<std::string, std::string> by_key;
  for (const auto& [key, value] : sent) {
    by_key[key] = value;
  }
  std::vector<StreamsGroupMemberMetadataValue::KeyValue> tags;
  for (const auto& [key, value] : by_key) {
    tags.push_back({key, value});
  }
  return tags;
}

}  // namespace

void take_metadata(const StreamsGroupHeartbeatRequest& request, const StreamsSurroundings& around,
                   StreamsGroupMemberMetadataValue& said) {
  if (request.member_epoch == joining_epoch) {
    said.rack_id.reset();
    said.user_endpoint.reset();
  }
  said.instance_id = request.instance_id ? request.instance_id : said.instance_id;
  said.client_id = around.client_id;
  said.client_host = around.client_host;
  said.rack_id = request.rack_id ? request.rack_id : said.rack_id;
  said.process_id = request.process_id.value_or(said.process_id);
  said.topology_epoch = request.topology ? request.topology->epoch : said.topology_epoch;
  if (request.rebalance_timeout_ms != -1) {
    said.rebalance_timeout_ms = request.rebalance_timeout_ms;
  }
  if (const auto& endpoint = request.user_endpoint) {
    said.user_endpoint = {endpoint->host, endpoint->port};
  }
  if (request.client_tags) {
    said.client_tags = tags_by_key(*request.client_tags);
  }
}

}  // namespace kafka
