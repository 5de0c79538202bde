// BoundaryCrashes: finds the moments at which a program must crash or get an error, for the faults
// `crash` and `reject`.
//
//   crash [NAME=VALUE] [reading TOPIC,...] [writing TOPIC,...] [from record N of TOPIC]
//   reject THE SAME [times N] [after MS ms]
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
// A crash may undo what the program did after the error, so then the step is rejected again. A copy
// in the topic would hide it, so outside a transaction only a Produce with a new value is rejected.
//
// Pure: requests in, decisions out.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/evidence/faults.h"
#include "protocol/wire.h"

namespace kafka {

// What the evidence says about a request that a crash affected.
struct CrashNote {
  enum class When : uint8_t { Before, After, Dropped };  // Dropped: the program had crashed already

  std::string plan;
  When when = When::Before;
  std::string step;  // "Produce mails", "EndTxn of Produce mails", "delivery of orders"

  bool is_delivery() const;
};

std::string to_string(const CrashNote& note);
std::optional<CrashNote> crash_in(std::string_view recorded_fault);

struct Rejection {
  const Fault* fault = nullptr;
  std::string step;
  bool is_first = true;  // of its `times`
};

std::string to_string(const Rejection& rejection);
bool is_rejection(std::string_view recorded_fault);

// A Fetch or ShareFetch that is not a follower's, and the topics of which its response has records.
bool is_fetch_of_client(const RequestFrame& request);
std::vector<std::string> topics_delivered(const FaultPlan& plan, const RequestHeader& header,
                                          const Writer& answer);

class BoundaryCrashes {
 public:
  explicit BoundaryCrashes(const FaultPlan& plan);  // it must live longer

  // Of the plan, which got it later.
  void add(const Fault& fault);

  // `process_group` is 0 if it is not known; then each connection counts as a program.
  void on_connection(uint64_t connection, int32_t process_group);

  // With a note, the broker must not handle the request.
  std::optional<CrashNote> at_request(uint64_t connection, uint64_t sequence,
                                      const RequestFrame& request);
  // With a note, only a delivery may be sent. `response` is null for acks=0.
  std::optional<CrashNote> at_response(uint64_t connection, uint64_t sequence,
                                       const Writer* response);

  // For a request without a note from at_request().
  std::optional<Rejection> rejection_of(uint64_t connection, const RequestFrame& request);

  bool has_crashed(uint64_t connection) const { return crashed_.contains(program_of(connection)); }

 private:
  using Place = std::pair<uint64_t, uint64_t>;  // connection, sequence
  struct Progress {
    const Fault* fault = nullptr;
    std::map<std::string, int> crashes;                           // by step
    std::map<std::string, std::set<std::string>> transactions;    // the steps of each open one
    std::map<std::string, std::pair<int64_t, int64_t>> rejected;  // by step: whom, and how often
  };

  std::vector<std::string> steps_in(const RequestFrame& request, Progress& progress) const;
  void count_records(const RequestFrame& request);
  // Those outside transactions, each with its topic. None if the plan has no reject.
  std::set<std::pair<std::string, std::string>> values_in(const RequestFrame& request) const;
  bool has_begun(const Fault& fault) const;
  int64_t program_of(uint64_t connection) const;

  const FaultPlan& plan_;
  std::vector<Progress> progress_;                         // of each crash
  std::vector<Progress> rejections_;                       // of each reject
  std::map<std::string, int64_t> records_;                 // by topic
  std::set<std::pair<std::string, std::string>> handled_;  // of values_in()
  std::map<uint64_t, int32_t> process_groups_;
  std::map<int64_t, CrashNote> crashed_;  // by program
  std::set<uint64_t> blocked_;            // connections whose request was lost
  std::map<Place, CrashNote> unanswered_;
  std::map<Place, RequestHeader> fetches_;
};

}  // namespace kafka
