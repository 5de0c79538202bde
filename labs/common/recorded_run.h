// The verdict on an evidence file, which any version of a lab may have recorded.
//
// A rule relies on the data that its own version of the lab makes. So a file is judged only if it has
// exactly that data. Any other file is inconclusive.
#pragma once

#include <filesystem>
#include <string>

#include "labs/common/history.h"
#include "labs/common/verdict.h"

namespace kraftlab {

enum class Origin {
  SameTask,        // also a run without an end or of an unknown lab, which judge() reports
  EarlierVersion,  // it has other data than the seed gives, and is from before the seals
  OtherData,       // it has other data, and a seal
};

Origin origin_of(const History& history);

// `file` is where `history` was read from: the progress beside it may say that the run passed.
Verdict judge_recorded(const History& history, const std::filesystem::path& file,
                       std::string run_id);

}  // namespace kraftlab
