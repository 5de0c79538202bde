#include <fmt/ranges.h>

#include <algorithm>
#include <functional>
#include <numeric>
#include <ranges>

#include "labs/grader/diagnoses/summaries.h"
#include "protocol/api/03_metadata.h"
#include "protocol/record_batch.h"

namespace kraftlab::diagnoses {
namespace {

using kafka::ApiKey;
using nlohmann::json;

// In the order of Role and of Library.
constexpr std::array role_names = {"client", "consumer", "producer"};
constexpr std::array<std::string_view, 11> library_names = {
    "",         "",        "librdkafka", "librdkafka", "Java",    "kafka-python",
    "aiokafka", "KafkaJS", "Sarama",     "kafka-go",   "franz-go"};

std::string records_text(const Bounds& records) {
  const std::string low = amount(records.low, "record");
  return records.is_exact() ? low
         : records.has_high ? fmt::format("between {} and {}", fmt::group_digits(records.low),
                                          amount(records.high, "record"))
         : records.low > 0  ? "at least " + low
                            : "an unknown number of records";
}

// Writes one client's facts, each as numbers and as a sentence.
struct ClientWriter {
  const Traffic& traffic;
  const Activity& one;
  const std::map<Place, int64_t>& ends;
  Summary out = {};

  std::string at_least() const { return one.run.is_complete ? "" : "at least "; }

  void add_outcomes(const Outcomes& counts, const std::string& noun) {
    static const std::map<std::string_view, std::string_view> phrases = {
        {"pending", "had no response yet"},
        {"abandoned", "got no response"},
        {"without_acks", "asked for no response (`acks=0`)"},
        {"aborted", "belonged to an aborted transaction"},
        {"unfinished", "belonged to a transaction with no recorded end"}};
    for (const auto& [outcome, count] : counts) {
      if (outcome != "succeeded") {
        out.add("{} {}.", amount(count, noun),
                phrases.contains(outcome) ? std::string(phrases.at(outcome))
                                          : fmt::format("got {}", outcome));
      }
    }
  }

  void add_position(const TopicKey& key, const Fetched& got, int64_t silence_us) {
    std::vector<std::string> behind;
    std::vector<int64_t> offsets;
    for (const auto& [partition, at] : got.positions) {
      const Place place(key.first, partition);
      const auto owns = [&](auto* own) {
        return own->partitions < 0 || own->assignment.contains(place);
      };
      if (!one.members.empty() && std::ranges::none_of(one.members, owns)) {
        continue;
      }
      if (at.unrecorded_to > 0 || at.last->error > 0 || !ends.contains(place)) {
        return;
      }
      if (offsets.emplace_back(at.offset) != ends.at(place)) {
        behind.push_back(fmt::format("offset {} of partition {} (end {})", at.offset, partition,
                                     ends.at(place)));
      }
    }
    const bool is_waiting = silence_us < (behind.empty() ? second_us : 1);
    if (!offsets.empty()) {
      out.add("It {} at {}.",
              one.run.closed_us != INT64_MAX ? "stopped fetching"
              : is_waiting                   ? "waits"
                                             : "is",
              behind.empty() ? "the end, " + numbered("offset", offsets)
                             : series(behind, detailed_max));
    }
  }

  void add_fetches(const TopicKey& key, const Fetched& got, const Bounds& records) {
    std::map<uint64_t, const Fetch*> latest;  // by frame
    for (const Position& at : std::views::values(got.positions)) {
      latest[at.last->frame] = at.last;
    }
    int64_t asked_us = 0;
    for (const Fetch* fetch : std::views::values(latest)) {
      asked_us = std::max(asked_us, traffic.last_asked_us(*fetch));
    }
    const Fetch& last = *latest.rbegin()->second;
    const std::string start =
        got.positions.size() > 1
            ? ""
            : fmt::format(", from offset {}",
                          got.delivery != nullptr ? got.first_delivery->offset : last.offset);
    if (const auto asked = std::views::keys(got.positions); got.delivery == nullptr) {
      out.add("For {}, it fetched {}{}, and got no record.",
              duration(asked_us - got.first->arrived_us),
              part_of(traffic, key, {asked.begin(), asked.end()}), start);
    } else {
      out.add("It fetched {} of {}{}.", records_text(records),
              part_of(traffic, key, got.partitions), start);
      const auto response = traffic.response_to(*got.delivery);
      const auto batch = kafka::BatchView::at_front_of(response.records.bytes);
      if (batch && batch->codec_id() > 0 && batch->codec()) {
        out.add("The last response was compressed with {}.", kafka::name(*batch->codec()));
      }
    }
    if (got.aborted > 0) {
      out.add("The responses also had {}.", amount(got.aborted, "aborted record"));
    }
    const int64_t silence_us = std::min(one.run.closed_us, traffic.recording.to_us) - asked_us;
    if (key.second != INT64_MAX) {
      return;
    }
    if (last.error > 0) {
      out.add("Its last Fetch got {}.", kafka::name(static_cast<kafka::ErrorCode>(last.error)));
    }
    add_position(key, got, silence_us);
    if (silence_us > 5 * second_us && asked_us >= traffic.recording.from_us) {
      out.add("It did not fetch that topic in the last {} of its connection.",
              duration(silence_us));
    }
  }

  void add_keys(const Sent& sent) {
    constexpr size_t sampled_max = 2000;
    std::set<std::string> keys;
    int64_t sampled = 0;
    int64_t keyless = 0;
    for (const Write* write : sent.writes | std::views::take(sampled_max)) {
      for (const auto& [key, value] : sample_of(*write, sampled_max / sent.writes.size())) {
        ++sampled;
        keyless += key ? 0 : 1;
        if (key) {
          keys.insert(*key);
        }
      }
    }
    if (sampled > 1) {
      out.add("{} {}{}.",
              sampled < sent.records.low || !sent.records.has_high ? "A sample has" : "They have",
              keys.empty()       ? "no key"
              : keys.size() == 1 ? "the key " + in_backticks(*keys.begin())
                                 : amount(std::ssize(keys), "distinct key"),
              keys.empty() || keyless == 0 ? ""
                                           : fmt::format(", except for {} without a key", keyless));
    }
  }

  void add_writes(const TopicKey& key, const Sent& sent, const Bounds& records) {
    std::set<int32_t> partitions;
    for (const Write* write : sent.writes) {
      partitions.insert(write->partition);
    }
    const auto [first, last] = std::ranges::minmax(sent.writes, {}, &Write::arrived_us);
    const int64_t span_us = last->arrived_us - first->arrived_us;
    out.add("It sent {} in {}{}{} to {}.", records_text(records), at_least(),
            amount(std::ssize(sent.writes), "batch"),
            span_us >= 1000 ? " over " + duration(span_us) : "", part_of(traffic, key, partitions));
    add_keys(sent);
    if (all_at(sent.batches, "succeeded") == std::ssize(sent.writes)) {
      out.add("All {}were acknowledged.", one.run.is_complete ? "" : "of those ");
    } else if (!sent.batches.contains("without_acks")) {
      out.add("That includes any retries.");
    }
    add_outcomes(sent.batches, "batch");
    add_outcomes(sent.in_transactions, "record");
  }

  // Calls `describe` for the first few topics, and returns the numbers of all.
  json add_topics(const auto& uses, const auto& describe) {
    json all = json::array();
    for (const auto& [key, use] : uses) {
      Bounds records = use.records;
      records.has_high &= one.run.is_complete;
      json& facts = all.emplace_back(facts_of(use));
      facts.update(
          {{"topic", key.first}, {"deleted_us", or_null(key.second != INT64_MAX, key.second)}});
      put_bounds(facts, "records", records);
      if (all.size() <= detailed_max) {
        std::invoke(describe, this, key, use, records);
        if (key.second != INT64_MAX) {
          out.add("By {}, {} had been deleted.", clock_time(key.second), in_backticks(key.first));
        }
      }
    }
    if (all.size() > detailed_max) {
      out.add("The JSON has {}.", amount(std::ssize(all) - int64_t{detailed_max}, "more topic"));
    }
    return all;
  }

  static json facts_of(const Sent& sent) {
    return {{"batches", sent.batches}, {"in_transactions", sent.in_transactions}};
  }
  static json facts_of(const Fetched& got) {
    json positions = json::object();
    for (const auto& [partition, at] : got.positions) {
      positions[std::to_string(partition)] = or_null(at.unrecorded_to == 0, at.offset);
    }
    const bool is_exact = got.records.is_exact();
    return {{"positions", positions},
            {"aborted", or_null(is_exact, got.aborted)},
            {"markers", or_null(is_exact, got.markers)}};
  }

  void add_commits() {
    std::set<Place> places;
    std::vector<int64_t> offsets;
    for (const Commit* commit : one.accepted) {
      places.emplace(commit->topic, commit->partition);
      if (offsets.empty() || offsets.back() != commit->offset) {
        offsets.push_back(commit->offset);
      }
    }
    if (!offsets.empty()) {
      out.add("It committed {}{}{}.", at_least(), amount(one.commits.at("succeeded"), "time"),
              places.size() > 1    ? ""
              : offsets.size() > 4 ? fmt::format(", last offset {}", offsets.back())
                                   : ": " + numbered("offset", offsets));
    }
    add_outcomes(one.commits, "commit");
  }

  // Of a client that has not reached its work.
  void add_requests() {
    const ClientRun& run = one.run;
    std::vector<std::string> requests;
    for (const auto& [api, outcomes] : run.requests) {
      const auto counts = std::views::values(outcomes);
      requests.push_back(
          fmt::format("{} {}", std::accumulate(counts.begin(), counts.end(), int64_t{0}), api));
    }
    out.add("Its requests were {}.", series(requests, requests.size()));
    for (const std::string& topic : run.topics | std::views::take(detailed_max)) {
      const int32_t count = traffic.partition_count(topic);
      out.add("It looked up {}{}.", in_backticks(topic),
              count > 0                    ? fmt::format(", whose last partition is {}", count - 1)
              : is_missing(traffic, topic) ? ", which matches no topic now"
                                           : "");
    }
    if (run.topics.size() > detailed_max) {
      out.add("It looked up {} topics in all.", run.topics.size());
    }
    if (!run.has_heartbeats && !run.has_sent(ApiKey::Fetch) &&
        (one.role == Role::Consumer || !run.has_sent(ApiKey::Produce))) {
      out.add("It never {}.", one.role == Role::Consumer ? "joined a group or fetched"
                                                         : "sent or fetched a record");
    }
    const auto told =
        run.lookup != nullptr ? response_in<kafka::MetadataResponse>(*run.lookup) : std::nullopt;
    const std::string address =
        told && !told->brokers.empty()
            ? fmt::format("{}:{}", told->brokers[0].host, told->brokers[0].port)
            : "";
    if (!address.empty() && !traffic.reachable.contains(address)) {
      out.add("The broker told it to connect to {}.", in_backticks(address));
    }
  }

  // A killed broker records no disconnections.
  void add_title() {
    const ClientRun& run = one.run;
    const std::string_view library = library_names.at(std::to_underlying(run.library));
    const bool is_open = run.closed_us == INT64_MAX;
    const bool is_known =
        !is_open || (!traffic.model.full && (!traffic.cluster.was_asked ||
                                             traffic.cluster.nodes.contains(run.last->node) ||
                                             traffic.age_us(*run.last) < 5 * second_us));
    const char* role = role_names.at(std::to_underlying(one.role));
    const std::string title = fmt::format(
        "{} {}{}{}, {}{}", role, in_backticks(run.id),
        library.empty() ? "" : fmt::format(" ({})", library),
        one.group.empty() ? "" : ", group " + in_backticks(one.group),
        !is_known ? "last seen at " + clock_time(run.last->arrived_us)
        : is_open ? "connected"
                  : "disconnected at " + clock_time(run.closed_us),
        is_open || !run.is_complete ? "" : " after " + duration(run.closed_us - run.opened_us));
    out.facts = {{"title", title},
                 {"client", run.id},
                 {"group", one.group},
                 {"role", role},
                 {"library", or_null(!library.empty(), library)},
                 {"connected", or_null(is_known, is_open)},
                 {"complete", run.is_complete},
                 {"requests", run.requests},
                 {"commits", one.commits}};
    out.text = run.is_complete ? "" : "This covers only the requests that were examined.";
  }
};

}  // namespace

Summary client_summary(const Traffic& traffic, const Activity& one,
                       const std::map<Place, int64_t>& ends) {
  const ClientRun& run = one.run;
  const bool is_idle =
      one.members.empty() && one.fetched.empty() && one.sent.empty() && one.commits.empty();
  ClientWriter writer{traffic, one, ends};
  Summary& out = writer.out;
  writer.add_title();
  add_members(traffic, one, out);
  out.facts["fetched"] = writer.add_topics(one.fetched, &ClientWriter::add_fetches);
  out.facts["sent"] = writer.add_topics(one.sent, &ClientWriter::add_writes);
  if (is_idle) {
    writer.add_requests();
  } else if (one.role == Role::Consumer) {
    if (!run.topics.empty() && !run.has_sent(ApiKey::Produce)) {
      out.add("It looked up {} without fetching.", list_of({run.topics.begin(), run.topics.end()}));
    }
    if (!run.has_sent(ApiKey::Fetch) || (one.commits.empty() && !one.group.empty())) {
      out.add("It sent no {}.", run.has_sent(ApiKey::Fetch) ? "commit" : "Fetch");
    }
  }
  writer.add_commits();
  if (one.members.size() == 1) {
    add_member_state(traffic, one, *one.members[0], out);
  }
  if (run.unanswered != nullptr &&
      (is_idle ||
       traffic.connected_until_us(*run.unanswered) - run.unanswered->arrived_us > second_us)) {
    out.add("{}", missing_response(traffic, *run.unanswered));
  }
  return std::move(out);
}

std::string likeness_of(const Activity& one) {
  std::string key =
      fmt::format("{} {} {} {:?} {} {} {} {}", std::to_underlying(one.role),
                  std::to_underlying(one.run.library), one.run.closed_us == INT64_MAX, one.group,
                  one.commits, one.run.topics, one.run.is_complete, one.run.unanswered != nullptr);
  for (const Member* member : one.members) {
    key += fmt::format(" {} {} {} {} {}", member->topics, member->partitions, member->is_joining(),
                       member->has_left(), member->is_removed());
  }
  for (const auto& [topic, got] : one.fetched) {
    key += fmt::format(" {} {} {} {}", topic, got.records.low, got.records.high, got.aborted);
  }
  for (const auto& [topic, sent] : one.sent) {
    key += fmt::format(" {} {} {} {}", topic, sent.records.low, sent.batches, sent.in_transactions);
  }
  return key;
}

}  // namespace kraftlab::diagnoses
