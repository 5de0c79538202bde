#include "labs/grader/verdict/effects.h"

#include <algorithm>
#include <map>
#include <ranges>
#include <utility>
#include <vector>

#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/diagnosis.h"
#include "labs/grader/verdict/terms.h"

namespace kraftlab {
namespace {

// Returns whether a fault was still delaying the write's response when the commit arrived. The run
// may have ended before a delayed response was sent.
bool is_held_at(const Model& model, const Record& write, const Commit& commit) {
  const FiredFault& fault = model.exchanges.at(write.frame - 1).fault;
  const bool never_left = write.answered_us == 0 && fault.is(FaultAction::Delay) &&
                          write.incarnation == commit.incarnation;
  return write.transaction < 0 && !fault.empty() &&
         (never_left || write.answered_us > commit.arrived_us);
}

// Corrects the advice for a record that the program sent to another topic, or not at all. Waiting
// for an acknowledgement would not help there.
void note_unsent_effect(const Model& model, const Effect& effect, Finding& finding) {
  const auto stray = std::ranges::find_if(model.records, [&](const Record& record) {
    return record.by_program() && record.value == effect.value &&
           std::ranges::count(model.run.topics, record.topic, &TopicPlan::name) == 0;
  });
  if (stray == model.records.end()) {
    finding.advice =
        msg("{}. No request carried this record to {}, so also check that you do not skip it",
            finding.advice, effect.topic);
    return;
  }
  finding.saw = joined({finding.saw, msg("frame {}: the records went to the topic {}, not to {}",
                                         stray->frame, shown(stray->topic), effect.topic)},
                       "; ");
  finding.advice = msg("this value belongs in the topic {}", effect.topic);
}

// Explains a lost record if the fault `hold` delivered its input just before a rebalance. Returns
// whether that is the case.
bool note_dropped_buffer(const Model& model, const Record& input, const Effect& effect,
                         Finding& finding) {
  const auto held = std::ranges::find_if(model.fetches, [&](const Fetch& fetch) {
    return fetch.topic == input.topic && fetch.partition == input.partition &&
           fetch.delivered(input.offset) &&
           model.exchanges.at(fetch.frame - 1).fault.is(FaultAction::Hold);
  });
  if (held == model.fetches.end()) {
    return false;
  }
  finding.headline = loss_headline(effect.topic);
  finding.fault = model.fault_line(held->frame);
  finding.advice = msg(
      "the program got this record just before the rebalance, and committed its offset without "
      "writing it. When you lose partitions, write what you have buffered before you commit, or "
      "do not commit");
  return true;
}

// `is_overtaken` says that the commit followed the confirmed write of a later input, before this
// input's write was even sent. Such a program waits for its writes, and chooses the wrong offset.
Message early_commit_advice(const Commit& commit, bool is_overtaken) {
  if (is_overtaken) {
    return msg(
        "a crash at this moment loses the record. A later record was finished first, and its "
        "commit "
        "covers all earlier offsets. Commit only up to the first unfinished record");
  }
  if (!commit.transactional_id.empty()) {
    return msg(
        "a crash at this moment loses the record. Write it in the transaction that commits "
        "its offset");
  }
  return msg(
      "a crash at this moment loses the record. Write, wait with {}, and only then "
      "commit. That order needs {}",
      terms::flush, terms::no_auto_commit);
}

Finding too_early(const Model& model, const Commit& commit, const Record& input,
                  const Effect& effect, const std::vector<const Record*>& attempts,
                  bool is_overtaken) {
  Finding finding = fail_with(
      {.expected = msg("an offset is committed after the broker has confirmed its record in {}",
                       effect.topic),
       .saw = msg("frame {}: the commit of offset {} came before the broker had confirmed {}",
                  commit.frame, commit.offset, effect.value ? shown(*effect.value) : "null"),
       .advice = early_commit_advice(commit, is_overtaken)},
      true);
  if (attempts.empty() && !note_dropped_buffer(model, input, effect, finding)) {
    note_unsent_effect(model, effect, finding);
  }
  for (const Record* attempt : attempts) {
    if (attempt->acks == 0) {
      finding.advice = msg("with acks=0, the broker confirms nothing. Set {}", terms::acks_all);
    } else if (attempt->incarnation == commit.incarnation) {
      diagnose_rejection(model, *attempt, finding);
    }
  }
  return finding;
}

}  // namespace

Message loss_headline(std::string_view topic) {
  return msg("a record is lost: it never reached {}", topic);
}

std::optional<Finding> early_commit(const Model& model, std::string_view source,
                                    const EffectOf& effect_of) {
  std::map<std::pair<std::string, std::optional<std::string>>, std::vector<const Record*>> written;
  for (const Record& record : model.records | std::views::filter(&Fact::by_program)) {
    written[{record.topic, record.value}].push_back(&record);
  }
  const std::vector<Record> inputs = model.log(source);
  const auto attempts_at = [&](const Effect& effect) {
    std::vector<const Record*> attempts = written[{effect.topic, effect.value}];
    std::erase_if(attempts, [&](const Record* write) { return write->frame <= effect.after; });
    return attempts;
  };
  // For each partition, the offset below which the inputs have been checked.
  std::map<int32_t, int64_t> judged;
  for (const Commit& commit : model.commits_for(source)) {
    if (!commit.transactional_id.empty() && commit.effective == 0) {
      continue;
    }
    const int64_t first = judged[commit.partition];
    judged[commit.partition] = std::max(first, commit.offset);
    const auto is_in_time = [&](const Record* write) {
      return write->is_committed() && write->acks != 0 && !is_held_at(model, *write, commit) &&
             is_done_before(model, *write, commit);
    };
    const auto is_finished_last_input = [&](const Record& input) {
      return input.partition == commit.partition && input.offset == commit.offset - 1 &&
             std::ranges::any_of(attempts_at(effect_of(input)), is_in_time);
    };
    for (const Record& input : inputs) {
      if (input.partition != commit.partition || input.offset < first ||
          input.offset >= commit.offset) {
        continue;
      }
      const Effect effect = effect_of(input);
      const std::vector<const Record*> attempts = attempts_at(effect);
      if (!effect.topic.empty() && std::ranges::none_of(attempts, is_in_time)) {
        const bool is_unsent = attempts.empty() || attempts.front()->frame > commit.frame;
        return too_early(model, commit, input, effect, attempts,
                         is_unsent && std::ranges::any_of(inputs, is_finished_last_input));
      }
    }
  }
  return std::nullopt;
}

}  // namespace kraftlab
