#include "labs/testing/handover_plan.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "labs/local/os/words.h"
#include "labs/local/services/service_command.h"

namespace kraftlab {
namespace {

constexpr std::string_view handover_syntax = "handover {} at offsets {} and {}";

// The offsets of some records of one partition, in ascending order.
using OffsetList = std::vector<int64_t>;

template <class Key>
OffsetList longest_list(const std::map<Key, OffsetList>& lists) {
  const auto longest =
      std::ranges::max_element(lists, {}, [](const auto& one) { return one.second.size(); });
  return longest != lists.end() ? longest->second : OffsetList();
}

}  // namespace

std::string HandoverPlan::text() const {
  return fmt::format(handover_syntax, topic, away, back);
}

Result<std::optional<HandoverPlan>> parse_handover(std::string_view fault) {
  fault = kafka::trim(fault);
  if (fault.substr(0, fault.find(' ')) != "handover") {
    return std::nullopt;
  }
  if (const auto words = arguments_in(handover_syntax, fault)) {
    const auto away = number_in(words->at(1), 0, INT32_MAX);
    const auto back = number_in(words->at(2), 0, INT32_MAX);
    if (away && back && *away < *back && !words->at(0).empty() && !words->at(0).contains(' ')) {
      return HandoverPlan{.topic = std::string(words->at(0)), .away = *away, .back = *back};
    }
  }
  return refusal(fmt::format("the fault \"{}\" is not valid", fault),
                 "write `handover TOPIC at offsets N and M`, where N is less than M");
}

std::optional<HandoverPlan> choose_handover(const Model& model, const std::string& topic) {
  std::map<int32_t, OffsetList> by_partition;
  std::map<std::pair<int32_t, std::string>, OffsetList> by_key;
  const std::vector<Record> records = model.log(topic);
  for (const Record& record : records) {
    by_partition[record.partition].push_back(record.offset);
    if (record.key) {
      by_key[{record.partition, *record.key}].push_back(record.offset);
    }
  }
  OffsetList offsets = longest_list(by_key);
  if (offsets.size() < 2) {
    // Records without a key, or with a random one, may be spread differently in the next run. But
    // some partition always gets its share.
    offsets = longest_list(by_partition);
    const Topic* known = model.topic(topic);
    const auto partitions =
        static_cast<size_t>(known != nullptr ? std::max(known->partitions, 1) : 1);
    const size_t share = (records.size() + partitions - 1) / partitions;
    offsets.resize(std::min(offsets.size(), std::max<size_t>(share, 2)));
  }
  if (offsets.size() < 2) {
    return std::nullopt;
  }
  return HandoverPlan{
      .topic = topic, .away = offsets[offsets.size() > 2 ? 1 : 0], .back = offsets.back()};
}

std::string missing_restore(const Model& model, int first_copy, int second_copy) {
  const auto is_from = [&](int copy, const Fact& fact) {
    return model.exchanges.at(fact.frame - 1).process.group == copy;
  };
  std::set<std::string> unread;
  int64_t written_us = 0;
  for (const Record& write : model.records) {
    if (is_from(second_copy, write)) {
      unread.insert(write.topic);
      written_us = write.arrived_us;
    }
  }
  for (const Fetch& fetch : model.fetches) {
    if (is_from(first_copy, fetch) && fetch.arrived_us > written_us) {
      unread.erase(fetch.topic);
    }
  }
  for (const Fetch& fetch : model.fetches) {
    if (is_from(second_copy, fetch) && unread.contains(fetch.topic)) {
      return fmt::format(
          "The second copy read {0}, and wrote to it. The first copy then got its partitions back, "
          "but did not read {0} again, so it continued with old state. Restore a partition's "
          "state each time that the partition is assigned.",
          fetch.topic);
    }
  }
  return "";
}

}  // namespace kraftlab
