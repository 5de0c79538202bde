#include "labs/console/cluster/quorum_experiment.h"

#include <fmt/format.h>

#include <string>
#include <vector>

#include "labs/console/cluster/brokers.h"
#include "labs/console/cluster/topics.h"
#include "labs/console/server/labs_program.h"
#include "protocol/api/19_create_topics.h"

namespace kraftlab::console {
namespace {

// Returns the voter's address from the last known quorum, because there may be no leader to ask
// now.
HostPort described_address_of(Replication& replication, int64_t node) {
  json quorum = replication.look({}, {}).last_quorum;
  for (const json& voter : quorum["voters"]) {
    if (voter["id"] == node && voter.contains("host")) {
      return {voter["host"].get<std::string>(), voter["port"].get<uint16_t>()};
    }
  }
  throw Refusal(409, fmt::format("no leader has named node {} as a voter with an address", node),
                "start a majority of the controllers");
}

}  // namespace

json describe_quorum_status(const std::filesystem::path& program, int64_t node) {
  controller_address_of(program, node);
  const std::vector<std::string> words = {program.string(), "cluster", "_describe",
                                          std::to_string(node)};
  return {{"output", run_labs_program({.arguments = words}).text}};
}

json create_at_controller(KafkaCalls& client, Replication& replication,
                          const std::filesystem::path& program, const json& wanted) {
  const int64_t node = number_field(wanted, "node", 1, INT32_MAX);
  const auto broker = static_cast<int32_t>(number_field(wanted, "broker", 1, INT32_MAX));
  const bool cuts = flag_field(wanted, "cut").value_or(false);
  const json name = wanted.value("name", json());
  if (!name.is_string()) {
    throw Refusal(400, "'name' has to be the name of a topic");
  }
  kafka::CreateTopicsRequest request{.timeout_ms = admin_timeout_ms};
  auto& topic = request.topics.emplace_back();
  topic.name = name.get<std::string>();
  topic.num_partitions = -1;
  topic.replication_factor = -1;
  topic.assignments.emplace_back().broker_ids = {broker};
  const HostPort controller = program.empty() ? described_address_of(replication, node)
                                              : controller_address_of(program, node);
  if (cuts) {
    order_cluster(program, "cut", {{"node", node}});
  }
  const auto reply = client.ask<kafka::CreateTopicsResponse>(controller, request);
  const kafka::ErrorCode error{reply.message.topics.at(0).error_code};
  return {{"error", error == kafka::ErrorCode::None ? json() : json(kafka::name(error))}};
}

}  // namespace kraftlab::console
