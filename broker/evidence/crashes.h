// ProgramFaults: finds the moments at which a program must crash (crashes.cc) or get an error
// (rejections.cc).
//
//   crash [NAME=VALUE] [reading TOPIC,...] [writing TOPIC,...] [from record N of TOPIC]
//   reject THE SAME [times N] [after MS ms]
//   error NAME Produce [of TOPIC,...] at ... in one partition [except TOPIC-N] [times N]
//   crash WORKER=mail reading invoices writing mails from record 9 of orders
//
// The topic `*` stands for each one that the fault does not name.
//
// A program's cycle consists of steps, and its requests show which steps it has:
//
//   a delivery           records of a `reading` topic in the answer to a Fetch or ShareFetch
//   Produce              one step for each `writing` topic
//   a commit             OffsetCommit or TxnOffsetCommit of a `reading` topic
//   an acknowledgement   one step for each of Accept, Release and Reject
//   EndTxn               one step for each set of steps that a transaction commits
//
// The program crashes once after a delivery, and once before and once after each other step. So two
// transactions where one belongs have two more boundaries. Crashes begin when TOPIC has got N records.
//
//   before   the request is lost. The program's other connections work until it is killed, so a
//            program that does not wait for the answer runs ahead
//   after    the broker handles the request, and drops every later one of this program
//
// The broker kills nobody. It records "PLAN: before Produce mails", and the grader kills and restarts
// the program (labs/grader/run/crew.h). NAME=VALUE is a variable that tells it which programs are meant.
//
// A crash shows a wrong order of steps. `reject` shows what a program does that stays alive: each
// Produce, commit and EndTxn step is not handled once, and gets POLICY_VIOLATION. With `after`, that
// answer is late, so a program that waits only for a while goes on without it. With `times`, the
// program's next tries fail, too, and at once. The broker records "PLAN: Produce mails".
//
// The tries end with the process that got the first error. They also end if a process with transactions
// joins a group as a new member, as Kafka Streams does when it replaces a thread: that is a restart, too.
//
// A crash may undo what the program did after the error, so then the step is rejected again. A copy
// in the topic would hide it, so outside a transaction only a Produce with a new value is rejected.
// Its next tries fail even if another program has stored that value meanwhile.
//
// Most clients send the batches of all partitions in one request. If all of them fail, a program that
// checks only its last result still notices the error. So an error `in one partition` rejects one batch,
// and the broker handles the others. The batches of the partition after `except` neither count nor fail.
// A next try is a batch that has only rejected values. A transaction has none: it cannot drop a record.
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
  bool is_retry = false;  // not the first of its `times`
  std::string step = {};  // of `reject`
  BatchError batch = {};  // with an error, the rest of the request is handled
};

// A Fetch or ShareFetch that is not a follower's, and the topics of which its response has records.
bool is_fetch_of_client(const RequestFrame& request);
std::vector<std::string> topics_delivered(const FaultPlan& plan, const RequestHeader& header,
                                          const Writer& answer);

class ProgramFaults {
 public:
  explicit ProgramFaults(const FaultPlan& plan) : plan_(plan) {}  // it must live longer

  // `process_group` is 0 if it is not known; then each connection counts as a program.
  void on_connection(uint64_t connection, int32_t process_group) {
    groups_[connection] = process_group;
  }
  int32_t group_of(uint64_t connection) const;

  // With a crash, the broker must not handle the request.
  FiredFault at_request(uint64_t connection, uint64_t sequence, const RequestFrame& request);
  // With a crash, only a delivery may be sent. `response` is null for acks=0.
  FiredFault at_response(uint64_t connection, uint64_t sequence, const Writer* response);

  // For a request without a crash from at_request().
  std::optional<Rejection> rejection_of(uint64_t connection, const RequestFrame& request);

  bool has_crashed(uint64_t connection) const { return crashed_.contains(program_of(connection)); }

 private:
  using Place = std::pair<uint64_t, uint64_t>;                   // connection, sequence
  using Values = std::set<std::pair<std::string, std::string>>;  // each with its topic
  struct Batch {
    BatchError place;
    std::string topic;
    int32_t partition = 0;
    int64_t records = 0;
    bool is_transactional = false;
    std::set<std::pair<std::string, bool>> values = {};  // true: it is null
  };
  // The first try that fails names the program, whose next tries fail, too.
  struct Tries {
    int64_t program = 0;
    int64_t count = 0;
    std::optional<Rejection> reject(const Fault& fault, int64_t sender);
  };
  struct Progress {
    std::map<std::string, int> crashes;                         // by step
    std::map<std::string, std::set<std::string>> transactions;  // the steps of each open one
    std::map<std::string, Tries> tries;                         // by step; of a batch, by ""
    int64_t seen = 0;                                           // requests or records
    Batch first_rejected;
  };

  std::vector<std::string> steps_in(const RequestFrame& request, const Fault& fault);
  std::vector<Batch> batches_in(const RequestFrame& request) const;
  // Those outside transactions. None if the plan has no reject.
  Values values_in(const RequestFrame& request) const;
  std::optional<Rejection> reject_step(const Fault&, int64_t program, const RequestFrame&);
  std::optional<Rejection> reject_batch(const Fault&, int64_t program, const RequestFrame&);
  void end_tries_at_rejoin(int64_t program, const RequestFrame& request);
  bool has_begun(const Fault& fault) const;
  int64_t program_of(uint64_t connection) const;

  const FaultPlan& plan_;
  std::map<const Fault*, Progress> progress_;
  std::map<std::string, int64_t> records_;  // by topic
  Values handled_;
  std::map<int64_t, Values> rejected_;     // by program
  std::set<int64_t> transactional_;        // programs
  std::map<uint64_t, int32_t> groups_;     // of processes, by connection
  std::map<int64_t, FiredFault> crashed_;  // by program
  std::set<uint64_t> blocked_;             // connections whose request was lost
  std::map<Place, FiredFault> unanswered_;
  std::map<Place, RequestHeader> fetches_;
};

}  // namespace kafka
