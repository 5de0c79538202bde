#include "labs/grader/verdict/restores.h"

#include <algorithm>
#include <ranges>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "labs/grader/model/offset_lookups.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/terms.h"

namespace kraftlab {
namespace {

// The first transaction that one start of a program committed with a transactional id, and the
// records that were written earlier with that id.
struct Takeover {
  const ProducerInit* init = nullptr;
  Frame commit;
  std::vector<const Record*> state;

  bool is_state(const std::string& topic) const {
    return std::ranges::find(state, topic, &Record::topic) != state.end();
  }
  bool may_have_sent(const Fact& request) const {
    return request.by_program() && request.frame < commit &&
           (request.incarnation == init->incarnation || request.incarnation < 0);
  }
};

std::vector<Takeover> takeovers_in(const Model& model) {
  std::vector<Takeover> takeovers;
  std::set<std::pair<int, std::string>> seen;
  for (const ProducerInit& init : model.producer_inits) {
    if (init.incarnation < 0 || !init.is_acknowledged() ||
        !seen.emplace(init.incarnation, init.transactional_id).second) {
      continue;
    }
    const auto first = std::ranges::find_if(model.transactions, [&](const Transaction& one) {
      return one.end == Transaction::End::Committed && one.began.incarnation == init.incarnation &&
             one.transactional_id == init.transactional_id;
    });
    if (first == model.transactions.end()) {
      continue;
    }
    takeovers.push_back({.init = &init, .commit = first->ended.frame, .state = {}});
    for (const Record& record : model.records) {
      if (record.frame < init.frame && record.transactional_id == init.transactional_id) {
        takeovers.back().state.push_back(&record);
      }
    }
  }
  return takeovers;
}

// Returns whether the program keeps reading its state after InitProducerId. A fetch session omits
// partitions without new data, so a consumer that never stops may be visible only in an earlier
// start, which received its own records.
bool reads_on(const Model& model, const Takeover& takeover) {
  return std::ranges::any_of(model.fetches, [&](const Fetch& fetch) {
    if (takeover.init->frame < fetch.frame) {
      return takeover.may_have_sent(fetch) && takeover.is_state(fetch.topic);
    }
    return fetch.by_program() && std::ranges::any_of(takeover.state, [&](const Record* own) {
             return own->incarnation == fetch.incarnation && fetch.delivered(own->offset) &&
                    own->topic == fetch.topic && own->partition == fetch.partition;
           });
  });
}

// Returns whether the program asked for an end offset of its state that no open transaction holds
// back.
bool asks_for_true_end(const Model& model, const Takeover& takeover) {
  return std::ranges::any_of(offset_lookups(model), [&](const OffsetLookup& lookup) {
    return lookup.is_for_end && takeover.is_state(lookup.topic) && takeover.may_have_sent(lookup) &&
           (!lookup.is_read_committed || takeover.init->frame < lookup.frame);
  });
}

// Returns whether the commit belongs to a restore: the committing process had received records of
// that topic before it wrote anything.
bool is_of_restore(const Model& model, const Commit& commit) {
  const auto write = std::ranges::find(model.records, commit.incarnation, &Record::incarnation);
  return commit.transactional_id.empty() && commit.effective != 0 &&
         std::ranges::any_of(model.fetches, [&](const Fetch& fetch) {
           return fetch.incarnation == commit.incarnation && fetch.topic == commit.topic &&
                  fetch.is_delivery() &&
                  (write == model.records.end() || fetch.frame < write->frame);
         });
}

}  // namespace

bool diagnose_partial_restore(const Model& model, const Record& wrong, Finding& finding) {
  if (model.run.services.empty()) {
    return false;
  }
  for (const Commit& commit : model.commits | std::views::reverse) {
    const auto has_read_earlier = [&](const Fetch& fetch) {
      return fetch.incarnation == wrong.incarnation && fetch.topic == commit.topic &&
             fetch.partition == commit.partition && fetch.offset < commit.offset;
    };
    if (commit.incarnation < 0 || commit.incarnation >= wrong.incarnation || commit.offset == 0 ||
        model.sent(commit.topic).empty() || !is_of_restore(model, commit)) {
      continue;
    }
    if (std::ranges::any_of(model.fetches, has_read_earlier)) {
      return false;
    }
    finding.advice = msg(
        "the restarted program did not read {} from its beginning. An earlier restore had "
        "committed offset {} of it in frame {}. Restore from the beginning, and without commits",
        commit.topic, commit.offset, commit.frame);
    finding.is_diagnosed = true;
    return true;
  }
  return false;
}

std::optional<Finding> early_restore(const Model& model) {
  for (const Takeover& takeover : takeovers_in(model)) {
    const ProducerInit& init = *takeover.init;
    const auto read = std::ranges::find_if(model.fetches, [&](const Fetch& fetch) {
      return fetch.incarnation == init.incarnation && fetch.frame < init.frame &&
             fetch.is_read_committed && fetch.is_delivery() && takeover.is_state(fetch.topic);
    });
    if (read == model.fetches.end() || reads_on(model, takeover) ||
        asks_for_true_end(model, takeover)) {
      continue;
    }
    Finding finding = fail_with(
        {.expected = msg("a restarted program ends the old transaction before it reads its state"),
         .saw = msg("frame {} read {} before the InitProducerId of frame {}. Frame {} committed a "
                    "transaction without another read",
                    read->frame, shown(read->topic), init.frame, takeover.commit),
         .advice = msg("a transaction that is still committing would be missing from that state. "
                       "Call {} first, and then read the state",
                       terms::init_transactions)},
        true);
    finding.headline = msg("the program read its state too early");
    return finding;
  }
  return std::nullopt;
}

}  // namespace kraftlab
