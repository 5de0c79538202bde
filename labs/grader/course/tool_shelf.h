// ToolShelf: the Kafka tools that a learner's program finds. Usually these are all of them. A lab that
// teaches what a tool does hides that tool (`hides` in lab.toml): in lab 05, the program decodes
// segments, so it does not find kafka-dump-log.sh. In the learner's own shell every tool works.
//
// A hidden tool is a script that says so and fails. Its use is written into the evidence, so that a
// verdict can name the reason.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "protocol/result.h"

namespace kraftlab {

using kafka::Result;

inline constexpr const char* shelf_folder = "tools";  // in the run's folder

// The folder `shelf` gets a link to each tool of the distribution, and a refusal for each hidden one.
Result<> fill_shelf(const std::filesystem::path& shelf, const std::filesystem::path& dist,
                    const std::vector<std::string>& hidden);

// PATH with the shelf in front, and without the folder that the links lead to.
std::string shelf_path(const std::filesystem::path& shelf, const std::filesystem::path& dist);

// The hidden tools that were called, each once.
std::vector<std::string> called_in_vain(const std::filesystem::path& shelf);

}  // namespace kraftlab
