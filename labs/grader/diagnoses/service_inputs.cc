#include "labs/grader/diagnoses/service_inputs.h"

#include <utility>

namespace kraftlab {

std::map<int, std::set<std::string>> inputs_by_process(const Model& model,
                                                       const RunOutput& baseline) {
  const auto process_of = [&](const Fact& fact) {
    return model.exchanges.at(fact.frame - 1).process.id;
  };
  std::set<int> members;
  for (const Commit& commit : model.commits) {
    if (!commit.member.empty()) {
      members.insert(process_of(commit));
    }
  }
  std::map<int, std::set<std::string>> inputs;
  std::set<std::pair<int, std::string>> groups;
  std::set<std::pair<std::string, std::string>> tables;  // Pairs of a group and a topic.
  for (const Commit& commit : model.commits) {
    if (commit.member.empty() && members.contains(process_of(commit))) {
      tables.emplace(commit.group, commit.topic);
    } else {
      inputs[process_of(commit)].insert(commit.topic);
      groups.emplace(process_of(commit), commit.group);
    }
  }
  for (const auto& [process, group] : groups) {
    for (const auto& [committed, offset] : baseline.offsets) {
      if (committed.first == group && !tables.contains(committed)) {
        inputs[process].insert(committed.second);
      }
    }
  }
  return inputs;
}

}  // namespace kraftlab
