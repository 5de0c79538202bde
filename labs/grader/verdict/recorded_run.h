// The verdict on an evidence file, which any version of a lab may have recorded.
//
// A rule relies on the data that its own version of the lab makes. So a file is judged only if it
// has exactly that data. Any other file is inconclusive, and tells the verdict that it once got.
#pragma once

#include <filesystem>
#include <string>

#include "labs/grader/model/history.h"
#include "labs/grader/verdict/verdict.h"

namespace kraftlab {

enum class Origin {
  // The run has this version's data. This also covers a run without an end or of an unknown lab,
  // which judge() reports.
  SameTask,
  EarlierVersion,
  LaterVersion,
  // The run claims this version of the lab, but its data is not what its seed generates.
  OtherData,
};

Origin origin_of(const History& history);

// Judges a stored run. `file` is where `history` was read from, because earlier versions kept their
// verdicts beside it.
Verdict judge_recorded(const History& history, const std::filesystem::path& file,
                       std::string run_id);

// Returns a sentence if today's rules give the run another outcome than it once got, and otherwise
// an empty message.
Message correction_of(const Verdict& verdict);

// Writes the outcome into the last entry of a run's evidence file, where the file's seal covers it.
Result<> record_outcome(const std::filesystem::path& file, RunEnd end, Outcome outcome);

}  // namespace kraftlab
