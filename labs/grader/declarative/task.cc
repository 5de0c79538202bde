#include "labs/grader/declarative/task.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>
#include <cmath>
#include <stdexcept>

#include "labs/grader/model/json_text.h"
#include "labs/grader/model/murmur2.h"
#include "protocol/base64.h"

namespace kraftlab::declarative {
namespace {

using Names = std::vector<std::string>;

// With this limit for a stage and for the tables, the evidence can record each request in full.
constexpr size_t list_bytes_max = 32 << 10;

// A JSON value with its file and its path, which error messages name.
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

  // Returns the bytes of a key, value or header. JSON's null gives an empty optional.
  [[nodiscard]] std::optional<std::string> bytes() const {
    if (value.is_null() || value.is_string()) {
      return value.is_null() ? std::nullopt : std::optional(text());
    }
    require(value.size() == 1 && (value.contains("json") || value.contains("base64")),
            R"(must be a string, null, {"json": ...} or {"base64": "..."})");
    if (value.contains("json")) {
      return json_line(value["json"]);
    }
    auto decoded = kafka::from_base64((*this)["base64"].text());
    (*this)["base64"].require(decoded.has_value(), "must be base64 with padding");
    return decoded;
  }

  [[nodiscard]] std::string one_of(const Names& choices) const {
    require(value.is_string() && std::ranges::count(choices, text()) > 0,
            fmt::format("must be one of: {}", fmt::join(choices, ", ")));
    return value;
  }

  [[nodiscard]] int from_one_to(int most, int usual = 1) const {
    require(value.is_null() || (value.is_number_integer() && value >= 1 && value <= most),
            fmt::format("must be a number from 1 to {}", most));
    return value.is_null() ? usual : value.get<int>();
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
  if (task.is_job()) {
    known.emplace_back("large-file");
  } else {
    known.insert(known.end(), {"crash", "rebalance", "restart", "handover", "slow-table"});
  }
  Stage stage{.title = row["title"].text()};
  for (const Field& fault : row["faults"].elements()) {
    const std::string name = fault.one_of(known);
    fault.require(!task.stages.empty() || name == "restart" || name == "handover",
                  "must move to a later stage: the first can have only restart or handover");
    fault.require(used.insert(name).second, "is used twice; each fault has one stage");
    fault.require(name != "leader-death" || task.brokers > 1, "needs task.brokers = 2 or 3");
    fault.require(name != "slow-table" || !task.tables.empty(),
                  "needs a table, such as task.tables = { customers = 2 }");
    stage.faults.insert(name);
  }
  row["faults"].require(!stage.moves_state() || stage.faults.size() == 1,
                        "must have no other fault beside restart, handover or slow-table");
  row["faults"].require(!stage.moves_state() || !used.contains("rebalance"),
                        "must have restart, handover and slow-table in stages before rebalance");
  row["faults"].require(!stage.faults.contains("large-file") ||
                            (stage.faults.contains("rejection") && task.is_ordered),
                        R"(must have rejection beside large-file, and needs ordering = "by-key")");
  // The restarts after a crash or a rejection are planned for one instance, and need all brokers
  // alive.
  const bool restarts = stage.faults.contains("crash") || stage.faults.contains("rejection");
  row["faults"].require(
      !restarts || !(used.contains("rebalance") || used.contains("leader-death")),
      "must have crash and rejection in stages before rebalance and leader-death");
  task.stages.push_back(std::move(stage));
}

TaskRecord record_in(const Field& row, const std::map<std::string, int>& topics) {
  Names names(topics.size());
  std::ranges::transform(topics, names.begin(), [](const auto& topic) { return topic.first; });
  TaskRecord record{.topic = row["topic"].one_of(names),
                    .key = row["key"].bytes(),
                    .value = row["value"].bytes()};
  row["value"].require(row.value.contains("value"), "is missing; write null for a tombstone");
  const Field headers = row["headers"];
  headers.require(headers.value.is_null() || headers.value.is_object(),
                  R"(must have names and values: {"source": "shop"})");
  for (const auto& item : headers.value.items()) {
    headers[item.key()].require(!item.value().is_null(), "must not be null");
    record.headers[item.key()] = headers[item.key()].bytes().value_or("");
  }
  return record;
}

Input input_in(const Field& row, Task& task) {
  row.allow_keys(task.is_job() ? Names{"line", "outputs"}
                               : Names{"topic", "key", "value", "headers", "aborted", "outputs"});
  Input input{task.is_job() ? TaskRecord{.value = row["line"].text()}
                            : record_in(row, task.inputs)};
  const Field aborted = row["aborted"];
  aborted.require(aborted.value.is_null() || aborted.value.is_boolean(), "must be true or false");
  input.is_aborted = aborted.value.is_boolean() && aborted.value.get<bool>();
  for (const Field& output : row["outputs"].elements()) {
    output.require(!input.is_aborted, "must be left out: an aborted record has no outputs");
    output.allow_keys({"topic", "key", "value", "headers"});
    input.outputs.push_back(record_in(output, task.outputs));
    if (output["value"].value.contains("json")) {
      task.json_outputs.insert(input.outputs.back().topic);
    }
  }
  return input;
}

void parse_tables(const Field& list, Task& task) {
  list.require(json_line(list.value).size() <= list_bytes_max, "is over 32 KiB");
  for (const Field& row : list.elements()) {
    row.require(!task.tables.empty(), "needs a table in lab.toml: tables = { customers = 2 }");
    row.allow_keys({"topic", "key", "value", "headers"});
    task.table_records.push_back(record_in(row, task.tables));
    row["key"].require(task.table_records.back().key.has_value(),
                       "is missing; each record of a compacted topic needs a key");
  }
  for (const auto& [topic, partitions] : task.tables) {
    list.require(std::ranges::count(task.table_records, topic, &TaskRecord::topic) > 0,
                 fmt::format("must have a record for the table {}", topic));
  }
}

// A restart or a handover shows stale state only in the partitions that have input before and after
// it. Nobody knows in advance which partitions a group will move.
void check_waves(const Field& list, const Task& task, size_t stage) {
  int count = 0;
  for (const Wave& wave : waves_of(task)) {
    if (wave.stage != stage) {
      continue;
    }
    ++count;
    std::set<std::pair<std::string, int>> reached;
    for (const Input& input : wave.inputs) {
      list.require(input.key && !input.is_aborted,
                   "must have only inputs with a key, and none that is aborted");
      if (!input.outputs.empty()) {
        reached.emplace(input.topic,
                        partition_of(input.key.value_or(""), task.inputs.at(input.topic)));
      }
    }
    for (const auto& [topic, partitions] : task.inputs) {
      for (int partition = 0; partition < partitions; ++partition) {
        list.require(reached.contains({topic, partition}),
                     fmt::format("needs an input with an output for partition {} of {} in batch {} "
                                 "of {}; add a key whose murmur2 hash chooses that partition",
                                 partition, topic, count, task.stages[stage].waves()));
      }
    }
  }
  list.require(
      count == task.stages[stage].waves(),
      fmt::format("must have at least {} inputs with outputs", task.stages[stage].waves()));
}

// 80.0 and 80 are the same number.
void write_whole_numbers_as_integers(nlohmann::json& root) {
  constexpr double exact_max = 0x1p53;
  for (std::vector<nlohmann::json*> left = {&root}; !left.empty();) {
    nlohmann::json& value = *left.back();
    left.pop_back();
    if (value.is_structured()) {
      for (nlohmann::json& part : value) {
        left.push_back(&part);
      }
    } else if (value.is_number_float()) {
      const double number = value;
      if (std::trunc(number) == number && std::abs(number) <= exact_max) {
        value = static_cast<int64_t>(number);
      }
    }
  }
}

void make_outputs_canonical(Task& task) {
  for (Stage& stage : task.stages) {
    for (Input& input : stage.inputs) {
      for (TaskRecord& output : input.outputs) {
        if (task.json_outputs.contains(output.topic)) {
          output.value = output.value.transform(canonical_json);
        }
      }
    }
  }
}

}  // namespace

bool Task::has_fault(const std::string& name) const {
  return std::ranges::any_of(stages, [&](const Stage& one) { return one.faults.contains(name); });
}

std::vector<Wave> waves_of(const Task& task) {
  std::vector<Wave> waves;
  for (size_t stage = 0; stage < task.stages.size(); ++stage) {
    std::span<const Input> left = task.stages[stage].inputs;
    const auto has_outputs = [](const Input& input) { return !input.outputs.empty(); };
    auto productive = std::ranges::count_if(left, has_outputs);
    for (int parts = task.is_job() ? 1 : task.stages[stage].waves(); !left.empty(); --parts) {
      size_t size = 0;
      for (auto share = (productive + parts - 1) / parts; share > 0; --share, --productive) {
        while (!has_outputs(left[size++])) {
        }
      }
      waves.push_back({stage, productive > 0 ? left.first(size) : left});
      left = left.subspan(waves.back().inputs.size());
    }
  }
  return waves;
}

std::string canonical_json(const std::string& text) {
  nlohmann::json value = parse_json(text);
  if (value.is_discarded()) {
    return text;
  }
  write_whole_numbers_as_integers(value);
  return json_line(value);
}

Task parse_task(const std::string& file, const std::string& text) {
  const Field lab{parse_json(text), file};
  lab.allow_keys({"id", "name", "title", "goal", "proved", "first_step", "notice", "time_limit_s",
                  "starter", "prefers_starter", "hides", "needs", "rules", "solutions", "task",
                  "stages"});
  const Field table = lab["task"];
  table.allow_keys({"version", "brokers", "instances", "idle_limit_s", "guarantee", "ordering",
                    "inputs", "outputs", "tables"});
  Task task{.version = table["version"].from_one_to(9999),
            .brokers = table["brokers"].from_one_to(3),
            .instances = table["instances"].from_one_to(3),
            .idle_limit_s = table["idle_limit_s"].from_one_to(120, Task().idle_limit_s),
            .is_exactly_once =
                table["guarantee"].one_of({"at-least-once", "exactly-once"}) == "exactly-once",
            .is_ordered = table["ordering"].one_of({"by-key", "any"}) == "by-key",
            .inputs = topics_in(table["inputs"]),
            .outputs = topics_in(table["outputs"]),
            .tables = topics_in(table["tables"])};
  table["idle_limit_s"].require(task.idle_limit_s >= Task().idle_limit_s,
                                "must be at least 20, because a fault can delay a program");
  for (const auto& [topic, partitions] : task.tables) {
    table["tables"][topic].require(!task.inputs.contains(topic) && !task.outputs.contains(topic),
                                   "must not be an input or an output, too");
  }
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
  if (faults.contains("handover")) {
    lab["stages"].require(!faults.contains("rebalance"),
                          "must not have both handover and rebalance");
    table["instances"].require(task.instances == 2, "must be 2 if a stage has the fault handover");
    table["inputs"].require(
        std::ranges::any_of(task.inputs, [](const auto& topic) { return topic.second > 1; }),
        "must have a topic with several partitions, so that a handover can move one");
  } else {
    table["instances"].require(
        (task.instances > 1) == faults.contains("rebalance"),
        "must be 2 or 3 if a stage has the fault rebalance, 2 for handover, and otherwise 1");
  }
  return task;
}

void parse_inputs(const std::string& file, const std::string& text, Task& task) {
  const Field all{parse_json(text), file};
  all.require(!all.value.is_discarded(), "is not JSON; print other text to stderr");
  all.allow_keys({"stages", "tables"});
  parse_tables(all["tables"], task);
  const std::vector<Field> stages = all["stages"].elements();
  all["stages"].require(
      stages.size() == task.stages.size(),
      fmt::format("must have {} lists, as lab.toml has stages", task.stages.size()));
  for (size_t at = 0; at < stages.size(); ++at) {
    stages[at].require(json_line(stages[at].value).size() <= list_bytes_max, "is over 32 KiB");
    size_t outputs = 0;
    for (const Field& row : stages[at].elements()) {
      outputs += task.stages[at].inputs.emplace_back(input_in(row, task)).outputs.size();
    }
    stages[at].require(outputs > 0, "must have at least one output");
    if (task.stages[at].moves_state() && task.stages[at].waves() > 1) {
      check_waves(stages[at], task, at);
    }
  }
  make_outputs_canonical(task);
}

}  // namespace kraftlab::declarative
