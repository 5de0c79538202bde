// The verdict on an evidence file, which any version of a lab may have recorded.
//
// A lab has one set of rules, and they rely on the data that its current version makes. So only a
// run of that version is judged again. Any other run shows the verdict that it stored. An earlier
// run that stored none passes if it meets today's rules.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>

#include "labs/grader/model/history.h"
#include "labs/grader/verdict/verdict.h"

namespace kraftlab {

enum class Origin {
  // The run has the current version's data. This also covers a run without an end, which judge()
  // reports.
  SameTask,
  EarlierVersion,
  // The run is of a later version, or of a lab that this installation does not have.
  UnknownVersion,
  // The run claims the current version, but its data is not what its seed generates.
  OtherData,
};

inline constexpr std::string_view unknown_version_note =
    "a later version of the lab recorded this run, or this installation does not have the lab; "
    "update kraftlab or the lab to judge it";

Origin origin_of(const History& history);

// Returns the verdict on a stored run. `file` is where `history` was read from, because earlier
// releases kept their verdicts beside it.
Verdict judge_recorded(const History& history, const std::filesystem::path& file,
                       std::string run_id);

// Warns a teacher about a run of an earlier version. Whoever edits a file's version and seals it
// again can give it any data, and any stored verdict.
std::string_view unchecked_pass_note(const Verdict& verdict);

// Returns a sentence if today's rules give the run another outcome than it once got, and otherwise
// an empty message.
Message correction_of(const Verdict& verdict);

}  // namespace kraftlab
