// model-probe: shows the grader's model to the tests in Python.
//
//   model-probe facts EVIDENCE     the committed records and offsets that the model finds
//   model-probe mutants EVIDENCE   spoils a passed run's output in many ways, and judges each again
#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>
#include <set>

#include "labs/grader/verdict/error_probe.h"
#include "labs/grader/verdict/rule.h"
#include "labs/local/os/text_file.h"

namespace {

using namespace kraftlab;

void print_facts(const Model& model) {
  for (const Record& record : model.records) {
    if (record.is_committed()) {
      fmt::print("record {} {} {} {}\n", record.topic, record.partition, record.offset,
                 record.value.value_or("null"));
    }
  }
  for (const Commit& commit : model.commits) {
    if (model.committed(commit.group, commit.topic, commit.partition) == &commit) {
      fmt::print("offset {} {} {} {}\n", commit.group, commit.topic, commit.partition,
                 commit.offset);
    }
  }
}

void try_mutant(Model model, const std::string& name, const std::function<void(Model&)>& mutate) {
  mutate(model);
  const bool fails = std::ranges::any_of(find_lab(model.run.lab)->rules, [&](const Rule& rule) {
    return rule.check(model).outcome == Outcome::Fail;
  });
  fmt::print("{}: {}\n", fails ? "caught" : "missed", name);
}

void try_mutants_of(const Model& model, const std::string& topic) {
  const std::vector<Record> output = model.output(topic);
  for (const size_t i : std::set<size_t>{0, output.size() / 2, output.size() - 1}) {
    try_mutant(model, fmt::format("record {} of {} is wrong", i, topic), [&](Model& mutant) {
      for (Record& record : mutant.records) {
        if (record.topic == topic && record.partition == output[i].partition &&
            record.offset == output[i].offset) {
          record.value = "wrong";
        }
      }
    });
  }
  for (const std::string& target : {topic, topic + "-copy"}) {
    try_mutant(model, "a surplus record in " + target, [&](Model& mutant) {
      Record& record = mutant.records.emplace_back(output.back());
      record.topic = target;
      record.key = record.value = "surplus";
      ++record.offset;
    });
  }
  try_mutant(model, "nothing is stored in " + topic, [&](Model& mutant) {
    for (Record& record : mutant.records) {
      if (record.by_program() && record.topic == topic) {
        record.fate = Fate::NotStored;
        record.error = static_cast<int16_t>(kafka::ErrorCode::InvalidRecord);
        record.offset = -1;
      }
    }
  });
}

// Where the program is the broker, its output is its answers.
void try_mutants_of_answers(const Model& model) {
  using kafka::evidence::Entry;
  using kafka::evidence::Type;
  std::map<std::pair<uint64_t, uint64_t>, int16_t> keys;
  for (const Exchange& exchange : model.exchanges) {
    keys[{exchange.connection, exchange.sequence}] = exchange.header.api_key;
  }
  std::map<int16_t, size_t> last_answers;
  for (size_t i = 0; i < model.entries.size(); ++i) {
    if (const Entry& entry = model.entries[i]; entry.type == Type::Response) {
      last_answers[keys.at({entry.connection, entry.sequence})] = i;
    }
  }
  for (const auto& [key, i] : last_answers) {
    Model mutant = model;
    std::string& frame = mutant.entries[i].frame;
    frame[4] = static_cast<char>(frame[4] ^ 1);
    // The last rule is reached only if all before it pass.
    const bool passes =
        find_lab(model.run.lab)->rules.back().check(mutant).outcome == Outcome::Pass;
    fmt::print("{}: a wrong bit in an answer of API {}\n", passes ? "missed" : "caught", key);
  }
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 3) {
    fmt::print(stderr, "usage: model-probe facts|mutants EVIDENCE\n");
    return 2;
  }
  const auto entries = kafka::evidence::read_all(read_file(argv[2])).value();
  if (std::string_view(argv[1]) == "facts") {
    print_facts(model_of({kafka::evidence::history_of(entries).value()}));
    return 0;
  }
  const Model whole = model_of(read_history(entries).value());
  const Model model = before_error_probe(whole).value_or(whole);
  if (!model.entries.empty()) {
    try_mutants_of_answers(model);
    return 0;
  }
  for (const auto& [name, topic] : model.topics) {
    if (!model.output(name).empty() && !model.is_own_topic(name)) {
      try_mutants_of(model, name);
    }
  }
  if (!model.run.customers.empty()) {
    try_mutant(model, "a customer's order is lost", [](Model& mutant) {
      std::ranges::find_if(mutant.records, &Fact::is_acknowledged)->fate = Fate::Truncated;
    });
  }
  return 0;
}
