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

// An action without `traits` has these defaults.
struct Traits {
  bool is_in_trials = false;  // `./lab try` does it, too
  bool is_announced = true;   // the learner is told to expect errors
};

// --- To the program of an act, counted from 1.

struct StartProgram {
  static constexpr const char* format = "act {}";
  static constexpr Traits traits{.is_in_trials = true};
  int program = 0;
};
struct KillProgram {  // it stays dead
  static constexpr const char* format = "kill program {}";
  int program = 0;
};
struct SuspendProgram {  // SIGSTOP, as on a suspended machine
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
struct CrashAtCommit {  // labs/16_postgres/database.h
  static constexpr const char* format = "crash program {}: {} its database commit to {}";
  int program = 0;
  std::string moment;  // "after", or "before": the transaction was rolled back
  std::string tables;  // that it wrote: "handled, invoices"
  [[nodiscard]] bool is_after() const { return moment == "after"; }
};
struct CrashProgram {  // it is killed, and started again
  static constexpr const char* format = "crash program {}: {}";
  int program = 0;
  std::string why;  // tells one crash from another
};

struct RestartSilent {  // as a liveness probe would
  static constexpr const char* format = "restart the silent program {}";
  int program = 0;
};
struct RestartProgram {  // if its latest start has exited
  static constexpr const char* format = "start program {} again";
  int program = 0;
};
struct ReplaceProgram {  // labs/grader/declarative/takeover.h
  static constexpr const char* format = "replace program {} with a new start";
  int program = 0;
};
struct DeliverCommit {  // the EndTxn that its program had sent when it was killed
  static constexpr const char* format = "the commit of producer {} in epoch {} arrives late: {}";
  static constexpr Traits traits{.is_announced = false};
  std::string producer_id;
  std::string epoch;
  std::string transactional_id;
};
struct AbortTransaction {  // that its program has abandoned, as its timeout would
  static constexpr const char* format = "abort the transaction of frame {}: {}";
  static constexpr Traits traits{.is_announced = false};
  int frame = 0;  // in which it began
  std::string transactional_id;
};

// --- Input for the programs.

struct SendLines {
  static constexpr const char* format = "send to {} {}";
  static constexpr Traits traits{.is_in_trials = true, .is_announced = false};
  std::string topic;
  std::string lines;  // a record each, with \n between them
};
struct SendList {
  static constexpr const char* format = "send {} to {}";
  static constexpr Traits traits{.is_in_trials = true, .is_announced = false};
  std::string list;
  std::string topic;
};
struct AppendList {  // to a file in LAB_DATA
  static constexpr const char* format = "append {} to {}";
  static constexpr Traits traits{.is_in_trials = true, .is_announced = false};
  std::string list;
  std::string file;
};
struct DeleteRecords {  // of its first partition, as retention would
  static constexpr const char* format = "delete the records of {}";
  static constexpr Traits traits{.is_announced = false};
  std::string topic;
};
struct RunSql {
  static constexpr const char* format = "sql {}";
  static constexpr Traits traits{.is_in_trials = true, .is_announced = false};
  std::string statement;
};

// --- To a cluster's nodes, in the words of labs/local/cluster/cluster.h.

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
struct ServeOrder {  // a program's `lab-node`: the deed is its StopNode or RestartNode
  static constexpr const char* format = "order {}: {}";
  static constexpr Traits traits{.is_in_trials = true, .is_announced = false};
  int number = 0;  // its line in the file
  std::string action;
};
struct SurveyReplicas {  // the deed is Replicas
  static constexpr const char* format = "survey the replicas";
  static constexpr Traits traits{.is_in_trials = true, .is_announced = false};
};
struct AddFault {  // in the words of broker/evidence/fault_injector.h
  static constexpr const char* format = "add {}";
  static constexpr Traits traits{.is_announced = false};
  std::string fault;
};
struct AddFaultAtRestart {  // after the kill, so that the old program cannot set it off
  static constexpr const char* format = "at the next restart, add {}";
  static constexpr Traits traits{.is_announced = false};
  std::string fault;
};
struct RemoveFault {
  static constexpr const char* format = "remove {}";
  static constexpr Traits traits{.is_announced = false};
  std::string fault;
};
struct KeepGroupsOn {  // puts their coordinator there
  static constexpr const char* format = "keep groups on {}";
  static constexpr Traits traits{.is_in_trials = true};
  int node = 0;
};

// --- To a secured broker (labs/20_security/run_security.h).

struct ChangePassword {  // at the broker and in LAB_DATA. Open connections stay
  static constexpr const char* format = "change the password of {}";
  std::string user;
};
struct Intrude {  // labs/20_security/intruder.h
  static constexpr const char* format = "intrude {}";
  static constexpr Traits traits{.is_announced = false};
  std::string group;
};

// --- What the grader only records.

struct BeginProbe {  // labs/grader/verdict/error_probe.h
  static constexpr const char* format = "One more input follows, and the broker rejects its {}";
  std::string write;  // "write to bills"; in earlier releases, "result"
};
struct RefuseLookup {  // labs/22_schemas/registry_outage.h
  static constexpr const char* format = "The registry refuses to look up a schema, attempt {}";
  int attempt = 0;
};
struct Setting {  // of the learner's cluster.properties
  static constexpr const char* format = "setting {}={}";
  std::string name;
  std::string value;
};
struct Answer {  // of answers.txt
  static constexpr const char* format = "answer {}={}";
  std::string name;
  std::string value;
};
struct Table {  // table_view.h
  static constexpr const char* format = "table {}";
  std::string json;
};
struct FileLine {  // of a watched file
  static constexpr const char* format = "line in {}: {}";
  std::string file;
  std::string text;
};
struct Replicas {  // "orders-0 on 1,2,3 in sync 1,3; orders-1 on ..."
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
struct Missing {  // as lab-missing prints it
  static constexpr const char* format = "missing {}: {}";
  std::string what;
  std::string remedy;
};
struct NoSandbox {
  static constexpr const char* format = "the sandbox did not start: {}";
  std::string why;
};
struct LookupFailed {  // labs/grader/compose/preload/names.cc writes this and the next
  static constexpr const char* format = "{} looks up {}: there is no such name";
  std::string place;
  std::string host;
};
struct Dialled {
  static constexpr const char* format = "{} dials {}";
  std::string place;
  std::string address;
};
struct Note {  // for the story, and any other sentence
  static constexpr const char* format = "{}";
  static constexpr Traits traits{.is_in_trials = true};
  std::string text;
};

// A text is the first of these whose format fits it.
using Any = std::variant<
    StartProgram, KillProgram, SuspendProgram, SuspendProgramFor, ResumeProgram, CrashAtCommit,
    CrashProgram, AbortTransaction, SendLines, SendList, AppendList, RunSql, KillNode, PauseNode,
    CutLink, CutNode, HealNode, HealAll, RestartNode, KeepGroupsOn, ChangePassword, Intrude,
    Setting, Answer, Table, SettingsRefused, ComposeRefused, BrokerRefused, ComposeRemark, Listens,
    Publishes, HiddenToolCalled, Missing, NoSandbox, LookupFailed, Dialled, DeleteRecords, StopNode,
    ServeOrder, SurveyReplicas, AddFault, AddFaultAtRestart, RemoveFault, FileLine, Replicas,
    RestartSilent, RestartProgram, ReplaceProgram, DeliverCommit, BeginProbe, RefuseLookup, Note>;

}  // namespace action

// A class of its own only so that its copies are compiled once: they would cost each lab seconds.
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

// Oldest first.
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

// The first deed of this kind; nullptr if there is none.
template <class Kind>
const Deed* find_deed(const History& history) {
  for (const Deed& deed : history.deeds) {
    if (action_in<Kind>(deed)) {
      return &deed;
    }
  }
  return nullptr;
}

// When it was first done; INT64_MAX if it was not.
template <class Kind>
int64_t deed_time_us(const History& history) {
  const Deed* deed = find_deed<Kind>(history);
  return deed != nullptr ? deed->time_us : INT64_MAX;
}
int64_t deed_time_us(const History& history, const Action& action);

}  // namespace kraftlab
