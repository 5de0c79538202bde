// What each client did, as typed facts. Nothing is left out because its topic was deleted later.
#pragma once

#include "labs/grader/diagnoses/traffic.h"
#include "labs/grader/model/clients/fetched_records.h"

namespace kraftlab::diagnoses {

// The number of requests, batches or records for each outcome. An outcome is a word of
// notes/manual/diagnoses.md, such as "pending", or the name of an error.
using Outcomes = std::map<std::string_view, int64_t>;

// The connections of a client, from its start to its exit.
struct ClientRun {
  std::string id;
  Library library = Library::Unknown;
  int64_t opened_us = 0;
  int64_t closed_us = 0;                          // INT64_MAX while the client is connected.
  std::map<std::string_view, Outcomes> requests;  // by API
  const Fact* last = nullptr;
  // The last request without a response, except for the APIs that have sentences of their own.
  const Fact* unanswered = nullptr;
  const Exchange* lookup = nullptr;    // The client's last Metadata request.
  std::map<int, const Fact*> fetches;  // The client's last Fetch, by node.
  // The Fetch requests that had no response when the client closed their connection and
  // reconnected.
  std::vector<const Fact*> given_up;
  // The topic and the timestamp of the client's last lookup by time.
  std::optional<std::pair<std::string, int64_t>> time_lookup;
  // The topics that the client looked up by name, and did not use.
  std::set<std::string> topics;
  std::string group;        // The latest group that the client named.
  bool is_complete = true;  // The recording has every request of the client.
  bool has_heartbeats = false;
  bool lists_topics = false;
  bool administers = false;
  bool is_node = false;

  bool has_sent(kafka::ApiKey api) const { return requests.contains(kafka::name(api)); }
};

struct Sent {
  Writes writes;
  Bounds records;
  Outcomes batches;
  Outcomes in_transactions;  // The acknowledged records, by the outcome of their transaction.
};

enum class Role : uint8_t { Unknown, Consumer, Producer };

// What a client did in one role and group. One client ID may be in use for a producer and for
// consumers of several groups.
struct Activity {
  ClientRun run;
  Role role = Role::Unknown;
  std::string group;
  bool is_tool = false;  // A health check also counts as a tool.
  // When the first connection of this activity opened, and when the last one closed.
  int64_t opened_us = INT64_MAX;
  int64_t closed_us = 0;
  std::vector<const Member*> members;  // The oldest member is first.
  std::map<TopicKey, Fetched> fetched;
  std::map<TopicKey, Sent> sent;
  Outcomes commits;                     // Counts requests, not partitions.
  std::vector<const Commit*> accepted;  // One entry for each partition of a successful commit.
};

// Each request belongs to one activity. Connected clients come first, and then the newest.
std::vector<Activity> activities_in(const Traffic& traffic);

// Returns the topic and the timestamp if the request asks for the offset at a time.
std::optional<std::pair<std::string, int64_t>> time_looked_up(const Exchange& exchange);

// The default client IDs of Java and Python show a client's role.
Role role_in_name(const std::string& client_id);

// Returns a text that says that the request got no response, and whether its broker knew the leader
// of the controller quorum.
std::string missing_response(const Traffic& traffic, const Fact& request);

}  // namespace kraftlab::diagnoses
