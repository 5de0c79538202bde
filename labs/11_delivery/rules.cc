// Lab 11, the rules: a worker in two modes that crashes at every boundary of its cycle. Invoices must not
// be lost, adverts must not be sent twice. An effect is a record in a sink topic, so the broker sees
// the order of effects and commits.
//
// The modes run in turn, because a worker may use one group and one instance id for both.
//
// The note they teach: labs/11_delivery/README.md.
#include "labs/11_delivery/rules.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "labs/11_delivery/advice.h"
#include "labs/11_delivery/mode.h"
#include "labs/grader/model/durations.h"
#include "labs/grader/model/group_view.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/diagnosis.h"
#include "labs/grader/verdict/effects.h"
#include "labs/grader/verdict/outcome.h"
#include "labs/grader/verdict/random_line.h"
#include "labs/grader/verdict/terms.h"
#include "labs/grader/verdict/undone_work.h"

namespace kraftlab {
namespace {

using Kind = Difference::Kind;

constexpr int64_t at_risk_max = 5;  // records that a crash may repeat or lose

RunData make_data(uint64_t seed) {
  WordMaker make(seed);
  RunData data{.lab = "11", .seed = seed, .lab_version = 4};
  const uint64_t count = make.number(30, 44);
  for (uint64_t i = 0; i < count; ++i) {
    data.lists["invoices"].push_back(
        random_line(make, "invoice {} for {} EUR", {a_word(8), a_number(1, 900)}));
    data.lists["adverts"].push_back(random_line(make, "advert {} to {}", {a_word(6), a_word(8)}));
  }
  data.topics = {{.name = "invoices", .fill = "invoices", .secret = true},
                 {.name = "adverts", .fill = "adverts", .secret = true},
                 {.name = "sent-invoices"},
                 {.name = "sent-adverts"}};
  for (const Mode& mode : modes) {
    data.faults.push_back(fmt::format("crash reading {0} writing {1} from record {2} of {1}",
                                      mode.source, mode.sink, make.number(3, 8)));
  }
  // In each mode, the broker rejects the step that the other step must wait for.
  data.faults.push_back(fmt::format(
      "reject writing sent-invoices from record {} of sent-invoices times {} after {} ms",
      make.number(16, 24), rejected_tries, hold_ms));
  data.faults.push_back(
      fmt::format("reject reading adverts from record {} of sent-adverts times {}",
                  make.number(9, 14), rejected_tries));
  data.broker = with_session_timeout(1'000);
  const std::string text = std::to_string(count);
  data.acts = {
      {{"MODE", "at-least-once"},
       {"SOURCE", "invoices"},
       {"SINK", "sent-invoices"},
       {"COUNT", text}},
      {{"MODE", "at-most-once"}, {"SOURCE", "adverts"}, {"SINK", "sent-adverts"}, {"COUNT", text}}};
  return data;
}

Finding positions_are_committed(const Model& model) {
  const Message expected = msg("the workers read invoices and adverts, and commit offsets");
  for (const Mode& mode : modes) {
    const auto commits = model.commits_for(mode.source);
    for (const Commit& commit : commits) {
      if (commit.group != commits.front().group) {
        return fail_with(
            {msg("all commits of {} are for one group", mode.source),
             msg("frame {}: a commit names the group {}; frame {}: a later one names {}",
                 commits.front().frame, shown(commits.front().group), commit.frame,
                 shown(commit.group)),
             msg("a new group starts from the beginning. Keep the same {}", terms::group_id)},
            true);
      }
    }
    const bool has_read = !model.fetches_from(mode.source).empty();
    if (has_read && !commits.empty()) {
      continue;
    }
    if (!mode.is_over(model)) {
      return not_reached(expected);
    }
    Failure failure{expected, msg("no Fetch asked for {}", mode.source),
                    msg("subscribe to $SOURCE and poll")};
    if (has_read) {
      failure.saw =
          msg("no commit names {}; {} in {}", mode.source,
              plural("{} record", "{} records", model.output(mode.sink).size()), mode.sink);
      failure.advice =
          msg("without a commit, a restart reads everything again. Commit with {}", terms::commit);
      if (model.sent(mode.sink).size() <= 1) {  // it may not have got as far as a commit
        failure.advice = advice_for_unhandled(model, failure.advice);
      }
    }
    return with_stall_diagnosis(model, mode, fail_with(failure, true));
  }
  const auto count = [&](const Mode& mode) {
    return plural("{} commit", "{} commits", mode.effective_commits(model).size());
  };
  return pass_with(
      expected, msg("{} for invoices and {} for adverts", count(invoice_mode), count(advert_mode)),
      model.commits);
}

Finding commits_name_the_next(const Model& model) {
  std::vector<Commit> last;
  for (const Mode& mode : modes) {
    const int64_t next = std::ssize(model.run.list(mode.source));
    const auto commits = mode.effective_commits(model);
    const Message expected =
        msg("the last commit of {} is {}, the offset after the last record", mode.source, next);
    if (commits.empty() || commits.back().offset != next) {
      const Failure failure =
          commits.empty()
              ? Failure{expected, msg("the broker carried out no commit of {}", mode.source)}
              : Failure{expected,
                        msg("frame {}: it is {}", commits.back().frame, commits.back().offset),
                        advice_on_last_commit(model, mode, commits)};
      return mode.is_over(model) ? with_stall_diagnosis(model, mode, fail_with(failure, true))
                                 : not_reached(expected);
    }
    if (mode.program == invoice_mode.program && mode.is_over(model) && !mode.has_ended(model)) {
      Finding finding = fail_with(
          {msg("the worker ends after the last invoice, so that the next mode can start"),
           msg("frame {}: the worker committed the end of invoices, and kept running",
               commits.back().frame),
           msg("end the program when the group's offset is COUNT, also right after a restart")});
      finding.headline = msg("the worker did not exit after the last invoice");
      return finding;
    }
    last.push_back(commits.back());
  }
  return pass_with(msg("the last commit is the offset after the last record"),
                   msg("it is, for both topics"), last);
}

// Whether a worker that commits each record's next offset has crashed after the commit `past`, and
// a later start has gone on with other records. No earlier rule can then be the cause of a loss.
bool is_passed_over(const Model& model, const Mode& mode, const Commit& past) {
  const auto is_of_later_start = [&](const Record& effect) {
    return effect.incarnation > past.incarnation;
  };
  return mode.effective_commits(model).front().offset == 1 &&
         std::ranges::count(model.crashes, past.incarnation, &Crash::incarnation) > 0 &&
         std::ranges::any_of(model.output(mode.sink), is_of_later_start);
}

// The run goes on to the end of the mode if an earlier rule may have the cause.
Finding check_sink(const Model& model, const Mode& mode, const Message& expected) {
  bool is_certain = false;
  const auto diagnose = [&](const Difference& one, Finding& finding) {
    if (one.kind == Kind::Surplus) {
      finding.advice = msg("send the value of each record to $SINK, unchanged, and nothing else");
    } else if (one.kind == Kind::Repeated) {
      finding.advice = advice_on_restart(model, mode);
      const Commit* past = mode.commit_past(model, one.index);
      if (finding.advice.empty() && (past == nullptr || past->frame > one.earlier.frame)) {
        finding.advice = advice_on_order(mode);
      }
      finding.fault = model.fault_of_sender(one.earlier);
      diagnose_rejected_commit(model, one.index, finding);
    } else if (const Commit* past = mode.commit_past(model, one.index)) {
      finding.saw = msg(
          "frame {}: the commit is {}, so nobody reads offset {} again; but {} is not in "
          "sent-invoices",
          past->frame, past->offset, one.index, shown(model.run.list(mode.source).at(one.index)));
      finding.advice = advice_on_order(mode);
      finding.fault = model.fault_of_sender(*past);
      is_certain = is_passed_over(model, mode, *past);
      if (is_certain) {
        // The other missing records may be those that the worker has not reached yet.
        finding.headline = loss_headline(mode.sink);
        finding.records.resize(1);
      }
    }
  };
  Finding finding = check_topic(model, mode.output(model, mode.times), expected, diagnose);
  finding.final = is_certain || mode.is_over(model);
  return finding;
}

Finding no_invoice_is_lost(const Model& model) {
  return check_sink(model, invoice_mode,
                    msg("every invoice is in sent-invoices, although the worker died"));
}

Finding effect_comes_before_commit(const Model& model) {
  const auto sent = [](const Record& invoice) { return Effect{invoice_mode.sink, invoice.value}; };
  if (auto early = early_commit(model, invoice_mode.source, sent)) {
    early->final = invoice_mode.is_over(model);
    return *early;
  }
  return pass_with(msg("each invoice is in sent-invoices before its offset is committed"),
                   msg("every commit came after its effects"),
                   invoice_mode.effective_commits(model));
}

// A worker that acts first can avoid a repeat by reading its sink. A local file does not count: it
// outlives these crashes, but not a move to another machine.
Finding no_advert_is_sent_twice(const Model& model) {
  Finding finding = check_sink(model, advert_mode,
                               msg("no advert is in sent-adverts twice, although the worker died"));
  if (finding.outcome != Outcome::Pass || !model.fetches_from(advert_mode.sink).empty()) {
    return finding;
  }
  const auto& adverts = model.run.list("adverts");
  for (const Record& effect : model.output(advert_mode.sink)) {
    const auto offset =
        static_cast<size_t>(std::ranges::find(adverts, effect.value) - adverts.begin());
    const Commit* commit = advert_mode.commit_past(model, offset);
    if (commit == nullptr || !is_done_before(model, *commit, effect)) {
      Finding early = fail_with({msg("each advert is sent after its offset is committed"),
                                 msg("frame {}: {} is sent before its commit. A worker on another "
                                     "machine could send it again",
                                     effect.frame, shown(adverts.at(offset))),
                                 advice_on_order(advert_mode)},
                                advert_mode.is_over(model));
      diagnose_rejected_commit(model, offset, early);
      return early;
    }
  }
  return finding;
}

Finding few_invoices_are_repeated(const Model& model) {
  const Message expected = msg("a crash repeats at most {} invoices", at_risk_max);
  auto repeats = differences(model, invoice_mode.output(model, Times::AtMostOnce));
  std::erase_if(repeats, [](const Difference& one) { return one.kind != Kind::Repeated; });
  if (repeats.empty()) {
    return pass_with(expected, msg("no invoice is repeated"), model.output(invoice_mode.sink));
  }
  const auto line = [](const Difference& one) {
    return msg("{} is at offsets {} and {} of sent-invoices", shown(one.record.value.value_or("")),
               one.earlier.offset, one.record.offset);
  };
  const auto start_of = [](const Difference& one) { return one.record.incarnation; };
  for (const Difference& one : repeats) {
    const int64_t count = std::ranges::count(repeats, start_of(one), start_of);
    if (count > at_risk_max) {
      Message advice = advice_on_restart(model, invoice_mode);
      if (advice.empty() && start_of(one) != one.earlier.incarnation) {
        const Commit* past = invoice_mode.commit_past(model, one.index);
        advice =
            past != nullptr && past->frame < one.record.frame
                ? msg("this invoice was committed already. Start from the group's offset")
                : msg("a restart repeats all uncommitted work. Commit at least every 5 records");
      }
      return fail_with({expected,
                        msg("{} invoices are repeated; {}", count, line(one)),
                        advice,
                        model.fault_of_sender(one.earlier),
                        {as_found(one.earlier), as_found(one.record)}},
                       invoice_mode.is_over(model));
    }
  }
  return pass_with(expected,
                   msg("{}. It was stored, and the worker died before the commit. This is what you "
                       "chose: at least once",
                       line(repeats[0])),
                   repeats[0].record);
}

// Whether the advert is among the last that a worker committed before it crashed.
bool is_lost_in_crash(const Model& model, const Commit& past, size_t offset) {
  const Commit* later = advert_mode.commit_past(model, offset + at_risk_max);
  return std::ranges::count(model.crashes, past.incarnation, &Crash::incarnation) > 0 &&
         (later == nullptr || later->incarnation != past.incarnation);
}

Finding few_adverts_are_lost(const Model& model) {
  const Message expected =
      msg("a crash loses at most {} adverts, and nothing else is lost", at_risk_max);
  const ExpectedTopic all = advert_mode.output(model, Times::AtLeastOnce);
  const auto arrived = model.output(advert_mode.sink);
  Message lost;
  for (const Difference& one : differences(model, all)) {
    if (one.kind != Kind::Missing) {
      continue;
    }
    const Message name = msg("{} (offset {}) is not in sent-adverts",
                             shown(model.run.list("adverts").at(one.index)), one.index);
    lost = lost.empty() ? name : lost;
    const Commit* past = advert_mode.commit_past(model, one.index);
    if (past != nullptr && is_lost_in_crash(model, *past, one.index)) {
      continue;
    }
    if (!advert_mode.is_over(model)) {
      return not_reached(expected);
    }
    Finding finding = fail_with(
        {expected, msg("{}; {} of {} adverts arrived", name, arrived.size(), all.records.size())},
        true);
    if (!diagnose_common(model, all, one, finding) &&
        !diagnose_rejected_commit(model, one.index, finding) && past != nullptr) {
      finding.fault = model.fault_of_sender(*past);
      finding.advice =
          std::cmp_greater(past->offset, one.index + at_risk_max)
              ? msg("frame {}: the worker committed offset {}. Commit for at most 5 records at a "
                    "time",
                    past->frame, past->offset)
              : msg("after each commit, send its adverts and wait for them with {}", terms::flush);
    }
    return finding;
  }
  return pass_with(expected,
                   lost.empty() ? msg("no advert is lost")
                                : msg("{}. Its offset was committed, and the worker died before it "
                                      "sent the advert. This is what you chose: at most once",
                                      lost),
                   arrived);
}

Finding nothing_else_changes(const Model& model) {
  return check_scope(model, {.writes = {invoice_mode.sink, advert_mode.sink},
                             .commits = {invoice_mode.source, advert_mode.source}});
}

constexpr Rule lab_rules[] = {
    {"11.1", msgid("the worker commits its position"),
     msgid("the worker did not commit its position"),
     msgid("A group remembers how far it has read only if a member commits it. This rule\n"
           "looks for OffsetCommit requests (API key 8) for both source topics."),
     positions_are_committed},
    {"11.2", msgid("the worker commits the offset to read next, and exits"),
     msgid("the last commit is not the offset to read next"),
     msgid("After the record at offset 41, the offset to commit is 42. If you commit 41, the\n"
           "next start reads the record again, although nothing went wrong."),
     commits_name_the_next},
    {"11.3", msgid("at least once: no invoice is lost"),
     msgid("an invoice was lost"),
     msgid("The grader kills the worker right after the broker has carried out a commit.\n"
           "Nobody reads the records before that offset again. If your worker commits first,\n"
           "the effect never happens."),
     no_invoice_is_lost},
    {"11.4", msgid("at least once: the effect comes before the commit"),
     msgid("an invoice was committed before it was stored"),
     msgid("A worker can die at any commit, not only where the grader killed it.\n"
           "So the order has to be right every time. This rule checks that the broker\n"
           "answered the effect's Produce request before the commit arrived."),
     effect_comes_before_commit},
    {"11.5", msgid("at most once: no advert is sent twice"),
     msgid("an advert was, or could have been, sent twice"),
     msgid("The grader kills the worker when it has sent a commit that the broker never\n"
           "carries out. The group's offset is still the old one, so the next start reads\n"
           "the record again. If the effect came before the commit, it comes twice."),
     no_advert_is_sent_twice},
    {"11.6", msgid("at least once: a crash repeats few invoices"),
     msgid("too many invoices were repeated"),
     msgid("After a restart, the worker repeats everything since the last commit. With one\n"
           "commit for the whole topic, that is everything. A commit for each record is safe\n"
           "and slow. A commit for a few records is the usual choice."),
     few_invoices_are_repeated},
    {"11.7", msgid("at most once: a crash loses few adverts"),
     msgid("more adverts were lost than the crashes explain"),
     msgid("A crash loses every record that the worker has committed but not yet handled.\n"
           "With one commit for the whole topic, that is everything."),
     few_adverts_are_lost},
    {"11.8", scope_sentence, scope_failure, scope_explanation, nothing_else_changes},
};

}  // namespace

LabCode delivery_lab() {
  // A worker that is no static member waits for its session timeout after each crash.
  return {.id = "11",
          .make_data = make_data,
          .rules = lab_rules,
          .idle_limit_s = 35};
}

}  // namespace kraftlab
