#include "labs/grader/story/marks.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <variant>

#include "labs/grader/model/action.h"
#include "labs/grader/model/table_view.h"
#include "labs/grader/story/access_marks.h"
#include "labs/grader/story/group_marks.h"
#include "labs/grader/story/participants.h"
#include "labs/grader/verdict/check.h"
#include "labs/local/os/words.h"

namespace kraftlab {
namespace {

using kafka::evidence::DuplicateBatch;
using kafka::evidence::GroupState;
using kafka::evidence::LeaderState;
using kafka::evidence::LogState;
using kafka::evidence::QuorumState;
using kafka::evidence::Truncation;
using kafka::evidence::UnansweredCall;

std::string marked_place(const kafka::TopicPartition& partition) {
  return shown_place(partition.topic, partition.partition);
}

// "node 2", "nodes 1, 2": a number alone reads as a count.
std::string marked_nodes(const std::vector<int32_t>& nodes) {
  return nodes.empty()
             ? "none"
             : fmt::format("{} {}", nodes.size() == 1 ? "node" : "nodes", fmt::join(nodes, ", "));
}

// The mark of each action that has words of its own, without its time.
struct ActionMark {
  const RunData& run;
  const std::string& recorded;

  static Mark failure(std::string text) { return {.text = std::move(text), .is_bad = true}; }
  static Mark step(std::string text) { return {.text = std::move(text), .icon = "start"}; }

  Mark fault(std::string text, const char* icon = "note") const {
    return {.text = std::move(text), .icon = icon, .is_bad = true, .is_planned = !run.lab.empty()};
  }
  Mark operator()(const action::KillNode& kill) const {
    return fault(fmt::format("Node {} is killed", kill.node), "dead");
  }
  Mark operator()(const action::PauseNode& pause) const {
    return fault(fmt::format("Node {} is paused", pause.node), "cut");
  }
  Mark operator()(const action::CutNode& cut) const {
    return fault(fmt::format("Node {} is cut off from the network", cut.node), "cut");
  }
  Mark operator()(const action::CutLink& cut) const {
    return fault(
        fmt::format("The network is cut between node {} and node {}", cut.node, cut.other), "cut");
  }
  Mark operator()(const action::RestartNode& restart) const {
    return step(fmt::format("Node {} restarts", restart.node));
  }
  Mark operator()(const action::StopNode& stop) const {
    return {.text = fmt::format("Node {} shuts down", stop.node), .icon = "dead"};
  }
  Mark operator()(const action::FileLine& line) const {
    return {.text = line.file, .more = shown(line.text), .is_minor = true};
  }
  Mark operator()(const action::Replicas& replicas) const {
    Mark mark{.text = "Replicas", .is_minor = true};
    for (const std::string& partition : split_at(';', replicas.partitions)) {
      mark.list.emplace_back(kafka::trim(partition));
    }
    return mark;
  }
  Mark operator()(const action::HealNode& heal) const {
    return step(fmt::format("Node {} is back", heal.node));
  }
  Mark operator()(const action::HealAll&) const { return step("The network is restored"); }
  Mark operator()(const action::StopProgram& stop) const {
    return step(fmt::format("{} gets SIGTERM", name_of_act(run.acts, stop.program)));
  }
  Mark operator()(const action::CrashAtCommit& crash) const {
    Mark mark = fault(fmt::format("{} crashes {} its database commit",
                                    name_of_act(run.acts, crash.program), crash.moment));
    mark.more = "to " + crash.tables;
    return mark;
  }
  Mark operator()(const action::RefuseLookup& refusal) const {
    return step(fmt::format("The registry refuses a schema lookup (attempt {})", refusal.attempt));
  }
  // What kept the run from starting, or a program from its broker. The verdict gives the reason.
  Mark operator()(const action::BrokerRefused&) const {
    return failure("The broker does not start");
  }
  Mark operator()(const action::ComposeRefused&) const { return failure("compose.yml is refused"); }
  Mark operator()(const action::SettingsRefused&) const {
    return failure("The settings are refused");
  }
  Mark operator()(const action::LookupFailed& lookup) const {
    return failure(fmt::format("{} finds no host named {}", lookup.place, lookup.host));
  }
  Mark operator()(const auto&) const {
    return step(recorded.substr(0, recorded.find(deed_bytes_mark)));
  }
};

// "3 days", in the largest unit that leaves no rest.
std::string shown_jump(int64_t ms) {
  for (const auto& [length, unit] :
       {std::pair{86'400'000, "day"}, std::pair{3'600'000, "hour"}, std::pair{1000, "second"}}) {
    if (ms % length == 0) {
      return counted(static_cast<size_t>(ms / length), unit);
    }
  }
  return fmt::format("{} ms", ms);
}

void add_clock_marks(const Model& piece, std::vector<Mark>& marks) {
  for (const Exchange& exchange : piece.exchanges) {
    if (exchange.fault.is(FaultAction::MoveClock)) {
      const int64_t ms = exchange.fault.plan().by_ms;
      marks.push_back({.time_us = exchange.time_us,
                       .text = fmt::format("The broker's clock jumps {} {}",
                                           shown_jump(std::abs(ms)), ms < 0 ? "back" : "ahead")});
    }
  }
}

void add_deed_marks(const Model& piece, std::vector<Mark>& marks) {
  std::map<std::string, std::vector<TableSnapshot::Row>> tables;
  Mark handed_in{.text = "Handed in"};
  std::set<std::string_view> attempts;  // a client retries each of them
  for (const Deed& deed : piece.deeds) {
    const Action done = parse_action(deed.text);
    const bool is_attempt = is_one_of<action::LookupFailed, action::Dialled>(done);
    if (is_attempt && !attempts.insert(deed.text).second) {
      continue;
    }
    if (is_one_of<action::Setting, action::Answer>(done)) {
      handed_in.time_us = handed_in.list.empty() ? deed.time_us : handed_in.time_us;
      handed_in.list.push_back(deed.text.substr(deed.text.find(' ') + 1));
    } else if (const auto table = table_snapshot_in(deed)) {
      const auto before = std::exchange(tables[table->name], table->rows);
      if (before != table->rows) {
        marks.push_back(
            {.time_us = deed.time_us,
             .text =
                 fmt::format("Table {} has {}", table->name, counted(table->rows.size(), "row")),
             .more = before.size() == table->rows.size() ? "values changed"
                                                         : fmt::format("before: {}", before.size()),
             .is_minor = true});
      }
    } else {
      marks.push_back(std::visit(ActionMark{piece.run, deed.text}, done));
      marks.back().time_us = deed.time_us;
    }
  }
  if (!handed_in.list.empty()) {
    marks.push_back(std::move(handed_in));
  }
}

// Which of a program's clients died, and at which boundary of its cycle.
void explain_kill(Mark& mark, const Model& piece, std::span<const std::string> speakers,
                  const ProgramState& program) {
  const auto is_its = [&](const Fact& fact) {
    return fact.incarnation >= 0 && fact.program == program.program &&
           piece.incarnations[static_cast<size_t>(fact.incarnation)].ended_us == mark.time_us;
  };
  for (const Fact& fact : piece.requests) {
    if (is_its(fact) && std::ranges::count(mark.killed, speakers[fact.frame - 1]) == 0) {
      mark.killed.push_back(speakers[fact.frame - 1]);
    }
  }
  for (const Crash& crash : piece.crashes) {
    if (is_its(crash)) {
      mark.more =
          fmt::format("planned crash {} {}", crash.is_after ? "after" : "before", crash.step);
    }
  }
}

}  // namespace

// Notes the broker's states, and says which changes a reader should see.
class StateReader {
 public:
  StateReader(bool is_cluster, std::vector<Environment> acts)
      : is_cluster_(is_cluster), acts_(std::move(acts)) {}

  std::optional<Mark> operator()(const Event&, const GroupState&) { return std::nullopt; }
  std::optional<Mark> operator()(const Event&, const DuplicateBatch&) { return std::nullopt; }
  std::optional<Mark> operator()(const Event&, const UnansweredCall&) { return std::nullopt; }
  std::optional<Mark> operator()(const Event&, const kafka::evidence::Login&) {
    return std::nullopt;
  }
  std::optional<Mark> operator()(const Event&, const kafka::evidence::Denial&) {
    return std::nullopt;
  }

  // A topic that is created again has a new id, and its epochs and offsets begin anew.
  std::optional<Mark> operator()(const Event&, const kafka::evidence::PartitionLayout& layout) {
    auto& ids = topic_ids_[layout.partition];
    if (ids.insert(layout.topic_id).second && ids.size() > 1) {
      leaders_.erase(layout.partition);
      logs_.erase(layout.partition);
    }
    return std::nullopt;
  }

  std::optional<Mark> operator()(const Event& event, const Truncation& cut) {
    if (cut.to > cut.from) {
      return Mark{
          .time_us = event.time_us,
          .text = fmt::format("Node {} restarts its log of {} at {}", event.node,
                              marked_place(cut.partition), cut.to),
          .more = fmt::format("the leader's log starts there; this one ended at {}", cut.from),
          .icon = "cut",
          .is_bad = true};
    }
    return Mark{.time_us = event.time_us,
                .text = fmt::format("Node {} truncates {} {}", event.node,
                                    marked_place(cut.partition), shown_offsets(cut.to, cut.from)),
                .more = cut.leader_epoch < 0
                            ? fmt::format("the leader's log ends at {}", cut.leader_end)
                            : fmt::format("the leader's epoch {} ends at {}", cut.leader_epoch,
                                          cut.leader_end),
                .icon = "cut",
                .is_bad = true};
  }

  std::optional<Mark> operator()(const Event& event, const QuorumState& quorum) {
    if (!is_cluster_ || quorum.leader < 0 || quorum.epoch <= quorum_.epoch) {
      return std::nullopt;
    }
    quorum_ = quorum;
    return Mark{.time_us = event.time_us,
                .text = fmt::format("Node {} leads the quorum", quorum.leader),
                .more = fmt::format("epoch {}", quorum.epoch),
                .icon = "lead"};
  }

  // Each replica reports the same deletion; the first one tells it.
  std::optional<Mark> operator()(const Event& event, const LogState& log) {
    LogState& known = logs_.try_emplace(log.partition, log).first->second;
    Mark mark{.time_us = event.time_us};
    if (log.log_start_offset > known.log_start_offset) {
      mark.text = fmt::format("The broker deletes {} {}", marked_place(log.partition),
                              shown_offsets(known.log_start_offset, log.log_start_offset));
      mark.more = fmt::format("the log starts at {}", log.log_start_offset);
    } else if (log.compacted_to > known.compacted_to) {
      mark.text = fmt::format("The broker compacts {}", marked_place(log.partition));
      mark.more = fmt::format("offsets below {}", log.compacted_to);
    } else {
      return std::nullopt;
    }
    known.log_start_offset = std::max(known.log_start_offset, log.log_start_offset);
    known.compacted_to = std::max(known.compacted_to, log.compacted_to);
    return mark;
  }

  // The first start and an ordinary end go without saying.
  std::optional<Mark> operator()(const Event& event, const ProgramState& program) {
    using Is = ProgramState::Is;
    const bool is_first = started_.empty();
    const bool is_again = !started_.insert(program.program).second;
    const bool is_ordinary = (program.is == Is::Started && is_first) || program.is == Is::Stopped ||
                             (program.is == Is::Ended && program.status == 0);
    if (is_ordinary) {
      return std::nullopt;
    }
    const std::string what = program.is == Is::Started     ? (is_again ? "restarts" : "starts")
                             : program.is == Is::Resumed   ? "continues"
                             : program.is == Is::Suspended ? "is suspended"
                             : program.is == Is::Killed
                                 ? "is killed"
                                 : fmt::format("ends with status {}", program.status);
    return Mark{.time_us = event.time_us,
                .text = fmt::format("{} {}", name_of_act(acts_, program.program), what),
                .icon = program.is == Is::Killed ? "dead" : "start",
                .is_bad = program.is == Is::Killed || program.is == Is::Ended,
                .is_planned = program.is == Is::Killed};
  }

  std::optional<Mark> operator()(const Event& event, LeaderState leader) {
    std::ranges::sort(leader.isr);
    const auto [known, is_new] = leaders_.try_emplace(leader.partition);
    const LeaderState before = known->second;
    if (!is_new && leader.leader_epoch < before.leader_epoch) {
      return std::nullopt;  // told by a node that was behind
    }
    known->second = leader;
    const std::string isr = marked_nodes(leader.isr);
    Mark mark{.time_us = event.time_us, .icon = "lead", .is_bad = leader.leader < 0};
    if (!is_cluster_ || leader == before) {
      return std::nullopt;
    }
    if (!is_new && leader.leader_epoch == before.leader_epoch && leader.isr == before.isr) {
      return std::nullopt;  // only the eligible ones changed
    }
    if (!is_new && leader.leader_epoch == before.leader_epoch) {
      mark.text = fmt::format("In-sync replicas of {}: {}", marked_place(leader.partition), isr);
      mark.more = before.isr.empty() ? "" : "before: " + marked_nodes(before.isr);
      mark.icon = "sync";
      mark.is_minor = true;
      return mark;
    }
    mark.text = leader.leader < 0 ? fmt::format("{} has no leader", marked_place(leader.partition))
                                  : fmt::format("Node {} leads {}", leader.leader,
                                                marked_place(leader.partition));
    mark.more = fmt::format("epoch {} · in sync: {}", leader.leader_epoch, isr);
    if (!leader.eligible.empty()) {
      mark.more += " · eligible: " + marked_nodes(leader.eligible);
    }
    return mark;
  }

  // A live recording does not say whether it is of a cluster.
  void note_node(int node) {
    nodes_.insert(node);
    is_cluster_ = is_cluster_ || nodes_.size() > 1;
  }

  const std::map<kafka::TopicPartition, LeaderState>& leaders() const { return leaders_; }
  const QuorumState& quorum() const { return quorum_; }

 private:
  bool is_cluster_;
  std::vector<Environment> acts_;
  std::set<int> nodes_;
  std::set<int32_t> started_;  // programs
  QuorumState quorum_;         // with the highest epoch
  std::map<kafka::TopicPartition, LeaderState> leaders_;
  std::map<kafka::TopicPartition, LogState> logs_;
  std::map<kafka::TopicPartition, std::set<kafka::Uuid>> topic_ids_;
};

namespace {

bool is_internal(const kafka::evidence::State& state) {
  return std::visit(
      [](const auto& one) {
        if constexpr (requires { one.partition; }) {
          return one.partition.topic.starts_with("__");
        } else {
          return false;
        }
      },
      state);
}

}  // namespace

struct MarkReader::Known {
  StateReader states;
  GroupMarks groups;
  AccessMarks access;
};

MarkReader::MarkReader(bool is_cluster, std::vector<Environment> acts)
    : known_(std::make_unique<Known>(Known{.states = StateReader(is_cluster, std::move(acts))})) {}
MarkReader::~MarkReader() = default;

std::vector<Mark> MarkReader::take(const Model& piece, std::span<const std::string> speakers) {
  std::vector<Mark> marks;
  for (const Fact& request : piece.requests) {
    known_->states.note_node(request.node);
  }
  add_deed_marks(piece, marks);
  add_clock_marks(piece, marks);
  known_->groups.take(piece, speakers, marks);
  known_->access.take(piece, speakers, marks);
  for (const Event& event : piece.events) {
    if (is_internal(event.state)) {
      continue;
    }
    auto mark =
        std::visit([&](const auto& state) { return known_->states(event, state); }, event.state);
    const auto* program = std::get_if<ProgramState>(&event.state);
    if (mark && program != nullptr && program->is == ProgramState::Is::Killed &&
        !piece.run.is_program_the_broker()) {  // a broker's clients outlive it
      explain_kill(*mark, piece, speakers, *program);
    }
    if (mark) {
      marks.push_back(std::move(*mark));
    }
  }
  std::ranges::stable_sort(marks, {}, &Mark::time_us);
  return marks;
}

std::vector<std::string> MarkReader::leaders() const {
  std::vector<std::string> lines;
  if (const QuorumState& quorum = known_->states.quorum(); quorum.leader >= 0) {
    lines.push_back(fmt::format("quorum: node {} leads, epoch {}", quorum.leader, quorum.epoch));
  }
  for (const auto& [partition, state] : known_->states.leaders()) {
    lines.push_back(
        fmt::format("{}: {}, epoch {}, in sync: {}", marked_place(partition),
                    state.leader < 0 ? "no leader" : fmt::format("node {} leads", state.leader),
                    state.leader_epoch, marked_nodes(state.isr)));
  }
  return lines;
}

}  // namespace kraftlab
