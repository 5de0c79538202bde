#include "labs/grader/verdict/recorded_run.h"

#include <re2/re2.h>

#include <algorithm>
#include <utility>

#include "labs/grader/model/durations.h"
#include "labs/grader/verdict/rule.h"
#include "labs/grader/verdict/stored_verdict.h"

namespace kraftlab {
namespace {

// Evidence that names no version is of version 1 if it has a seal, and else of version 0.
int lab_version_of(const History& history) {
  return history.run.lab_version == 0 && history.is_sealed ? 1 : history.run.lab_version;
}

// Up to release 0.5, a seed's data depended on the processor. So today's grader cannot make the data
// of each such run again. The grader's own ApiVersions requests name its release.
bool may_have_other_random_data(const History& history) {
  static const RE2 release(R"(kraftlab-tools.0\.[1-5]\.)", RE2::Latin1);
  return std::ranges::any_of(history.exchanges, [](const Exchange& exchange) {
    return exchange.header.api_key == std::to_underlying(kafka::ApiKey::ApiVersions) &&
           RE2::PartialMatch(exchange.request, release);
  });
}

bool has_same_data(const RunData& run, RunData made) {
  made.engine = run.engine;
  made.lab_version = run.lab_version;
  // Up to release 0.10, a teacher's lab listed a rejection without its options.
  for (size_t i = 0; i < std::min(made.faults.size(), run.faults.size()); ++i) {
    if (made.faults[i] == run.faults[i] + rejection_options(0)) {
      made.faults[i] = run.faults[i];
    }
  }
  return made == run;
}

Message why_no_verdict(Origin origin, const History& history) {
  const RunData& run = history.run;
  if (origin == Origin::OtherData) {
    return msg("the file's data does not match lab {} with seed {}: it was edited", run.lab,
               run.seed);
  }
  if (find_lab(run.lab) == nullptr) {
    return msg("the evidence is from lab {}, which this version does not have", run.lab);
  }
  return origin == Origin::EarlierVersion
             ? msg("an earlier version of the lab recorded this run, and stored no verdict with it")
             : msg("a later version of the lab recorded this run: update kraftlab to judge it");
}

}  // namespace

Origin origin_of(const History& history) {
  if (!history.end) {
    return Origin::SameTask;
  }
  const LabCode* lab = find_lab(history.run.lab);
  if (lab == nullptr) {
    return Origin::UnknownVersion;
  }
  const RunData made = lab->make_data(history.run.seed);
  const int recorded = lab_version_of(history);
  if (recorded > made.lab_version) {
    return Origin::UnknownVersion;
  }
  // From version 0 to 1, a lab that kept its data kept its task.
  if (std::max(recorded, 1) == made.lab_version && has_same_data(history.run, made)) {
    return Origin::SameTask;
  }
  const bool is_earlier = recorded >= 0 && recorded < made.lab_version;
  return is_earlier || may_have_other_random_data(history) ? Origin::EarlierVersion
                                                           : Origin::OtherData;
}

Verdict judge_recorded(const History& history, const std::filesystem::path& file,
                       std::string run_id) {
  const Origin origin = origin_of(history);
  const auto stored = origin == Origin::OtherData ? std::nullopt : stored_verdict(history, file);
  const std::string recorded_outcome(stored ? name(stored->outcome) : "");
  if (origin == Origin::EarlierVersion && !stored) {
    // A file of release 0.1 or 0.2 contains no outcome. Today's rules can confirm its pass, but a
    // failure may only mean that they ask for more.
    if (Verdict judged = judge(history, run_id); judged.outcome == Outcome::Pass) {
      judged.lab_version = lab_version_of(history);
      return judged;
    }
  }
  if (origin == Origin::SameTask) {
    Verdict judged = judge(history, run_id);
    judged.recorded_outcome = recorded_outcome;
    judged.lab_version = lab_version_of(history);
    // A pass stands if today's grader cannot check it: the run is larger than today's limit
    // (model/run_limit.h), or its program may have got other files than the seed gives today.
    const bool keeps_pass = stored && stored->outcome == Outcome::Pass &&
                            judged.outcome != Outcome::Pass &&
                            (history.full || may_have_other_random_data(history));
    if (!keeps_pass) {
      return judged;
    }
  }
  Verdict verdict = stored ? *stored : Verdict{.trouble = why_no_verdict(origin, history)};
  verdict.lab = history.run.lab;
  verdict.seed = history.run.seed;
  verdict.run_id = std::move(run_id);
  verdict.lab_version = lab_version_of(history);
  verdict.is_stored = stored.has_value();
  verdict.trouble_source = TroubleSource::OtherTask;
  verdict.recorded_outcome = recorded_outcome;
  const LabCode* lab = find_lab(verdict.lab);
  verdict.has_plain_picture = lab != nullptr && lab->has_plain_picture;
  return verdict;
}

std::string_view unchecked_pass_note(const Verdict& verdict) {
  return verdict.is_stored
             ? "nothing checks a stored verdict against its run; to be sure, use --secret-seed"
             : "an earlier version of the lab recorded this run, and stored no verdict; it meets "
               "today's rules, but nothing checks its data; to be sure, use --secret-seed";
}

Message correction_of(const Verdict& verdict) {
  if (verdict.recorded_outcome.empty() || verdict.recorded_outcome == name(verdict.outcome)) {
    return {};
  }
  return msg("when this run was graded, its verdict was {}", verdict.recorded_outcome);
}

}  // namespace kraftlab
