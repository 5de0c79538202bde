// First answers: what a learner predicted in answers.txt before the first run. A prediction is worth more if it
// stays: the verdicts of later runs remind of it.
#pragma once

#include <filesystem>
#include <map>
#include <string>

namespace kraftlab {

using Answers = std::map<std::string, std::string>;

// Keeps each answer that is given for the first time, in `file`. Returns "NAME=VALUE, ..." of those that were
// different then; empty if none was.
std::string remember_answers(const std::filesystem::path& file, const Answers& now);

}  // namespace kraftlab
