// The seal at the end of an evidence file shows whether the file was cut short or edited.
//
//   "KLEVID01" entry* end      end := the run's end as JSON, with "seal": SHA-256 of all bytes before it
//                                     and of the JSON without the seal
//
// It does not prove who made the file: everybody who reads this code can seal a false one. That is why a
// teacher runs the program again on a secret seed.
#pragma once

#include <string>
#include <string_view>

#include "labs/grader/model/run_data.h"

namespace kraftlab {

// Unsealed: from a version that made no seals, so nothing shows whether it was edited.
enum class Condition { Whole, Unsealed, CutShort, Edited };

inline constexpr std::string_view unsealed_note =
    "an earlier version recorded this run without a seal; to be sure, use --secret-seed";

// The last entry for a file that so far has these bytes.
std::string sealed_end(std::string_view bytes, const RunEnd& end);

// A whole file with this end in the place of its own.
std::string with_end(std::string_view evidence_file, const RunEnd& end);

// Of the text of an end entry.
bool has_seal(std::string_view end);

Condition condition_of(std::string_view evidence_file);

}  // namespace kraftlab
