// Task: a lab that has no code of its own. Its lab.toml declares topics, a guarantee and stages, and
// its program `generate` prints the inputs with their outputs. notes/manual/writing_a_lab.md has both
// formats.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

namespace kraftlab::declarative {

inline constexpr size_t stages_max = 8;

struct TaskRecord {
  std::string topic;  // It is empty for a job's input, whose `value` is a line of a file.
  std::optional<std::string> key;
  std::optional<std::string> value;  // Without a value, the record is a tombstone.
  std::map<std::string, std::string> headers = {};
};

struct Input : TaskRecord {
  bool is_aborted = false;
  std::vector<TaskRecord> outputs;
};

struct Stage {
  std::string title;
  std::set<std::string> faults;
  std::vector<Input> inputs;

  // Whether the stage makes the program rebuild its state. Such a stage has no other fault.
  [[nodiscard]] bool moves_state() const {
    return faults.contains("restart") || faults.contains("handover") ||
           faults.contains("slow-table");
  }
  // Returns into how many waves a service's inputs are divided, at most.
  [[nodiscard]] int waves() const {
    if (faults.empty() || faults.contains("slow-table")) {
      return 1;
    }
    return faults.contains("restart") ? 2 : 3;
  }
};

struct Wave {
  size_t stage = 0;
  std::span<const Input> inputs;
};

struct Task {
  int version = 1;
  int brokers = 1;
  int instances = 1;
  int idle_limit_s = 20;
  bool is_exactly_once = false;
  bool is_ordered = true;
  std::map<std::string, int> inputs;  // Maps each input topic to its number of partitions.
  std::map<std::string, int> outputs;
  std::map<std::string, int> tables;  // The compacted topics that are written before the run.
  std::vector<TaskRecord> table_records;
  std::set<std::string> json_outputs;  // The output topics whose values are compared as JSON.
  std::vector<Stage> stages;

  // A job reads a file and exits, once for each stage. A service reads topics until it is stopped.
  [[nodiscard]] bool is_job() const { return inputs.empty(); }
  [[nodiscard]] bool has_fault(const std::string& name) const;
};

// Divides the stages' inputs into the waves in which the grader sends them.
std::vector<Wave> waves_of(const Task& task);

// Returns the same spelling for all texts that mean the same JSON value. Any other text stays as it
// is.
std::string canonical_json(const std::string& text);

// Both functions parse a JSON `text`. They throw std::invalid_argument with `file` and the key that
// is wrong.
Task parse_task(const std::string& file, const std::string& text);
void parse_inputs(const std::string& file, const std::string& text, Task& task);

}  // namespace kraftlab::declarative
