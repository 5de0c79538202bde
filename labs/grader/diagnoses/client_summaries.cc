#include <fmt/chrono.h>

#include <algorithm>
#include <functional>
#include <numeric>
#include <ranges>

#include "labs/grader/diagnoses/summaries.h"
#include "labs/local/os/local_time.h"
#include "protocol/api/03_metadata.h"
#include "protocol/record_batch.h"

namespace kraftlab::diagnoses {
namespace {

using kafka::ApiKey;
using nlohmann::json;

// These names are in the order of the enums Role and Library.
constexpr std::array role_names = {"client", "consumer", "producer"};
constexpr std::array<std::string_view, 11> library_names = {
    "",         "",        "librdkafka", "librdkafka", "Java",    "kafka-python",
    "aiokafka", "KafkaJS", "Sarama",     "kafka-go",   "franz-go"};

// Writes one client's facts, each as numbers and as a sentence.
struct ClientWriter {
  const Traffic& traffic;
  const Activity& one;
  const std::map<Place, int64_t>& ends;
  Summary out = {};

  Bounds count_of(int64_t seen) const { return counted(seen, one.run.is_complete); }
  // Requests that were not examined may have used more partitions.
  std::string name_of(const TopicKey& key, const std::set<int32_t>& partitions) const {
    return one.run.is_complete ? part_of(traffic, key, partitions) : in_backticks(key.first);
  }

  void add_outcomes(const Outcomes& counts, const std::string& noun, bool is_complete) {
    static const std::map<std::string_view, std::string_view> phrases = {
        {"pending", "had no response yet"},
        {"abandoned", "got no response"},
        {"without_acks", "asked for no response (`acks=0`)"},
        {"aborted", "belonged to an aborted transaction"},
        {"unfinished", "belonged to a transaction with no recorded end"}};
    for (const auto& [outcome, count] : counts) {
      // A killed broker may have sent a response that it did not record.
      if (outcome != "succeeded" && (outcome != "abandoned" || one.run.is_complete)) {
        std::string subject = amount(counted(count, is_complete), noun);
        subject[0] = subject[0] == 'a' ? 'A' : subject[0];
        out.add("{} {}.", subject,
                phrases.contains(outcome) ? std::string(phrases.at(outcome))
                                          : sentence("got {}", outcome));
      }
    }
  }

  void add_positions(const TopicKey& key, const Fetched& got) {
    std::vector<std::string> behind;
    std::set<int32_t> at_end;
    for (const auto& [partition, at] : got.positions) {
      const Place place(key.first, partition);
      const auto owns = [&](auto* own) {
        return own->partitions < 0 || own->assignment.contains(place);
      };
      if (at.unrecorded_to > 0 || at.last->error > 0 || !ends.contains(place) ||
          (!one.members.empty() && std::ranges::none_of(one.members, owns))) {
        continue;
      }
      if (at.offset == ends.at(place)) {
        at_end.insert(partition);
      } else {
        behind.push_back(sentence("offset {} of partition {} (end {})", exactly(at.offset),
                                  exactly(partition), exactly(ends.at(place))));
      }
    }
    if (!at_end.empty()) {
      out.add("It reached the end of {}.", part_of(traffic, key, at_end));
    }
    if (!behind.empty()) {
      out.add("It got as far as {}.", series(behind, detailed_max));
    }
  }

  void add_fetches(const TopicKey& key, const Fetched& got, const Bounds& records) {
    const auto asked = std::views::keys(got.positions);
    const Fetch* first =
        got.delivery != nullptr ? got.first_delivery : got.positions.begin()->second.last;
    out.add("It fetched {} of {}{}.", amount(records, "record"),
            name_of(key, {asked.begin(), asked.end()}),
            asked.size() == 1 && one.run.is_complete
                ? sentence(", from offset {}", exactly(first->offset))
                : "");
    if (got.delivery != nullptr) {
      const auto response = traffic.response_to(*got.delivery);
      const auto batch = kafka::BatchView::at_front_of(response.records.bytes);
      if (batch && batch->codec_id() > 0 && batch->codec()) {
        out.add("It received a batch that was compressed with {}.", kafka::name(*batch->codec()));
      }
    }
    if (got.aborted > 0) {
      out.add("The responses also had {}.",
              amount(counted(got.aborted, records.is_exact()), "aborted record"));
    }
    if (key.second != INT64_MAX || !(one.run.is_complete || traffic.is_open(*first))) {
      return;
    }
    const auto failed =
        std::ranges::find_if(got.positions, [](auto& at) { return at.second.last->error > 0; });
    if (failed != got.positions.end()) {
      out.add("Its last Fetch of partition {} got {}.", exactly(failed->first),
              kafka::name(static_cast<kafka::ErrorCode>(failed->second.last->error)));
    }
    add_positions(key, got);
  }

  void add_writes(const TopicKey& key, const Sent& sent, const Bounds& records) {
    std::set<int32_t> partitions;
    std::ranges::transform(sent.writes, std::inserter(partitions, partitions.end()),
                           &Write::partition);
    out.add("It sent {} in {} to {}.", amount(records, "record"),
            amount(count_of(std::ssize(sent.writes)), "batch"), name_of(key, partitions));
    if (one.run.is_complete && all_at(sent.batches, "succeeded") == std::ssize(sent.writes)) {
      out.add("All were acknowledged.");
    }
    add_outcomes(sent.batches, "batch", one.run.is_complete);
    add_outcomes(sent.in_transactions, "record", records.is_exact());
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
          out.add("That topic was deleted later.");
        }
      }
    }
    if (all.size() > detailed_max) {
      out.add("The JSON has {}.",
              amount(count_of(std::ssize(all) - int64_t{detailed_max}), "more topic"));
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
    if (!one.accepted.empty()) {
      const Commit& last = *one.accepted.back();
      const bool is_one_place = std::ranges::all_of(one.accepted, [&](const Commit* commit) {
        return commit->topic == last.topic && commit->partition == last.partition;
      });
      out.add("It committed {}{}.", amount(count_of(one.commits.at("succeeded")), "time"),
              is_one_place && one.run.is_complete
                  ? sentence(", last offset {}", exactly(last.offset))
                  : "");
    }
    add_outcomes(one.commits, "commit", one.run.is_complete);
  }

  // Adds what a consumer has not done, and what it did besides reading.
  void add_consumer_requests(bool is_idle) {
    const ClientRun& run = one.run;
    if (const auto& asked = run.time_lookup) {
      out.add("It looked up {} at the timestamp {}, which is {:%F %T}.", in_backticks(asked->first),
              exactly(asked->second), local_time(asked->second / 1000));
    }
    if (!run.is_complete || is_idle) {
      return;
    }
    if (const auto last = run.given_up.empty() ? std::nullopt
                                               : request_in<kafka::FetchRequest>(
                                                     traffic.exchange(*run.given_up.back()))) {
      out.add(
          "{} got no response before it connected again. The last one let the broker wait for up "
          "to {} ms.",
          amount(exactly(std::ssize(run.given_up)), "Fetch request"), exactly(last->max_wait_ms));
    }
    if (!run.has_heartbeats && one.members.empty() && !one.fetched.empty()) {
      out.add("It joined no group.");
    }
    if (!run.has_sent(ApiKey::Fetch) || (one.commits.empty() && !one.group.empty())) {
      out.add("It sent no {}.", run.has_sent(ApiKey::Fetch) ? "commit" : "Fetch");
    }
  }

  // Lists the requests of a client that has not joined, fetched, sent or committed.
  void add_requests() {
    const ClientRun& run = one.run;
    std::vector<std::string> requests;
    for (const auto& [api, outcomes] : run.requests) {
      const auto counts = std::views::values(outcomes);
      requests.push_back(sentence(
          "{} {}", count_of(std::accumulate(counts.begin(), counts.end(), int64_t{0})), api));
    }
    out.add("Its requests were {}.", series(requests, requests.size()));
    for (const std::string& topic : run.topics | std::views::take(detailed_max)) {
      const int32_t count = traffic.partition_count(topic);
      out.add("It looked up {}{}.", in_backticks(topic),
              count > 0 ? sentence(", whose last partition is {}", exactly(count - 1))
              : is_missing(traffic, topic) ? ", which matches no topic now"
                                           : "");
    }
    if (run.topics.size() > detailed_max) {
      out.add("It looked up {} in all.", amount(count_of(std::ssize(run.topics)), "topic"));
    }
    const auto told =
        run.lookup != nullptr ? response_in<kafka::MetadataResponse>(*run.lookup) : std::nullopt;
    const std::string address =
        told && !told->brokers.empty()
            ? sentence("{}:{}", told->brokers[0].host, exactly(told->brokers[0].port))
            : "";
    if (!address.empty() && !traffic.reachable.contains(address)) {
      out.add("The broker told it to connect to {}.", in_backticks(address));
    }
  }

  // A killed broker records no disconnections, so the title may only say when the client was last
  // seen.
  void add_title() {
    const ClientRun& run = one.run;
    const std::string_view library = library_names.at(std::to_underlying(run.library));
    const bool is_open = run.closed_us == INT64_MAX;
    const bool is_known =
        !is_open || (!traffic.model.full && (!traffic.cluster.was_asked ||
                                             traffic.cluster.nodes.contains(run.last->node) ||
                                             traffic.age_us(*run.last) < 5 * second_us));
    const char* role = role_names.at(std::to_underlying(one.role));
    const std::string title = sentence(
        "{} {}{}{}, {}{}", role, in_backticks(run.id),
        library.empty() ? "" : sentence(" ({})", library),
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
    if (!run.is_complete) {
      out.add("This covers only the requests that were examined.");
    }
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
  out.facts["members"] = members_json(one);
  if (one.members.size() == 1) {
    add_subscription(traffic, one, out);
  }
  out.facts["fetched"] = writer.add_topics(one.fetched, &ClientWriter::add_fetches);
  out.facts["sent"] = writer.add_topics(one.sent, &ClientWriter::add_writes);
  if (is_idle) {
    writer.add_requests();
  }
  if (is_idle || one.role == Role::Consumer) {
    writer.add_consumer_requests(is_idle);
  }
  writer.add_commits();
  if (run.unanswered != nullptr && run.is_complete &&
      traffic.connected_until_us(*run.unanswered) - run.unanswered->arrived_us > second_us) {
    out.add("{}", missing_response(traffic, *run.unanswered));
  }
  if (one.members.size() > 1) {
    out.add("It joined as {}, and the rest is about the latest one.",
            amount(writer.count_of(std::ssize(one.members)), "member"));
    add_subscription(traffic, one, out);
  }
  if (!one.members.empty()) {
    add_member_state(traffic, one, out);
  }
  return std::move(out);
}

}  // namespace kraftlab::diagnoses
