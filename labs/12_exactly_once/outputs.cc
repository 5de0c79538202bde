#include "labs/12_exactly_once/outputs.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "labs/grader/model/group_view.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/diagnosis.h"
#include "labs/grader/verdict/terms.h"
#include "labs/grader/verdict/undone_work.h"

namespace kraftlab::exactly_once {
namespace {

constexpr Term next_offset{.usual = "message.offset() + 1",
                           .kafka_python = "record.offset + 1",
                           .franz_go = "record.Offset + 1",
                           .java = "record.offset() + 1"};

void diagnose_repeat(const Model& model, const Stage& stage, const Difference& repeat,
                     Finding& finding) {
  const Commit* first = commit_with(model, stage, repeat.earlier);
  const Commit* again = commit_with(model, stage, repeat.record);
  const auto inputs = model.log(stage.source);
  const auto input = std::ranges::find_if(inputs, [&](const Record& one) {
    return repeat.record.value == fmt::format("{}: {}", stage.worker, one.value.value_or(""));
  });
  if (first != nullptr && input != inputs.end() && first->offset == input->offset) {
    finding.advice =
        msg("frame {}: the worker committed offset {}, which is that input itself. Give {} the "
            "offset to read next: {}",
            first->frame, first->offset, send_offsets, next_offset);
  } else if (first != nullptr && again != nullptr && first->group != again->group) {
    finding.advice =
        msg("the group was {}, then {}. A new group starts again: set {} to the "
            "value of {}",
            shown(first->group), shown(again->group), terms::group_id, worker_name);
  }
}

// Returns each worker's last join. The key is true for the mail worker, and false for the invoice
// worker.
std::map<bool, Join> last_joins(const Model& model) {
  std::map<bool, Join> last;
  for (const Join& join : joins_of(model)) {
    last[join.program == mail_program] = join;
  }
  return last;
}

// Returns advice if both workers are in one group, where each may get no partition or the other's.
Message shared_group_advice(const Model& model) {
  auto last = last_joins(model);
  return last.size() == 2 && last[false].group == last[true].group
             ? msg("both workers join the group {}. Set {} and {} to the value of {}",
                   shown(last[true].group), terms::group_id, terms::instance_id, worker_name)
             : Message();
}

// Explains what keeps a worker out of its group at the end of the run. Empty if nothing does.
Message group_advice(const Model& model) {
  if (Message shared = shared_group_advice(model); !shared.empty()) {
    return shared;
  }
  for (const auto& [is_mail, join] : last_joins(model)) {
    if (join.error == static_cast<int16_t>(kafka::ErrorCode::UnreleasedInstanceId)) {
      return msg(
          "frame {}: the dead program still has this instance id. With group.protocol=consumer, "
          "do not set {}",
          join.frame, terms::instance_id);
    }
    if (join.protocol == GroupProtocol::Classic && join.answered_us == 0) {
      return msg(
          "frame {}: the new program waits until the old one times out in the group. Set {} to "
          "the value of {}, or {} to 2000",
          join.frame, terms::instance_id, worker_name, terms::session_timeout);
    }
  }
  return {};
}

void diagnose_surplus(const Model& model, const Stage& stage, const Record& surplus,
                      Finding& finding) {
  const bool has_read_other = std::ranges::any_of(model.fetches, [&](const Fetch& fetch) {
    return fetch.program == surplus.program && fetch.is_delivery() && fetch.topic != stage.source;
  });
  const Message shared = has_read_other ? shared_group_advice(model) : Message();
  finding.advice =
      shared.empty()
          ? msg("write \"{}: \" and the value of the input, and nothing else", stage.worker)
          : shared;
}

Message advice_after_abort() {
  return msg(
      "an abort does not move the consumer back. After it, seek to the committed offset, or end "
      "the program");
}

// Returns the frame with which the sender of `request` next ended a transaction or started a
// producer, or UINT64_MAX.
uint64_t end_of_attempt(const Model& model, const Fact& request) {
  const auto end = std::ranges::find_if(model.requests, [&](const Fact& one) {
    const auto api = static_cast<kafka::ApiKey>(model.exchanges.at(one.frame - 1).header.api_key);
    return one.incarnation == request.incarnation && one.frame > request.frame &&
           (api == kafka::ApiKey::EndTxn || api == kafka::ApiKey::InitProducerId);
  });
  return end != model.requests.end() ? end->frame.number : UINT64_MAX;
}

// Returns the first request of each attempt that the input's last worker made at it. A client may
// send the output or the offset first, and omit the other after an error.
std::vector<Fact> attempts_at(const Model& model, const Stage& stage, const std::string& output) {
  std::vector<Fact> requests;
  for (const Record& record : model.sent(stage.sink)) {
    if (record.value == output) {
      requests.push_back(record);
    }
  }
  for (const Record& input : model.log(stage.source)) {
    if (output != fmt::format("{}: {}", stage.worker, input.value.value_or(""))) {
      continue;
    }
    for (const Commit& commit : model.commits_for(stage.source)) {
      if (commit.offset == input.offset + 1) {
        requests.push_back(commit);
      }
    }
  }
  std::ranges::sort(requests, {}, [](const Fact& request) { return request.frame.number; });
  std::vector<Fact> attempts;
  for (const Fact& request : requests) {
    if (request.incarnation >= 0 && request.incarnation == requests.back().incarnation &&
        (attempts.empty() || request.frame > end_of_attempt(model, attempts.back()))) {
      attempts.push_back(request);
    }
  }
  return attempts;
}

// Explains a missing output by a rejected transaction after which the worker went on with a later
// input, and returns whether it did. That failure is final.
bool diagnose_skip(const Model& model, const Stage& stage, const std::string& output,
                   Finding& finding) {
  const std::vector<Fact> attempts = attempts_at(model, stage, output);
  if (attempts.empty()) {
    return false;
  }
  const int worker = attempts.back().incarnation;
  const uint64_t end = end_of_attempt(model, attempts.back());
  const auto next = std::ranges::find_if(model.records, [&](const Record& record) {
    return record.topic == stage.sink && record.incarnation == worker && record.frame > end;
  });
  const auto rejected = std::ranges::find_if(model.requests, [&](const Fact& request) {
    return request.is_rejected && request.incarnation == worker &&
           request.frame >= attempts.front().frame && request.frame <= end;
  });
  if (next == model.records.end() || rejected == model.requests.end()) {
    return false;
  }
  const size_t count = attempts.size();
  finding.headline = count > 1
                         ? msg("the worker repeated a transaction, and then skipped its input")
                         : msg("the worker skipped the input of a rejected transaction");
  finding.saw =
      msg("frame {}: the worker goes on with {}, although no transaction has committed {}",
          next->frame, shown(next->value.value_or("")), shown(output));
  finding.fault = model.fault_line(rejected->frame);
  finding.advice =
      count > 1
          ? msg("the program went on after {} rejected attempts. Keep trying, or end the program",
                count)
          : advice_after_abort();
  finding.records.resize(1);
  finding.is_diagnosed = true;
  finding.final = true;
  return true;
}

// If a worker kept running after a rejected request, advises it to seek back, and returns true.
bool diagnose_abort(const Model& model, Finding& finding) {
  for (const Fact& request : model.requests) {
    if (request.is_rejected && request.incarnation >= 0 &&
        model.incarnations.at(static_cast<size_t>(request.incarnation)).is !=
            ProgramState::Is::Ended) {
      finding.fault = model.fault_line(request.frame);
      finding.advice = advice_after_abort();
      return true;
    }
  }
  return false;
}

void diagnose_missing(const Model& model, const Stage& stage, Finding& finding) {
  if (diagnose_unread(model, stage.source, finding) ||
      (&stage == stages && diagnose_abort(model, finding))) {
    return;
  }
  const Message group = group_advice(model);
  // A shared group also explains a crash: one worker fences the other.
  finding.is_diagnosed = !shared_group_advice(model).empty();
  finding.advice =
      !group.empty() ? group
      : !model.sent(stage.sink).empty() && model.output(stage.sink).empty()
          ? msg("no transaction was committed: end each one with {}", commit_transaction)
          : advice_for_unhandled(
                model, msg("write an output for each input, until the grader stops the worker"));
}

}  // namespace

const Commit* commit_with(const Model& model, const Stage& stage, const Record& output) {
  const Commit* found = nullptr;
  for (const Commit& commit : model.commits) {
    if (output.transaction >= 0 && commit.transaction == output.transaction &&
        commit.topic == stage.source) {
      found = &commit;
    }
  }
  return found;
}

Finding outputs_are_exactly_once(const Model& model) {
  const Message expected = msg("each order has one committed invoice and one committed mail");
  for (const Stage& stage : stages) {
    const ExpectedTopic wanted = expected_output(model, stage);
    const auto diagnose = [&](const Difference& difference, Finding& finding) {
      if (difference.kind == Difference::Kind::Repeated) {
        diagnose_repeat(model, stage, difference, finding);
      } else if (difference.kind == Difference::Kind::Surplus) {
        diagnose_surplus(model, stage, difference.record, finding);
      } else if (difference.kind == Difference::Kind::Missing &&
                 !diagnose_skip(model, stage, wanted.records[difference.index].value.value_or(""),
                                finding)) {
        diagnose_missing(model, stage, finding);
      }
    };
    Finding finding = check_topic(model, wanted, expected, diagnose);
    if (finding.outcome != Outcome::Pass) {
      return finding;
    }
  }
  const auto mails = model.output("mails");
  if (mails.size() < model.run.list("orders").size() + model.run.list(".later").size()) {
    return not_reached(expected);
  }
  // The last commit must be past the last input, or the next start would repeat the last output.
  for (const Stage& stage : stages) {
    const int64_t last_input = model.log(stage.source).back().offset;
    const Commit* commit = commit_with(model, stage, model.output(stage.sink).back());
    if (commit != nullptr && commit->offset <= last_input) {
      return fail_with(
          {expected,
           msg("frame {}: the last commit of {} is {}, so a restart reads offset {} again",
               commit->frame, stage.source, commit->offset, last_input),
           msg("give {} the offset to read next: {}", send_offsets, next_offset)});
    }
  }
  return pass_with(
      expected, counting("{} of each, after {} crashes", mails.size(), Count(model.crashes.size())),
      mails);
}

}  // namespace kraftlab::exactly_once
