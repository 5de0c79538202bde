#include "labs/console/cluster/group_reset.h"

#include <fmt/format.h>

#include <map>
#include <set>
#include <utility>
#include <vector>

#include "labs/console/cluster/groups.h"
#include "labs/console/cluster/topics.h"

namespace kraftlab::console {
namespace {

using Partition = Offsets::key_type;

OffsetQuery target_in(const Request& request) {
  const std::string_view to = request.parameter("to");
  if (to == "earliest" || to == "latest") {
    return to == "earliest" ? at_log_start : at_log_end;
  }
  if (to != "time" || !request.query.contains("at_ms")) {
    throw Refusal(400, "'to' has to be earliest, latest or time, and time needs at_ms",
                  "for example: ?to=time&at_ms=1700000000000");
  }
  return {.timestamp = number_in(request, "at_ms", 0, 0, INT64_MAX)};
}

std::set<Partition> partitions_in(const kafka::MetadataResponse& metadata) {
  std::set<Partition> partitions;
  for (const auto& topic : metadata.topics) {
    const std::string name = topic.name.value_or("");
    check(topic.error_code, "topic " + name);
    for (const auto& partition : topic.partitions) {
      partitions.emplace(name, partition.partition_index);
    }
  }
  return partitions;
}

int64_t offset_in(const Offsets& offsets, const Partition& partition) {
  const auto found = offsets.find(partition);
  if (found == offsets.end()) {
    throw without_leader(fmt::format("no leader of {}-{} reports its offsets now", partition.first,
                                     partition.second),
                         "start a broker of its in-sync replicas, or reset another topic alone");
  }
  return found->second;
}

}  // namespace

json plan_reset(KafkaCalls& client, const std::string& id, const Request& request) {
  const OffsetQuery target = target_in(request);
  const json group = describe_group(client, id);
  require_inactive(id, group.at("state"));
  const std::string only_topic(request.parameter("topic"));
  std::map<Partition, json> committed;
  std::set<std::string> topics;
  for (const json& each : group.at("offsets")) {
    committed[{each.at("topic"), each.at("partition")}] = each.at("committed");
    topics.insert(each.at("topic").get<std::string>());
  }
  if (!only_topic.empty()) {
    topics = {only_topic};
  }
  if (topics.empty()) {
    throw Refusal(409, fmt::format("group {} has no offsets to reset", id),
                  "name a topic: ?topic=NAME");
  }
  const auto metadata = client.metadata(std::vector(topics.begin(), topics.end()));
  const Offsets targets = offsets_of(client, metadata, target);
  const Offsets ends = offsets_of(client, metadata, at_log_end);
  json plan = {{"offsets", json::array()}, {"omitted", json::array()}};
  for (const Partition& partition : partitions_in(metadata)) {
    json each = {{"topic", partition.first}, {"partition", partition.second}};
    if (only_topic.empty() && !committed.contains(partition)) {
      plan["omitted"].push_back(std::move(each));
      continue;
    }
    // A partition without a record at or after the time reports -1.
    const int64_t found = offset_in(targets, partition);
    each["offset"] = found < 0 ? offset_in(ends, partition) : found;
    each["committed"] = committed[partition];
    plan["offsets"].push_back(std::move(each));
  }
  return plan;
}

}  // namespace kraftlab::console
