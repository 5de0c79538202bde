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
  SameTask,  // also a run without an end or of an unknown lab, which judge() reports
  EarlierVersion,
  LaterVersion,
  OtherData,  // it is of this version of the lab, but its seed gives other data
};

Origin origin_of(const History& history);

// `file` is where `history` was read from: earlier versions kept their verdicts beside it.
Verdict judge_recorded(const History& history, const std::filesystem::path& file,
                       std::string run_id);

// A sentence if the rules give the run another outcome than it once got; else empty.
Message correction_of(const Verdict& verdict);

// Writes the outcome into the end of a run's evidence file, under its seal.
Result<> record_outcome(const std::filesystem::path& file, RunEnd end, Outcome outcome);

}  // namespace kraftlab
