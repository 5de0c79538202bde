#include "labs/grader/diagnoses/risks.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <ranges>
#include <set>
#include <unordered_map>
#include <utility>

#include "labs/grader/diagnoses/service_inputs.h"

namespace kraftlab {
namespace {

// The attempts to write one content to one topic.
using Attempts = std::vector<const Record*>;

int process_of(const Model& model, const Fact& fact) {
  return model.exchanges.at(fact.frame - 1).process.id;
}

// The recording does not say which input caused a write. But it is one that the process had fetched
// and not committed by then. So the commit that completes all of those certainly includes it.
class CoveringCommits {
 public:
  CoveringCommits(const Model& model, const RunOutput& baseline) : model_(model) {
    auto topics = inputs_by_process(model, baseline);
    for (const Fetch& fetch : model.fetches) {
      if (fetch.by_program() && fetch.is_delivery() && process_of(model, fetch) != 0 &&
          topics[process_of(model, fetch)].contains(fetch.topic)) {
        inputs_[process_of(model, fetch)][{fetch.topic, fetch.partition}].fetches.push_back(&fetch);
      }
    }
    for (const Commit& commit : model.commits) {
      if (commit.effective != 0 && commit.transactional_id.empty()) {
        auto& commits =
            inputs_[process_of(model, commit)][{commit.topic, commit.partition}].commits;
        if (commits.empty() || commits.back()->offset < commit.offset) {
          commits.push_back(&commit);
        }
      }
    }
  }

  // Returns the commit that certainly covers the write's input, or null if no such commit follows
  // the write.
  const Commit* of(const Record& write) {
    const auto [known, is_new] = by_frame_.try_emplace(write.frame);
    if (is_new) {
      known->second = find(write);
    }
    return known->second;
  }

 private:
  struct Input {
    std::vector<const Fetch*> fetches;
    std::vector<const Commit*> commits;  // Each commit has a higher offset than the one before.
  };

  const Commit* find(const Record& write) {
    const Commit* last = nullptr;
    for (const Input& input : std::views::values(inputs_[process_of(model_, write)])) {
      int64_t fetched = 0;
      for (const Fetch* fetch : input.fetches) {
        fetched = std::max(fetched, fetch->handled_us <= write.arrived_us ? fetch->next : 0);
      }
      if (fetched == 0) {
        continue;
      }
      const auto commit = std::ranges::lower_bound(input.commits, fetched, {}, &Commit::offset);
      if (commit == input.commits.end()) {
        return nullptr;
      }
      last = last == nullptr || last->frame < (*commit)->frame ? *commit : last;
    }
    return last != nullptr && last->frame > write.frame ? last : nullptr;
  }

  const Model& model_;
  std::map<int, std::map<std::pair<std::string, int32_t>, Input>> inputs_;  // by process
  std::map<uint64_t, const Commit*> by_frame_;
};

// Each of the next three functions returns an empty text if it finds no risk.
std::string early_commit_among(const Attempts& attempts, CoveringCommits& commits) {
  const Record& first = *attempts.front();
  const Commit* commit = first.transactional_id.empty() ? commits.of(first) : nullptr;
  if (commit == nullptr || std::ranges::any_of(attempts, [&](const Record* attempt) {
        return attempt->is_acknowledged() && attempt->answered_us <= commit->arrived_us;
      })) {
    return "";
  }
  const bool was_rejected =
      first.error > 0 && first.answered_us != 0 && first.answered_us <= commit->arrived_us;
  return fmt::format(
      "Offset {} of {} was committed although an earlier write to {} was {} (frames {} and {}).",
      commit->offset, commit->topic, first.topic, was_rejected ? "rejected" : "not acknowledged",
      uint64_t{first.frame}, uint64_t{commit->frame});
}

std::string rejection_among(const Attempts& attempts) {
  const Record& last = *attempts.back();
  if (last.fate != Fate::NotStored || last.error <= 0) {
    return "";
  }
  return fmt::format("A write to {} was rejected with {}, and never sent again (frame {}).",
                     last.topic, kafka::name(static_cast<kafka::ErrorCode>(last.error)),
                     uint64_t{last.frame});
}

std::string duplicate_among(const Model& model, const Attempts& attempts) {
  // The first stored attempt of each process. A new process cannot know what is already stored.
  std::map<int, const Record*> stored;
  for (const Record* attempt : attempts | std::views::filter(&Record::is_committed)) {
    const Record* first = stored.try_emplace(process_of(model, *attempt), attempt).first->second;
    if (first->frame != attempt->frame && !first->is_acknowledged()) {
      return fmt::format("A record is stored twice in {} (frames {} and {}).", attempt->topic,
                         uint64_t{first->frame}, uint64_t{attempt->frame});
    }
  }
  return "";
}

void add_risks_of_topic(const Model& model, const Attempts& records, const TopicOutput& expected,
                        CoveringCommits& commits, Risks& risks) {
  std::unordered_map<std::string, Attempts> by_content;
  std::vector<const decltype(by_content)::value_type*> in_order;
  for (const Record* record : records) {
    const auto [entry, is_new] = by_content.try_emplace(content_of(*record));
    entry->second.push_back(record);
    if (is_new) {
      in_order.push_back(&*entry);
    }
  }
  const bool lacks_records = std::ranges::count_if(records, &Record::is_committed) < expected.count;
  std::set<std::string_view> kinds;
  const auto add = [&](std::string_view kind, std::vector<std::string>& list, std::string risk) {
    if (!risk.empty() && kinds.insert(kind).second) {
      list.push_back(std::move(risk));
    }
  };
  for (const auto* entry : in_order) {
    const auto& [content, attempts] = *entry;
    const int64_t stored = std::ranges::count_if(attempts, &Record::is_committed);
    const int64_t usual = std::max<int64_t>(expected.copies_of(content), 1);
    // If records contain a time or a random id, a second attempt looks like another record.
    const bool may_be_replaced =
        !expected.is_repeatable && !lacks_records && !attempts.front()->is_acknowledged();
    if (!may_be_replaced) {
      add("commit", risks.unsafe, early_commit_among(attempts, commits));
      add("rejection", risks.unsafe, stored < usual ? rejection_among(attempts) : "");
    }
    if (stored > usual) {
      add("duplicate", attempts.front()->producer_id < 0 ? risks.retry_duplicates : risks.unsafe,
          duplicate_among(model, attempts));
    }
  }
}

}  // namespace

Risks risks_in(const Model& model, const RunOutput& baseline) {
  CoveringCommits commits(model, baseline);
  std::map<std::string, Attempts> topics;
  for (const Record& record : model.records | std::views::filter(&Fact::by_program)) {
    topics[record.topic].push_back(&record);
  }
  const auto is_suspect = [&](const Record* record) {
    const Commit* commit = commits.of(*record);
    return !record->is_acknowledged() ||
           (commit != nullptr && commit->arrived_us < record->answered_us);
  };
  Risks risks;
  for (const auto& [topic, records] : topics) {
    if (std::ranges::any_of(records, is_suspect)) {
      add_risks_of_topic(model, records, baseline.topic(topic), commits, risks);
    }
  }
  return risks;
}

}  // namespace kraftlab
