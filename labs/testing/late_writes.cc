#include "labs/testing/late_writes.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <ranges>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "labs/grader/diagnoses/service_inputs.h"

namespace kraftlab {
namespace {

// What one process has fetched and committed so far.
struct InputProgress {
  struct Offsets {
    int64_t fetched = 0;
    int64_t committed = 0;
  };
  std::map<std::pair<std::string_view, int32_t>, Offsets> partitions;
  const Commit* last_commit = nullptr;
  std::set<std::string_view> outputs;
  // When the process last got records of a topic that is neither its input nor its output.
  int64_t table_read_us = 0;

  [[nodiscard]] bool is_all_committed() const {
    return last_commit != nullptr && table_read_us < last_commit->arrived_us &&
           std::ranges::all_of(
               std::views::values(partitions),
               [](const Offsets& one) { return one.committed >= one.fetched; });
  }
};

using TopicTexts = std::set<std::pair<std::string_view, std::string_view>>;

TopicTexts keys_and_values_in(const Model& model) {
  TopicTexts texts;
  for (const Record& record : model.records) {
    for (const std::optional<std::string>* text : {&record.key, &record.value}) {
      if (*text && !(*text)->empty()) {
        texts.emplace(record.topic, **text);
      }
    }
  }
  return texts;
}

bool resembles_input(const Record& write, const InputProgress& progress, const TopicTexts& texts) {
  return std::ranges::any_of(std::views::keys(progress.partitions), [&](const auto& partition) {
    const auto is_input = [&](const std::optional<std::string>& text) {
      return text && texts.contains({partition.first, *text});
    };
    return partition.first != write.topic && (is_input(write.key) || is_input(write.value));
  });
}

}  // namespace

std::string write_after_its_commit(const Model& model) {
  std::map<int, InputProgress> by_process;
  const auto progress_of = [&](const Fact& fact) -> InputProgress& {
    return by_process[model.exchanges.at(fact.frame - 1).process.id];
  };
  auto inputs = inputs_by_process(model, {});
  const auto is_input = [&](const auto& fact) {
    return inputs[model.exchanges.at(fact.frame - 1).process.id].contains(fact.topic);
  };
  // Fetches are ordered by the time of their handling, because one may wait long for its records.
  std::multimap<int64_t, const Fetch*> deliveries;
  for (const Fetch& fetch : model.fetches | std::views::filter(&Fetch::is_delivery)) {
    deliveries.emplace(fetch.handled_us, &fetch);
  }
  const TopicTexts texts = keys_and_values_in(model);
  auto delivery = deliveries.begin();
  auto commit = model.commits.begin();
  for (const Record& write : model.records | std::views::filter(&Fact::by_program)) {
    for (; delivery != deliveries.end() && delivery->first <= write.arrived_us; ++delivery) {
      const Fetch& fetch = *delivery->second;
      if (is_input(fetch)) {
        progress_of(fetch).partitions[{fetch.topic, fetch.partition}].fetched = fetch.next;
      } else if (!progress_of(fetch).outputs.contains(fetch.topic)) {
        progress_of(fetch).table_read_us = fetch.handled_us;
      }
    }
    for (; commit != model.commits.end() && commit->frame < write.frame; ++commit) {
      if (commit->effective != 0 && commit->transactional_id.empty() && is_input(*commit)) {
        InputProgress& progress = progress_of(*commit);
        progress.partitions[{commit->topic, commit->partition}].committed = commit->offset;
        progress.last_commit = &*commit;
      }
    }
    InputProgress& progress = progress_of(write);
    progress.outputs.insert(write.topic);
    const bool is_identified = model.exchanges.at(write.frame - 1).process.id != 0;
    if (is_identified && progress.is_all_committed() && resembles_input(write, progress, texts)) {
      return fmt::format(
          "Offset {} of {} was committed, and then the service wrote to {} without any new input "
          "(frames {} and {}). A crash in between would lose that write.",
          progress.last_commit->offset, progress.last_commit->topic, write.topic,
          uint64_t{progress.last_commit->frame}, uint64_t{write.frame});
    }
  }
  return "";
}

}  // namespace kraftlab
