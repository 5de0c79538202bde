#include "labs/grader/story/quorum_steps.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

namespace kraftlab {
namespace {

using kafka::evidence::RaftRole;
using kafka::evidence::RaftVote;
using MaybeStep = std::optional<QuorumStep>;

// Returns a phrase such as "node 2" or "nodes 1, 2 and 3".
Phrase named_voters(const std::vector<int32_t>& nodes) {
  if (nodes.size() < 2) {
    return phrase("node {}", fmt::format("{}", fmt::join(nodes, "")));
  }
  return phrase("nodes {} and {}",
                fmt::format("{}", fmt::join(nodes.begin(), nodes.end() - 1, ", ")), nodes.back());
}

Phrase majority_words(const QuorumReplay& state) {
  return phrase("A majority is {} of {}.", state.majority(), state.voters().size());
}

QuorumStep step_of_action(const Action& done) {
  if (const auto* kill = std::get_if<action::KillNode>(&done)) {
    return {"action", phrase("Node {} is killed", kill->node),
            phrase("Its log and its vote stay on its disk."), kill->node};
  }
  if (const auto* stop = std::get_if<action::StopNode>(&done)) {
    return {"action", phrase("Node {} has shut down", stop->node), {}, stop->node};
  }
  if (const auto* pause = std::get_if<action::PauseNode>(&done)) {
    return {"action", phrase("Node {} is paused", pause->node),
            phrase("Its connections stay open, but it does not respond."), pause->node};
  }
  if (const auto* cut = std::get_if<action::CutNode>(&done)) {
    return {"action", phrase("Node {} is cut off from the other nodes", cut->node),
            phrase("No node knows that yet."), cut->node};
  }
  if (const auto* link = std::get_if<action::CutLink>(&done)) {
    const Phrase what = phrase("Node {} is cut off from node {}", link->node, link->other);
    return {"action", what, {}, link->node};
  }
  const Phrase delivery = phrase("The requests that were held up arrive now.");
  if (const auto* heal = std::get_if<action::HealNode>(&done)) {
    return {"action", phrase("Node {} is back", heal->node), delivery, heal->node};
  }
  return {"action", phrase("The network is restored"), delivery};
}

Phrase why_prospective(const QuorumReplay& state, const RaftRole& before, const RaftRole& now) {
  if (before.is != "follower") {
    return before.is == "candidate" ? phrase("It did not win the election.")
                                    : phrase("It knows no leader.");
  }
  if (now.cause != "leader-gone") {
    return phrase("Node {} has not responded within the fetch timeout.", now.leader);
  }
  const auto leader = state.members().find(now.leader);
  return leader != state.members().end() && leader->second.role.is == "resigned"
             ? phrase("Node {} has resigned.", now.leader)
             : phrase("Its connection to node {} has closed.", now.leader);
}

Phrase why_resigned(int node, const RaftRole& now) {
  if (now.cause == "stopping") {
    return phrase("It is shutting down.");
  }
  return std::ranges::count(now.voters, node) > 0
             ? phrase("No majority has fetched its log for 1.5 fetch timeouts (3 s by default).")
             : phrase("It is no longer a voter.");
}

// Explains why a node that is not a candidate has moved to a new epoch.
Phrase why_new_epoch(const RaftRole& before, const RaftRole& now) {
  if (before.is == "resigned" && now.leader < 0 && now.vote < 0 && now.epoch == before.epoch + 1) {
    return phrase("A leader that has resigned cannot lead its epoch again, so it leaves epoch {}.",
                  before.epoch);
  }
  return phrase("Another node's message had a higher epoch, so it leaves epoch {}.", before.epoch);
}

MaybeStep step_of_role(const QuorumReplay& state, int node, const RaftRole& before,
                       const RaftRole& now) {
  const auto step = [&](const char* kind, Phrase what, Phrase why) {
    return QuorumStep{kind, std::move(what), std::move(why), node};
  };
  const bool is_alone = now.voters.size() == 1;
  if (now.cause == "start") {
    return step("start", phrase("Node {} starts in epoch {}", node, now.epoch),
                phrase("It knows no leader yet."));
  }
  if (before.is.empty() || (now.is == before.is && now.epoch == before.epoch)) {
    return std::nullopt;
  }
  const bool has_new_epoch = now.epoch > before.epoch;
  if (now.is == "prospective" && !is_alone) {
    return step("ask", phrase("Node {} asks for pre-votes in epoch {}", node, now.epoch),
                (has_new_epoch ? why_new_epoch(before, now) : why_prospective(state, before, now)) +
                    phrase("A pre-vote changes no epoch."));
  }
  if (now.is == "candidate" && !is_alone) {
    return step("candidate", phrase("Node {} becomes a candidate in epoch {}", node, now.epoch),
                phrase("It has the pre-votes of {}, so it raises its epoch and votes for itself.",
                       named_voters(before.granted)));
  }
  if (now.is == "leader") {
    return step("lead", phrase("Node {} becomes the leader of epoch {}", node, now.epoch),
                is_alone ? phrase("It is the only voter, so it raises its epoch and elects itself.")
                         : phrase("It has the votes of {}.", named_voters(now.granted)) +
                               majority_words(state));
  }
  if (now.is == "resigned") {
    return step("resign", phrase("Node {} resigns as the leader", node), why_resigned(node, now));
  }
  const bool was_asking = before.is == "prospective" && !has_new_epoch;
  if (now.is == "follower" && !(was_asking && now.leader == before.leader)) {
    const Phrase why =
        was_asking
            ? phrase("Another voter names that node as the leader, so it stops asking for now.")
            : phrase("It has learned who leads, and fetches that node's log.");
    return step("follow",
                phrase("Node {} follows node {} in epoch {}", node, now.leader, now.epoch),
                has_new_epoch ? why_new_epoch(before, now) + why : why);
  }
  if (has_new_epoch && now.is == "unattached") {
    return step("epoch", phrase("Node {} moves to epoch {}", node, now.epoch),
                why_new_epoch(before, now));
  }
  return std::nullopt;
}

Phrase why_refused(const RaftVote& vote, int node, const RaftRole& own) {
  if (vote.refusal == "log-behind" && vote.candidate_epoch != vote.own_epoch) {
    return phrase("Node {}'s log is behind: it ends in epoch {}, and node {}'s in epoch {}.",
                  vote.candidate, vote.candidate_epoch, node, vote.own_epoch);
  }
  if (vote.refusal == "log-behind") {
    return phrase("Node {}'s log is behind: it ends at offset {}, and node {}'s at {}.",
                  vote.candidate, vote.candidate_end - 1, node, vote.own_end - 1);
  }
  if (vote.refusal == "voted") {
    return phrase("It has already voted for node {} in this epoch.", own.vote);
  }
  if (vote.refusal == "has-leader") {
    return own.leader == node ? phrase("It is the leader itself.")
                              : phrase("It still follows node {}.", own.leader);
  }
  return phrase("The request is invalid, or is meant for another voter.");
}

// Whether a node leads the epoch that the candidate wanted, or a later one.
bool is_election_over(const QuorumReplay& state, const RaftVote& vote) {
  return std::ranges::any_of(state.members(), [&](const auto& member) {
    const RaftRole& role = member.second.role;
    return role.is == "leader" &&
           (vote.pre_vote ? role.epoch > vote.epoch : role.epoch >= vote.epoch);
  });
}

QuorumStep step_of_vote(const QuorumReplay& state, int node, const RaftVote& vote) {
  const RaftRole& own = state.members().at(node).role;
  const int asker = vote.candidate;
  const auto step = [&](const char* kind, Phrase what, Phrase why) {
    return QuorumStep{kind, std::move(what), std::move(why), node, asker};
  };
  if (vote.refusal == "old-epoch" || (!vote.refusal.empty() && is_election_over(state, vote))) {
    return step("outdated", phrase("Node {} rejects outdated requests for its vote", node),
                phrase("They arrive after their election or their epoch has ended."));
  }
  if (!vote.refusal.empty()) {
    return step(
        "refuse",
        vote.pre_vote
            ? phrase("Node {} refuses node {} a pre-vote in epoch {}", node, asker, vote.epoch)
            : phrase("Node {} refuses node {} a vote in epoch {}", node, asker, vote.epoch),
        why_refused(vote, node, own));
  }
  if (vote.pre_vote) {
    return step("grant",
                phrase("Node {} grants node {} a pre-vote in epoch {}", node, asker, vote.epoch),
                phrase("It hears from no leader, and node {}'s log is not behind its own.", asker));
  }
  return step("grant", phrase("Node {} votes for node {} in epoch {}", node, asker, vote.epoch),
              phrase("It has no other vote in this epoch, and node {}'s log is not behind its own.",
                     asker));
}

// Returns the step for the newest Decision record that the leader's high watermark has passed since
// it was `before`.
MaybeStep step_of_commit(const QuorumReplay& state, int node, int64_t before) {
  const std::vector<MetadataSpan>& log = state.members().at(node).log;
  const auto span = std::find_if(log.rbegin(), log.rend(), [&](const MetadataSpan& one) {
    return one.weight == MetadataSpan::Weight::Decision && one.to > before &&
           one.to <= state.high_watermark();
  });
  if (span == log.rend()) {
    return std::nullopt;
  }
  std::vector<int32_t> holders = state.voters();
  std::erase_if(holders, [&](int32_t voter) {
    const auto member = state.members().find(voter);
    return member == state.members().end() || !member->second.has(*span);
  });
  return QuorumStep{"commit", phrase("\"{}\" is committed", span->words),
                    holders.size() < state.majority()
                        ? phrase("A majority of the voters has this record.")
                        : phrase("It is on {}.", named_voters(holders)) + majority_words(state),
                    node};
}

QuorumStep step_of_truncation(int node, const QuorumMember& member, int64_t end_before) {
  const auto decision =
      std::ranges::find(member.removed, MetadataSpan::Weight::Decision, &MetadataSpan::weight);
  const std::string offsets = shown_offsets(member.log_end, end_before);
  const bool is_named = decision != member.removed.end();
  return {"truncate",
          is_named ? phrase("Node {} removes \"{}\" from its log", node, decision->words)
                   : phrase("Node {} removes records from its log", node),
          end_before - member.log_end > 1
              ? phrase("No majority had its offsets {}, so they were never committed. The leader, "
                       "node {}, lacks them.",
                       offsets, member.role.leader)
              : phrase("No majority had its offset {}, so it was never committed. The leader, "
                       "node {}, lacks it.",
                       offsets, member.role.leader),
          node};
}

}  // namespace

bool QuorumStep::is_in_stories() const {
  return is_bad() || kind == "ask" || kind == "candidate" || kind == "epoch" || candidate >= 0;
}

Mark QuorumStep::mark() const {
  return {.time_us = time_us,
          .text = what.text,
          .more = why.text,
          .icon = kind == "truncate" ? "cut" : "vote",
          .is_bad = is_bad(),
          .is_minor = !is_bad()};
}

bool is_of_quorum(const kafka::evidence::Entry& entry) {
  return entry.type == kafka::evidence::Type::Event && kafka::evidence::is_quorum_event(entry.text);
}

std::vector<kafka::evidence::Entry> quorum_entries(
    std::span<const kafka::evidence::Entry> entries) {
  std::multimap<int64_t, const kafka::evidence::Entry*> by_time;
  for (const kafka::evidence::Entry& entry : entries) {
    if (entry.type == kafka::evidence::Type::Deed || is_of_quorum(entry)) {
      by_time.emplace_hint(by_time.end(), entry.time_us, &entry);
    }
  }
  std::vector<kafka::evidence::Entry> sorted;
  sorted.reserve(by_time.size());
  for (const auto& [time_us, entry] : by_time) {
    sorted.push_back(*entry);
  }
  return sorted;
}

std::optional<QuorumStep> QuorumSteps::take(const kafka::evidence::Entry& entry) {
  MaybeStep step;
  if (entry.type == kafka::evidence::Type::Deed) {
    const Action done = parse_action(kafka::evidence::todays_words(entry.text));
    if (!state_.members().empty() && state_.apply(entry.time_us, done)) {
      told_.clear();
      step = step_of_action(done);
    }
  } else if (const auto event = kafka::evidence::decode_quorum_event(entry.text)) {
    step = step_of(kafka::evidence::node_of(entry.connection), entry.time_us, *event);
  }
  if (!step) {
    return step;
  }
  step->time_us = entry.time_us;
  if (step->kind == "start") {
    told_.clear();
  } else if (step->kind == "follow") {
    forget_requests_of(step->node);
  }
  const bool is_repeated = step->kind == "ask" || step->candidate >= 0;
  const int asker = step->kind == "ask"        ? step->node
                    : step->kind == "outdated" ? -1
                                               : step->candidate;
  return !is_repeated || told_.emplace(asker, step->what.text).second ? step : std::nullopt;
}

void QuorumSteps::forget_requests_of(int node) {
  std::erase_if(told_, [&](const auto& told) { return told.first == node; });
}

std::optional<QuorumStep> QuorumSteps::step_of(int node, int64_t time_us,
                                               const kafka::evidence::QuorumEvent& event) {
  const auto known = state_.members().find(node);
  const bool is_known = known != state_.members().end();
  const RaftRole role_before = is_known ? known->second.role : RaftRole{};
  const int64_t committed_before = state_.high_watermark();
  state_.apply(node, time_us, event);
  const QuorumMember& member = state_.members().at(node);
  if (const auto* role = std::get_if<RaftRole>(&event)) {
    return step_of_role(state_, node, role_before, *role);
  }
  if (const auto* vote = std::get_if<RaftVote>(&event)) {
    return step_of_vote(state_, node, *vote);
  }
  if (const auto* truncate = std::get_if<kafka::evidence::RaftTruncate>(&event)) {
    return step_of_truncation(node, member, truncate->from);
  }
  if (std::holds_alternative<kafka::evidence::RaftCommit>(event)) {
    forget_requests_of(node);
    return member.role.is == "leader" && committed_before >= 0
               ? step_of_commit(state_, node, committed_before)
               : std::nullopt;
  }
  const auto* append = std::get_if<kafka::evidence::RaftAppend>(&event);
  if (append == nullptr || append->held || member.role.is != "leader") {
    return std::nullopt;
  }
  const MetadataSpan span = MetadataSpan::of(*append);
  if (span.weight != MetadataSpan::Weight::Decision) {
    return std::nullopt;
  }
  return QuorumStep{
      "append", phrase("Node {} appends \"{}\" at offset {}", node, span.words, span.from),
      state_.voters().size() > 1
          ? phrase("The record is committed only when {} of the {} voters have it.",
                   state_.majority(), state_.voters().size())
          : phrase("The record is committed as soon as it is on the only voter's disk."),
      node};
}

std::vector<std::string> QuorumSteps::lines() const {
  std::vector<std::string> all;
  for (const auto& [node, member] : state_.members()) {
    const RaftRole& role = member.role;
    const bool is_voter = std::ranges::count(state_.voters(), node) > 0;
    all.push_back(fmt::format(
        "node {}: {}{} in epoch {}{}, log end {}, high watermark {}", node,
        member.condition == "dead" ? "was " : "", is_voter ? role.is : "observer", role.epoch,
        role.vote < 0 ? "" : fmt::format(", voted for {}", role.vote), member.log_end,
        member.high_watermark < 0 ? "unknown" : std::to_string(member.high_watermark)));
  }
  return all;
}

}  // namespace kraftlab
