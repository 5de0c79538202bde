// Helpers for a lab's earlier_versions.cc, which is the only file of a lab that compares versions.
//
// That file starts from the current data of a seed, and undoes the change of each version, newest
// first. If a change has shifted the seed's random numbers, it draws the affected lists again.
// tests/unit/labs/pinned_data_test.cc has a checksum of each version's data.
#pragma once

#include <algorithm>
#include <map>
#include <string>
#include <string_view>

#include "broker/base/check.h"
#include "labs/grader/model/run_data.h"

namespace kraftlab {

// Sets the version of `data`, but not below `oldest`. The rules cannot judge a run of an older
// version, and recorded_run.cc recognizes such a run by its different version.
inline RunData as_version(RunData data, int version, int oldest) {
  data.lab_version = std::max(version, oldest);
  return data;
}

// Replaces the first `current` in a line of the data. The line must contain it.
inline void replace_in(std::string& line, std::string_view current, std::string_view earlier) {
  const size_t at = line.find(current);
  CHECK(at != std::string::npos, "'{}' is not in '{}'", current, line);
  line.replace(at, current.size(), earlier);
}

// Removes all inputs of the error probe (error_probe.h).
inline void erase_probe_inputs(RunData& data) {
  std::erase_if(data.lists, [](const auto& list) { return list.first.starts_with(".probe-"); });
}

// Removes the input that follows the probe's first error, in a lab with one output.
inline void erase_following_probe_input(RunData& data) {
  data.lists.erase(".probe-input-1");
  data.lists.erase(".probe-result-1");
}

}  // namespace kraftlab
