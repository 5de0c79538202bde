#include "labs/grader/diagnoses/activity.h"

#include <algorithm>
#include <ranges>
#include <tuple>

#include "labs/grader/diagnoses/catalog.h"
#include "labs/grader/diagnoses/statuses.h"
#include "protocol/api/02_list_offsets.h"
#include "protocol/api/03_metadata.h"

namespace kraftlab::diagnoses {
namespace {

using kafka::ApiKey;

std::string_view outcome_of(const Traffic& traffic, const Fact& fact, int16_t error) {
  if (fact.answered_us == 0) {
    return traffic.is_open(fact) ? "pending" : "abandoned";
  }
  return error == 0 || error == only_throttled ? "succeeded"
                                               : kafka::name(static_cast<kafka::ErrorCode>(error));
}

// Returns the outcome of the transaction of a write or a commit that the broker accepted. A sample
// may lack the transaction's own end, so an older step counts as unfinished.
std::string_view transaction_outcome(const Traffic& traffic, const auto& step) {
  const bool is_known = traffic.end_of(step) != Transaction::End::Open &&
                        step.arrived_us >= traffic.recording.from_us;
  return !is_known ? "unfinished" : traffic.is_aborted(step) ? "aborted" : "succeeded";
}

// Returns whether the recording has every request of the fact's connection. A killed broker loses
// the end of its recording.
bool has_all_requests(const Traffic& traffic, const Fact& fact) {
  const Connection& own = traffic.connection(fact);
  const bool is_alive = traffic.cluster.nodes.empty() || traffic.cluster.nodes.contains(fact.node);
  return !traffic.model.full && (own.has_recorded_end || (own.is_open() && is_alive)) &&
         (traffic.recording.is_whole || own.opened_us > traffic.recording.from_us);
}

void note_request(const Traffic& traffic, const Fact& fact, ClientRun& run) {
  const Exchange& exchange = traffic.exchange(fact);
  const ApiKey api = traffic.api(fact);
  const std::string_view name = kafka::name(api);
  const bool is_first = !run.requests.contains(name);
  run.last = &fact;
  // If a Produce request is cut and has no response, nothing shows its other batches.
  run.is_complete &= !exchange.cut || exchange.response;
  ++run.requests[name][outcome_of(traffic, fact, traffic.errors[fact.frame - 1])];
  if (fact.answered_us == 0 && api != ApiKey::Produce && api != ApiKey::Fetch &&
      api != ApiKey::ShareFetch && api != ApiKey::JoinGroup && api != ApiKey::OffsetCommit) {
    run.unanswered = &fact;
  }
  if (const Fact* before =
          api == ApiKey::Fetch ? std::exchange(run.fetches[fact.node], &fact) : nullptr;
      before != nullptr && before->answered_us == 0 && !traffic.is_open(*before) &&
      traffic.connection(fact).opened_us > before->arrived_us) {
    run.given_up.push_back(before);
  }
  run.is_node |= is_from_node(exchange);
  if (const auto asked = time_looked_up(exchange)) {
    run.time_lookup = asked;
  }
  if (const auto request = request_in<kafka::MetadataRequest>(exchange)) {
    run.lookup = &exchange;
    run.lists_topics = run.lists_topics || !request->topics;
    for (size_t i = 0; request->topics && i < request->topics->size(); ++i) {
      run.topics.insert((*request->topics)[i].name.value_or(""));
    }
    run.topics.erase("");
  } else if (const std::string group = group_looked_up(exchange); !group.empty()) {
    run.group = group;
  } else if (is_first && name.ends_with("Heartbeat")) {
    run.group = subject_of(exchange.header, exchange.request).group;
    run.has_heartbeats = true;
  }
  for (const char* word : {"Describe", "Create", "Delete", "Alter", "List", "Elect", "Txn"}) {
    run.administers =
        run.administers || (is_first && name.contains(word) && api != ApiKey::ListOffsets);
  }
}

// A client is a tool if its name says so and it touches no application's records, or if it has done
// nothing that applications do.
bool is_tool(const Activity& one, bool is_idle) {
  const ClientRun& run = one.run;
  const auto is_internal = [](const auto& use) { return use.first.first.starts_with('_'); };
  const auto is_named = [&](const char* name) { return run.id.starts_with(name); };
  const std::array tools = {"kraftlab-", "adminclient-", "schema-registry", "kafdrop-"};
  if (std::ranges::any_of(tools, is_named) && run.last->by_program()) {
    return std::ranges::all_of(one.sent, is_internal) &&
           std::ranges::all_of(one.fetched, is_internal);
  }
  const bool is_probe = one.role == Role::Unknown && run.topics.empty() && !run.unanswered &&
                        (run.lists_topics || run.library == Library::Unknown);
  return !run.last->by_program() || (is_idle && run.is_node) ||
         (is_idle && (run.administers || run.id.contains("admin") || is_probe));
}

class ActivityReader {
 public:
  explicit ActivityReader(const Traffic& traffic) : traffic_(traffic) {
    read_runs();
    for (const auto& [group, members] : traffic.groups) {
      for (const Member& member : std::views::values(members)) {
        // Any client can send LeaveGroup for a member, so a leave alone shows no member of its
        // sender.
        if (member.join.frame != 0 || !member.left) {
          const Fact& own = member.has_left() ? member.join : member.heard;
          activity(own, Role::Consumer, group).members.push_back(&member);
          std::ranges::for_each(member.topics, [&](auto& topic) { use_topic(own, topic, 0); });
        }
      }
    }
    read_fetched();
    for (auto next = traffic.model.commits.begin(); next != traffic.model.commits.end();) {
      const auto end = std::find_if(next, traffic.model.commits.end(),
                                    [&](const Commit& one) { return one.frame != next->frame; });
      note_commit(std::span(std::exchange(next, end), end));
    }
    for (const Write& write : traffic.other_writes) {
      note_write(write);
    }
    for (const Write& write : std::views::values(traffic.writes) | std::views::join) {
      note_write(write);
    }
  }

  std::vector<Activity> take() {
    std::vector<Activity> all;
    for (Run& run : runs_) {
      const size_t working = run.activities.size();
      if (working == 0 || (!run.group.empty() && !run.administers)) {
        run.activities.try_emplace(
            {run.group.empty() ? role_in_name(run.id) : Role::Consumer, run.group});
      }
      for (auto& [key, one] : run.activities) {
        const bool is_idle = one.closed_us == 0;
        one.run = static_cast<const ClientRun&>(run);
        // The activities of one run need not have begun and ended together.
        if (working > 1 && !is_idle) {
          std::tie(one.run.opened_us, one.run.closed_us) = std::pair(one.opened_us, one.closed_us);
        }
        std::tie(one.role, one.group) = key;
        one.is_tool = is_tool(one, is_idle);
        std::ranges::stable_sort(one.members, {},
                                 [](auto* member) { return member->join.arrived_us; });
        all.push_back(std::move(one));
      }
    }
    return all;
  }

 private:
  struct Run : ClientRun {
    std::map<std::pair<Role, std::string>, Activity> activities;
  };

  // Where processes are hidden, a client counts as a new one after a second without a connection.
  void read_runs() {
    std::map<std::string, Run*> latest;
    for (const Fact& fact : traffic_.model.requests) {
      Run*& run = run_of_[fact.connection];
      if (run == nullptr) {
        const Connection& connection = traffic_.connection(fact);
        Run*& last = latest[connection.client];
        if (last == nullptr || (!connection.origin.starts_with("process ") &&
                                last->closed_us < connection.opened_us - second_us)) {
          last =
              &runs_.emplace_back(Run{{.id = fact.client_id, .opened_us = connection.opened_us}});
        }
        run = last;
        run->library = connection.library;
        run->closed_us = std::max(run->closed_us, connection.closed_us);
        run->is_complete &= has_all_requests(traffic_, fact);
      }
      note_request(traffic_, fact, *run);
    }
  }

  Activity& activity(const Fact& fact, Role role, const std::string& group) {
    Activity& one = run_of_.at(fact.connection)->activities[{role, group}];
    one.opened_us = std::min(one.opened_us, traffic_.connection(fact).opened_us);
    one.closed_us = std::max(one.closed_us, traffic_.connection(fact).closed_us);
    return one;
  }

  TopicKey use_topic(const Fact& fact, const std::string& topic, int64_t time_us) {
    run_of_.at(fact.connection)->topics.erase(topic);
    return traffic_.topic_at(topic, time_us);
  }

  // Guesses the group of a consumer that has not asked for its committed offset, as after a seek.
  std::string likely_group(const Fetch& fetch) const {
    const Run& run = *run_of_.at(fetch.connection);
    for (const Activity& one : std::views::values(run.activities)) {
      for (const Member* member : one.members) {
        if (std::ranges::count(member->topics, fetch.topic) +
                    std::ranges::count(member->replaced_topics, fetch.topic) >
                0 ||
            member->assignment.contains({fetch.topic, fetch.partition})) {
          return member->join.frame != 0 ? member->join.group : run.group;
        }
      }
    }
    return run.has_sent(ApiKey::SyncGroup) && traffic_.recording.is_whole ? "" : run.group;
  }

  // A Fetch names no group, but all fetches of one connection are from the same consumer.
  void read_fetched() {
    std::map<uint64_t, std::string> groups;
    const bool is_whole = traffic_.deleted_us.empty();
    const auto whole =
        is_whole ? Readings() : readings_of(traffic_.model, traffic_.connections, {});
    const auto flat = std::views::values | std::views::join;
    for (const Reading& reading : (is_whole ? traffic_.readings : whole) | flat | flat | flat) {
      if (!reading.group.empty()) {
        groups.try_emplace(reading.first().connection, reading.group);
      }
    }
    for (const Fetch& fetch : traffic_.model.fetches) {
      if (fetch.replica < 0) {
        const auto [group, is_new] = groups.try_emplace(fetch.connection);
        group->second = is_new ? likely_group(fetch) : group->second;
        const int64_t time_us = fetch.is_delivery() ? fetch.handled_us : fetch.arrived_us;
        Fetched& got = activity(fetch, Role::Consumer, group->second)
                           .fetched[use_topic(fetch, fetch.topic, time_us)];
        got.has_gaps |= got.first == nullptr && traffic_.has_offset_gaps(fetch.topic);
        got.add(fetch,
                fetch.is_delivery() ? traffic_.response_to(fetch)
                                    : kafka::FetchResponse::PartitionData{},
                traffic_.recording.from_us);
      }
    }
  }

  void note_commit(std::span<const Commit> request) {
    const Commit& commit =
        *std::ranges::max_element(request, {}, [](auto& one) { return one.error != 0; });
    const bool is_own = commit.transactional_id.empty();
    Activity& one =
        activity(commit, is_own ? Role::Consumer : Role::Producer, is_own ? commit.group : "");
    std::string_view outcome = outcome_of(traffic_, commit, commit.error);
    outcome = outcome == "succeeded" && !is_own ? transaction_outcome(traffic_, commit) : outcome;
    ++one.commits[outcome];
    for (const Commit& part :
         request | std::views::take(outcome == "succeeded" ? request.size() : 0)) {
      one.accepted.push_back(&part);
    }
  }

  void note_write(const Write& write) {
    Sent& sent =
        activity(write, Role::Producer, "").sent[use_topic(write, write.topic, write.arrived_us)];
    sent.writes.push_back(&write);
    sent.records.add(write.count);
    sent.records.has_high &= !write.batch.empty();
    const std::string_view outcome = outcome_of(traffic_, write, write.error);
    ++sent.batches[write.acks == 0 ? "without_acks" : outcome];
    if (!write.transactional_id.empty() && outcome == "succeeded") {
      sent.in_transactions[transaction_outcome(traffic_, write)] += write.count;
    }
    if (write.acks == 0 && without_acks_.insert(write.frame).second) {
      Outcomes& requests = run_of_.at(write.connection)->requests["Produce"];
      ++requests["without_acks"];
      --requests[outcome];
      std::erase_if(requests, [](const auto& count) { return count.second <= 0; });
    }
  }

  const Traffic& traffic_;
  std::deque<Run> runs_;
  std::map<uint64_t, Run*> run_of_;  // by connection
  std::set<uint64_t> without_acks_;  // The frames of the Produce requests with acks=0.
};

}  // namespace

std::vector<Activity> activities_in(const Traffic& traffic) {
  std::vector<Activity> all = ActivityReader(traffic).take();
  std::ranges::stable_sort(all, std::greater(), [](const Activity& one) {
    return std::pair(one.run.closed_us, one.run.opened_us);
  });
  return all;
}

std::optional<std::pair<std::string, int64_t>> time_looked_up(const Exchange& exchange) {
  const auto request = request_in<kafka::ListOffsetsRequest>(exchange);
  for (size_t i = 0; request && i < request->topics.size(); ++i) {
    for (const auto& partition : request->topics[i].partitions) {
      if (partition.timestamp >= 0) {
        return std::pair(request->topics[i].name, partition.timestamp);
      }
    }
  }
  return std::nullopt;
}

Role role_in_name(const std::string& client_id) {
  for (const std::string_view library : {"kafka-python-", "aiokafka-", "console-", ""}) {
    if (client_id.starts_with(std::string(library) + "producer")) {
      return Role::Producer;
    }
    if (client_id.starts_with(std::string(library) +
                              (library.contains("kafka") ? "" : "consumer"))) {
      return Role::Consumer;
    }
  }
  return Role::Unknown;
}

std::string missing_response(const Traffic& traffic, const Fact& request) {
  const int64_t until_us = traffic.connected_until_us(request);
  const auto& states = all_at(traffic.quorums, request.node);
  const auto later = states.upper_bound(until_us);
  return sentence(
      "Its {} request {} no response after {}.{}", kafka::name(traffic.api(request)),
      traffic.is_open(request) ? "has" : "had", duration(until_us - request.arrived_us),
      later != states.begin() && std::prev(later)->second.leader < 0
          ? " By then, its broker knew no leader of the controller quorum, which needs a majority."
          : "");
}

}  // namespace kraftlab::diagnoses
