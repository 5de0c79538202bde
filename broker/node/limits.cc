#include "broker/node/limits.h"

#include <fmt/format.h>

#include <cstdint>
#include <utility>

#include "broker/base/check.h"
#include "broker/config/config_table.h"
#include "broker/core/controller/controller.h"
#include "broker/core/controller/settings_room.h"
#include "broker/core/controller/topic_name.h"
#include "broker/core/group/limits.h"
#include "broker/core/log/producer_state.h"
#include "broker/core/lost_clients.h"
#include "broker/core/purgatory.h"
#include "broker/core/quota/quotas.h"
#include "broker/core/replica/fetch_sessions.h"
#include "broker/core/share/limits.h"
#include "broker/core/txn/limits.h"
#include "broker/evidence/format.h"
#include "broker/evidence/live.h"
#include "broker/handlers/fetch_job.h"
#include "broker/io/connection.h"
#include "broker/io/descriptor_budget.h"
#include "broker/io/http_endpoint.h"
#include "broker/io/request.h"
#include "broker/io/request_memory.h"
#include "broker/io/server.h"
#include "broker/io/unsent_answers.h"
#include "broker/node/metadata/auto_create.h"
#include "broker/zookeeper/service.h"

namespace kafka {

namespace {

constexpr auto number = Limit::Unit::Number;
constexpr auto size = Limit::Unit::Size;

constexpr Limit table[] = {
    // --- connections
    {"connections", 0, number, "max.connections", "New clients wait until a connection closes.",
     "the same"},
    {"file descriptors reserved for the broker (an eighth of `ulimit -n` if that is more)",
     DescriptorBudget::reserve_min, number, "",
     "Cached files are closed. Then a connection that has sent no request is closed, or the new "
     "one.",
     "no reserve"},
    {"connections that their clients have closed, each kept at most 30 s for its answers",
     Server::half_closed_max, number, "",
     "The oldest gets no more answers. Its requests have had their effect.", "no limit"},
    {"connections of one address", 0, number, "max.connections.per.ip",
     "The new connection is closed.", "the same"},
    {"new connections above a quota, each kept open for a moment", Server::refused_max, number, "",
     "The new connection is closed at once.", "no limit"},
    {"connections in their TLS handshake or SASL login, each for at most 30 s",
     Unauthenticated::connections_max, number, "",
     "The oldest of the address with the most is closed. If the broker is behind with logins, that "
     "address gets no new one.",
     "no limit"},
    {"all handshake and login messages above 8 KiB", Unauthenticated::bytes_max, size, "",
     "The connection of the client that holds the most is closed.", "no limit"},
    {"requests before the SASL login", Unauthenticated::requests_max, number, "",
     "The connection is closed.", "no limit"},
    {"a request before the SASL login", 0, size, "sasl.server.max.receive.size",
     "The connection is closed.", "the same"},
    {"a token of OAUTHBEARER", bearer_message_bytes_max, size, "", "The login fails.",
     "only sasl.server.max.receive.size"},
    {"connections to kraftlab.metrics.port, each for at most 10 s", HttpEndpoint::clients_max,
     number, "", "The oldest is closed.", "no such port"},
    {"a request to that port", HttpEndpoint::request_bytes_max, size, "", "400 Bad Request",
     "no such port"},
    {"a client.id that is remembered", client_id_bytes_max, size, "",
     "The rest is cut off in member ids and log lines.", "no limit"},

    // --- requests
    {"one request", 0, size, "socket.request.max.bytes", "The connection is closed.", "the same"},
    {"large requests that arrive or are handled", RequestMemory::default_max_bytes, size,
     "queued.max.request.bytes",
     "Further ones wait. A request that stopped halfway loses its connection.",
     "no limit by default; with one, all connections wait"},
    {"one request after decoding", Request::decoded_bytes_max, size, "",
     "The connection is closed.", "no limit"},
    {"unanswered requests of one connection", Connection::requests_in_flight_max, number, "",
     "The connection is not read until one is answered.", "1"},
    {"unanswered requests of all connections", Server::in_flight_total_max, number, "",
     "Connections share it; each may always have 5.", "1 for each connection"},

    // --- answers
    {"responses that a client has not read", Connection::unsent_bytes_max, size, "",
     "The broker handles its next request after the client has read them.", "1 response"},
    {"responses that all clients have not read", UnsentAnswers::max_bytes, size, "",
     "The connection that has read nothing for the longest time is closed.",
     "1 response for each connection"},

    // --- fetches
    {"fetches that wait for records", Purgatory::bytes_max, size, "",
     "The client that holds the most is answered before fetch.max.wait.ms is over.", "no limit"},
    {"partitions of one fetch, each with its topic's name", fetch_bytes_max, size, "",
     "The connection is closed.", "no limit"},
    {"records that one fetch copies while descriptors are scarce", fetch_copied_bytes_max, size, "",
     "The next fetch gets the rest.", "never copies"},
    {"fetch sessions", 0, number, "max.incremental.fetch.session.cache.slots",
     "An abandoned or idle session ends, or the client fetches without a session.", "the same"},
    {"partitions in fetch sessions", FetchSessions::bytes_max, size, "",
     "Sessions of the client that keeps the most end, or the new client fetches without a session.",
     "no limit"},
    {"partitions that one fetch adds to its session, changes and removes",
     FetchSessions::changes_max, number, "",
     "FETCH_SESSION_ID_NOT_FOUND: the client starts a new session with all its partitions.",
     "no limit"},

    // --- groups
    {"groups, members and committed offsets", groups_bytes_max, size, "",
     "Abandoned groups without offsets are removed. A client that has added much gets "
     "COORDINATOR_NOT_AVAILABLE if it adds more.",
     "no limit"},
    {"members of one group", members_per_group_max, number, "group.max.size",
     "GROUP_MAX_SIZE_REACHED", "no limit by default"},
    {"member ids of one group that were given out and not used", pending_members_per_group_max,
     number, "", "GROUP_MAX_SIZE_REACHED", "no limit"},
    {"requests to one consumer group that wait for an earlier request", postponed_per_group_max,
     number, "", "COORDINATOR_LOAD_IN_PROGRESS", "no limit"},
    {"regular expressions that one consumer group subscribes to", patterns_per_group_max, number,
     "", "GROUP_MAX_SIZE_REACHED", "no limit"},
    {"the topology of a streams group", topology_bytes_max, size, "", "STREAMS_INVALID_TOPOLOGY",
     "no limit"},
    {"subtopologies of a streams group", subtopologies_max, number, "", "STREAMS_INVALID_TOPOLOGY",
     "no limit"},
    {"input and changelog partitions of a streams group's tasks", partitions_per_topology_max,
     number, "", "STREAMS_INVALID_TOPOLOGY", "no limit"},
    {"a member id or subtopology id in a streams group", topology_name_bytes_max, size, "",
     "INVALID_REQUEST, STREAMS_INVALID_TOPOLOGY", "32,767 bytes"},
    {"client tags of a member of a streams group", client_tags_max, number, "", "INVALID_REQUEST",
     "no limit"},
    {"assignors of one member", protocols_per_member_max, number, "", "INVALID_REQUEST",
     "no limit"},
    {"metadata of one committed offset", 0, size, "offset.metadata.max.bytes",
     "OFFSET_METADATA_TOO_LARGE", "the same"},
    {"groups that one request deletes", groups_per_deletion_max, number, "",
     "COORDINATOR_LOAD_IN_PROGRESS for the others: clients retry.", "no limit"},
    {"offsets in one commit", offsets_per_commit_max, number, "", "INVALID_COMMIT_OFFSET_SIZE",
     "limited by max.message.bytes alone"},

    // --- share groups
    {"a share group's id", share_group_id_bytes_max, size, "", "INVALID_REQUEST", "32,767 bytes"},
    {"topics of a member of a share group", share_topics_per_member_max, number, "",
     "INVALID_REQUEST", "no limit"},
    {"share sessions", 0, number, "group.share.max.share.sessions",
     "A session of the client that has the most ends, or SHARE_SESSION_LIMIT_REACHED.",
     "SHARE_SESSION_LIMIT_REACHED"},
    {"partitions of one share session", share_session_partitions_max, number, "",
     "SHARE_SESSION_LIMIT_REACHED, INVALID_REQUEST", "no limit"},
    {"partitions of all share sessions", share_sessions_partitions_max, number, "",
     "A session of the client that has the most ends, or SHARE_SESSION_LIMIT_REACHED.", "no limit"},
    {"records in flight in one share partition, however large its batches",
     share_records_in_flight_max, number, "", "The member acquires a part of the batch.",
     "no limit"},
    {"bytes that one ShareFetch reads after its first batch", share_fetch_bytes_max, size, "",
     "The next fetch gets the rest.", "fetch.max.bytes"},
    {"the delivery state at a share coordinator", share_state_bytes_max, size, "",
     "A group that has added much gets COORDINATOR_NOT_AVAILABLE if it adds more.", "no limit"},
    {"ranges of offsets in the state of one share partition", share_state_batches_max, number, "",
     "COORDINATOR_NOT_AVAILABLE", "no limit"},
    {"uncommitted changes in one partition of __share_group_state", share_writes_under_way_max,
     number, "", "COORDINATOR_LOAD_IN_PROGRESS", "no limit"},

    // --- transactions
    {"transactional ids and the partitions of their transactions", transactions_bytes_max, size, "",
     "A client that has added many gets COORDINATOR_NOT_AVAILABLE for a new id.", "no limit"},

    // --- topics and logs
    {"topics being auto-created at one time", topics_on_demand_max, number, "",
     "The broker creates the others when the client retries.", "creates all at once"},
    {"a topic's name", topic_name_bytes_max, size, "", "INVALID_TOPIC_EXCEPTION", "the same"},
    {"changes by one administrative request", max_records_per_batch, number, "", "POLICY_VIOLATION",
     "the same"},
    {"ACLs, quotas, credentials, tokens and configurations", SettingsRoom::bytes_max, size, "",
     "POLICY_VIOLATION until some are removed.", "no limit"},
    {"producers that one partition remembers", ProducerStates::producers_max, number, "",
     "The producer that was idle for the longest time is forgotten.", "no limit"},

    // --- ZooKeeper's interface; the last column describes ZooKeeper
    {"one request to ZooKeeper's port", zookeeper::frame_bytes_max, size, "",
     "The connection is closed.", "the same"},
    {"ZooKeeper sessions", zookeeper::Sessions::sessions_max, number, "",
     "A session without a connection expires, or the new connection is closed.", "no limit"},
    {"a znode's path", zookeeper::path_bytes_max, size, "", "BadArguments", "no limit"},
    {"watches of one connection", zookeeper::Watches::connection_bytes_max, size, "",
     "The connection is closed.", "no limit"},
    {"watches of all connections", zookeeper::Watches::total_bytes_max, size, "",
     "The connection that asks for more is closed.", "no limit"},
    {"znodes in /config/topics whose topic does not exist yet",
     zookeeper::Service::pending_configs_max, number, "", "The oldest one is deleted.", "no limit"},

    // --- what the broker notes about its clients
    {"clients that are measured for one kind of quota", Quotas::clients_max, number, "",
     "The broker resets the measurement of the client that was idle longest.",
     "those of the last hour"},
    {"clients watched for an unreachable address", LostClients::clients_max, number, "",
     "The broker stops watching the client that was idle longest.", "does not watch"},
    {"the evidence of one run of a lab", evidence::file_bytes_max, size, "",
     "Recording stops, and the grader is notified.", "does not record"},
    {"the live recording of one broker, for the console", evidence::live_bytes_max, size, "",
     "The oldest requests are deleted.", "does not record"},
};

}  // namespace

std::span<const Limit> limits() {
  return table;
}

std::string value_text(const Limit& limit) {
  size_t value = limit.value;
  if (value == 0) {
    const ConfigDef* row = find_broker_config(limit.setting);
    CHECK(row != nullptr && row->default_value, "{} has no default", limit.setting);
    value = std::stoull(std::string(*row->default_value));
  }
  if (value == INT32_MAX) {
    return "unlimited";
  }
  if (limit.unit == Limit::Unit::Size) {
    for (const auto& [unit, name] : {std::pair(size_t{1} << 20, "MiB"), {size_t{1} << 10, "KiB"}}) {
      if (value >= unit && value % unit == 0) {
        return fmt::format("{} {}", value / unit, name);
      }
    }
    return fmt::format("{} bytes", value);
  }
  return fmt::format("{}", value);
}

std::string limits_as_markdown() {
  std::string rows;
  for (const Limit& limit : limits()) {
    rows += fmt::format("| {} | {} | {} | {} | {} |\n", limit.name, value_text(limit),
                        limit.setting.empty() ? "" : fmt::format("`{}`", limit.setting),
                        limit.beyond, limit.apache_kafka);
  }
  return rows;
}

}  // namespace kafka
