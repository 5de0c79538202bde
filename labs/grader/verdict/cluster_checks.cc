#include "labs/grader/verdict/cluster_checks.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "labs/grader/language/message.h"
#include "labs/grader/language/recorded_text.h"
#include "labs/grader/model/action.h"
#include "labs/grader/model/fact.h"
#include "labs/grader/model/history.h"
#include "labs/grader/model/model.h"
#include "labs/grader/model/replica_view.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/outcome.h"
#include "labs/grader/verdict/terms.h"
#include "labs/grader/verdict/verdict.h"
#include "protocol/api_keys.h"
#include "protocol/error.h"

namespace kraftlab {
namespace {

std::optional<std::string> first_unconfirmed(const Model& model, const SteppedTopic& wanted,
                                             const std::string& list) {
  const std::vector<Record> sent = model.sent(wanted.topic);
  for (const std::string& line : model.run.list(list)) {
    const auto confirms = [&](const Record& record) {
      return record.value == line && (record.is_acknowledged() ||
                                      (wanted.may_lose && record.acks == 0 && record.offset >= 0));
    };
    if (std::ranges::none_of(sent, confirms)) {
      return line;
    }
  }
  return std::nullopt;
}

Message sending_task(const Model& model, const std::string& topic, const SendingStep& step) {
  return msg("with STEP={}, send each line of {}.txt to {}",
             model.run.acts.at(static_cast<size_t>(step.act - 1)).at("STEP"), step.list, topic);
}

// Returns the failure for a record that was never acknowledged. Such a record may be in the
// leader's log, but can still be lost.
Finding unconfirmed_failure(const Record& last, const Message& expected) {
  const Message answer = last.error > 0
                             ? verbatim(kafka::name(static_cast<kafka::ErrorCode>(last.error)))
                             : msg("no answer");
  return fail_with(
      {expected,
       msg("frame {}: the last attempt to send {} got {}", last.frame,
           shown(last.value.value_or("")), answer),
       last.acks == 0
           ? msg("with acks=0, the broker confirms nothing. Set {}", terms::acks_all)
           : msg("the producer gave up too early. Let it retry, and wait in {} until every record "
                 "is acknowledged",
                 terms::flush),
       {},
       {as_found(last)}});
}

std::optional<Finding> unfinished_step(const Model& model, const SteppedTopic& wanted,
                                       const SendingStep& step, const Message& expected) {
  const auto line = first_unconfirmed(model, wanted, step.list);
  if (!line && wanted.may_lose) {
    return std::nullopt;
  }
  const std::vector<Record> sent = model.sent(wanted.topic);
  const auto last = std::ranges::find(sent.rbegin(), sent.rend(), line, &Record::value);
  if (line && last != sent.rend()) {
    return unconfirmed_failure(*last, expected);
  }
  const auto diagnose = [&](const Difference&, Finding& finding) {
    finding.advice = line ? msg("{}. Call {} before the program ends",
                                sending_task(model, wanted.topic, step), terms::flush)
                          : Message();
  };
  Finding finding = check_topic(model, {wanted.topic, with_values(model.run.list(step.list))},
                                expected, diagnose, {Difference::Kind::Missing});
  return finding.outcome == Outcome::Fail ? std::optional(finding) : std::nullopt;
}

}  // namespace

std::optional<Finding> refused_settings(const Model& model, const Message& expected) {
  const Deed* refused = find_deed<action::SettingsRefused>(model);
  if (refused == nullptr) {
    return std::nullopt;
  }
  Finding finding = fail_with(
      {expected, message_in_text(refused->text), msg("correct that line of cluster.properties")},
      true);
  finding.headline = msg("the grader cannot use cluster.properties");
  return finding;
}

int64_t act_started_us(const Model& model, int act) {
  const Event* start = find_program(model, act, ProgramState::Is::Started);
  return start != nullptr ? start->time_us : INT64_MAX;
}

bool is_recorded_by_all(const Model& model, int64_t time_us) {
  constexpr int64_t delay_us_max = 3'000'000;
  return !model.requests.empty() && time_us < model.requests.back().arrived_us - delay_us_max;
}

bool act_is_over(const Model& model, int act) {
  const Event* end = find_program(model, act, ProgramState::Is::Ended);
  return end != nullptr && is_recorded_by_all(model, end->time_us) &&
         std::ranges::none_of(model.requests, [&](const Fact& request) {
           return request.by_program() && (request.program == act || request.program == 0) &&
                  !is_recorded_by_all(model, request.arrived_us);
         });
}

std::vector<Action> acts_in_turn(const Model& model, int service) {
  std::vector<Action> starts;
  for (int act = 1; act < std::ssize(model.run.acts); ++act) {
    if (act != service && find_program(model, act, ProgramState::Is::Ended) == nullptr) {
      break;
    }
    starts.emplace_back(action::StartProgram{act + 1});
  }
  return starts;
}

bool is_written(const Model& model, const SteppedTopic& wanted, const std::string& list) {
  return !first_unconfirmed(model, wanted, list);
}

Finding check_no_surplus(const Model& model, const ExpectedTopic& wanted, const Message& expected,
                         const Message& advice) {
  ExpectedTopic with_retries = wanted;
  with_retries.times = Times::OnceConfirmed;
  return check_topic(model, with_retries, expected,
                     [&](const Difference&, Finding& finding) { finding.advice = advice; },
                     {Difference::Kind::Surplus, Difference::Kind::Repeated});
}

Finding check_steps(const Model& model, const SteppedTopic& wanted, const Message& expected) {
  const Message own_lines =
      msg("in each STEP, send only the lines of that step, unchanged and once");
  const std::vector<Record> sent = model.sent(wanted.topic);
  ExpectedTopic all{wanted.topic};
  for (const SendingStep& step : wanted.steps) {
    for (const std::string& line : model.run.list(step.list)) {
      all.records.push_back({line});
      const auto first = std::ranges::find(sent, std::optional(line), &Record::value);
      if (first != sent.end() && first->arrived_us < step.began_us) {
        return fail_with(
            {expected, msg("frame {}: {} was sent before its step", first->frame, shown(line)),
             own_lines},
            true);
      }
    }
  }
  Finding whole = check_no_surplus(model, all, expected, own_lines);
  if (whole.outcome == Outcome::Fail) {
    return whole;
  }
  for (const SendingStep& step : wanted.steps) {
    if (step.began_us == INT64_MAX) {
      return not_reached(expected);
    }
    if (auto failure = unfinished_step(model, wanted, step, expected)) {
      failure->final = act_is_over(model, step.act);
      return *failure;
    }
  }
  const Finding order = check_topic(model, all, expected, nullptr, {Difference::Kind::Misordered});
  return order.outcome == Outcome::Fail ? order : whole;
}

Finding check_cluster_scope(const Model& model, Scope scope, std::string_view setting) {
  const auto is_other_setting = [&](const AdminChange& change) {
    const bool is_allowed = change.is_broker_config
                                ? change.config.size() == change.config.count(std::string(setting))
                                : std::ranges::count(scope.manages, change.topic) > 0;
    return change.api == kafka::ApiKey::AlterConfigs && change.took_effect() && !is_allowed;
  };
  if (std::ranges::none_of(model.changes, is_other_setting)) {
    scope.requests.push_back(kafka::ApiKey::AlterConfigs);
  }
  return check_scope(model, scope);
}

}  // namespace kraftlab
