#include "labs/grader/run/fault_search.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <ranges>
#include <tuple>
#include <utility>

namespace kraftlab {
namespace {

constexpr int search_hold_s = 6;  // longer than flush(5)

kafka::evidence::PeerProcess sender_of(const Model& model, const Fact& fact) {
  return model.exchanges.at(fact.frame - 1).process;
}

struct Boundary {
  std::set<std::string> clients;  // empty: only the test's own
  bool has_only_supervised = true;
  std::map<int, int64_t> counts;  // by node

  // Each node counts for itself.
  int64_t middle() const { return (std::ranges::max(std::views::values(counts)) + 1) / 2; }
};

template <class Facts>
std::map<std::string, Boundary> boundaries_by_topic(const Model& model, const Facts& facts,
                                                    const std::set<int>& supervised) {
  std::map<std::string, Boundary> boundaries;
  for (const auto& fact : facts | std::views::filter(&Fact::by_program)) {
    Boundary& boundary = boundaries[fact.topic];
    const bool is_supervised = supervised.contains(sender_of(model, fact).group);
    boundary.has_only_supervised = boundary.has_only_supervised && is_supervised;
    ++boundary.counts[fact.node];
    if (is_supervised || supervised.empty()) {
      boundary.clients.insert(fact.client_id);
    }
  }
  std::erase_if(boundaries, [](const auto& entry) { return entry.second.clients.empty(); });
  return boundaries;
}

class FaultList {
 public:
  void add(const Boundary& boundary, std::string fault, std::string story) {
    faults.push_back({std::move(fault), std::move(story), boundary.clients});
  }

  void add_rejections(const Boundary& boundary, const std::string& where, const std::string& what) {
    add(boundary, "reject " + where, fmt::format("The broker refused {}.", what));
    add(boundary, fmt::format("reject {} after {}000 ms", where, search_hold_s),
        fmt::format("The broker refused {} after {} s.", what, search_hold_s));
  }

  void add_writes(const std::string& topic, const Boundary& boundary, int nodes) {
    const std::string where =
        fmt::format("writing {0} from record {1} of {0}", topic, boundary.middle());
    const std::string request = fmt::format("Produce of {} at record {}", topic, boundary.middle());
    add_rejections(boundary, where, "a write to " + topic);
    add(boundary, "lose " + request,
        fmt::format("A write to {} was stored, and its answer was lost.", topic));
    if (boundary.has_only_supervised) {
      add(boundary, "crash " + where,
          fmt::format("The program was killed before and after a write to {}.", topic));
    }
    if (nodes > 1) {
      add(boundary, fmt::format("mark {} then kill leader", request),
          fmt::format("A leader of {} died at a write.", topic));
    }
  }

  void add_commits(const Commit& first, const Boundary& boundary, int nodes) {
    add_rejections(boundary, "reading " + first.topic, "a commit for " + first.topic);
    const bool is_plain = first.transactional_id.empty();
    const std::string request = is_plain
                                    ? fmt::format("OffsetCommit of {} at request 1", first.topic)
                                    : "TxnOffsetCommit at request 1";
    add(boundary, "lose " + request,
        fmt::format("A commit for {} was stored, and its answer was lost.", first.topic));
    if (nodes > 1) {
      add(boundary, fmt::format("mark {} then kill coordinator {}", request, first.group),
          fmt::format("The coordinator of the group {} died at a commit.", first.group));
    }
  }

  std::vector<FaultToTry> faults;
};

// A program that sends a record again makes a new timestamp.
using RecordContent =
    std::tuple<std::string, std::optional<std::string>, std::optional<std::string>>;
using Attempts = std::vector<const Record*>;

std::optional<std::string> repeat_among(const Model& model, const Attempts& attempts) {
  std::map<int, const Record*> stored;  // by process: a new one cannot know what is stored
  for (const Record* attempt : attempts) {
    if (!attempt->is_committed()) {
      continue;
    }
    const auto [first, is_new] = stored.try_emplace(sender_of(model, *attempt).id, attempt);
    if (!is_new && !first->second->is_acknowledged()) {
      return fmt::format("A record is stored twice in {} (frames {} and {}).", attempt->topic,
                         uint64_t{first->second->frame}, uint64_t{attempt->frame});
    }
  }
  return std::nullopt;
}

std::optional<std::string> refusal_among(const Attempts& attempts) {
  const Record& last = *attempts.back();
  return last.fate == Fate::NotStored && last.error > 0
             ? std::optional(
                   fmt::format("A write to {} was refused, and never sent again (frame {}).",
                               last.topic, uint64_t{last.frame}))
             : std::nullopt;
}

// `commits` are by process, in the order of their arrival.
std::optional<std::string> commit_among(const Model& model, const Attempts& attempts,
                                        std::map<int, std::vector<const Commit*>>& commits) {
  const Record& first = *attempts.front();
  const auto& own = commits[sender_of(model, first).id];
  const auto next = std::ranges::upper_bound(own, first.arrived_us, {}, &Commit::arrived_us);
  const auto is_confirmed = [&](const Record* attempt) {
    return attempt->is_acknowledged() && attempt->answered_us <= (*next)->arrived_us;
  };
  if (next == own.end() || !first.transactional_id.empty() ||
      std::ranges::any_of(attempts, is_confirmed)) {
    return std::nullopt;
  }
  return fmt::format(
      "An offset of {} was committed while a write to {} was {} (frames {} and {}).",
      (*next)->topic, first.topic,
      first.error > 0 && first.answered_us != 0 && first.answered_us <= (*next)->arrived_us
          ? "refused"
          : "unconfirmed",
      uint64_t{first.frame}, uint64_t{(*next)->frame});
}

}  // namespace

std::vector<FaultToTry> faults_to_try(const Model& model, const std::set<int>& supervised,
                                      int nodes) {
  FaultList list;
  for (const auto& [topic, boundary] : boundaries_by_topic(model, model.records, supervised)) {
    list.add_writes(topic, boundary, nodes);
  }
  for (const auto& [topic, boundary] : boundaries_by_topic(model, model.commits, supervised)) {
    list.add_commits(model.commits_for(topic).front(), boundary, nodes);
  }
  std::vector<Fetch> deliveries;
  std::ranges::copy_if(model.fetches, std::back_inserter(deliveries), &Fetch::is_delivery);
  for (const auto& [topic, boundary] : boundaries_by_topic(model, deliveries, supervised)) {
    if (boundary.has_only_supervised) {
      list.add(boundary, "crash reading " + topic,
               fmt::format("The program was killed after a delivery of {}, and around a commit.",
                           topic));
    }
  }
  if (std::ranges::count(model.transactions, Transaction::End::Committed, &Transaction::end) > 0) {
    list.faults.push_back({"lose EndTxn at request 1",
                           "A transaction ended, and the answer was lost.",
                           {model.transactions.front().began.client_id}});
  }
  return std::move(list.faults);
}

std::vector<std::string> risks_in(const Model& model) {
  std::map<RecordContent, Attempts> written;
  for (const Record& record : model.records | std::views::filter(&Fact::by_program)) {
    written[{record.topic, record.key, record.value}].push_back(&record);
  }
  std::map<int, std::vector<const Commit*>> commits;
  for (const Commit& commit : model.commits) {
    if (commit.by_program() && commit.effective != 0 && commit.transactional_id.empty()) {
      commits[sender_of(model, commit).id].push_back(&commit);
    }
  }
  std::map<std::pair<std::string, int>, std::string> risks;  // by topic and kind
  for (const auto& [content, attempts] : written) {
    int kind = 0;
    for (const auto& risk : {commit_among(model, attempts, commits), refusal_among(attempts),
                             repeat_among(model, attempts)}) {
      if (++kind; risk) {
        risks.try_emplace({std::get<0>(content), kind}, *risk);
      }
    }
  }
  const auto sentences = std::views::values(risks);
  return {sentences.begin(), sentences.end()};
}

}  // namespace kraftlab
