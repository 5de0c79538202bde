// What each client did, as typed facts. Nothing is left out because its topic was deleted later.
#pragma once

#include "labs/grader/diagnoses/traffic.h"
#include "labs/grader/model/clients/fetched_records.h"

namespace kraftlab::diagnoses {

// Counts by a word of notes/manual/diagnoses.md, such as "pending", or by the name of an error.
using Outcomes = std::map<std::string_view, int64_t>;

// The connections of a client, from its start to its exit.
struct ClientRun {
  std::string id;
  Library library = Library::Unknown;
  int64_t opened_us = 0;
  int64_t closed_us = 0;                          // INT64_MAX: it is connected
  std::map<std::string_view, Outcomes> requests;  // by API
  const Fact* last = nullptr;
  const Fact* unanswered = nullptr;    // the last such request that no other fact reports
  const Exchange* lookup = nullptr;    // its last Metadata request
  std::map<int, const Fact*> fetches;  // its last Fetch, by node
  std::vector<const Fact*> given_up;   // Fetch requests without a response, before a reconnect
  std::optional<std::pair<std::string, int64_t>> time_lookup;  // the last topic and timestamp
  std::set<std::string> topics;  // that it looked up by name, and did not use
  std::string group;             // the latest that it named
  bool is_complete = true;       // no request of it can be missing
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
  Outcomes in_transactions;  // records that were acknowledged
};

enum class Role : uint8_t { Unknown, Consumer, Producer };

// One client ID may be in use for a producer and for consumers of several groups.
struct Activity {
  ClientRun run;
  Role role = Role::Unknown;
  std::string group;
  bool is_tool = false;           // or a health check
  int64_t opened_us = INT64_MAX;  // of the connections that it used
  int64_t closed_us = 0;
  std::vector<const Member*> members;  // the oldest first
  std::map<TopicKey, Fetched> fetched;
  std::map<TopicKey, Sent> sent;
  Outcomes commits;                     // requests
  std::vector<const Commit*> accepted;  // partitions of those that succeeded
};

// Each request belongs to one. Connected clients come first, and then the newest.
std::vector<Activity> activities_in(const Traffic& traffic);

// Returns the topic and the timestamp if the request asks for the offset at a time.
std::optional<std::pair<std::string, int64_t>> time_looked_up(const Exchange& exchange);

// The default client IDs of Java and Python show a client's role.
Role role_in_name(const std::string& client_id);

// Says that the request got no response, and whether its broker knew the controllers' leader.
std::string missing_response(const Traffic& traffic, const Fact& request);

}  // namespace kraftlab::diagnoses
