// A key is expected to stay in one partition, and the records to spread over all partitions.
#include <algorithm>
#include <ranges>

#include "labs/grader/diagnoses/catalog.h"
#include "labs/grader/model/murmur2.h"

namespace kraftlab::diagnoses {
namespace {

std::optional<Diagnosis> hot_key(const Traffic& traffic, const Writes& run) {
  constexpr size_t sampled_max = 2000;
  const int64_t records = records_in(run);
  const int32_t partitions = records >= 100 ? traffic.partition_count(run[0]->topic) : 0;
  if (partitions < 2 || !traffic.has_all_batches(run[0]->topic)) {
    return std::nullopt;
  }
  std::map<std::pair<int32_t, std::string>, int64_t> seen;  // by partition and key
  std::map<int32_t, int64_t> stored;
  int64_t sampled = 0;  // The recording has only the first records of a large batch.
  for (const Write* write : run) {
    stored[write->partition] += write->count;
    for (const auto& [key, value] :
         sample_of(*write, sampled_max * static_cast<size_t>(write->count) /
                               static_cast<size_t>(records))) {
      ++sampled;
      seen[{write->partition, key.value_or("")}] += key ? 1 : 0;
    }
  }
  const auto top = std::ranges::max_element(seen, {}, [](auto& one) { return one.second; });
  const int64_t percent = partitions > 2 ? 50 : 75;
  if (sampled < 2 || 100 * top->second <= (sampled < 10 ? 99 : percent) * sampled ||
      100 * stored[top->first.first] <= percent * records) {
    return std::nullopt;
  }
  return Diagnosis("hot-key", info, "keys.md", {*run.back()})
      .titled("The key {} is in {} of the {} examined records of {}.",
              in_backticks(top->first.second), exactly(top->second), exactly(sampled),
              in_backticks(run[0]->topic))
      .saying(
          "Most records go to its partition, {}, so one consumer does most of the work, although "
          "the topic "
          "has {} partitions. Choose a key with more values, or no key if the order does not "
          "matter.",
          exactly(top->first.first), exactly(partitions));
}

std::optional<Diagnosis> unused_partitions(const Traffic& traffic, const Writes& run,
                                           const Writes& all) {
  std::set<int32_t> used;
  for (const Write* write : all) {
    used.insert(write->partition);
  }
  const int64_t partitions = traffic.partition_count(all[0]->topic);
  if (partitions < 2 || records_in(run) < (used.size() == 1 ? 20 : 20 * partitions) ||
      3 * std::ssize(used) > 2 * partitions || all.size() < 10 || !traffic.is_whole() ||
      !traffic.has_all_batches(all[0]->topic)) {
    return std::nullopt;
  }
  const auto sample = sample_of(*run.back(), 1);
  const Library library = traffic.connection(*run.back()).library;
  if ((sample.empty() || !sample[0].first) &&
      (library == Library::ConsoleTool || library == Library::Java ||
       library == Library::FranzGo)) {
    // These libraries keep records without a key in one partition for many batches.
    return std::nullopt;
  }
  return Diagnosis("unused-partitions", info, "keys.md", {*run.back()})
      .titled("The records of {} went to only {} of its {} partitions.",
              in_backticks(all[0]->topic), exactly(std::ssize(used)), exactly(partitions))
      .saying("They came in {}.", amount(exactly(std::ssize(all)), "batch"));
}

Diagnosis split_key_between(const Traffic& traffic, const std::string& key, const Write& earlier,
                            const Write& later) {
  const int32_t by_murmur2 = partition_of(key, std::max(traffic.partition_count(later.topic), 1));
  const Write& odd = later.partition == by_murmur2 ? earlier : later;
  Diagnosis one =
      Diagnosis("split-key", info, "keys.md", {&odd == &later ? earlier : later, odd})
          .titled("The key {} went to partitions {} and {} of {}.", in_backticks(key),
                  exactly(earlier.partition), exactly(later.partition), in_backticks(later.topic))
          .saying(
              "Kafka keeps the order only within a partition, so consumers can get "
              "this key's records out of order. ")
          .with(Remedy::JavaPartitioner);
  if (has_new_partitions(traffic, earlier.topic, earlier)) {
    one.text +=
        "Partitions were added in between, which changes the partition of many keys. Existing "
        "records do not move.";
    one.remedy = Remedy::None;
  } else if (earlier.connection == later.connection ||
             (traffic.connection(earlier).client == traffic.connection(later).client &&
              earlier.node != later.node)) {
    one.text += "One producer sent both.";
  } else {
    one.is_problem = traffic.connection(earlier).library != traffic.connection(later).library;
    one.text += sentence(
        "Two producers, {}, choose partitions differently. Java's hash, murmur2, selects partition "
        "{}, so change client {}.",
        list_of({earlier.client_id, later.client_id}), exactly(by_murmur2),
        in_backticks(odd.client_id));
  }
  return one;
}

// Only each producer's latest run counts, so a corrected partitioner ends the diagnosis.
std::optional<Diagnosis> split_key(const Traffic& traffic, const Writes& all) {
  constexpr size_t sampled_max = 2000;
  constexpr size_t key_bytes_max = 200;  // The recording may cut a longer key.
  std::map<std::tuple<std::string_view, Library, bool>, Writes> producers;
  for (const Write* write :
       all | std::views::drop(all.size() - std::min(all.size(), sampled_max)) |
           std::views::filter([&](const Write* one) { return traffic.has_all_since(*one); })) {
    producers[{client_name(*write), traffic.connection(*write).library,
               has_new_partitions(traffic, write->topic, *write)}]
        .push_back(write);
  }
  std::map<std::string, const Write*> seen;
  for (const auto& [producer, writes] : producers) {
    const Writes run = latest_run(traffic, writes);
    for (const Write* write : run) {
      for (const auto& [key, value] : sample_of(
               *write,
               traffic.exchange(*write).cut ? 1 : sampled_max / producers.size() / run.size())) {
        if (!key || key->empty() || key->size() > key_bytes_max) {
          continue;
        }
        if (const Write* other = seen.try_emplace(*key, write).first->second;
            other->partition != write->partition) {
          return other->frame < write->frame ? split_key_between(traffic, *key, *other, *write)
                                             : split_key_between(traffic, *key, *write, *other);
        }
      }
    }
  }
  return std::nullopt;
}

}  // namespace

void diagnose_keys(const Traffic& traffic, Diagnoses& found) {
  for (const auto& [topic, writes] : traffic.writes) {
    Writes all;
    for (const Write& write : writes) {
      all.push_back(&write);
    }
    const Writes run = latest_run(traffic, all);
    for (const auto& one :
         {hot_key(traffic, run), unused_partitions(traffic, run, all), split_key(traffic, all)}) {
      if (one) {
        found.emplace_back(*one).topic = topic;
      }
    }
  }
}

}  // namespace kraftlab::diagnoses
