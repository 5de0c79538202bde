// ProgramFaults: finds the moments at which a program must crash (crashes.cc) or get an error
// (rejections.cc).
//
//   crash [NAME=VALUE] [reading TOPIC,...] [writing TOPIC,...] [from record N of TOPIC]
//   reject THE SAME [times N] [after MS ms]
//   error NAME Produce [of TOPIC,...] at ... in one partition [except TOPIC-N] [times N]
//   crash WORKER=mail reading invoices writing mails from record 9 of orders
//
// The topic `*` stands for every topic that the fault does not name.
//
// A program's cycle consists of steps, and its requests show which steps it has:
//
//   a delivery           records of a `reading` topic in the answer to a Fetch or ShareFetch
//   Produce              one step for each `writing` topic
//   a commit             OffsetCommit or TxnOffsetCommit of a `reading` topic
//   an acknowledgement   one step for each of Accept, Release and Reject
//   EndTxn               one step for each set of steps that a transaction commits
//
// The program crashes once after a delivery, and once before and once after each other step. So a
// program that splits one transaction into two gets two more crashes. Crashes begin when TOPIC has
// received N records.
//
//   before   the request is lost. The program's other connections work until it is killed, so a
//            program that does not wait for the answer runs ahead
//   after    the broker handles the request, and drops every later one of this program
//
// The broker does not kill programs. It records "PLAN: before Produce mails", and the grader kills
// and restarts the program (labs/grader/run/crew.h). NAME=VALUE is an environment variable that
// selects the programs.
//
// A crash reveals a wrong order of steps. `reject` reveals how a running program handles errors:
// each Produce, commit and EndTxn step is refused once with POLICY_VIOLATION. With `after`, that
// response is delayed, so a program that waits only briefly continues without it. With `times`, the
// program's retries also fail, without a delay. The broker records "PLAN: Produce mails".
//
// The rejections end when the process that got the first error exits. They also end if a process
// with transactions joins a group as a new member, which counts as a restart. Kafka Streams does
// that when it replaces a thread.
//
// A crash may undo what the program did after the error, so the step is then rejected again. A copy
// of a record in the topic would hide its loss, so outside a transaction only a Produce with a new
// value is rejected. Its retries fail even if another program has stored that value meanwhile.
//
// Most clients send the batches of all partitions in one request. If all of them fail, a program
// that checks only its last result still notices the error. So an error `in one partition` rejects
// one batch, and the broker handles the others. The batches of the partition after `except` neither
// count nor fail. A batch counts as a retry if it has only rejected values. A transactional batch
// never counts as one, because a transaction cannot drop a record.
//
// Pure: requests in, decisions out.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "broker/base/batch_error.h"
#include "broker/evidence/faults.h"
#include "protocol/wire.h"

namespace kafka {

struct Rejection {
  const Fault* fault = nullptr;
  bool is_retry = false;  // Whether this is a later one of the `times` rejections.
  std::string step = {};  // The rejected step, for the fault `reject`.
  // If this has an error, only that batch fails and the other batches are handled.
  BatchError batch = {};
};

// The first function recognizes a consumer's Fetch or ShareFetch. The second returns the topics
// that have records in the response to such a request.
bool is_fetch_of_client(const RequestFrame& request);
std::vector<std::string> topics_delivered(const FaultPlan& plan, const RequestHeader& header,
                                          const Writer& answer);

class ProgramFaults {
 public:
  // `plan` must outlive this object.
  explicit ProgramFaults(const FaultPlan& plan) : plan_(plan) {}

  // Notes a connection's process group. If it is 0 (unknown), the connection counts as a program of
  // its own.
  void on_connection(uint64_t connection, int32_t process_group) {
    groups_[connection] = process_group;
  }
  int32_t group_of(uint64_t connection) const;

  // Returns the crash that a request triggers, if any. The broker must then not handle the request.
  FiredFault at_request(uint64_t connection, uint64_t sequence, const RequestFrame& request);
  // Returns the crash that a response triggers, if any. The response may then be sent only if it is
  // a delivery. `response` is null for acks=0.
  FiredFault at_response(uint64_t connection, uint64_t sequence, const Writer* response);

  // Returns the rejection that applies to a request for which at_request() returned no crash.
  std::optional<Rejection> rejection_of(uint64_t connection, const RequestFrame& request);

  bool has_crashed(uint64_t connection) const { return crashed_.contains(program_of(connection)); }

 private:
  using RequestId =
      std::pair<uint64_t, uint64_t>;  // A request's connection id and sequence number.
  // Pairs of a topic and a record's value.
  using Values = std::set<std::pair<std::string, std::string>>;
  struct Batch {
    BatchError place;
    std::string topic;
    int32_t partition = 0;
    int64_t records = 0;
    bool is_transactional = false;
    // The records' values, each with a flag that is true for a null value.
    std::set<std::pair<std::string, bool>> values = {};
  };
  // Counts the rejections of one target. The first rejection selects the program whose retries
  // fail.
  struct Tries {
    int64_t program = 0;
    int64_t count = 0;
    std::optional<Rejection> reject(const Fault& fault, int64_t sender);
  };
  struct Progress {
    std::map<std::string, int> crashes;  // The number of crashes at each step.
    // The steps of each open transaction, by transactional id.
    std::map<std::string, std::set<std::string>> transactions;
    // The rejections of each step. A fault `in one partition` uses the key "".
    std::map<std::string, Tries> tries;
    int64_t seen = 0;  // The requests or records that have counted toward the fault's `at N`.
    Batch first_rejected;
  };

  std::vector<std::string> steps_in(const RequestFrame& request, const Fault& fault);
  std::vector<Batch> batches_in(const RequestFrame& request) const;
  // Returns the non-null values that a request produces outside transactions. The result is empty
  // if the plan has no `reject`.
  Values values_in(const RequestFrame& request) const;
  std::optional<Rejection> reject_step(const Fault&, int64_t program, const RequestFrame&);
  std::optional<Rejection> reject_batch(const Fault&, int64_t program, const RequestFrame&);
  void end_tries_at_rejoin(int64_t program, const RequestFrame& request);
  bool has_begun(const Fault& fault) const;
  int64_t program_of(uint64_t connection) const;

  const FaultPlan& plan_;
  std::map<const Fault*, Progress> progress_;
  std::map<std::string, int64_t> records_;  // The number of records produced to each topic.
  Values handled_;
  std::map<int64_t, Values> rejected_;     // The values that were rejected, by program.
  std::set<int64_t> transactional_;        // The programs that have a transactional id.
  std::map<uint64_t, int32_t> groups_;     // The process group of each connection.
  std::map<int64_t, FiredFault> crashed_;  // The crash of each program that has crashed.
  std::set<uint64_t> blocked_;             // The connections whose request a crash has dropped.
  std::map<RequestId, FiredFault> crashes_at_response_;
  std::map<RequestId, RequestHeader> fetches_;
};

}  // namespace kafka
