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
  // One of: action, start, ask, grant, refuse, outdated, candidate, lead, follow, resign, epoch,
  // append, commit and truncate.
  std::string kind;
  Phrase what;         // "Node 3 votes for node 2 in epoch 2"
  Phrase why = {};     // The explanation, in whole sentences.
  int node = -1;       // The node that takes the step.
  int candidate = -1;  // For a reply to a vote request, the node that asked.
  int64_t time_us = 0;

  bool is_bad() const { return kind == "resign" || kind == "truncate"; }
  // Returns whether a run's story (story_builder.h) shows this step. It shows elections and
  // truncations, and has marks of its own for new leaders.
  bool is_in_stories() const;
  Mark mark() const;
};

// Returns whether the entry is a node's event about the quorum.
bool is_of_quorum(const kafka::evidence::Entry& entry);
// Returns the quorum's events and the recorded actions (deeds), in the order of time.
std::vector<kafka::evidence::Entry> quorum_entries(std::span<const kafka::evidence::Entry> entries);

class QuorumSteps {
 public:
  std::optional<QuorumStep> take(const kafka::evidence::Entry& entry);
  const QuorumReplay& state() const { return state_; }
  // Returns one line for each node, such as "node 2: follower in epoch 5, voted for 1, log end 61,
  // ...".
  std::vector<std::string> lines() const;

 private:
  void forget_requests_of(int node);
  std::optional<QuorumStep> step_of(int node, int64_t time_us,
                                    const kafka::evidence::QuorumEvent& event);

  QuorumReplay state_;
  // The requests and votes that have been shown, as the asking node and the step's text.
  std::set<std::pair<int, std::string>> told_;
};

}  // namespace kraftlab
