#include "labs/grader/story/marks.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <sstream>
#include <utility>
#include <variant>

#include "labs/grader/verdict/check.h"
#include "protocol/api/68_consumer_group_heartbeat.h"

namespace kraftlab {
namespace {

using kafka::evidence::DuplicateBatch;
using kafka::evidence::GroupMember;
using kafka::evidence::GroupState;
using kafka::evidence::LeaderState;
using kafka::evidence::LogState;
using kafka::evidence::PartitionsByTopic;
using kafka::evidence::QuorumState;
using kafka::evidence::Truncation;
using kafka::evidence::UnansweredCall;

std::string shown_place(const kafka::TopicPartition& partition) {
  return fmt::format("{}[{}]", partition.topic, partition.partition);
}

std::string shown_offsets(int64_t first, int64_t next) {
  return next - first > 1 ? fmt::format("{}–{}", first, next - 1) : fmt::format("{}", first);
}

Mark mark_of(const Deed& deed) {
  std::istringstream text(deed.text);
  std::vector<std::string> words{std::istream_iterator<std::string>(text), {}};
  words.resize(std::max<size_t>(words.size(), 3));
  const auto& [order, node, other] = std::tie(words[0], words[1], words[2]);
  Mark mark{.time_us = deed.time_us, .is_bad = true};
  if (order == "kill") {
    mark.text = fmt::format("Node {} is killed", node);
  } else if (order == "pause") {
    mark.text = fmt::format("Node {} is paused", node);
  } else if (order == "cut" && other.empty()) {
    mark.text = fmt::format("Node {} is cut off from the network", node);
  } else if (order == "cut") {
    mark.text = fmt::format("The network is cut between node {} and node {}", node, other);
  } else {
    mark.is_bad = false;
    mark.text = order == "restart" ? fmt::format("Node {} restarts", node)
                : order == "heal"  ? (node.empty() ? "The network is restored"
                                                   : fmt::format("Node {} is back", node))
                                   : deed.text;
  }
  return mark;
}

// Clients make their member id of a name and a UUID.
std::string shown_member(const std::string& id) {
  constexpr size_t uuid_length = 36;
  return id.size() > uuid_length + 1 && id[id.size() - uuid_length - 1] == '-'
             ? id.substr(0, id.size() - uuid_length - 1)
             : id;
}

std::string shown_cause(const std::string& what, const std::string& who) {
  return what == "asked"          ? "the lab asked for it"
         : what == "topics"       ? "its topics changed"
         : what == "downgraded"   ? "its last member of the consumer protocol left"
         : what == "expired"      ? who + " timed out"
         : what == "resubscribed" ? who + " changed its subscription"
                                  : who + " " + what;
}

// "orders[0,1], payments[0]": what is in `now` and not in `before`.
std::string shown_gain(const PartitionsByTopic& before, const PartitionsByTopic& now) {
  std::vector<std::string> gained;
  for (auto [topic, partitions] : now) {
    const auto known = std::ranges::find(before, topic, &PartitionsByTopic::value_type::first);
    std::erase_if(partitions, [&](int32_t partition) {
      return known != before.end() && std::ranges::count(known->second, partition) > 0;
    });
    if (!partitions.empty()) {
      gained.push_back(fmt::format("{}[{}]", topic, fmt::join(partitions, ",")));
    }
  }
  return fmt::format("{}", fmt::join(gained, ", "));
}

}  // namespace

// Notes the broker's states, and says which changes a reader should see.
class StateReader {
 public:
  StateReader(bool is_cluster, std::vector<Environment> acts)
      : is_cluster_(is_cluster), acts_(std::move(acts)) {}

  std::optional<Mark> operator()(const Event&, const LogState&) { return std::nullopt; }
  std::optional<Mark> operator()(const Event&, const DuplicateBatch&) { return std::nullopt; }
  std::optional<Mark> operator()(const Event&, const UnansweredCall&) { return std::nullopt; }
  std::optional<Mark> operator()(const Event&, const kafka::evidence::PartitionLayout&) {
    return std::nullopt;
  }

  std::optional<Mark> operator()(const Event& event, const Truncation& cut) {
    if (cut.to > cut.from) {
      return Mark{
          .time_us = event.time_us,
          .text = fmt::format("Node {} restarts its log of {} at {}", event.node,
                              shown_place(cut.partition), cut.to),
          .more = fmt::format("the leader's log starts there; this one ended at {}", cut.from),
          .is_bad = true};
    }
    return Mark{.time_us = event.time_us,
                .text = fmt::format("Node {} truncates {} {}", event.node,
                                    shown_place(cut.partition), shown_offsets(cut.to, cut.from)),
                .more = cut.leader_epoch < 0
                            ? fmt::format("the leader's log ends at {}", cut.leader_end)
                            : fmt::format("the leader's epoch {} ends at {}", cut.leader_epoch,
                                          cut.leader_end),
                .is_bad = true};
  }

  std::optional<Mark> operator()(const Event& event, const QuorumState& quorum) {
    if (!is_cluster_ || quorum.leader < 0 || quorum.epoch <= quorum_.epoch) {
      return std::nullopt;
    }
    quorum_ = quorum;
    return Mark{.time_us = event.time_us,
                .text = fmt::format("Node {} leads the quorum", quorum.leader),
                .more = fmt::format("epoch {}", quorum.epoch)};
  }

  // A live recording repeats what it said.
  std::optional<Mark> operator()(const Event& event, const GroupState& group) {
    const GroupState before = std::exchange(groups_[group.group], group);
    if (!group.exists || group.causes.empty() || group.generation == before.generation) {
      return group.is_consumer_group ? moved(event, before, group) : std::nullopt;
    }
    std::vector<std::string> causes;
    for (const auto& cause : group.causes) {
      causes.push_back(shown_cause(cause.what, name_of(cause.member)));
    }
    return Mark{.time_us = event.time_us,
                .text = fmt::format(
                    "{}: {} {}, {}", group.group, group.is_consumer_group ? "epoch" : "generation",
                    group.generation, counted(static_cast<size_t>(group.members), "member")),
                .more = fmt::format("{}", fmt::join(causes, ", "))};
  }

  // The first start and an ordinary end go without saying.
  std::optional<Mark> operator()(const Event& event, const ProgramState& program) {
    using Is = ProgramState::Is;
    const bool is_first = !std::exchange(any_program_, true);
    const bool is_ordinary = (program.is == Is::Started && is_first) || program.is == Is::Stopped ||
                             (program.is == Is::Ended && program.status == 0);
    if (is_ordinary) {
      return std::nullopt;
    }
    const std::string what = program.is == Is::Started     ? "starts"
                             : program.is == Is::Resumed   ? "continues"
                             : program.is == Is::Suspended ? "is suspended"
                             : program.is == Is::Killed
                                 ? "is killed"
                                 : fmt::format("ends with status {}", program.status);
    return Mark{.time_us = event.time_us,
                .text = fmt::format("{} {}", name_of(program.program), what),
                .more = {},
                .is_bad = program.is == Is::Killed || program.is == Is::Ended};
  }

  std::optional<Mark> operator()(const Event& event, LeaderState leader) {
    std::ranges::sort(leader.isr);
    const auto [known, is_new] = leaders_.try_emplace(leader.partition);
    const LeaderState before = known->second;
    if (!is_new && leader.leader_epoch < before.leader_epoch) {
      return std::nullopt;  // told by a node that was behind
    }
    known->second = leader;
    const std::string isr =
        leader.isr.empty() ? "none" : fmt::format("{}", fmt::join(leader.isr, ", "));
    Mark mark{.time_us = event.time_us, .is_bad = leader.leader < 0};
    if (!is_cluster_ || leader == before) {
      return std::nullopt;
    }
    if (!is_new && leader.leader_epoch == before.leader_epoch && leader.isr == before.isr) {
      return std::nullopt;  // only the eligible ones changed
    }
    if (!is_new && leader.leader_epoch == before.leader_epoch) {
      mark.text = fmt::format("In-sync replicas of {}: {}", shown_place(leader.partition), isr);
      return mark;
    }
    mark.text = leader.leader < 0
                    ? fmt::format("{} has no leader", shown_place(leader.partition))
                    : fmt::format("Node {} leads {}", leader.leader, shown_place(leader.partition));
    mark.more = fmt::format("epoch {} · in sync: {}", leader.leader_epoch, isr);
    if (!leader.eligible.empty()) {
      mark.more += fmt::format(" · eligible: {}", fmt::join(leader.eligible, ", "));
    }
    return mark;
  }

  // Members of consumer groups have random ids.
  void note_member(const std::string& member_id, const std::string& client_id) {
    if (members_.size() >= members_max) {
      members_.clear();  // they are shown by their ids until they are heard again
    }
    members_[member_id] = client_id;
  }

  const std::map<kafka::TopicPartition, LeaderState>& leaders() const { return leaders_; }
  const QuorumState& quorum() const { return quorum_; }

 private:
  std::string name_of(const std::string& member_id) const {
    const auto known = members_.find(member_id);
    return known != members_.end() ? known->second : shown_member(member_id);
  }

  // A member of a consumer group got partitions, or was told to give some up.
  std::optional<Mark> moved(const Event& event, const GroupState& before,
                            const GroupState& now) const {
    for (const GroupMember& member : now.assigned) {
      const auto known = std::ranges::find(before.assigned, member.id, &GroupMember::id);
      const GroupMember last = known != before.assigned.end() ? *known : GroupMember{};
      const std::string got = shown_gain(last.partitions, member.partitions);
      const std::string lost = shown_gain(last.revoking, member.revoking);
      if (!got.empty() || !lost.empty()) {
        return Mark{.time_us = event.time_us,
                    .text = got.empty() ? fmt::format("{} gives up {}", name_of(member.id), lost)
                                        : fmt::format("{} gets {}", name_of(member.id), got),
                    .more = fmt::format("{}, epoch {}", now.group, member.epoch)};
      }
    }
    return std::nullopt;
  }

  std::string name_of(int32_t program) const {
    const auto act = static_cast<size_t>(program - 1);
    const Environment given = act < acts_.size() ? acts_[act] : Environment{};
    const auto named = given.find("CLIENT_ID");
    return acts_.size() < 2       ? "The program"
           : named == given.end() ? fmt::format("Program {}", program)
                                  : named->second;
  }

  static constexpr size_t members_max = 10'000;

  bool is_cluster_;
  std::vector<Environment> acts_;
  bool any_program_ = false;
  QuorumState quorum_;  // with the highest epoch
  std::map<kafka::TopicPartition, LeaderState> leaders_;
  std::map<std::string, GroupState> groups_;
  std::map<std::string, std::string> members_;  // of consumer groups: their client ids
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
};

MarkReader::MarkReader(bool is_cluster, std::vector<Environment> acts)
    : known_(std::make_unique<Known>(Known{.states = StateReader(is_cluster, std::move(acts))})) {}
MarkReader::~MarkReader() = default;

std::vector<Mark> MarkReader::take(const kafka::evidence::History& piece) {
  std::vector<Mark> marks;
  for_each<kafka::ConsumerGroupHeartbeatRequest, kafka::ConsumerGroupHeartbeatResponse>(
      piece, [&](const Exchange& exchange, const auto& request, const auto* response) {
        const std::string& given = response != nullptr ? response->member_id.value_or("") : "";
        known_->states.note_member(given.empty() ? request.member_id : given,
                                   exchange.header.client_id.value_or(""));
      });
  for (const Deed& deed : piece.deeds) {
    if (!deed.text.starts_with("setting ") && !deed.text.starts_with("answer ")) {
      marks.push_back(mark_of(deed));
    }
  }
  for (const Event& event : piece.events) {
    if (is_internal(event.state)) {
      continue;
    }
    auto mark =
        std::visit([&](const auto& state) { return known_->states(event, state); }, event.state);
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
        fmt::format("{}: {}, epoch {}, in sync: {}", shown_place(partition),
                    state.leader < 0 ? "no leader" : fmt::format("node {} leads", state.leader),
                    state.leader_epoch, fmt::join(state.isr, ", ")));
  }
  return lines;
}

std::vector<Mark> marks_of(const History& history) {
  return MarkReader(!history.run.nodes.empty(), history.run.acts).take(history);
}

}  // namespace kraftlab
