// StoryBuilder: tells a recording once, as rows. The terminal (story.h), the page of a run
// (run_document.h) and the live page (live_story.h) all draw these rows.
//
//   model ──▶ participants.h ──▶ calls.h ──▶ what faults did to each call ──┬──▶ row_merger.h ──▶ rows
//     └─────▶ marks.h ──────────────────────────────────────────────────┘
//
// Every frame is in at least one row. A request that got an error, set off a fault or is named by a
// finding is never routine, unless it is the quorum's own and quorum_steps.h tells its outcome.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "labs/grader/model/model.h"
#include "labs/grader/story/calls.h"
#include "labs/grader/story/marks.h"
#include "labs/grader/story/participants.h"
#include "labs/grader/story/quorum_steps.h"
#include "labs/grader/story/row_merger.h"
#include "labs/grader/verdict/verdict.h"

namespace kraftlab {

// For each frame, the ids of the rules whose findings cite it.
using RulesByFrame = std::map<uint64_t, std::vector<std::string>>;

class StoryBuilder {
 public:
  explicit StoryBuilder(const RunData& run) : marks_(!run.nodes.empty(), run.acts) {}

  // Call this for each entry of a piece before tell(), because a model has neither the times of
  // disconnections nor the quorum's events.
  void note(const kafka::evidence::Entry& entry);

  // Calls `told` for each call and mark of the recording's next piece, in the order of time.
  // `frames` are the numbers of the piece's exchanges in the whole recording, or empty if the piece
  // is the whole recording.
  void tell(const Model& piece, std::span<const uint64_t> frames, const RulesByFrame& rules,
            const std::function<void(Moment)>& told);

 private:
  std::vector<Mark> take_quorum_marks();
  bool is_told_by_quorum(const Exchange& exchange, const Call& call) const;

  MessageJson messages_;
  Participants participants_;
  BatchAttempts attempts_;
  MarkReader marks_;
  QuorumSteps quorum_;
  std::vector<kafka::evidence::Entry> noted_;  // The entries that `quorum_` has not taken yet.
};

struct Story {
  // The clients' names, in the order in which letters are assigned to them.
  std::vector<std::string> clients;
  std::vector<StoryRow> rows;
};

// Returns the story of a whole recording. `entries` are needed only if the recording is not of a
// lab, or has several voters.
Story story_of(const Model& model, std::span<const Finding> findings,
               std::span<const kafka::evidence::Entry> entries = {});

// Simplifies a story to topic creations, writes, reads and what went wrong. The other requests
// become routine, which hides them.
void make_plain(Story& story);

}  // namespace kraftlab
