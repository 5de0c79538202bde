// The steps that build a model, in their order. Each may use the parts before it.
#pragma once

#include "labs/grader/model/model.h"

namespace kraftlab {

void read_programs(Model& model);
void read_topics(Model& model);
void read_admin_changes(Model& model);
void read_records(Model& model);
void read_fetches(Model& model);
void read_commits(Model& model);
void read_transactions(Model& model);
void read_removals(Model& model);

// Returns the result for one partition in a response's topics, or null. The topics need not be in
// the request's order. `name_of` gives a topic's name, and `partitions` and `index` are pointers to
// members.
auto answer_in(const auto& topics, auto name_of, auto partitions, auto index,
               const std::string& topic, int32_t partition)
    -> decltype((topics.front().*partitions).data()) {
  for (const auto& answered : topics) {
    for (const auto& answer : answered.*partitions) {
      if (answer.*index == partition && name_of(answered) == topic) {
        return &answer;
      }
    }
  }
  return nullptr;
}

}  // namespace kraftlab
