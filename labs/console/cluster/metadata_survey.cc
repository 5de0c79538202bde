#include "labs/console/cluster/metadata_survey.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "broker/client/metadata.h"

namespace kraftlab::console {
namespace {

const std::optional<std::vector<std::string>> all_topics;

int64_t sum_of_epochs(const kafka::MetadataResponse& view) {
  int64_t sum = 0;
  for (const auto& topic : view.topics) {
    for (const auto& partition : topic.partitions) {
      sum += partition.leader_epoch + 1;
    }
  }
  return sum;
}

}  // namespace

int32_t most_current(const MetadataViews& views) {
  std::map<int32_t, int> listed;
  for (const auto& [node, view] : views) {
    for (const auto& broker : view->brokers) {
      ++listed[broker.node_id];
    }
  }
  return std::ranges::max_element(views, {},
                                  [&](const auto& each) {
                                    return std::pair(listed[each.first],
                                                     sum_of_epochs(*each.second));
                                  })
      ->first;
}

bool MetadataSurvey::learn(int32_t node, const HostPort& address) {
  const bool is_new = !known_.contains(node) || known_[node].address != address;
  known_[node] = {address, std::chrono::steady_clock::now()};
  return is_new;
}

// Chooses the nodes to ask. Those that responded, or were never asked, come first.
std::map<int32_t, HostPort> MetadataSurvey::witnesses(const Round& round) const {
  std::map<int32_t, HostPort> chosen;
  for (const bool is_silent : {false, true}) {
    for (const auto& [node, known] : known_) {
      if (chosen.size() < witnesses_max && !round.left_out.contains(node) &&
          inquiries_.of(node).silent_since.has_value() == is_silent) {
        chosen[node] = known.address;
      }
    }
  }
  for (size_t i = 0; needs_bootstrap_ && i < std::min(bootstrap_.size(), witnesses_max); ++i) {
    const bool is_known = std::ranges::any_of(
        known_, [&](const auto& each) { return each.second.address == bootstrap_[i]; });
    if (!is_known) {
      chosen[-1 - static_cast<int32_t>(i)] = bootstrap_[i];
    }
  }
  return chosen;
}

Survey MetadataSurvey::ask(const std::map<int32_t, HostPort>& witnesses, const Round& round) {
  for (const auto& [node, address] : witnesses) {
    inquiries_.start(node, [&client = client_, address] {
      return client.ask<kafka::MetadataResponse>(address, kafka::metadata_request(all_topics))
          .message;
    });
  }
  inquiries_.await(round.deadline);
  Survey survey;
  for (const auto& [node, address] : witnesses) {
    const auto heard = inquiries_.of(node);
    if (auto view = heard.answer_since(round.oldest)) {
      survey.views[node] = std::move(view);
    } else if (heard.refusal) {
      survey.refusal = heard.refusal;
    } else if (!survey.refusal) {
      survey.refusal =
          Refusal(504, fmt::format("the broker at {} does not answer", kafka::to_string(address)),
                  "check whether it is paused or overloaded");
    }
  }
  needs_bootstrap_ = survey.views.lower_bound(0) == survey.views.end();
  if (!survey.views.empty()) {
    const int32_t source = most_current(survey.views);
    survey.metadata = survey.views[source];
    survey.source = witnesses.at(source);
    survey.refusal.reset();
  } else if (!survey.refusal) {
    survey.refusal = Refusal(503, "no broker answers", lab_advice("start one: ./lab up"));
  }
  return survey;
}

Survey MetadataSurvey::look(const Round& round) {
  Survey survey = ask(witnesses(round), round);
  if (survey.metadata) {
    bool has_news = false;
    for (const auto& broker : survey.metadata->brokers) {
      has_news |= learn(broker.node_id, {broker.host, broker.port});
    }
    // The broker that answered may be the one that is out of date.
    if (has_news && survey.metadata->brokers.size() > 1) {
      Survey wider = ask(witnesses(round), round);
      if (wider.metadata) {
        survey = std::move(wider);
      }
    }
    std::erase_if(known_, [&](const auto& each) {
      return each.second.listed_at + node_memory < round.deadline;
    });
    for (const auto& broker : survey.metadata->brokers) {
      learn(broker.node_id, {broker.host, broker.port});
    }
  }
  for (const auto& [node, known] : known_) {
    survey.nodes[node] = known.address;
  }
  return survey;
}

}  // namespace kraftlab::console
