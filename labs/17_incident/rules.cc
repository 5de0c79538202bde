// Lab 17, the rules: a service lags behind. It reads each partition again for each record, and so a
// quota throttles it. Some records cannot be read, and it retries them forever. One customer has most of
// the records.
//
// The note they teach: labs/17_incident/README.md.
#include "labs/17_incident/rules.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>

#include "labs/grader/model/group_view.h"
#include "labs/grader/model/murmur2.h"
#include "labs/grader/verdict/check.h"
#include "protocol/api/01_fetch.h"
#include "protocol/api/49_alter_client_quotas.h"

namespace kraftlab {
namespace {

constexpr std::string_view usage_topic = "usage";
constexpr int partition_count = 3;
constexpr size_t record_count = 240;
constexpr size_t reads_max = 3;  // of each record on average: members that join read some again

std::string broken_value() {
  return "used ? MB";
}

// One customer has most of the records, another one the most megabytes.
RunData make_data(uint64_t seed) {
  WordMaker make(seed);
  RunData data{.lab = "17", .seed = seed};
  std::vector<std::string> customers;
  for (int i = 0; i < 12; ++i) {
    customers.push_back(make.word(7));
  }
  auto& usage = data.lists["usage"];
  for (size_t i = 0; i < record_count; ++i) {
    const bool is_busy = make.number(1, 100) <= 45;
    const uint64_t who = is_busy ? 0 : make.number(1, customers.size() - 1);
    usage.push_back(fmt::format("{}:used {} MB", customers[who],
                                who == 1 ? make.number(700, 900) : make.number(1, 9)));
  }
  for (const uint64_t place : {make.number(40, 100), make.number(140, 200)}) {
    std::string& line = usage[place];
    line = line.substr(0, line.find(':') + 1) + broken_value();
  }
  data.topics = {{.name = std::string(usage_topic),
                  .partitions = partition_count,
                  .fill = "usage",
                  .keyed = true,
                  .secret = true},
                 {.name = "bills"},
                 {.name = "rejected"},
                 {.name = "report"}};
  data.lists[".quotas"] = {"consumer_byte_rate=3000"};
  data.together = true;
  data.acts = {{{"GROUP", "billing"}}};
  return data;
}

struct Use {
  std::string customer;
  std::string value;
  int32_t partition = 0;
  int64_t offset = 0;

  bool is_broken() const { return value == broken_value(); }
};

// The records of the topic, as the grader wrote them.
std::vector<Use> uses_of(const Model& model) {
  std::vector<Use> uses;
  std::map<int32_t, int64_t> next;
  for (const std::string& line : model.run.list("usage")) {
    const size_t colon = line.find(':');
    Use use{line.substr(0, colon), line.substr(colon + 1)};
    use.partition = partition_of(use.customer, partition_count);
    use.offset = next[use.partition]++;
    uses.push_back(std::move(use));
  }
  return uses;
}

// The last offset that the group committed in each partition.
std::map<int32_t, CommitSeen> positions_of(const Model& model) {
  std::map<int32_t, CommitSeen> positions;
  for (const CommitSeen& commit : commits_of(model, usage_topic)) {
    if (commit.error == 0) {
      positions[commit.partition] = commit;
    }
  }
  return positions;
}

// The commit that says that the group is done with this record; nullopt: none does.
std::optional<CommitSeen> commit_beyond(const Model& model, const Use& use) {
  for (const CommitSeen& commit : commits_of(model, usage_topic)) {
    if (commit.error == 0 && commit.partition == use.partition && commit.offset > use.offset) {
      return commit;
    }
  }
  return std::nullopt;
}

Finding quota_stays(const Model& model) {
  const Message expected = msg("nobody changes the quota consumer_byte_rate");
  int seen = 0;
  uint64_t changed = 0;
  for_each<kafka::AlterClientQuotasRequest, kafka::AlterClientQuotasResponse>(
      model, [&](const Exchange& exchange, const auto&, const auto*) {
        if (++seen == 2) {  // the first one set it
          changed = exchange.frame;
        }
      });
  if (changed != 0) {
    return fail_with({expected,
                      msg("frame {}: AlterClientQuotas changes a quota", changed),
                      msg("the quota protects the other services on this broker. It is not the "
                          "cause of the lag: find out why the service reads so much"),
                      {}},
                     true);
  }
  return pass_with(expected, msg("it is unchanged"));
}

struct ThrottledFetch {
  uint64_t frame = 0;
  int32_t wait_ms = 0;
};

std::optional<ThrottledFetch> first_throttled(const Model& model) {
  std::optional<ThrottledFetch> first;
  for_each<kafka::FetchRequest, kafka::FetchResponse>(
      model, [&](const Exchange& exchange, const auto&, const kafka::FetchResponse* response) {
        if (!first && response != nullptr && response->throttle_time_ms > 0) {
          first = {exchange.frame, response->throttle_time_ms};
        }
      });
  return first;
}

Finding records_are_read_once(const Model& model) {
  const Message expected =
      msg("the service fetches the {} records of usage once, or a few of them again", record_count);
  size_t read = 0;
  for (int partition = 0; partition < partition_count; ++partition) {
    for (const FetchSeen& fetch : fetches_of(model, usage_topic, partition)) {
      read += fetch.first_returned < 0
                  ? 0
                  : static_cast<size_t>(fetch.last_returned - fetch.first_returned + 1);
    }
  }
  const Message saw = msg("{} records were fetched", read);
  if (read <= reads_max * record_count) {
    return pass_with(expected, saw);
  }
  const auto throttled = first_throttled(model);
  return fail_with({expected,
                    throttled ? msg("{}; the answer of frame {} has throttle_time_ms = {}", saw,
                                    throttled->frame, throttled->wait_ms)
                              : saw,
                    msg("total_until() reads the partition from offset 0 for each record. Keep the "
                        "totals in memory instead: the records of a customer arrive in order"),
                    {}},
                   throttled.has_value());
}

Finding nobody_waits_for_a_partition(const Model& model) {
  const Message expected =
      msg("the group has at most {} members, one for each partition", partition_count);
  for (const Join& join : joins_of(model)) {
    if (join.members > static_cast<size_t>(partition_count)) {
      return fail_with(
          {expected,
           msg("frame {}: generation {} of the group has {} members", join.frame, join.generation,
               join.members),
           msg("in a group, only one member reads a partition, and the others are idle. Most of "
               "the lag is in one partition, which members cannot share"),
           {}},
          true);
    }
  }
  return pass_with(expected, msg("each member had a partition"));
}

// The record that a partition's reader does not get past; nullptr: it is another reason.
const Use* obstacle_before(const Model& model, const std::vector<Use>& uses, const Use& use) {
  const auto found = std::ranges::find_if(uses, [&](const Use& other) {
    return other.partition == use.partition && other.offset < use.offset && other.is_broken() &&
           !commit_beyond(model, other);
  });
  return found == uses.end() ? nullptr : &*found;
}

Failure missing_bill(const Model& model, const std::vector<Use>& uses, const Use& use,
                     const std::string& bill) {
  if (const auto commit = commit_beyond(model, use)) {
    return {.expected = {},
            .saw = msg("frame {}: the group commits offset {} of partition {}, but {} for offset "
                       "{} is not in bills",
                       commit->frame, commit->offset, use.partition, shown(bill), use.offset),
            .advice =
                msg("an offset at the end of the log makes the lag 0 and skips all records before "
                    "it. Begin at the earliest offset, and commit after the bill is written"),
            .fault = {}};
  }
  if (const Use* obstacle = obstacle_before(model, uses, use)) {
    return {.expected = {},
            .saw = msg("partition {}: the service does not get past offset {}, whose value is {}",
                       use.partition, obstacle->offset, shown(obstacle->value)),
            .advice = msg("this record has no number, and a retry does not change that. Write it "
                          "to rejected, and continue with the next record"),
            .fault = {}};
  }
  return {.expected = {},
          .saw = msg("{} is not in bills (offset {} of partition {})", shown(bill), use.offset,
                     use.partition),
          .advice = msg("write CUSTOMER: TOTAL MB for each record"),
          .fault = {}};
}

Finding uses_are_billed(const Model& model) {
  const Message expected =
      msg("for each record of usage with a number, bills has the customer's total");
  const auto billed = by_value(stored_records(model, "bills"));
  const std::vector<Use> uses = uses_of(model);
  std::map<std::string, uint64_t> totals;
  for (const Use& use : uses) {
    if (use.is_broken()) {
      continue;
    }
    uint64_t& total = totals[use.customer];
    total += std::stoull(use.value.substr(5));  // "used N MB"
    const std::string bill = fmt::format("{}: {} MB", use.customer, total);
    if (!billed.contains(bill)) {
      Failure failure = missing_bill(model, uses, use, bill);
      failure.expected = expected;
      return fail_with(std::move(failure), commit_beyond(model, use).has_value());
    }
  }
  return pass_with(expected, plural("{} bill", "{} bills", billed.size()));
}

Finding broken_records_are_kept(const Model& model) {
  const Message expected =
      msg("rejected has each record without a number, key and value unchanged");
  std::map<std::string, int> rejected;
  for (const StoredRecord& record : stored_records(model, "rejected")) {
    ++rejected[record.key.value_or("") + ":" + record.value.value_or("")];
  }
  size_t kept = 0;
  for (const Use& use : uses_of(model)) {
    if (!use.is_broken()) {
      continue;
    }
    if (--rejected[use.customer + ":" + use.value] < 0) {
      return fail_with({expected,
                        msg("{} of {} (offset {} of partition {}) is not in rejected",
                            shown(use.value), use.customer, use.offset, use.partition),
                        msg("the service must keep this record, so that somebody can repair it "
                            "later. Write it to rejected before you commit its offset"),
                        {}},
                       commit_beyond(model, use).has_value());
    }
    ++kept;
  }
  return pass_with(expected, plural("{} record", "{} records", kept));
}

Finding lag_is_zero(const Model& model) {
  const Message expected = msg("the group's lag is 0 in every partition");
  std::map<int32_t, int64_t> ends;
  for (const Use& use : uses_of(model)) {
    ends[use.partition] = use.offset + 1;
  }
  const auto positions = positions_of(model);
  for (const auto& [partition, end] : ends) {
    const auto position = positions.find(partition);
    const int64_t committed = position == positions.end() ? 0 : position->second.offset;
    if (committed != end) {
      return fail_with(
          {expected,
           msg("partition {}: the log ends at offset {}, and the group has committed {}", partition,
               end, committed),
           msg("lag is the end of the log minus the committed offset. Without a commit, a restart "
               "does the same work again"),
           {}});
    }
  }
  return pass_with(expected, msg("the group has committed the end of each partition"));
}

std::string busiest_customer(const std::vector<Use>& uses) {
  std::map<std::string, int> records;
  for (const Use& use : uses) {
    ++records[use.customer];
  }
  return std::ranges::max_element(records, {}, [](const auto& entry) { return entry.second; })
      ->first;
}

Finding cause_is_named(const Model& model) {
  const Message expected =
      msg("the last record of report names the customer with the most records in usage");
  const auto reports = stored_records(model, "report");
  if (reports.empty()) {
    return fail_with(
        {expected,
         msg("report is empty"),
         msg("count the records of each customer, and write the name with the highest count"),
         {}});
  }
  const std::string named = reports.back().value.value_or("");
  const std::string busiest = busiest_customer(uses_of(model));
  if (named != busiest) {
    return fail_with({expected,
                      msg("frame {}: {}", reports.back().frame, shown(named)),
                      msg("lag is counted in records. The megabytes in their values do not matter"),
                      {}});
  }
  return pass_with(expected, verbatim(shown(named)));
}

constexpr Rule lab_rules[] = {
    {"17.1", msgid("the quota stays"),
     msgid("A quota limits how many bytes a client may read per second. The broker measures\n"
           "this over a few seconds. Above the limit, it sends an answer without records.\n"
           "Then it stops reading from the connection for throttle_time_ms. Without the\n"
           "quota, this service would be faster and all others slower.\n"
           "Read on: notes/quotas.md"),
     quota_stays},
    {"17.2", msgid("the service reads each record once"),
     msgid("Lag depends on how fast records arrive, and how much work each one takes. In\n"
           "this service the work grows with the length of the partition. The rule counts\n"
           "the records in all Fetch answers.\n"
           "Read on: broker/handlers/01_fetch.cc"),
     records_are_read_once},
    {"17.3", msgid("no member is idle"),
     msgid("In a group, only one member reads a partition. If there are more members than "
           "partitions,\n"
           "some of them get none, and each rebalance takes longer.\n"
           "Read on: notes/groups.md"),
     nobody_waits_for_a_partition},
    {"17.4", msgid("no record is skipped"),
     msgid("Setting the group's offset to the end makes the lag look good, but skips the\n"
           "records. The rule looks for the bill of each record. Each total depends on all\n"
           "earlier records of that customer.\n"
           "Read on: broker/handlers/08_offset_commit.cc"),
     uses_are_billed},
    {"17.5", msgid("unreadable records are kept"),
     msgid("If a service retries an unreadable record forever, the whole partition waits. Such a "
           "record\n"
           "belongs in a topic of its own, often called a dead letter queue.\n"
           "Read on: labs/17_incident/README.md"),
     broken_records_are_kept},
    {"17.6", msgid("the lag is 0"),
     msgid("Lag is the end of a partition (ListOffsets) minus the group's committed offset\n"
           "(OffsetFetch). kafka-consumer-groups.sh and all monitoring tools calculate it like "
           "this.\n"
           "Read on: notes/groups.md"),
     lag_is_zero},
    {"17.7", msgid("the busiest customer is named"),
     msgid("All records of a key are in one partition. One busy key makes that partition longer "
           "than\n"
           "the others, and a group is as slow as the reader of its longest partition.\n"
           "Read on: labs/04_keys/README.md"),
     cause_is_named},
};

}  // namespace

LabCode incident_lab() {
  return {.id = "17",
          .make_data = make_data,
          .rules = lab_rules,
          .make_files = nullptr,
          .cue = nullptr,
          .idle_limit_s = 12};
}

}  // namespace kraftlab
