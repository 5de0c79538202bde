#include "labs/testing/search_notes.h"

#include <fmt/format.h>

#include <ranges>

#include "protocol/api/78_share_fetch.h"

namespace kraftlab {

// A client with auto-commit also commits once when it closes.
void note_missing_commits(const Model& model, const Fetch& delivery, bool is_member,
                          std::set<std::string>& notes) {
  constexpr int64_t auto_commit_interval_us = 5'000'000;
  const int program = model.exchanges.at(delivery.frame - 1).process.group;
  const auto is_own = [&](const Fact& fact) {
    return model.exchanges.at(fact.frame - 1).process.group == program;
  };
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
  if (commits.size() <= 1 && lifetime_us < auto_commit_interval_us && is_member) {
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

void note_other_clients(const Model& model, std::set<std::string> known,
                        const std::vector<std::string>& selected, std::set<std::string>& notes) {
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
  for (const Fact& request : model.requests) {
    if (request.by_program() && known.insert(request.client_id).second) {
      notes.insert(
          fmt::format("Left out: the client '{}', because it did not write, read or commit.",
                      request.client_id));
    }
  }
  for (const std::string& client : selected) {
    if (!known.contains(client)) {
      notes.insert(fmt::format("Left out: the client '{}', because it never connected.", client));
    }
  }
}

}  // namespace kraftlab
