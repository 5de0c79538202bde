// Lab 17, the rules: a service lags behind. Finding the cause is the task, so the starter's verdict
// and the rules' sentences show only symptoms.
//
// The note they teach: labs/17_incident/README.md.
#include "labs/17_incident/rules.h"

#include <algorithm>
#include <cstdlib>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "labs/17_incident/report.h"
#include "labs/17_incident/usage.h"
#include "labs/grader/model/group_view.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/diagnosis.h"
#include "labs/grader/verdict/effects.h"
#include "labs/grader/verdict/error_probe.h"
#include "labs/grader/verdict/outcome.h"
#include "labs/grader/verdict/terms.h"
#include "labs/grader/verdict/undone_work.h"

namespace kraftlab {
namespace incident {
namespace {

using Kind = Difference::Kind;

constexpr size_t reads_max = 3;  // of each record on average: members that join read some again
constexpr size_t reads_awaited = 10;  // a failed run goes on this far, to show the quota at work

int64_t committed_offset(const Model& model, int32_t partition) {
  const Commit* commit = model.committed(billing_group, usage_topic, partition);
  return commit != nullptr ? commit->offset : 0;
}

size_t records_fetched(const Model& model) {
  size_t count = 0;
  for (const Fetch& fetch : model.fetches_from(usage_topic)) {
    count += fetch.is_delivery() ? static_cast<size_t>(fetch.next - fetch.first) : 0;
  }
  return count;
}

bool has_redelivery(const std::vector<Fetch>& deliveries) {
  std::map<int32_t, int64_t> ends;
  return std::ranges::any_of(deliveries, [&](const Fetch& fetch) {
    return fetch.first < std::exchange(ends[fetch.partition], fetch.next);
  });
}

// After a rebalance, a member rightly handles the uncommitted records again.
Times times_allowed(const Model& model) {
  std::vector<Fetch> deliveries = model.fetches_from(usage_topic);
  std::erase_if(deliveries, [](const Fetch& fetch) { return !fetch.is_delivery(); });
  const auto is_rebalance = [&](const Join& join) {
    return join.group == billing_group && (join.frame > deliveries[0].frame || join.members > 1);
  };
  return has_redelivery(deliveries) && std::ranges::any_of(joins_of(model), is_rebalance)
             ? Times::AtLeastOnce
             : Times::ExactlyOnce;
}

Finding quota_stays(const Model& model) {
  const Message expected = msg("nobody changes the quota consumer_byte_rate");
  Witness set;
  for (const AdminChange& change : model.changes) {
    if (change.api != kafka::ApiKey::AlterClientQuotas || !change.took_effect()) {
      continue;
    }
    if (change.by_program()) {
      return fail_with({expected, msg("frame {}: AlterClientQuotas changes a quota", change.frame),
                        msg("the quota protects the other services on this broker. Leave it as it "
                            "is, and repair the service")},
                       change.error == 0);
    }
    set = change;
  }
  return pass_with(expected, msg("it is unchanged"), set);
}

Finding load_is_moderate(const Model& model) {
  const Message expected = msg("the service catches up without overloading the broker");
  const auto fetches = model.fetches_from(usage_topic);
  const size_t read = records_fetched(model);
  if (read <= reads_max * record_count) {
    return pass_with(expected, msg("{} records were fetched", read), fetches);
  }
  auto lag = static_cast<int64_t>(record_count);
  for (int32_t partition = 0; partition < partition_count; ++partition) {
    lag -= committed_offset(model, partition);
  }
  const auto throttled =
      std::ranges::find_if(fetches, [](const Fetch& fetch) { return fetch.throttle_ms > 0; });
  const bool is_throttled = throttled != fetches.end();
  return fail_with(
      {expected,
       is_throttled
           ? msg("frame {}: the broker throttles the service for {} ms. The lag is {} of {}",
                 throttled->frame, throttled->throttle_ms, lag, record_count)
           : msg("the lag is {} of {} after {} fetched records", lag, record_count, read),
       msg("in the code, follow the service from one bill to the next. What does it ask of "
           "the broker, and what does it need?")},
      is_throttled || read > reads_awaited * record_count);
}

Finding nobody_waits_for_a_partition(const Model& model) {
  const Message expected =
      msg("the group has at most {} members, one for each partition", partition_count);
  for (const Join& join : joins_of(model)) {
    if (join.members > static_cast<size_t>(partition_count)) {
      return fail_with(
          {expected,
           msg("frame {}: generation {} of the group has {} members", Frame{join.frame},
               join.generation, join.members),
           msg("in a group, only one member reads a partition, and the others are idle. Most of "
               "the lag is in one partition, which members cannot share")},
          true);
    }
  }
  return pass_with(expected, msg("each member had a partition"), model.fetches_from(usage_topic));
}

// A record without a number that the service has reached and not passed; none: there is no such one.
std::optional<Use> obstacle_in(const Model& model) {
  std::set<std::optional<std::string>> billed;
  for (const Record& bill : model.output("bills")) {
    billed.insert(bill.value);
  }
  std::map<int32_t, Use> after_last_bill;
  for (const Use& use : uses_of(model.run)) {
    if (!use.is_broken() && billed.contains(use.bill())) {
      after_last_bill.erase(use.partition);
    } else {
      after_last_bill.try_emplace(use.partition, use);
    }
  }
  for (const auto& [partition, use] : after_last_bill) {
    if (use.is_broken() && !billed.empty() && committed_offset(model, partition) <= use.offset) {
      return use;
    }
  }
  return std::nullopt;
}

void diagnose_missing_bill(const Model& model, const Use& use, Finding& finding) {
  const Commit* commit = model.committed(billing_group, usage_topic, use.partition);
  const bool was_delivered =
      std::ranges::any_of(model.fetches_from(usage_topic), [&](const Fetch& fetch) {
        return fetch.partition == use.partition && fetch.delivered(use.offset);
      });
  if (commit != nullptr && commit->offset > use.offset) {
    finding.saw =
        msg("frame {}: the group commits offset {} of partition {}, but {} for offset "
            "{} is not in bills",
            commit->frame, commit->offset, use.partition, shown(use.bill()), use.offset);
    finding.advice =
        was_delivered
            ? msg("write each bill, and call {} before you commit its offset", terms::flush)
            : msg("an offset at the end of the log makes the lag 0 and skips all records before "
                  "it. Begin at the earliest offset, and commit after the bill is written");
  } else if (const auto obstacle = obstacle_in(model)) {
    finding.saw = msg("partition {}: the service does not get past offset {}, whose value is {}",
                      obstacle->partition, obstacle->offset, shown(obstacle->value));
    finding.advice =
        msg("this record has no number, and a retry does not change that. Write it "
            "to rejected, and continue with the next record");
    finding.is_diagnosed = true;
  } else if (!diagnose_unread(model, usage_topic, finding)) {
    finding.advice = advice_for_unhandled(model, finding.advice);
  }
}

// Compares the customer's n-th bill with the customer's n-th record.
void diagnose_wrong_bill(const Model& model, const Record& wrong, Finding& finding) {
  std::map<std::string, std::deque<Use>> waiting;
  for (const Use& use : uses_of(model.run)) {
    waiting[use.customer].push_back(use);
  }
  int64_t sum_of_all = 0;
  for (const Record& bill : model.output("bills")) {
    const std::string text = bill.value.value_or("");
    auto& uses = waiting[text.substr(0, text.find(':'))];
    while (!uses.empty() && uses.front().is_broken() && text != uses.front().bill()) {
      uses.pop_front();
    }
    if (uses.empty()) {
      return;
    }
    const Use use = uses.front();
    uses.pop_front();
    sum_of_all += use.megabytes;
    if (bill.offset < wrong.offset) {
      continue;
    }
    if (use.is_broken()) {
      finding.advice = msg("a record without a number gets no bill: write it only to rejected");
      return;
    }
    finding.saw = msg("{}; the customer's next bill is {}", finding.saw, shown(use.bill()));
    if (text == use.bill_of(0)) {
      finding.advice = msg("add the record's megabytes to the total before you write its bill");
    } else if (text == use.bill_of(use.megabytes) && use.total != 2 * use.megabytes) {
      finding.advice = msg("that is the amount of one record. Add the customer's earlier records");
    } else if (text == use.bill_of(sum_of_all)) {
      finding.advice = msg("that is the sum of all customers. Keep one total for each customer");
    }
    return;
  }
}

Finding uses_are_billed(const Model& model) {
  const Message expected =
      msg("for each record of usage with a number, bills has the customer's total");
  std::vector<Use> uses = uses_of(model.run);
  std::erase_if(uses, [](const Use& use) { return use.is_broken(); });
  ExpectedTopic wanted{.topic = "bills", .times = times_allowed(model), .ordering = Ordering::Any};
  std::map<std::string, std::vector<ExpectedRecord>> by_customer;  // a bill need not have a key
  for (const Use& use : uses) {
    wanted.records.push_back({use.bill()});
    by_customer[use.customer].push_back({use.bill()});
  }
  Finding all = check_topic(model, wanted, expected, [&](const Difference& one, Finding& finding) {
    finding.advice = msg("write CUSTOMER: TOTAL MB once for each record, and nothing else");
    if (one.kind == Kind::Missing) {
      diagnose_missing_bill(model, uses[one.index], finding);
    } else {
      diagnose_wrong_bill(model, one.record, finding);
    }
  });
  if (all.outcome != Outcome::Pass) {
    return all;
  }
  for (const auto& [customer, bills] : by_customer) {
    Finding order = check_topic(model, {"bills", bills, wanted.times, Ordering::AsListed}, expected,
                                nullptr, {Kind::Misordered});
    if (order.outcome == Outcome::Fail) {
      order.advice = msg("a customer sees the last bill. Write each customer's bills in order");
      return order;
    }
  }
  return all;
}

Finding broken_records_are_kept(const Model& model) {
  ExpectedTopic wanted{
      .topic = "rejected", .times = times_allowed(model), .ordering = Ordering::Any};
  for (const Use& use : uses_of(model.run)) {
    if (use.is_broken()) {
      wanted.records.push_back({use.value, use.customer});
    }
  }
  return check_topic(
      model, wanted, msg("rejected has each record without a number, key and value unchanged"),
      [](const Difference& one, Finding& finding) {
        if (one.kind == Kind::Missing) {
          finding.advice =
              msg("the service must keep this record, so that somebody can repair it "
                  "later. Write it to rejected before you commit its offset");
        } else if (one.kind == Kind::Surplus && one.record.value == broken_value) {
          finding.advice = msg("keep the record's key: it says whose record this is");
        } else {
          finding.advice = msg("reject only the records without a number, each once and unchanged");
        }
      });
}

Message lag_advice(const Model& model, int64_t lag) {
  for (const Commit& commit : model.commits_for(usage_topic)) {
    if (commit.group != billing_group) {
      return msg("frame {}: the service commits for the group {}. Set {} to $GROUP", commit.frame,
                 shown(commit.group), terms::group_id);
    }
  }
  return std::abs(lag) == 1
             ? msg("commit the offset to read next: the last record's offset + 1")
             : msg("lag is the end of the log minus the committed offset. Commit what the service "
                   "has handled, with {}",
                   terms::commit);
}

Finding lag_is_zero(const Model& model) {
  const Message expected = msg("the group's lag is 0 in every partition");
  std::map<int32_t, int64_t> ends;
  std::map<std::pair<int32_t, int64_t>, Effect> effects;
  for (const Use& use : uses_of(model.run)) {
    ends[use.partition] = use.offset + 1;
    effects[{use.partition, use.offset}] =
        use.is_broken() ? Effect{"rejected", use.value} : Effect{"bills", use.bill()};
  }
  const auto effect_of = [&](const Record& use) { return effects[{use.partition, use.offset}]; };
  if (auto early = early_commit(model, usage_topic, effect_of)) {
    return *early;
  }
  for (const auto& [partition, end] : ends) {
    if (const int64_t committed = committed_offset(model, partition); committed != end) {
      return fail_with(
          {expected,
           msg("partition {}: the log ends at offset {}, and the group has committed {}", partition,
               end, committed),
           lag_advice(model, end - committed)});
    }
  }
  return pass_with(expected, msg("the group has committed the end of each partition"),
                   model.commits_for(usage_topic));
}

Finding nothing_else_changes(const Model& model) {
  return check_scope(model, {.writes = {"bills", "rejected", "report"},
                             .commits = {std::string(usage_topic)},
                             .groups = {billing_group}});
}

constexpr Rule lab_rules[] = {
    {"17.1", msgid("the quota stays"),
     msgid("the quota was changed"),
     msgid("A quota limits how many bytes a client may read per second. The broker measures\n"
           "this over a few seconds. Above the limit, it sends an answer without records.\n"
           "Then it stops reading from the connection for throttle_time_ms. Without the\n"
           "quota, this service would be faster and all others slower."),
     quota_stays},
    {"17.2", msgid("the broker is not overloaded"),
     msgid("the service overloaded the broker"),
     msgid("Lag depends on how fast records arrive, and how much work each one takes. The\n"
           "rule measures the broker's part of that work. It counts the records in all Fetch\n"
           "answers, and allows 720."),
     load_is_moderate},
    {"17.3", msgid("the group has no more members than partitions"),
     msgid("the group had more members than partitions"),
     msgid("In a group, only one member reads a partition. If there are more members than "
           "partitions,\n"
           "some of them get none, and each rebalance takes longer."),
     nobody_waits_for_a_partition},
    {"17.4", msgid("each record has its bill"),
     msgid("the bills do not match the records"),
     msgid("Setting the group's offset to the end makes the lag look good, but skips the\n"
           "records. The rule looks for the bill of each record. Each total depends on all\n"
           "earlier records of that customer."),
     uses_are_billed},
    {"17.5", msgid("unreadable records are kept"),
     msgid("rejected does not have exactly the unreadable records"),
     msgid("Somebody may repair an unreadable record later. So it belongs in a topic of its\n"
           "own, often called a dead letter queue. No other record belongs there."),
     broken_records_are_kept},
    {"17.6", msgid("the lag is 0"),
     msgid("the group's commits do not match the work"),
     msgid("Lag is the end of a partition (ListOffsets) minus the group's committed offset\n"
           "(OffsetFetch). kafka-consumer-groups.sh and all monitoring tools calculate it like "
           "this."),
     lag_is_zero},
    {"17.7", msgid("the busiest customer is named"),
     msgid("the report does not name the busiest customer"),
     msgid("All records of a key are in one partition. One busy key makes that partition longer "
           "than\n"
           "the others, and a group is as slow as the reader of its longest partition."),
     busiest_is_named},
    {"17.8", scope_sentence, scope_failure, scope_explanation, nothing_else_changes},
};

}  // namespace
}  // namespace incident

LabCode incident_lab() {
  static constexpr ErrorProbe probe{.rule = "17.6",
                                    .input = "usage",
                                    .outputs = {"bills", "rejected"},
                                    .later_rule = "17.7"};
  return {.id = "17",
          .make_data = incident::make_data,
          .rules = incident::lab_rules,
          .make_files = nullptr,
          .cue = nullptr,
          .idle_limit_s = 12,
          .error_probe = &probe};
}

}  // namespace kraftlab
