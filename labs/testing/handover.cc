#include "labs/testing/handover.h"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <vector>

#include "labs/grader/model/group_view.h"
#include "labs/grader/run/run_kit.h"
#include "labs/testing/service_processes.h"
#include "protocol/api/11_join_group.h"
#include "protocol/api/68_consumer_group_heartbeat.h"
#include "protocol/api/88_streams_group_heartbeat.h"

namespace kraftlab {
namespace {

// A handover is abandoned after this long without a commit or a step. Kafka Streams commits every 30 s.
constexpr std::chrono::seconds handover_patience(45);

std::string instance_id_in(const Exchange& join) {
  if (const auto classic = request_in<kafka::JoinGroupRequest>(join)) {
    return classic->group_instance_id.value_or("");
  }
  if (const auto streams = request_in<kafka::StreamsGroupHeartbeatRequest>(join)) {
    return streams->instance_id.value_or("");
  }
  const auto consumer = request_in<kafka::ConsumerGroupHeartbeatRequest>(join);
  return consumer ? consumer->instance_id.value_or("") : "";
}

}  // namespace

// What the recording so far says about the copies, and about the topic of the handover.
class Handover::Observation {
 public:
  Observation(const Model& model, const std::set<uint64_t>& closed, const std::string& topic)
      : model_(model), closed_(closed), topic_(topic) {}

  // Returns the supervised member that has committed the topic last, or else one that fetches it.
  [[nodiscard]] int reader_among(const std::map<int, pid_t>& supervised) const {
    int reader = 0;
    const auto consider = [&](const auto& fact) {
      const int copy = copy_of(fact);
      if (fact.topic == topic_ && supervised.contains(copy) && has_joined(copy)) {
        reader = copy;
      }
    };
    std::ranges::for_each(model_.fetches, consider);
    std::ranges::for_each(model_.commits, consider);
    return reader;
  }

  [[nodiscard]] bool has_joined(int copy) const {
    return std::ranges::any_of(
        joins_, [&](const Join& join) { return copy_of(join) == copy && join.is_acknowledged(); });
  }

  // Whether each of the copy's consumers that is still connected has joined since that time.
  [[nodiscard]] bool has_rejoined(int copy, int64_t since_us) const {
    std::map<std::string, bool> clients;
    for (const Join& join : joins_) {
      if (copy_of(join) == copy && join.is_acknowledged() && !closed_.contains(join.connection)) {
        clients[join.client_id] = join.arrived_us > since_us;
      }
    }
    return !clients.empty() && std::ranges::all_of(clients, [](auto& one) { return one.second; });
  }

  // Returns the offsets that the copy's groups have committed, by partition.
  [[nodiscard]] std::map<int32_t, int64_t> committed_by_groups_of(int copy) const {
    std::set<std::string> groups;
    for (const Join& join : joins_) {
      if (copy_of(join) == copy) {
        groups.insert(join.group);
      }
    }
    std::map<int32_t, int64_t> offsets;
    for (const Commit& commit : model_.commits) {
      if (commit.topic == topic_ && commit.effective != 0 && groups.contains(commit.group)) {
        offsets[commit.partition] = commit.offset;
      }
    }
    return offsets;
  }

  [[nodiscard]] bool has_input_from(int64_t offset) const {
    return std::ranges::any_of(
        model_.records, [&](const Record& one) { return is_input(one) && one.offset >= offset; });
  }

  // Whether the copy's groups have committed every record below the limit, and more records wait.
  [[nodiscard]] bool has_reached(int copy, int64_t limit) const {
    auto committed = committed_by_groups_of(copy);
    return has_input_from(limit) && std::ranges::none_of(model_.records, [&](const Record& one) {
             return is_input(one) && one.offset < limit && one.offset >= committed[one.partition];
           });
  }

  [[nodiscard]] bool has_open_fetch(int copy) const {
    return std::ranges::any_of(model_.exchanges, [&](const Exchange& one) {
      return one.process.group == copy &&
             one.header.api_key == std::to_underlying(kafka::ApiKey::Fetch) &&
             !closed_.contains(one.connection) && model_.fact_of(one).handled_us == 0;
    });
  }

  [[nodiscard]] bool got_input(int copy, int64_t since_us) const {
    return std::ranges::any_of(model_.fetches, [&](const Fetch& fetch) {
      return fetch.topic == topic_ && fetch.is_delivery() && fetch.handled_us > since_us &&
             copy_of(fetch) == copy;
    });
  }

  // Returns the copy's settings that only one running program may have, such as
  // "group.instance.id=a". A transactional id that follows a join may belong to a partition instead.
  [[nodiscard]] std::set<std::string> exclusive_settings(int copy) const {
    std::set<std::string> settings;
    uint64_t first_join = UINT64_MAX;
    for (const Join& join : joins_) {
      if (copy_of(join) == copy) {
        first_join = std::min<uint64_t>(first_join, join.frame);
        if (const auto id = instance_id_in(model_.exchanges.at(join.frame - 1)); !id.empty()) {
          settings.insert("group.instance.id=" + id);
        }
      }
    }
    for (const ProducerInit& init : model_.producer_inits) {
      if (copy_of(init) == copy && uint64_t{init.frame} < first_join) {
        settings.insert("transactional.id=" + init.transactional_id);
      }
    }
    return settings;
  }

 private:
  [[nodiscard]] int copy_of(const Fact& fact) const {
    return model_.exchanges.at(fact.frame - 1).process.group;
  }
  [[nodiscard]] bool is_input(const Record& record) const {
    return record.topic == topic_ && record.is_committed();
  }

  const Model& model_;
  const std::set<uint64_t>& closed_;
  const std::string& topic_;
  const std::vector<Join> joins_ = joins_of(model_);
};

Result<> Handover::advance(const Model& model, const std::set<uint64_t>& closed) {
  const Observation seen(model, closed, plan_.topic);
  TRY(take_due_step(seen));
  int64_t sum = 0;
  for (const auto& [partition, offset] : seen.committed_by_groups_of(first_)) {
    sum += offset;
  }
  const auto now = std::chrono::steady_clock::now();
  delays_input_ = !nodes_.supervisors.empty() && limit_ && seen.has_input_from(*limit_);
  if (std::exchange(committed_sum_, sum) != sum || !delays_input()) {
    last_progress_ = now;
  }
  if (now - last_progress_ < handover_patience) {
    return {};
  }
  return abandon(fmt::format("{} within {} s", awaited(), handover_patience.count()));
}

Result<> Handover::take_due_step(const Observation& seen) {
  if (step_ == Step::FirstWorks) {
    return pause_first_copy(seen);
  }
  if (step_ == Step::FirstResumes && seen.got_input(first_, step_began_us_)) {
    return begin(Step::Complete, std::nullopt);
  }
  if (nodes_.has_exited(first_)) {
    return abandon("the first copy exited after it had lost its partitions");
  }
  if (step_ <= Step::SecondWorks && nodes_.has_exited(second_)) {
    return abandon(
        "the second copy exited. The two copies must not need the same port, lock or directory");
  }
  if (step_ == Step::SecondJoins) {
    return admit_second_copy(seen);
  }
  if (step_ == Step::SecondWorks && seen.has_reached(first_, plan_.back)) {
    // Until the first copy notices its removal, it fetches from its old position.
    TRY(begin(Step::SecondStops, 0));
    signal_service(second_, SIGTERM);
  } else if (step_ == Step::SecondStops) {
    return resume_first_copy();
  } else if (step_ == Step::FirstRejoins && seen.has_rejoined(first_, step_began_us_)) {
    return begin(Step::FirstResumes, std::nullopt);
  }
  return {};
}

Result<> Handover::pause_first_copy(const Observation& seen) {
  first_ = seen.reader_among(nodes_.supervisors);
  if (first_ == 0 || nodes_.has_exited(first_) || !seen.has_reached(first_, plan_.away)) {
    return {};
  }
  TRY(begin(Step::SecondJoins, plan_.away));
  signal_service(first_, SIGSTOP);
  TRY(nodes_.remove_from_groups(first_));
  started_before_ = nodes_.supervisors;
  kill(nodes_.supervisors.at(first_), second_copy_signal);
  return {};
}

Result<> Handover::admit_second_copy(const Observation& seen) {
  for (const auto& [copy, supervisor] : nodes_.supervisors) {
    if (supervisor == nodes_.supervisors.at(first_) && !started_before_.contains(copy)) {
      second_ = copy;
    }
  }
  if (second_ == 0) {
    return {};
  }
  const std::set<std::string> taken = seen.exclusive_settings(first_);
  for (const std::string& setting : seen.exclusive_settings(second_)) {
    if (taken.contains(setting)) {
      return abandon(fmt::format("both copies have {}, so each would fence the other", setting));
    }
  }
  // A fetch that the first copy sent before its pause would get the second part, too.
  const bool is_due = seen.has_joined(second_) && !seen.has_open_fetch(first_);
  return is_due ? begin(Step::SecondWorks, plan_.back) : Result<>{};
}

Result<> Handover::resume_first_copy() {
  if (!nodes_.has_exited(second_)) {
    if (std::chrono::steady_clock::now() - last_progress_ >= grace_period) {
      signal_service(second_, SIGKILL);
    }
    return {};
  }
  // A static member stays in its group after it has exited.
  TRY(nodes_.remove_from_groups(second_));
  TRY(begin(Step::FirstRejoins, 0));
  signal_service(first_, SIGCONT);
  return {};
}

Result<> Handover::begin(Step step, std::optional<int64_t> limit) {
  step_ = step;
  limit_ = limit;
  step_began_us_ = realtime_us();
  last_progress_ = std::chrono::steady_clock::now();
  return nodes_.limit_fetches(limit);
}

Result<> Handover::abandon(std::string reason) {
  obstacle_ = std::move(reason);
  const bool is_paused = step_ > Step::FirstWorks && step_ < Step::FirstRejoins;
  if (is_paused && second_ != 0 && !nodes_.has_exited(second_)) {
    signal_service(second_, SIGKILL);
  }
  if (is_paused) {
    signal_service(first_, SIGCONT);
  }
  return begin(Step::Abandoned, std::nullopt);
}

std::string Handover::awaited() const {
  switch (step_) {
    case Step::FirstWorks:
      return first_ == 0 ? fmt::format("no supervised member of a group read {}", plan_.topic)
                         : "the service did not commit the first part of its input";
    case Step::SecondJoins:
      return "the second copy did not join the group";
    case Step::SecondWorks:
      return "the second copy did not commit its part of the input";
    case Step::SecondStops:
      return "the second copy did not exit";
    default:
      return "the first copy did not join its group again";
  }
}

}  // namespace kraftlab
