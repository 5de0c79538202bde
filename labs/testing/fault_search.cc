#include "labs/testing/fault_search.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <ranges>
#include <utility>

#include "broker/evidence/faults.h"
#include "labs/grader/model/durations.h"
#include "labs/grader/model/group_view.h"
#include "labs/testing/handover_plan.h"
#include "labs/testing/search_notes.h"
#include "protocol/api/11_join_group.h"

namespace kraftlab {
namespace {

// How often a write is rejected. This is less often than in the labs, and must not change: users
// select faults by names that contain this number.
constexpr int search_rejected_tries = 5;

constexpr int late_error_ms = 6000;      // This outlasts a producer's flush(5).
constexpr int rebalance_hold_ms = 4000;  // This outlasts the default heartbeat interval.
constexpr int signal_hold_ms = 1000;

// Apache Kafka can return each error below for its request. Clients retry those about leaders, replicas and
// coordinators, and pass the other errors on. A write does not get TOPIC_AUTHORIZATION_FAILED:
// librdkafka then fails the next writes, too, and the resulting restart can hide an ignored error.
// Users select a fault by its text, so a released text must stay in the plan.
class Planner {
 public:
  Planner(const Model& model, const SearchScope& scope) : model_(model), scope_(scope) {}

  SearchPlan plan() && {
    for (const auto& [topic, records] : targets_by_topic(model_.records, "writes to")) {
      add_writes(topic, records);
    }
    const auto commits_by_topic = targets_by_topic(model_.commits, "commits for");
    for (const auto& [topic, commits] : commits_by_topic) {
      add_commits(topic, commits);
    }
    add_transactions();
    for (const auto& [topic, fetches] : targets_by_topic(model_.fetches, "reads of")) {
      add_reads(topic, fetches);
    }
    for (const auto& [program, request] : midpoints_) {
      add_operations(program, request);
    }
    add_handovers(commits_by_topic);
    note_other_clients(model_, known_clients_, scope_, plan_.notes);
    return std::move(plan_);
  }

 private:
  int program_of(const Fact& fact) const {
    return model_.exchanges.at(fact.frame - 1).process.group;
  }
  bool is_supervised(const Fact& fact) const {
    return scope_.supervised.contains(program_of(fact));
  }

  // With a supervised service, a program without a supervisor is the test, and needs no note.
  bool is_of_the_test(const Fact& fact) const {
    return !scope_.supervised.empty() && program_of(fact) != 0 && !is_supervised(fact);
  }

  // Returns why the fact's client gets no faults, or null if it gets them.
  const char* why_left_out(const Fact& fact) const {
    if (!scope_.clients.empty() && std::ranges::count(scope_.clients, fact.client_id) == 0) {
      return "you selected other clients";
    }
    if (scope_.supervised.empty() || is_supervised(fact)) {
      return nullptr;
    }
    return program_of(fact) == 0 ? "the broker could not identify its process"
                                 : "it does not run under `kraftlab supervise`";
  }

  template <class T>
  std::map<std::string, std::vector<const T*>> targets_by_topic(const std::vector<T>& facts,
                                                                const char* activity) {
    std::map<std::string, std::vector<const T*>> targets;
    const T* previous = nullptr;
    const char* why = nullptr;
    for (const T& fact : facts | std::views::filter(&Fact::by_program)) {
      if (previous == nullptr || previous->frame != fact.frame || previous->topic != fact.topic) {
        known_clients_.insert(fact.client_id);
        why = why_left_out(fact);
        if (why != nullptr && !is_of_the_test(fact)) {
          plan_.notes.insert(fmt::format("Left out: the {} {} by the client '{}', because {}.",
                                         activity, fact.topic, fact.client_id, why));
        }
      }
      previous = &fact;
      if (why == nullptr) {
        targets[fact.topic].push_back(&fact);
      }
    }
    return targets;
  }

  // A fault affects whichever client sends the request, so all of them must be able to restart.
  bool can_kill(const auto& facts, const std::string& topic, const char* activity) {
    const auto other = std::ranges::find_if(facts, [&](const auto& fact) {
      return fact.topic == topic && fact.by_program() && !is_supervised(fact);
    });
    if (other != facts.end()) {
      plan_.notes.insert(
          fmt::format("Left out: SIGKILL and SIGTERM at the {} {}, because the client '{}' does "
                      "not run under `kraftlab supervise`.",
                      activity, topic, other->client_id));
    }
    return other == facts.end();
  }

  const Join* join_of(int program) const {
    const auto found = std::ranges::find_if(joins_, [&](const Join& join) {
      return program_of(join) == program && join.error == 0 && why_left_out(join) == nullptr;
    });
    return found != joins_.end() ? &*found : nullptr;
  }

  void add(std::string fault, std::string story) {
    if (std::ranges::count(plan_.faults, fault, &FaultToTry::fault) == 0) {
      plan_.faults.push_back({std::move(fault), std::move(story)});
    }
  }

  void add_error(const char* error, const std::string& request, const std::string& what,
                 int after_ms = 0) {
    add(fmt::format("error {} {}{}", error, request,
                    after_ms > 0 ? fmt::format(" after {} ms", after_ms) : ""),
        fmt::format("The broker rejected {} with {}{}.", what, error,
                    after_ms > 0 ? fmt::format(" after {} s", after_ms / 1000) : ""));
  }

  // Returns the N of `at record N`. Each node counts for itself, and the partitioner may choose
  // differently in the next run, but some leader always gets its share of the records.
  int64_t number_of(const Record* record) const {
    const int64_t number = std::count_if(model_.records.data(), record + 1, [&](const Record& one) {
      return one.topic == record->topic && (one.took_effect() || &one == record);
    });
    const Topic* topic = model_.topic(record->topic);
    const int leaders = std::clamp(topic != nullptr ? topic->partitions : 1, 1, scope_.nodes);
    return (number + leaders - 1) / leaders;
  }

  void add_writes(const std::string& topic, const std::vector<const Record*>& records) {
    const Record* middle = records[(records.size() - 1) / 2];
    const int64_t number = number_of(middle);
    const std::string request = fmt::format("Produce of {} at record {}", topic, number);
    const bool is_killable = can_kill(model_.records, topic, "writes to");
    // Reject one partition only, so that the other writes of the same poll succeed. Reject
    // repeatedly only for a supervised program, which is restarted if it gives up.
    add(fmt::format("error INVALID_RECORD Produce of {} at record {}{}{}", topic,
                    number_of(records.front()), kafka::one_partition_words,
                    is_killable ? fmt::format(" times {}", search_rejected_tries) : ""),
        fmt::format("The broker rejected the first write to {} with INVALID_RECORD.", topic));
    add_error("INVALID_RECORD", request, "a write to " + topic);
    add_error("INVALID_RECORD", request, "a write to " + topic, late_error_ms);
    add("lose " + request,
        fmt::format("A write to {} was stored, and its response was lost.", topic));
    add_error(middle->acks == -1 ? "NOT_ENOUGH_REPLICAS" : "NOT_LEADER_OR_FOLLOWER", request,
              "a write to " + topic);
    add_error("INVALID_RECORD",
              fmt::format("Produce of {} at record {}", topic, number_of(records.back())),
              "the last write to " + topic);
    if (is_killable) {
      add(fmt::format("crash writing {0} from record {1} of {0}", topic, number),
          fmt::format("The program was killed before and after a write to {}.", topic));
    }
    if (scope_.nodes > 1) {
      add(fmt::format("mark {} then kill leader", request),
          fmt::format("A leader of {} died at a write.", topic));
    }
    add_midpoint(*middle, {request, "a write to " + topic, is_killable});
  }

  void add_commits(const std::string& topic, const std::vector<const Commit*>& commits) {
    const Commit& first = *commits.front();
    const bool is_plain = first.transactional_id.empty();
    const std::string api = fmt::format("{}OffsetCommit of {}", is_plain ? "" : "Txn", topic);
    const std::string request = api + " at request 1";
    add_error("GROUP_AUTHORIZATION_FAILED", request, "a commit for " + topic);
    add_error("GROUP_AUTHORIZATION_FAILED", request, "a commit for " + topic, late_error_ms);
    add("lose " + request,
        fmt::format("A commit for {} was stored, and its response was lost.", topic));
    if (const Join* join = join_of(program_of(first));
        is_plain && join != nullptr && join->protocol == GroupProtocol::Classic) {
      add(fmt::format("error REBALANCE_IN_PROGRESS {} then rebalance", request),
          fmt::format("A commit for {} failed with REBALANCE_IN_PROGRESS.", topic));
    }
    if (const int64_t last = last_offset(topic, commits); last > 0) {
      // Some clients, such as KafkaJS, commit again only after more records or after a rebalance.
      add(fmt::format("error COORDINATOR_LOAD_IN_PROGRESS {} at offset {}{}", api, last,
                      is_plain ? " then rebalance" : ""),
          fmt::format("The last commit for {} failed with COORDINATOR_LOAD_IN_PROGRESS.", topic));
    }
    if (scope_.nodes > 1) {
      add(fmt::format("mark {} then kill coordinator {}", request, first.group),
          fmt::format("The coordinator of the group {} died at a commit.", first.group));
    }
    if (first.frame != commits.back()->frame) {
      add_midpoint(first, {request, "a commit for " + topic,
                           can_kill(model_.commits, topic, "commits for")});
    }
  }

  // The highest offset that the next run will commit, too. Records without a key may be spread
  // differently then, so only the average is certain.
  int64_t last_offset(const std::string& topic, const std::vector<const Commit*>& commits) const {
    std::map<int32_t, int64_t> offsets;
    int64_t sum = 0;
    for (const Commit* commit : commits) {
      sum += commit->offset - std::exchange(offsets[commit->partition], commit->offset);
    }
    const Topic* known = model_.topic(topic);
    const bool lacks_keys = std::ranges::any_of(
        model_.records, [&](const Record& one) { return one.topic == topic && !one.key; });
    return known != nullptr && lacks_keys ? (sum + known->partitions - 1) / known->partitions
                                          : std::ranges::max(std::views::values(offsets));
  }

  void add_transactions() {
    if (std::ranges::any_of(model_.transactions, [&](const Transaction& one) {
          return one.end == Transaction::End::Committed && why_left_out(one.began) == nullptr;
        })) {
      add_error("TRANSACTIONAL_ID_AUTHORIZATION_FAILED", "EndTxn at request 1",
                "the end of a transaction");
      add("lose EndTxn at request 1", "A transaction ended, and the response was lost.");
    }
  }

  void add_reads(const std::string& topic, const std::vector<const Fetch*>& fetches) {
    const auto delivery = std::ranges::find_if(fetches, &Fetch::is_delivery);
    if (delivery == fetches.end()) {
      plan_.notes.insert(fmt::format(
          "Left out: the reads of {} by the client '{}', because they returned no records.", topic,
          fetches.front()->client_id));
      return;
    }
    const std::string request = fmt::format("Fetch of {} at offset ", topic);
    const bool is_killable = can_kill(model_.fetches, topic, "reads of");
    // The test's own consumer is not expected to survive an error that its client does not retry.
    add_error(is_killable ? "TOPIC_AUTHORIZATION_FAILED" : "NOT_LEADER_OR_FOLLOWER", request + "0",
              "a fetch from " + topic);
    if (is_killable) {
      add("crash reading " + topic,
          fmt::format("The program was killed after a fetch from {}, and around a commit.", topic));
    }
    const bool continues = std::ranges::any_of(
        fetches, [](const Fetch* one) { return one->offset > 0 && one->answered_us != 0; });
    add_midpoint(**delivery,
                 {request + (continues ? "1" : "0"), "a fetch from " + topic, is_killable});
    // A consumer has other code for these events while it fetches than while it writes or commits.
    const Join* join = join_of(program_of(**delivery));
    if (join != nullptr) {
      add(fmt::format("hold reading {} then {}", topic, is_eager(*join) ? "rebalance" : "evict"),
          fmt::format("The group {} took the program's partitions just after a fetch from {}.",
                      join->group, topic));
    }
    add_outage(request + "0", "a fetch from " + topic);
    note_missing_commits(model_, **delivery, join != nullptr, plan_.notes);
  }

  // A request that a program sends in the middle of its work.
  struct Midpoint {
    std::string request;
    std::string what;
    bool is_killable = false;
  };

  void add_midpoint(const Fact& fact, Midpoint midpoint) {
    midpoints_.try_emplace(program_of(fact), std::move(midpoint));
  }

  // The broker delays its response, so that the program is still at work when the event arrives.
  void add_operations(int program, const Midpoint& at) {
    const std::string held = fmt::format("delay {} after {} ms", at.request, signal_hold_ms);
    if (const Join* join = join_of(program)) {
      add(is_eager(*join) ? fmt::format("rebalance {} after {} ms", at.request, rebalance_hold_ms)
                          : held + " then evict",
          fmt::format("The group {} rebalanced and took the program's partitions during {}.",
                      join->group, at.what));
    }
    if (at.is_killable) {
      add(held + " then terminate",
          fmt::format("The program got SIGTERM during {}, and was restarted.", at.what));
    }
    add_outage(at.request, at.what);
  }

  void add_outage(const std::string& request, const std::string& what) {
    add(fmt::format("refuse {} for {} ms", request, scope_.outage_s * 1000),
        fmt::format("The broker was unavailable for {} s, beginning at {}.", scope_.outage_s,
                    what));
  }

  // Plans a handover for each input that a service does not write itself, as Kafka Streams does with
  // its repartition topics.
  void add_handovers(const std::map<std::string, std::vector<const Commit*>>& commits_by_topic) {
    bool has_input = false;
    for (const auto& [topic, commits] : commits_by_topic) {
      const Commit& commit = *commits.front();
      const int program = program_of(commit);
      const auto is_own_write = [&](const Record& one) {
        return one.topic == topic && program_of(one) == program;
      };
      const bool is_table = commit.member.empty() && commit.transactional_id.empty();
      if (!is_supervised(commit) || join_of(program) == nullptr || is_table ||
          std::ranges::all_of(model_.log(topic), is_own_write)) {
        continue;
      }
      has_input = true;
      if (scope_.jobs.contains(program)) {
        plan_.handover_obstacles.insert(
            fmt::format("the program that reads {} exits by itself", topic));
      } else if (const auto handover = choose_handover(model_, topic)) {
        plan_.faults.push_back(
            {.fault = handover->text(),
             .story = fmt::format("A second copy of the service took over the partitions of {} at "
                                  "offset {}, and the first copy got them back at offset {}.",
                                  topic, handover->away, handover->back),
             .is_handover = true});
      } else {
        plan_.handover_obstacles.insert(
            fmt::format("no partition of {} has a record for each of two copies", topic));
      }
    }
    if (!has_input && (!joins_.empty() || std::ranges::any_of(model_.fetches, &Fact::by_program))) {
      plan_.handover_obstacles.insert(
          scope_.supervised.empty() ? "no program runs under `kraftlab supervise`"
          : scope_.clients.empty()
              ? "the service commits no offsets as a member of a consumer group"
              : "no selected client commits offsets as a member of a consumer group");
    }
  }

  // Only the eager protocol revokes partitions that stay with the same member.
  bool is_eager(const Join& join) const {
    const auto joined = response_in<kafka::JoinGroupResponse>(model_.exchanges.at(join.frame - 1));
    return join.protocol == GroupProtocol::Classic && joined &&
           joined->protocol_name != "cooperative-sticky" && joined->protocol_name != "stream";
  }

  const Model& model_;
  const SearchScope& scope_;
  const std::vector<Join> joins_ = joins_of(model_);
  std::map<int, Midpoint> midpoints_;  // One request of each program, by the program's number.
  std::set<std::string> known_clients_;
  SearchPlan plan_;
};

}  // namespace

SearchPlan plan_search(const Model& model, const SearchScope& scope) {
  return Planner(model, scope).plan();
}

}  // namespace kraftlab
