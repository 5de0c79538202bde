#include "labs/testing/search_notes.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdlib>
#include <ranges>

#include "labs/grader/model/clients/member_view.h"
#include "labs/grader/model/group_view.h"
#include "protocol/api/78_share_fetch.h"

namespace kraftlab {
namespace {

// A client with auto-commit also commits once when it closes, just before it leaves its group. A
// program's own commit follows its work instead.
bool is_closing_commit(const Model& model, const Fact& commit, const auto& is_own) {
  int64_t worked_us = 0;
  const auto note_work = [&](const Fact& fact) {
    if (is_own(fact) && fact.answered_us <= commit.arrived_us) {
      worked_us = std::max(worked_us, fact.answered_us);
    }
  };
  std::ranges::for_each(model.records, note_work);
  std::ranges::for_each(model.fetches | std::views::filter(&Fetch::is_delivery), note_work);
  return std::ranges::any_of(leaves_of(model), [&](const Leave& leave) {
    return is_own(leave) && leave.frame > commit.frame &&
           leave.arrived_us - commit.answered_us < commit.arrived_us - worked_us;
  });
}

// Whether the program reads this topic beside its input, which it commits or subscribes to.
bool is_read_beside_input(const Model& model, const std::string& topic, const auto& is_own) {
  std::set<std::string> inputs;
  for (const Commit& commit : model.commits) {
    if (is_own(commit) && !commit.member.empty()) {
      inputs.insert(commit.topic);
    }
  }
  for (const auto& [group, members] : members_of(model)) {
    for (const auto& [id, member] : members) {
      if (member.join.frame != 0 && is_own(member.join)) {
        inputs.insert(member.topics.begin(), member.topics.end());
      }
    }
  }
  return !inputs.empty() && !inputs.contains(topic);
}

}  // namespace

void note_missing_commits(const Model& model, const Fetch& delivery, bool is_member,
                          std::set<std::string>& notes) {
  constexpr int64_t auto_commit_interval_us = 5'000'000;
  const int program = model.exchanges.at(delivery.frame - 1).process.group;
  const auto is_own = [&](const Fact& fact) {
    return model.exchanges.at(fact.frame - 1).process.group == program;
  };
  if (is_read_beside_input(model, delivery.topic, is_own)) {
    return;
  }
  std::set<uint64_t> commits;
  for (const Commit& commit : model.commits) {
    if (commit.topic == delivery.topic && is_own(commit)) {
      if (!commit.transactional_id.empty()) {
        return;
      }
      commits.insert(commit.frame);
    }
  }
  auto requests = model.requests | std::views::filter(is_own);
  const int64_t lifetime_us = requests.back().arrived_us - requests.front().arrived_us;
  const bool may_commit_automatically =
      commits.empty() ||
      (commits.size() == 1 &&
       is_closing_commit(model, model.requests.at(*commits.begin() - 1), is_own));
  if (may_commit_automatically && lifetime_us < auto_commit_interval_us && is_member) {
    notes.insert(fmt::format(
        "The client '{}' read {} for less than 5 s. If it uses auto-commit, the test is too short "
        "for a periodic commit: make the test longer, or lower auto.commit.interval.ms.",
        delivery.client_id, delivery.topic));
  }
  if (commits.empty()) {
    notes.insert(fmt::format(
        "Left out: the commits for {} by the client '{}', because it committed no offset.",
        delivery.topic, delivery.client_id));
  }
}

void note_other_clients(const Model& model, std::set<std::string> known, const SearchScope& scope,
                        std::set<std::string>& notes) {
  for_each<kafka::ShareFetchRequest, kafka::ShareFetchResponse>(
      model, [&](const Exchange& exchange, const auto& request, const auto*) {
        const std::string& client = *known.insert(model.fact_of(exchange).client_id).first;
        for (const auto& topic : request.topics) {
          notes.insert(
              fmt::format("Left out: the reads of {} by the client '{}', because the search has no "
                          "faults for the fetches of a share group.",
                          model.topic_named("", topic.topic_id), client));
        }
      });
  const auto program_of = [&](const Fact& fact) {
    return model.exchanges.at(fact.frame - 1).process.group;
  };
  // A service's admin client is no gap, and neither is a client of the test.
  std::set<int> idle_services = scope.supervised;
  for (const Fact& request : model.requests) {
    if (known.contains(request.client_id)) {
      idle_services.erase(program_of(request));
    }
  }
  for (const Fact& request : model.requests) {
    if (request.by_program() && known.insert(request.client_id).second &&
        (scope.supervised.empty() || idle_services.contains(program_of(request)))) {
      notes.insert(
          fmt::format("Left out: the client '{}', because it did not write, read or commit.",
                      request.client_id));
    }
  }
  for (const std::string& client : scope.clients) {
    if (!known.contains(client)) {
      notes.insert(fmt::format("Left out: the client '{}', because it never connected.", client));
    }
  }
}

std::set<std::string> writers_and_readers(const Model& model) {
  std::set<std::string> clients;
  const auto add = [&](const auto& facts) {
    for (const Fact& fact : facts | std::views::filter(&Fact::by_program)) {
      clients.insert(fact.client_id);
    }
  };
  add(model.records);
  add(model.fetches);
  return clients;
}

void note_hit_client(const Model& model, const std::set<std::string>& clients,
                     const std::set<int>& supervised, std::set<std::string>& notes) {
  const auto hit = std::ranges::find_if(model.exchanges, [&](const Exchange& one) {
    return !one.fault.empty() && model.fact_of(one).by_program();
  });
  if (hit != model.exchanges.end() && clients.size() > 1 &&
      !supervised.contains(hit->process.group)) {
    notes.insert(fmt::format(
        "A fault that broke the command hit the client '{}'. If that client belongs to the test, "
        "select the clients of your program with --client (in pytest, --fault-client). The "
        "command has these clients: '{}'.",
        model.fact_of(*hit).client_id, fmt::join(clients, "', '")));
  }
}

void note_doubled_topics(const RunOutput& baseline, std::set<std::string>& notes) {
  for (const auto& [name, topic] : baseline.topics) {
    if (topic.copies.size() > 1 && std::ranges::min(std::views::values(topic.copies)) > 1) {
      notes.insert(fmt::format(
          "Even without a fault, every record is repeated in {}: it has {} records, but "
          "only {} different ones. The test accepts that.",
          name, topic.count, topic.copies.size()));
    }
  }
}

void AcceptedDifferences::add(const std::string& fault, const RunOutput& baseline,
                              RunOutput output) {
  // Offsets are not compared, because a test may end before the last commit.
  output.offsets = baseline.offsets;
  const std::vector<std::string> sentences = output_differences(baseline, output);
  if (sentences.empty()) {
    return;
  }
  int64_t count = 0;
  for (const auto& [name, topic] : baseline.topics) {
    count += std::abs(output.topic(name).count - topic.count);
  }
  ++runs_;
  largest_ = std::max(largest_, {count, fmt::format("`{}`, {}", fault, fmt::join(sentences, " "))});
}

void AcceptedDifferences::note(std::set<std::string>& notes) const {
  if (runs_ > 0) {
    notes.insert(fmt::format(
        "The test passed {} although the topics differed from the runs without faults. With {}",
        runs_ == 1 ? "once" : fmt::format("{} times", runs_), largest_.second));
  }
}

}  // namespace kraftlab
