#include "labs/grader/declarative/large_file.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <stdexcept>
#include <tuple>
#include <utility>

#include "broker/evidence/faults.h"
#include "labs/grader/declarative/schedule.h"
#include "labs/grader/model/durations.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/outcome.h"
#include "labs/grader/verdict/terms.h"
#include "protocol/api/00_produce.h"

namespace kraftlab::declarative {
namespace {

// librdkafka and franz-go put at most so many records into one batch by default. Other clients put
// fewer.
constexpr int repeated_lines = 10'000;

// Returns the index of the stage with the fault large-file, or the number of stages if none has it.
size_t large_file_stage(const Task& task) {
  const auto found = std::ranges::find_if(
      task.stages, [](const Stage& one) { return one.faults.contains("large-file"); });
  return static_cast<size_t>(found - task.stages.begin());
}

// Returns two inputs: the line that the large file repeats, and the file's last line.
std::pair<const Input*, const Input*> large_file_lines(const Task& task) {
  const std::vector<Input>& inputs = task.stages.at(large_file_stage(task)).inputs;
  for (auto first = inputs.begin(); first != inputs.end(); ++first) {
    const auto last = std::find_if(first, inputs.end(), [&](const Input& one) {
      return first->outputs.size() == 1 && one.outputs.size() == 1 && one.outputs[0].key &&
             one.outputs[0].key == first->outputs[0].key &&
             one.outputs[0].topic == first->outputs[0].topic &&
             one.outputs[0].value != first->outputs[0].value;
    });
    if (last != inputs.end()) {
      return {&*first, &*last};
    }
  }
  throw std::invalid_argument(
      "generate: the stage with large-file needs two lines that have one output each, with the "
      "same topic and key, and with different values");
}

bool has_large_file_begun(const Task& task, const Model& model) {
  const int program = large_file_program(task);
  return program != 0 && std::ranges::count(model.incarnations, program, &Incarnation::program) > 0;
}

// Whether the program has sent two records of one key in one request. Transactions do not count:
// they fail as a whole, so their records cannot overtake each other.
bool batches_one_key(const Model& model, int program) {
  std::set<std::tuple<uint64_t, std::string, std::optional<std::string>>> seen;
  return std::ranges::any_of(model.records, [&](const Record& one) {
    return one.program == program && one.transactional_id.empty() &&
           !seen.emplace(one.frame, one.topic, one.key).second;
  });
}

// Finds the write that stored the file's last line. A long request is not recorded in full. But the
// broker rejects only batches without the last line, so a write that it stores between two
// rejections has that line.
std::vector<Fact>::const_iterator write_of_last_line(const Task& task, const Model& model,
                                                     const std::vector<Fact>& writes) {
  const TaskRecord& last = large_file_lines(task).second->outputs[0];
  const int program = large_file_program(task);
  const auto record = std::ranges::find_if(model.records, [&](const Record& one) {
    return one.program == program && one.is_committed() && one.value == last.value;
  });
  if (record != model.records.end()) {
    return std::ranges::find(writes, record->frame, &Fact::frame);
  }
  const auto stored = std::ranges::find(writes, false, &Fact::is_rejected);
  return std::ranges::any_of(stored, writes.end(), &Fact::is_rejected) ? stored : writes.end();
}

bool is_stored_write(const Exchange& exchange) {
  if (exchange.header.api_key != std::to_underlying(kafka::ApiKey::Produce) || !exchange.response) {
    return false;
  }
  const auto response = kafka::evidence::decode_body<kafka::ProduceResponse>(
      *exchange.response, exchange.header.api_version);
  return response && !response->responses.empty() &&
         std::ranges::any_of(response->responses[0].partition_responses,
                             [](const auto& partition) { return partition.error_code == 0; });
}

// The Produce requests that were stored, or that a fault rejected.
std::vector<Fact> decided_writes(const Model& model, int program) {
  std::vector<Fact> writes;
  for (const Exchange& exchange : model.exchanges) {
    Fact write = model.fact_of(exchange);
    write.is_rejected = exchange.fault.is(FaultAction::Error);
    if (write.program == program && (write.is_rejected || is_stored_write(exchange))) {
      writes.push_back(std::move(write));
    }
  }
  return writes;
}

}  // namespace

int large_file_program(const Task& task) {
  return large_file_stage(task) < task.stages.size() ? static_cast<int>(task.stages.size()) + 1 : 0;
}

BinaryFiles large_file_of(const Task& task) {
  if (large_file_program(task) == 0) {
    return {};
  }
  const auto [first, last] = large_file_lines(task);
  std::string text;
  for (int line = 0; line <= repeated_lines; ++line) {
    text += (line < repeated_lines ? first : last)->value.value_or("") + "\n";
  }
  return {{fmt::format("input-{}.txt", large_file_program(task)), text}};
}

bool awaits_large_file(const Task& task, const Model& model) {
  const int before = static_cast<int>(large_file_stage(task)) + 1;
  return large_file_program(task) != 0 && exit_status_of(model, before) == 0 &&
         batches_one_key(model, before) && !exit_status_of(model, large_file_program(task));
}

void begin_large_file(const Task& task, std::vector<Action>& due) {
  due.emplace_back(action::AddFault{fmt::format(
      "error {} Produce of {} at request 1{} times {}", kafka::name(kafka::rejection_error),
      large_file_lines(task).first->outputs[0].topic, kafka::one_partition_words, rejected_tries)});
  due.emplace_back(action::StartProgram{large_file_program(task)});
}

std::optional<Finding> large_file_violation(const Task& task, const Model& model) {
  if (!has_large_file_begun(task, model)) {
    return std::nullopt;
  }
  const int program = large_file_program(task);
  const std::optional<int> status = exit_status_of(model, program);
  if (!status) {
    return fail_with({msg("the program exits when its file is stored"), msg("it was still running"),
                      msg("wait with {}, and then exit", terms::flush)});
  }
  if (*status != 0) {
    return std::nullopt;
  }
  const std::vector<Fact> writes = decided_writes(model, program);
  if (std::ranges::all_of(writes, &Fact::is_rejected)) {
    return fail_with({msg("the program exits when its file is stored"),
                      msg("with STAGE={}, it stored nothing, and exited with status 0", program)},
                     true);
  }
  const auto last_line = write_of_last_line(task, model, writes);
  if (last_line == writes.end() || last_line + 1 == writes.end()) {
    return std::nullopt;
  }
  Finding finding =
      fail_with({msg("the records of one key are in order"),
                 msg("with STAGE={}, frame {} stored the file's last line, and frame {} then sent "
                     "earlier lines of that key. The program exited with status 0",
                     program, last_line->frame, last_line[1].frame),
                 advice_for_misorder(), model.fault_line(writes.front().frame)},
                true);
  finding.headline = msg("the records of a large file are out of order");
  return finding;
}

std::optional<Finding> check_without_large_file(
    const Task& task, const Model& model,
    const std::function<std::optional<Finding>(const Model&)>& check) {
  if (!has_large_file_begun(task, model)) {
    return check(model);
  }
  const int program = large_file_program(task);
  Model rest = model;
  std::erase_if(rest.records, [&](const Record& one) { return one.program == program; });
  for (Transaction& transaction : rest.transactions) {
    transaction.records.clear();  // These were indexes of `records`, and are no longer valid.
  }
  for (Exchange& exchange : rest.exchanges) {
    exchange.cut = exchange.cut && model.fact_of(exchange).program != program;
  }
  return check(rest);
}

}  // namespace kraftlab::declarative
