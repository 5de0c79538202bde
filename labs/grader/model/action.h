// Action: one step of the grader in a run. A lab's cue asks for actions, and the evidence records
// some of them as deeds. A deed's text is the action's `format` with its fields in order.
// Released evidence has these words, so a new wording is a new action.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "labs/grader/model/history.h"

namespace kraftlab {
namespace action {

// Properties of a kind of action. An action without a member `traits` has these defaults.
struct Traits {
  bool is_in_trials = false;  // Whether the action is also carried out in `./lab try`.
  // Whether the grader announces the action, and tells the learner to expect errors.
  bool is_announced = true;
};

// --- Actions on the learner's programs. `program` counts from 1.

struct StartProgram {
  static constexpr const char* format = "act {}";
  static constexpr Traits traits{.is_in_trials = true};
  int program = 0;
};
// Kills the program, and does not restart it.
struct KillProgram {
  static constexpr const char* format = "kill program {}";
  int program = 0;
};
// Asks the program to stop with SIGTERM. It runs until it exits, and only an action starts it again.
struct StopProgram {
  static constexpr const char* format = "send SIGTERM to program {}";
  int program = 0;
};
// Suspends the program with SIGSTOP, as if its machine were suspended.
struct SuspendProgram {
  static constexpr const char* format = "suspend program {}";
  int program = 0;
};
struct SuspendProgramFor {
  static constexpr const char* format = "suspend program {} for {} ms";
  int program = 0;
  int ms = 0;
};
struct ResumeProgram {
  static constexpr const char* format = "resume program {}";
  int program = 0;
};
// Crashes the program at a database commit (labs/16_postgres/database.h).
struct CrashAtCommit {
  static constexpr const char* format = "crash program {}: {} its database commit to {}";
  int program = 0;
  // "after" the commit, or "before" it, in which case the transaction was rolled back.
  std::string moment;
  std::string tables;  // The tables that the transaction wrote, such as "handled, invoices".
  [[nodiscard]] bool is_after() const { return moment == "after"; }
};
// Kills the program, and starts it again.
struct CrashProgram {
  static constexpr const char* format = "crash program {}: {}";
  int program = 0;
  // A label that makes each crash unique, because an action with the same text is done only once.
  std::string why;
};

// Restarts a program that makes no progress, as a liveness probe would.
struct RestartSilent {
  static constexpr const char* format = "restart the silent program {}";
  int program = 0;
};
// Starts the program again if it has exited.
struct RestartProgram {
  static constexpr const char* format = "start program {} again";
  int program = 0;
};
// Kills the program, and lets a new start take over (labs/grader/declarative/takeover.h).
struct ReplaceProgram {
  static constexpr const char* format = "replace program {} with a new start";
  int program = 0;
};
// Delivers the EndTxn request that a program had sent when it was killed.
struct DeliverCommit {
  static constexpr const char* format = "the commit of producer {} in epoch {} arrives late: {}";
  static constexpr Traits traits{.is_announced = false};
  std::string producer_id;
  std::string epoch;
  std::string transactional_id;
};
// Aborts a transaction that a program has abandoned, as the transaction's timeout would.
struct AbortTransaction {
  static constexpr const char* format = "abort the transaction of frame {}: {}";
  static constexpr Traits traits{.is_announced = false};
  int frame = 0;  // The request with which the transaction began.
  std::string transactional_id;
};

// --- Input for the programs.

struct SendLines {
  static constexpr const char* format = "send to {} {}";
  static constexpr Traits traits{.is_in_trials = true, .is_announced = false};
  std::string topic;
  std::string lines;  // One record on each line, with \n between the lines.
};
struct SendList {
  static constexpr const char* format = "send {} to {}";
  static constexpr Traits traits{.is_in_trials = true, .is_announced = false};
  std::string list;
  std::string topic;
};
// Appends the lines of one of the run's lists to a file in LAB_DATA.
struct AppendList {
  static constexpr const char* format = "append {} to {}";
  static constexpr Traits traits{.is_in_trials = true, .is_announced = false};
  std::string list;
  std::string file;
};
// Deletes the records of the topic's first partition, as retention would.
struct DeleteRecords {
  static constexpr const char* format = "delete the records of {}";
  static constexpr Traits traits{.is_announced = false};
  std::string topic;
};
struct RunSql {
  static constexpr const char* format = "sql {}";
  static constexpr Traits traits{.is_in_trials = true, .is_announced = false};
  std::string statement;
};

// --- Actions on a cluster's nodes. Their texts are the commands of labs/local/cluster/cluster.h.

struct KillNode {
  static constexpr const char* format = "kill {}";
  int node = 0;
};
struct PauseNode {
  static constexpr const char* format = "pause {}";
  int node = 0;
};
struct CutLink {
  static constexpr const char* format = "cut {} {}";
  int node = 0;
  int other = 0;
};
struct CutNode {
  static constexpr const char* format = "cut {}";
  int node = 0;
};
struct HealNode {
  static constexpr const char* format = "heal {}";
  int node = 0;
};
struct HealAll {
  static constexpr const char* format = "heal";
};
struct RestartNode {
  static constexpr const char* format = "restart {}";
  int node = 0;
};
struct StopNode {
  static constexpr const char* format = "stop {}";
  int node = 0;
};
// Carries out what a program has requested with `lab-node`. The evidence records the resulting
// StopNode or RestartNode.
struct ServeOrder {
  static constexpr const char* format = "order {}: {}";
  static constexpr Traits traits{.is_in_trials = true, .is_announced = false};
  int number = 0;  // The line of this request in the file of `lab-node` requests.
  std::string action;
};
// Asks the brokers where the replicas are. The evidence records the result as Replicas.
struct SurveyReplicas {
  static constexpr const char* format = "survey the replicas";
  static constexpr Traits traits{.is_in_trials = true, .is_announced = false};
};
// Adds a fault, written in the syntax of broker/evidence/fault_injector.h.
struct AddFault {
  static constexpr const char* format = "add {}";
  static constexpr Traits traits{.is_announced = false};
  std::string fault;
};
// Adds a fault between the next kill and the restart, so that the old process cannot trigger it.
struct AddFaultAtRestart {
  static constexpr const char* format = "at the next restart, add {}";
  static constexpr Traits traits{.is_announced = false};
  std::string fault;
};
struct RemoveFault {
  static constexpr const char* format = "remove {}";
  static constexpr Traits traits{.is_announced = false};
  std::string fault;
};
// Makes this node the coordinator of all groups.
struct KeepGroupsOn {
  static constexpr const char* format = "keep groups on {}";
  static constexpr Traits traits{.is_in_trials = true};
  int node = 0;
};

// --- Actions on a secured broker (labs/20_security/run_security.h).

// Changes the user's password at the broker and in LAB_DATA. Open connections stay open.
struct ChangePassword {
  static constexpr const char* format = "change the password of {}";
  std::string user;
};
// Runs the intruder of labs/20_security/intruder.h.
struct Intrude {
  static constexpr const char* format = "intrude {}";
  static constexpr Traits traits{.is_announced = false};
  std::string group;
};

// --- Observations, which the grader only records.

// A round of the error probe begins (labs/grader/verdict/error_probe.h).
struct BeginProbe {
  static constexpr const char* format = "One more input follows, and the broker rejects its {}";
  std::string write;  // A text such as "write to bills". Earlier releases recorded "result".
};
// The schema registry has refused a lookup (labs/22_schemas/registry_outage.h).
struct RefuseLookup {
  static constexpr const char* format = "The registry refuses to look up a schema, attempt {}";
  int attempt = 0;
};
// One setting of the learner's cluster.properties.
struct Setting {
  static constexpr const char* format = "setting {}={}";
  std::string name;
  std::string value;
};
// One answer in the learner's answers.txt.
struct Answer {
  static constexpr const char* format = "answer {}={}";
  std::string name;
  std::string value;
};
// A snapshot of a database table (table_view.h).
struct Table {
  static constexpr const char* format = "table {}";
  std::string json;
};
// A new line in one of the program's output files that the grader watches.
struct FileLine {
  static constexpr const char* format = "line in {}: {}";
  std::string file;
  std::string text;
};
// Each partition's replicas and ISR: "orders-0 on 1,2,3 in sync 1,3; orders-1 on ...".
struct Replicas {
  static constexpr const char* format = "replicas: {}";
  std::string partitions;
};
struct SettingsRefused {
  static constexpr const char* format = "settings refused: {}";
  std::string why;
};
struct ComposeRefused {
  static constexpr const char* format = "compose refused: {}";
  std::string why;
};
struct BrokerRefused {
  static constexpr const char* format = "broker refused: {}";
  std::string why;
};
struct ComposeRemark {
  static constexpr const char* format = "compose remark: {}";
  std::string text;
};
struct Listens {
  static constexpr const char* format = "the broker listens on {}";
  std::string listener;
};
struct Publishes {
  static constexpr const char* format = "compose publishes {}:{}";
  std::string host_port;
  std::string container_port;
};
struct HiddenToolCalled {
  static constexpr const char* format = "the program called the hidden tool {}";
  std::string tool;
};
// Software that the machine lacks, and how to install it, as lab-missing prints them.
struct Missing {
  static constexpr const char* format = "missing {}: {}";
  std::string what;
  std::string remedy;
};
struct NoSandbox {
  static constexpr const char* format = "the sandbox did not start: {}";
  std::string why;
};
// A host name was not found. labs/grader/compose/preload/names.cc writes this and Dialled.
struct LookupFailed {
  static constexpr const char* format = "{} looks up {}: there is no such name";
  std::string place;
  std::string host;
};
struct Dialled {
  static constexpr const char* format = "{} dials {}";
  std::string place;
  std::string address;
};
// Free text for the replay of a run. A text that matches no other action is parsed as a Note.
struct Note {
  static constexpr const char* format = "{}";
  static constexpr Traits traits{.is_in_trials = true};
  std::string text;
};

// parse_action() picks the first of these types whose format matches the text.
using Any =
    std::variant<StartProgram, KillProgram, SuspendProgram, SuspendProgramFor, ResumeProgram,
                 CrashAtCommit, CrashProgram, StopProgram, AbortTransaction, SendLines, SendList,
                 AppendList, RunSql, KillNode, PauseNode, CutLink, CutNode, HealNode, HealAll,
                 RestartNode, KeepGroupsOn, ChangePassword, Intrude, Setting, Answer, Table,
                 SettingsRefused, ComposeRefused, BrokerRefused, ComposeRemark, Listens, Publishes,
                 HiddenToolCalled, Missing, NoSandbox, LookupFailed, Dialled, DeleteRecords,
                 StopNode, ServeOrder, SurveyReplicas, AddFault, AddFaultAtRestart, RemoveFault,
                 FileLine, Replicas, RestartSilent, RestartProgram, ReplaceProgram, DeliverCommit,
                 BeginProbe, RefuseLookup, Note>;

}  // namespace action

// Action is a class instead of an alias, so that the variant's copy and move operations are
// compiled only once. They would add seconds to the build of each lab.
struct Action : action::Any {
  using action::Any::Any;
  Action(const Action&);
  Action(Action&&) noexcept;
  Action& operator=(const Action&);
  Action& operator=(Action&&) noexcept;
  ~Action();
};

std::string to_text(const Action& action);
Action parse_action(std::string_view text);
action::Traits traits_of(const Action& action);

template <class... Kinds>
bool is_one_of(const Action& action) {
  return (std::holds_alternative<Kinds>(action) || ...);
}

template <class Kind>
std::optional<Kind> action_in(const Deed& deed) {
  Action parsed = parse_action(deed.text);
  Kind* found = std::get_if<Kind>(&parsed);
  return found != nullptr ? std::optional(std::move(*found)) : std::nullopt;
}

// Returns the recorded actions of this kind, oldest first.
template <class Kind>
std::vector<Kind> actions_of(const History& history) {
  std::vector<Kind> all;
  for (const Deed& deed : history.deeds) {
    if (auto found = action_in<Kind>(deed)) {
      all.push_back(std::move(*found));
    }
  }
  return all;
}

// Returns the first recorded action of this kind, or nullptr if there is none.
template <class Kind>
const Deed* find_deed(const History& history) {
  for (const Deed& deed : history.deeds) {
    if (action_in<Kind>(deed)) {
      return &deed;
    }
  }
  return nullptr;
}

// Returns when an action of this kind was first recorded, or INT64_MAX if none was.
template <class Kind>
int64_t deed_time_us(const History& history) {
  const Deed* deed = find_deed<Kind>(history);
  return deed != nullptr ? deed->time_us : INT64_MAX;
}
int64_t deed_time_us(const History& history, const Action& action);

}  // namespace kraftlab
