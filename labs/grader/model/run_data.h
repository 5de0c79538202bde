// RunData: what a run was about: the lab, the seed, the random data the learner was given, and what
// the grader did besides: topics it made, faults it planned, how often it started the program.
// It is made from the seed alone, written into the run's evidence, and read back for the verdict.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/result.h"

namespace kraftlab {

using kafka::Result;

// A topic that is there before the learner's program starts.
struct TopicPlan {
  std::string name;
  int partitions = 1;
  std::string fill;    // the list whose lines stand in it as records; empty: none
  bool keyed = false;  // its lines are KEY:VALUE
  bool secret =
      false;  // LAB_DATA does not have the list: who wants its lines has to read the topic
  std::string replicas;    // of a cluster's topic: "1:2", the leader first; empty: as it comes
  bool unbatched = false;  // each line is a batch: members of a share group acquire whole batches
  // Its keys and values are any bytes, and `-` is null. Headers follow as " NAME:VALUE", likewise.
  bool in_base64 = false;
  bool timed = false;      // a line begins with its record's timestamp and a space

  bool operator==(const TopicPlan&) const = default;
};

// Of the grader's requests once the programs have started.
inline constexpr const char* grader_client_id = "kraftlab-grader";

// A list whose name begins so is sent in a transaction that the grader aborts.
inline constexpr const char* aborted_list_prefix = ".aborted";

using Environment = std::map<std::string, std::string>;

// A PostgreSQL beside the broker (labs/16_postgres/database.h).
struct DatabasePlan {
  std::vector<std::string> schema;  // statements; none: the run has no database
  std::vector<int> consumers;       // the program that joins groups, if no other does

  bool operator==(const DatabasePlan&) const = default;
};

// TLS, logins and ACLs (labs/20_security/run_security.h).
struct SecurityPlan {
  // LAB_DATA has USER.password for each. The first is a super user, and also has USER.properties
  // for the tools. None: the run is not secured.
  std::vector<std::string> users;
  std::vector<std::string> observers;  // may describe the cluster, groups and transactional ids
  std::vector<int> foreign_ca;         // programs whose impostor has a certificate from another CA
  std::vector<int> wrong_host;         // the same, from the run's CA, for another host

  bool operator==(const SecurityPlan&) const = default;
};

struct RunData {
  std::string lab;  // "01"
  uint64_t seed = 0;
  // A lab's make_data raises it when the task or a seed's data changes. 0: the evidence names none.
  int lab_version = 1;
  // "cities" -> LAB_DATA/cities.txt. A list whose name begins with a dot is for the grader alone.
  std::map<std::string, std::vector<std::string>> lists;
  std::vector<TopicPlan> topics;
  std::vector<std::string> faults;  // faults.h. A stall or mute kills the program, which is
                                    // started again. On a cluster, the cue adds each
  std::vector<Environment> acts;    // the program is started once for each; none: once
  bool together = false;            // the acts run at the same time (labs/grader/run/crew.h)
  std::vector<std::string> nodes;   // a cluster: what each node is, "broker", "controller" or both
  std::string engine;               // "kafka": it ran on Apache Kafka; empty: on ours
  std::string compose;              // the service of the learner's compose.yml that is the broker
  std::map<std::string, std::string> broker;  // properties of the run's brokers besides the usual
  DatabasePlan database;
  SecurityPlan security;
  std::vector<std::string> quotas;         // of every client: "consumer_byte_rate=3000"
  std::vector<std::string> share_groups;   // that begin at the earliest record
  std::vector<int> expected_errors;        // programs whose output and status are not shown
  std::vector<std::string> served_topics;  // by a program that is the broker
  std::vector<std::string> schemas;  // KEY:VALUE of `_schemas`, in base64; none: the run has no registry
  // Programs that keep their state in Kafka. They may have topics of their own, and each restart is
  // as on a new machine (labs/grader/run/program_host.h).
  std::vector<int> services;
  std::vector<std::string> watched_files;  // in LAB_OUT: the evidence gets each of their lines
  std::vector<std::string> ports;          // variables that each get a free port
  std::vector<std::string> customers;      // topics of a cluster that the grader writes all the time
  std::vector<int> spare_nodes;            // that do not run at first

  // An empty list where there is none of that name.
  const std::vector<std::string>& list(const std::string& name) const;
  bool expects_errors_of(int act) const;
  bool is_program_the_broker() const { return !served_topics.empty(); }

  bool operator==(const RunData&) const = default;
};

// One start of the learner's program.
struct Start {
  int act = 0;
  int exit_code = 0;       // 128 + signal when a signal ended it
  bool timed_out = false;  // the lab's time limit passed; the program was stopped
  bool killed = false;     // by the grader, because a fault said so
  int64_t duration_ms = 0;
  bool stopped = false;  // by the grader, because the verdict was certain
  bool idle = false;     // it was stopped because it made no progress
  bool restarted = false;  // it ended after a planned error, and was started again

  bool operator==(const Start&) const = default;
};

// The first error that a program printed (run/program_error.h). No outcome depends on it.
struct ProgramError {
  std::string text;           // empty: none
  std::string file;           // of the learner's folder; empty: it names none
  int line = 0;
  bool is_of_syntax = false;  // a compiler or an interpreter refused the source
};

struct RunEnd {
  int exit_code = 0;  // of the last start
  bool timed_out = false;
  int64_t duration_ms = 0;  // of all
  int64_t began_us = 0;     // when the first was started: what came before is the grader's own
  std::vector<Start> starts;
  std::string outcome;  // of the verdict that the run got: "PASS"; empty: not recorded
  std::string client;   // that the program's files name (language/client.h); empty: none
  bool was_advancing = false;  // when the time limit ended it, and no failure was certain
  int64_t stalled_ms = 0;      // if the programs could not run for long (run/stall_watch.h)
  // By API: a line of the program that ignores how this request ends (course/solution_client.h).
  std::map<std::string, std::string> unchecked = {};
  ProgramError error = {};  // if a start failed
  std::string verdict = {};  // The verdict that the run got, as JSON. It is empty if none is stored.
};

std::string to_json(const RunData& data);
std::string to_json(const RunEnd& end);
Result<RunData> parse_run_data(std::string_view json);
Result<RunEnd> parse_run_end(std::string_view json);

}  // namespace kraftlab
