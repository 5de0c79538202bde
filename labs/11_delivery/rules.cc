// Lab 11, the rules: a worker in two modes that is killed around a commit. Invoices must not be lost,
// adverts must not be sent twice. An effect is a record in a sink topic, so that effects and commits are
// in one history, which the broker put in order.
//
// In each mode the worker dies twice: once the broker has carried out the commit (mute), once it never
// will (stall). One of the two costs nothing. The other shows what the mode means: at least once repeats
// an invoice, at most once loses an advert. A worker that commits several records at a time repeats or
// loses several: at_risk_max are accepted. The death that costs something comes first, so that one commit
// for the whole topic meets it.
//
// The note they teach: labs/11_delivery/README.md.
#include "labs/11_delivery/rules.h"

#include <fmt/format.h>

#include <algorithm>

#include "labs/grader/model/group_view.h"
#include "labs/grader/verdict/check.h"

namespace kraftlab {
namespace {

// The planned faults.
constexpr size_t invoice_not_committed = 0;
constexpr size_t invoice_committed = 1;
constexpr size_t advert_committed = 2;
constexpr size_t advert_not_committed = 3;

constexpr int64_t at_risk_max = 5;  // records that a death may repeat or lose

RunData make_data(uint64_t seed) {
  WordMaker make(seed);
  RunData data{.lab = "11", .seed = seed};
  const uint64_t count = make.number(30, 44);
  for (uint64_t i = 0; i < count; ++i) {
    data.lists["invoices"].push_back(
        fmt::format("invoice {} for {} EUR", make.word(8), make.number(1, 900)));
    data.lists["adverts"].push_back(fmt::format("advert {} to {}", make.word(6), make.word(8)));
  }
  data.topics = {{.name = "invoices", .fill = "invoices", .secret = true},
                 {.name = "adverts", .fill = "adverts", .secret = true},
                 {.name = "sent-invoices"},
                 {.name = "sent-adverts"}};
  const auto early = [&] { return make.number(3, 8); };
  const auto late = [&] { return make.number(16, count - 8); };
  data.faults = {fmt::format("stall OffsetCommit of invoices at offset {}", early()),
                 fmt::format("mute OffsetCommit of invoices at offset {}", late()),
                 fmt::format("mute OffsetCommit of adverts at offset {}", early()),
                 fmt::format("stall OffsetCommit of adverts at offset {}", late())};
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

std::string sink_of(const std::string& source) {
  return "sent-" + source;
}

// The commits that the broker has carried out; one whose answer the program did not live to see
// counts as well, and one that the broker never looked at does not.
std::vector<CommitSeen> done_commits(const Model& model, const std::string& source) {
  std::vector<CommitSeen> commits = commits_of(model, source);
  std::erase_if(commits, [](const CommitSeen& commit) { return commit.error != 0; });
  return commits;
}

Finding positions_are_committed(const Model& model) {
  const Message expected = msg("OffsetCommit requests for invoices and for adverts");
  for (const char* source : {"invoices", "adverts"}) {
    const auto commits = commits_of(model, source);
    if (!commits.empty() && fetches_of(model, source, 0).empty()) {
      return fail_with({msg("the workers read invoices and adverts (Fetch), and commit offsets"),
                        msg("frame {}: OffsetCommit {} of {}, but no Fetch asked for that topic",
                            commits.front().frame, commits.front().offset, source),
                        msg("subscribe to $SOURCE and poll"),
                        {}});
    }
    if (!commits.empty()) {
      continue;
    }
    const auto effects = stored_records(model, sink_of(source));
    return fail_with(
        {expected,
         msg("no OffsetCommit names {}; {} in {}", source,
             plural("{} record", "{} records", effects.size()), sink_of(source)),
         msg("without a commit, the group forgets how far it has read. After a restart it reads "
             "everything again. Turn off auto-commit, and commit in your program"),
         {}});
  }
  return pass_with(expected,
                   msg("{} for invoices and {} for adverts",
                       plural("{} commit", "{} commits", done_commits(model, "invoices").size()),
                       plural("{} commit", "{} commits", done_commits(model, "adverts").size())));
}

Finding commits_name_the_next(const Model& model) {
  for (const char* source : {"invoices", "adverts"}) {
    const auto next = static_cast<int64_t>(model.run.list(source).size());
    const auto commits = done_commits(model, source);
    const Message expected =
        msg("the last commit of {} is {}, the offset after the last record", source, next);
    if (commits.empty() || commits.back().offset != next) {
      const int64_t said = commits.empty() ? -1 : commits.back().offset;
      return fail_with({expected,
                        commits.empty() ? msg("the broker carried out no commit of {}", source)
                                        : msg("frame {}: it is {}", commits.back().frame, said),
                        said == next - 1
                            ? msg("commit the offset to read next: the message's offset plus one")
                            : msg("the program ended before it had handled all COUNT records"),
                        {}});
    }
  }
  return pass_with(msg("the last commit is the offset after the last record"),
                   msg("it is, for both topics"));
}

Finding no_invoice_is_lost(const Model& model) {
  const auto& invoices = model.run.list("invoices");
  const auto sunk = by_value(stored_records(model, "sent-invoices"));
  const Message expected = msg("every invoice is in sent-invoices, although the worker died");
  for (size_t i = 0; i < invoices.size(); ++i) {
    if (sunk.contains(invoices[i])) {
      continue;
    }
    const auto commits = done_commits(model, "invoices");
    const auto past = std::ranges::find_if(
        commits, [&](const CommitSeen& c) { return c.offset > static_cast<int64_t>(i); });
    return fail_with(
        {expected,
         past != commits.end()
             ? msg("frame {}: OffsetCommit {}, so nobody reads offset {} again; but {} is not in "
                   "sent-invoices",
                   past->frame, past->offset, i, shown(invoices[i]))
             : msg("{} (offset {}) is not in sent-invoices", shown(invoices[i]), i),
         msg("for invoices, first send the effect and wait for its delivery report. Then commit"),
         model.fault_line(invoice_committed)});
  }
  return pass_with(expected, msg("all {} invoices", invoices.size()));
}

Finding effect_comes_before_commit(const Model& model) {
  const auto& invoices = model.run.list("invoices");
  const Message expected = msg("each invoice is in sent-invoices before its offset is committed");
  std::map<std::string, const Exchange*> done;  // the first answer of its Produce
  const auto sent = sent_records(model, "sent-invoices");
  for (const SentRecord& record : sent) {
    if (record.is_stored()) {
      done.try_emplace(record.value.value_or(""), &model.exchanges.at(record.frame - 1));
    }
  }
  for (const CommitSeen& commit : commits_of(model, "invoices")) {
    const Exchange& asked = model.exchanges.at(commit.frame - 1);
    const auto passed = std::min(commit.offset, static_cast<int64_t>(invoices.size()));
    for (int64_t i = 0; i < passed; ++i) {
      const auto effect = done.find(invoices[static_cast<size_t>(i)]);
      if (effect == done.end() || effect->second->response_time_us > asked.time_us) {
        const Message saw = msg("frame {}: OffsetCommit {} came before {} was stored", commit.frame,
                                commit.offset, shown(invoices[static_cast<size_t>(i)]));
        return fail_with(
            {expected,
             effect == done.end() ? saw : msg("{} (frame {})", saw, effect->second->frame),
             msg("wait for the delivery report of the effect (flush), then commit"),
             model.fault_line(invoice_committed)});
      }
    }
  }
  return pass_with(expected, msg("every commit came after its effects"));
}

Finding no_advert_is_sent_twice(const Model& model) {
  const Message expected = msg("no advert is in sent-adverts twice, although the worker died");
  const auto sunk = by_value(stored_records(model, "sent-adverts"));
  for (const std::string& advert : model.run.list("adverts")) {
    const auto places = sunk.find(advert);
    if (places != sunk.end() && places->second.size() > 1) {
      return fail_with(
          {expected,
           msg("frames {} and {}: {} is at offsets {} and {}", places->second[0].frame,
               places->second[1].frame, shown(advert), places->second[0].offset,
               places->second[1].offset),
           msg("for adverts, first commit and wait for the answer. Then send the effect"),
           model.fault_line(advert_not_committed),
           {as_found(places->second[0]), as_found(places->second[1])}});
    }
  }
  return pass_with(expected, plural("{} advert, each once", "{} adverts, each once", sunk.size()));
}

// --- what the deaths cost

// The group's committed offset in adverts when the worker died at that fault; -1: it did not.
int64_t position_at_death(const Model& model, size_t fault) {
  const Exchange* death = model.fault(fault);
  int64_t position = death != nullptr ? 0 : -1;
  for (const CommitSeen& commit : done_commits(model, "adverts")) {
    if (death != nullptr && commit.frame < death->frame) {
      position = std::max(position, commit.offset);
    }
  }
  // The broker has carried out a muted commit, and the worker did not live to hear it.
  for (const CommitSeen& commit : commits_of(model, "adverts")) {
    if (death != nullptr && fault == advert_committed && commit.frame == death->frame) {
      position = std::max(position, commit.offset);
    }
  }
  return position;
}

Finding few_invoices_are_repeated(const Model& model) {
  const Message expected = msg("a crash repeats at most {} invoices", at_risk_max);
  Message first;
  int64_t repeated = 0;
  for (const auto& [invoice, places] : by_value(stored_records(model, "sent-invoices"))) {
    if (places.size() > 1) {
      first = repeated++ == 0 ? msg("{} is at offsets {} and {} of sent-invoices", shown(invoice),
                                    places[0].offset, places[1].offset)
                              : first;
    }
  }
  if (repeated > at_risk_max) {
    return fail_with(
        {expected, msg("{} invoices are repeated; {}", repeated, first),
         msg("a restart repeats all uncommitted work. Commit at least every 5 records"),
         model.fault_line(invoice_not_committed)});
  }
  return pass_with(expected, repeated == 0
                                 ? msg("no invoice is repeated")
                                 : msg("{}. It was stored, and the worker died before the commit. "
                                       "This is what you chose: at least once",
                                       first));
}

Finding few_adverts_are_lost(const Model& model) {
  const Message expected =
      msg("a crash loses at most {} adverts, and nothing else is lost", at_risk_max);
  const auto& adverts = model.run.list("adverts");
  const auto sunk = by_value(stored_records(model, "sent-adverts"));
  const int64_t deaths[] = {position_at_death(model, advert_committed),
                            position_at_death(model, advert_not_committed)};
  Message lost;
  for (size_t i = 0; i < adverts.size(); ++i) {
    if (sunk.contains(adverts[i])) {
      continue;
    }
    const auto offset = static_cast<int64_t>(i);
    const bool by_death = std::ranges::any_of(deaths, [&](int64_t position) {
      return offset < position && offset >= position - at_risk_max;
    });
    const Message name = msg("{} (offset {}) is not in sent-adverts", shown(adverts[i]), i);
    lost = lost.empty() ? name : lost;
    if (!by_death) {
      return fail_with(
          {expected,
           msg("{}. When the worker died, the group had committed {}; {} of {} adverts arrived",
               name, std::max(deaths[0], deaths[1]), sunk.size(), adverts.size()),
           msg("a crash loses adverts that are committed but unsent. Commit for at most 5 records "
               "at a time. And flush before the program ends"),
           model.fault_line(advert_committed)});
    }
  }
  return pass_with(expected, lost.empty()
                                 ? msg("no advert is lost")
                                 : msg("{}. Its offset was committed, and the worker died before "
                                       "it sent the advert. This is what you chose: at most once",
                                       lost));
}

constexpr Rule lab_rules[] = {
    {"11.1", msgid("the worker commits its position"),
     msgid("A group remembers how far it has read only if a member commits it. This rule\n"
           "looks for OffsetCommit requests (API key 8) for both source topics.\n"
           "Read on: broker/handlers/08_offset_commit.cc"),
     positions_are_committed},
    {"11.2", msgid("a commit names the offset to read next"),
     msgid("After the record at offset 41, the offset to commit is 42. If you commit 41, the\n"
           "next start reads the record again, although nothing went wrong.\n"
           "Read on: broker/handlers/08_offset_commit.cc"),
     commits_name_the_next},
    {"11.3", msgid("at least once: no invoice is lost"),
     msgid("The grader kills the worker right after the broker has carried out a commit.\n"
           "Nobody reads the records before that offset again. If your worker commits first,\n"
           "the effect never happens.\n"
           "Read on: notes/delivery.md"),
     no_invoice_is_lost},
    {"11.4", msgid("at least once: the effect comes before the commit"),
     msgid("A worker can die at any commit, not only at the two where the grader killed it.\n"
           "So the order has to be right every time. This rule checks that the broker\n"
           "answered the effect's Produce request before the commit arrived.\n"
           "Read on: notes/delivery.md"),
     effect_comes_before_commit},
    {"11.5", msgid("at most once: no advert is sent twice"),
     msgid("The grader kills the worker when it has sent a commit that the broker never\n"
           "carries out. The group's offset is still the old one, so the next start reads\n"
           "the record again. If the effect came before the commit, it comes twice.\n"
           "Read on: notes/delivery.md"),
     no_advert_is_sent_twice},
    {"11.6", msgid("at least once: a crash repeats few invoices"),
     msgid("After a restart, the worker repeats everything since the last commit. With one\n"
           "commit for the whole topic, that is everything. A commit for each record is safe\n"
           "and slow. A commit for a few records is the usual choice.\n"
           "Read on: notes/delivery.md"),
     few_invoices_are_repeated},
    {"11.7", msgid("at most once: a crash loses few adverts"),
     msgid("A crash loses every record that the worker has committed but not yet handled.\n"
           "With one commit for the whole topic, that is everything.\n"
           "Read on: notes/delivery.md"),
     few_adverts_are_lost},
};

}  // namespace

LabCode delivery_lab() {
  return {"11", make_data, lab_rules};
}

}  // namespace kraftlab
