// What a run left in its topics, and how that differs from the runs without faults. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "labs/grader/model/model.h"

namespace kraftlab {

// Returns a record's key and value as one text. The timestamp is left out, because a program that
// sends the record again gives it a new one.
std::string content_of(const Record& record);

struct TopicOutput {
  int64_t count = 0;
  std::unordered_map<std::string, int64_t> copies;  // by content
  // False if the records differ from run to run, for example because they contain a time or a
  // random id.
  bool is_repeatable = true;

  int64_t copies_of(const std::string& content) const;
};

struct RunOutput {
  std::map<std::string, TopicOutput> topics;
  // The sum of the committed offsets of all partitions, by group and topic.
  std::map<std::pair<std::string, std::string>, int64_t> offsets;

  // Returns an empty output if the run stored nothing in the topic.
  const TopicOutput& topic(const std::string& name) const;
};

RunOutput run_output_of(const Model& model);

// Returns the output to expect of any run, given two runs without faults.
RunOutput baseline_of(const RunOutput& first, RunOutput second);

// Returns one sentence for each topic or group that differs from the baseline.
std::vector<std::string> output_differences(const RunOutput& baseline, const RunOutput& output);

}  // namespace kraftlab
