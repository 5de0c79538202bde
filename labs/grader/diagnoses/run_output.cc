#include "labs/grader/diagnoses/run_output.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>
#include <set>
#include <tuple>
#include <utility>

namespace kraftlab {
namespace {

constexpr size_t example_bytes_max = 80;

// The records that differ in one way.
struct Tally {
  const char* kind;
  int64_t count = 0;
  // The example is the smallest content, so that each search shows the same one.
  std::string example = {};

  void add(const std::string& content, int64_t copies) {
    if (copies > 0) {
      example = count == 0 ? content : std::min(example, content);
      count += copies;
    }
  }

  std::string text() const {
    std::string shown;
    for (const unsigned char byte : example.substr(0, example_bytes_max)) {
      shown += byte >= ' ' && byte <= '~' ? std::string(1, static_cast<char>(byte))
                                          : fmt::format("\\x{:02x}", byte);
    }
    return fmt::format("{} {} ({}{}{})", count, kind, count > 1 ? "such as " : "", shown,
                       example.size() > example_bytes_max ? "..." : "");
  }
};

std::vector<std::string> record_differences(const TopicOutput& expected, const TopicOutput& found) {
  Tally missing{"missing"};
  Tally duplicated{"duplicated"};
  Tally unexpected{"unexpected"};
  for (const auto& [content, copies] : expected.copies) {
    missing.add(content, copies - found.copies_of(content));
  }
  for (const auto& [content, copies] : found.copies) {
    const int64_t usual = expected.copies_of(content);
    (usual > 0 ? duplicated : unexpected).add(content, copies - usual);
  }
  std::vector<std::string> parts;
  for (const Tally& tally : {missing, duplicated, unexpected}) {
    if (tally.count > 0) {
      parts.push_back(tally.text());
    }
  }
  return parts;
}

}  // namespace

std::string content_of(const Record& record) {
  return (record.key ? "key \"" + *record.key + "\", " : "") +
         (record.value ? "value \"" + *record.value + '"' : "no value");
}

int64_t TopicOutput::copies_of(const std::string& content) const {
  const auto found = copies.find(content);
  return found != copies.end() ? found->second : 0;
}

const TopicOutput& RunOutput::topic(const std::string& name) const {
  static const TopicOutput empty;
  const auto found = topics.find(name);
  return found != topics.end() ? found->second : empty;
}

RunOutput run_output_of(const Model& model) {
  RunOutput output;
  for (const Record& record : model.records) {
    if (record.by_program() && record.is_committed()) {
      TopicOutput& topic = output.topics[record.topic];
      ++topic.count;
      ++topic.copies[content_of(record)];
    }
  }
  std::map<std::tuple<std::string, std::string, int32_t>, int64_t> latest;
  for (const Commit& commit : model.commits) {
    if (commit.effective == 0) {
      continue;
    }
    int64_t& offset = latest[{commit.group, commit.topic, commit.partition}];
    output.offsets[{commit.group, commit.topic}] +=
        commit.offset - std::exchange(offset, commit.offset);
  }
  return output;
}

RunOutput baseline_of(const RunOutput& first, RunOutput second) {
  for (auto& [name, topic] : second.topics) {
    topic.is_repeatable = topic.copies == first.topic(name).copies;
  }
  std::erase_if(second.offsets,
                [&](const auto& offset) { return std::ranges::count(first.offsets, offset) == 0; });
  return second;
}

std::vector<std::string> output_differences(const RunOutput& baseline, const RunOutput& output) {
  std::set<std::string> names;
  for (const RunOutput* run : {&baseline, &output}) {
    std::ranges::copy(std::views::keys(run->topics), std::inserter(names, names.end()));
  }
  std::vector<std::string> sentences;
  for (const std::string& name : names) {
    const TopicOutput& expected = baseline.topic(name);
    const TopicOutput& found = output.topic(name);
    const std::string counts = fmt::format(
        "{} has {} record{}{}", name, found.count, found.count == 1 ? "" : "s",
        found.count == expected.count ? "" : fmt::format(" instead of {}", expected.count));
    if (expected.is_repeatable && expected.copies != found.copies) {
      sentences.push_back(
          fmt::format("{}: {}.", counts, fmt::join(record_differences(expected, found), ", ")));
    } else if (expected.count != found.count) {
      sentences.push_back(counts + ". Their contents differ in every run.");
    }
  }
  for (const auto& [key, expected] : baseline.offsets) {
    const int64_t found = output.offsets.contains(key) ? output.offsets.at(key) : 0;
    if (found < expected) {
      sentences.push_back(
          fmt::format("The group {} has offsets that add up to {} in {}, instead of {}.", key.first,
                      found, key.second, expected));
    }
  }
  return sentences;
}

}  // namespace kraftlab
