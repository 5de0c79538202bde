// The catalog: what the files of each lab say (labs/NN_name/lab.toml and its neighbours).
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "protocol/result.h"

namespace kraftlab {

using kafka::Result;

// What helps a learner who has failed a rule.
struct RuleHelp {
  std::vector<int> hints;            // their numbers, from a question to the line to change
  std::vector<std::string> reading;  // paths; the first is a text for learners
};

struct LabFiles {
  std::string id;    // "01"
  std::string name;  // "first-message"
  std::string title;
  std::string goal;
  std::string first_step;
  int time_limit_s = 60;
  std::vector<std::string> hides;  // Kafka tools that its programs do not find
  std::string notice;  // said before a run: which frightening lines of the client belong to it
  std::filesystem::path folder;  // labs/01_first_message
  std::vector<std::filesystem::path> listed_solutions;  // of [[solutions]], which few labs have
  std::string proved = {};                              // what a PASS shows
  std::map<std::string, RuleHelp, std::less<>> rules = {};
  std::string starter = {};  // for a learner without a language; empty: sh, or else python
  std::string declaration = {};  // of a declarative lab: its lab.toml as JSON
  int stages = 0;                // that it declares
  bool prefers_starter = false;  // Whether `starter` also comes before the learner's language.

  std::string work_name() const { return id + "-" + name; }
};

Result<LabFiles> load_lab(const std::filesystem::path& folder);

// Every labs/NN_*/lab.toml in order, and then the user's own labs. Fails with the file and the reason.
Result<std::vector<LabFiles>> load_catalog(const std::filesystem::path& labs_folder);

// The folders `reference*` in author/ or among the listed solutions. Where two have the same client,
// the one that comes first is shown.
std::vector<std::filesystem::path> reference_folders(const LabFiles& lab);

// "1", "01" and "first-message" all name lab 01.
const LabFiles* find_by_name(const std::vector<LabFiles>& catalog, const std::string& wanted);

}  // namespace kraftlab
