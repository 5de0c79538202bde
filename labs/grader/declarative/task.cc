#include "labs/grader/declarative/task.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>
#include <stdexcept>

#include "labs/grader/model/json_text.h"

namespace kraftlab::declarative {
namespace {

using Names = std::vector<std::string>;

// A value that knows its place, for error messages.
struct Field {
  nlohmann::json value;
  std::string file;
  std::string path;

  void require(bool holds, const std::string& what) const {
    if (!holds) {
      throw std::invalid_argument(
          fmt::format("{}: {} {}", file, path.empty() ? "the content" : path, what));
    }
  }

  Field operator[](const std::string& key) const {
    return {value.contains(key) ? value[key] : nlohmann::json(), file,
            path.empty() ? key : path + "." + key};
  }

  void allow_keys(const Names& known) const {
    require(value.is_object(), fmt::format("must have keys: {}", fmt::join(known, ", ")));
    for (const auto& item : value.items()) {
      (*this)[item.key()].require(std::ranges::count(known, item.key()) > 0,
                                  fmt::format("is not one of: {}", fmt::join(known, ", ")));
    }
  }

  [[nodiscard]] std::vector<Field> elements() const {
    require(value.is_array() || value.is_null(), "must be a list");
    std::vector<Field> all;
    for (const auto& element : value) {
      all.push_back({element, file, fmt::format("{}[{}]", path, all.size())});
    }
    return all;
  }

  [[nodiscard]] std::string text() const {
    require(value.is_string(), "must be a string");
    return value;
  }

  [[nodiscard]] std::string one_of(const Names& choices) const {
    require(value.is_string() && std::ranges::count(choices, text()) > 0,
            fmt::format("must be one of: {}", fmt::join(choices, ", ")));
    return value;
  }

  [[nodiscard]] int from_one_to(int most) const {
    require(value.is_null() || (value.is_number_integer() && value >= 1 && value <= most),
            fmt::format("must be a number from 1 to {}", most));
    return value.is_null() ? 1 : value.get<int>();
  }
};

std::map<std::string, int> topics_in(const Field& table) {
  table.require(table.value.is_null() || (table.value.is_object() && table.value.size() <= 8),
                "must give the partitions of at most 8 topics: { orders = 2 }");
  std::map<std::string, int> topics;
  for (const auto& item : table.value.items()) {
    table[item.key()].require(RE2::FullMatch(item.key(), R"([[:alnum:]][\w.-]{0,99})"),
                              "must be named with letters, digits, '.', '_' and '-'");
    topics[item.key()] = table[item.key()].from_one_to(12);
  }
  return topics;
}

void add_stage(const Field& row, Task& task, std::set<std::string>& used) {
  row.allow_keys({"title", "faults"});
  row.require(!used.contains("leader-death"), "must come before the stage with leader-death");
  Names known = {"lost-response", "slow-response", "rejection", "leader-death"};
  if (!task.is_job()) {
    known.insert(known.end(), {"crash", "rebalance"});
  }
  Stage stage{.title = row["title"].text()};
  for (const Field& fault : row["faults"].elements()) {
    const std::string name = fault.one_of(known);
    fault.require(!task.stages.empty(), "must move to a later stage: the first has no faults");
    fault.require(used.insert(name).second, "is used twice; each fault has one stage");
    fault.require(name != "leader-death" || task.brokers > 1, "needs task.brokers = 2 or 3");
    stage.faults.insert(name);
  }
  // A restart ends the sessions and transactions of all instances, which needs all brokers.
  const bool restarts = stage.faults.contains("crash") || stage.faults.contains("rejection");
  row["faults"].require(
      !restarts || !(used.contains("rebalance") || used.contains("leader-death")),
      "must have crash and rejection in stages before rebalance and leader-death");
  task.stages.push_back(std::move(stage));
}

TaskRecord record_in(const Field& row, const std::map<std::string, int>& topics) {
  Names names(topics.size());
  std::ranges::transform(topics, names.begin(), [](const auto& topic) { return topic.first; });
  return {.topic = row["topic"].one_of(names),
          .key = row["key"].value.is_null() ? std::nullopt : std::optional(row["key"].text()),
          .value = row["value"].text()};
}

Input input_in(const Field& row, const Task& task) {
  row.allow_keys(task.is_job() ? Names{"line", "outputs"}
                               : Names{"topic", "key", "value", "aborted", "outputs"});
  Input input{task.is_job() ? TaskRecord{.value = row["line"].text()}
                            : record_in(row, task.inputs)};
  const Field aborted = row["aborted"];
  aborted.require(aborted.value.is_null() || aborted.value.is_boolean(), "must be true or false");
  input.is_aborted = aborted.value.is_boolean() && aborted.value.get<bool>();
  for (const Field& output : row["outputs"].elements()) {
    output.require(!input.is_aborted, "must be left out: an aborted record has no outputs");
    output.allow_keys({"topic", "key", "value"});
    input.outputs.push_back(record_in(output, task.outputs));
  }
  return input;
}

}  // namespace

Task parse_task(const std::string& file, const std::string& text) {
  const Field lab{parse_json(text), file};
  lab.allow_keys({"id", "name", "title", "goal", "proved", "first_step", "notice", "time_limit_s",
                  "starter", "hides", "needs", "rules", "solutions", "task", "stages"});
  const Field table = lab["task"];
  table.allow_keys(
      {"version", "brokers", "instances", "guarantee", "ordering", "inputs", "outputs"});
  Task task{.version = table["version"].from_one_to(9999),
            .brokers = table["brokers"].from_one_to(3),
            .instances = table["instances"].from_one_to(3),
            .is_exactly_once =
                table["guarantee"].one_of({"at-least-once", "exactly-once"}) == "exactly-once",
            .is_ordered = table["ordering"].one_of({"by-key", "any"}) == "by-key",
            .inputs = topics_in(table["inputs"]),
            .outputs = topics_in(table["outputs"])};
  table["outputs"].require(!task.outputs.empty(), "must name a topic: { orders = 2 }");
  for (const auto& [topic, partitions] : task.outputs) {
    table["outputs"][topic].require(!task.inputs.contains(topic), "must not be an input, too");
  }
  std::set<std::string> faults;
  for (const Field& row : lab["stages"].elements()) {
    add_stage(row, task, faults);
  }
  lab["stages"].require(!task.stages.empty() && task.stages.size() <= stages_max,
                        fmt::format("must be 1 to {} [[stages]] tables", stages_max));
  table["instances"].require((task.instances > 1) == faults.contains("rebalance"),
                             "must be 2 or 3 if a stage has the fault rebalance, and otherwise 1");
  return task;
}

void parse_inputs(const std::string& file, const std::string& text, Task& task) {
  constexpr size_t stage_bytes_max = 32 << 10;  // so that each request is recorded in full
  const Field all{parse_json(text), file};
  all.require(!all.value.is_discarded(), "is not JSON; print other text to stderr");
  all.allow_keys({"stages"});
  const std::vector<Field> stages = all["stages"].elements();
  all["stages"].require(
      stages.size() == task.stages.size(),
      fmt::format("must have {} lists, as lab.toml has stages", task.stages.size()));
  std::map<std::string, bool> has_keys;
  for (size_t at = 0; at < stages.size(); ++at) {
    stages[at].require(json_line(stages[at].value).size() <= stage_bytes_max, "is over 32 KiB");
    size_t outputs = 0;
    for (const Field& row : stages[at].elements()) {
      const Input& input = task.stages[at].inputs.emplace_back(input_in(row, task));
      const bool has_key = input.key.has_value();
      row["key"].require(has_keys.try_emplace(input.topic, has_key).first->second == has_key,
                         "must be in all records of an input topic, or in none");
      outputs += input.outputs.size();
    }
    stages[at].require(outputs > 0, "must have at least one output");
  }
}

}  // namespace kraftlab::declarative
