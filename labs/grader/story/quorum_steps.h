// QuorumSteps: tells what happens in the metadata quorum, and why. The terminal prints the steps,
// and the page draws the state after each of them (quorum_timeline.h). Pure.
//
// A node without a majority repeats its requests, and a healed network delivers many at once. Such a
// step is told once, until something is done to a node or the node takes part again.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "broker/evidence/format.h"
#include "labs/grader/story/quorum_state.h"
#include "labs/grader/story/rows.h"

namespace kraftlab {

struct QuorumStep {
  // action, start, ask, grant, refuse, outdated, candidate, lead, follow, resign, epoch, append,
  // commit or truncate
  std::string kind;
  Phrase what;         // "Node 3 votes for node 2 in epoch 2"
  Phrase why = {};     // whole sentences
  int node = -1;       // that acts
  int candidate = -1;  // that has asked it for a vote
  int64_t time_us = 0;

  bool is_bad() const { return kind == "resign" || kind == "truncate"; }
  // A story (story_builder.h) has the elections and the truncations. It tells of leaders itself.
  bool is_in_stories() const;
  Mark mark() const;
};

// Whether a node recorded this entry about the quorum.
bool is_of_quorum(const kafka::evidence::Entry& entry);
// Those entries and the deeds, in the order of time.
std::vector<kafka::evidence::Entry> quorum_entries(std::span<const kafka::evidence::Entry> entries);

class QuorumSteps {
 public:
  std::optional<QuorumStep> take(const kafka::evidence::Entry& entry);
  const QuorumReplay& state() const { return state_; }
  // "node 2: follower in epoch 5, voted for node 1, log end 61"
  std::vector<std::string> lines() const;

 private:
  void forget_requests_of(int node);
  std::optional<QuorumStep> step_of(int node, int64_t time_us,
                                    const kafka::evidence::QuorumEvent& event);

  QuorumReplay state_;
  std::set<std::pair<int, std::string>> told_;  // by the node that asks
};

}  // namespace kraftlab
