#include "labs/grader/verdict/outcome.h"

#include <algorithm>
#include <map>
#include <utility>

#include "broker/evidence/registry_client.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/diagnosis.h"
#include "labs/grader/verdict/terms.h"

namespace kraftlab {
namespace {

using Kind = Difference::Kind;

constexpr size_t found_records_max = 20;

Message shown_record(const std::optional<std::string>& key,
                     const std::optional<std::string>& value) {
  const std::string text = value ? shown(*value) : "null";
  return key ? msg("{} with the key {}", text, shown(*key)) : verbatim(text);
}

Message difference_line(const Model& model, const ExpectedTopic& wanted, const Difference& first,
                        size_t count) {
  const Record& record = first.record;
  const Message text = shown_record(record.key, record.value);
  switch (first.kind) {
    case Kind::Surplus:
      return msg("frame {}: {} does not belong in {}", record.frame, text, wanted.topic);
    case Kind::Repeated:
      return msg(
          "frame {}: {} is in {} again, at offset {}; it was first stored at offset {} (frame {})",
          record.frame, text, wanted.topic, record.offset, first.earlier.offset,
          first.earlier.frame);
    case Kind::Misordered:
      return msg("frame {}: {} is at offset {} of {}, but belongs before {} at offset {}",
                 record.frame, text, record.offset, wanted.topic,
                 shown_record(first.earlier.key, first.earlier.value), first.earlier.offset);
    case Kind::Missing:
      break;
  }
  const ExpectedRecord& missing = wanted.records[first.index];
  return counting("{} lacks {} of {} records; the first is {}: {}", wanted.topic, count,
                  Count(wanted.records.size()), shown_record(missing.key, missing.value),
                  fate_line(model, wanted, missing));
}

Message difference_headline(const ExpectedTopic& wanted, Kind kind, size_t count) {
  switch (kind) {
    case Kind::Surplus:
      return plural("{} record does not belong in {}", "{} records do not belong in {}", count,
                    wanted.topic);
    case Kind::Repeated:
      return plural("{} record is repeated in {}", "{} records are repeated in {}", count,
                    wanted.topic);
    case Kind::Misordered:
      return plural("{} record is out of order in {}", "{} records are out of order in {}", count,
                    wanted.topic);
    case Kind::Missing:
      break;
  }
  return plural("{} record is missing in {}", "{} records are missing in {}", count, wanted.topic);
}

bool is_unconfirmed(const Record& record) {
  return record.acks != 0 && !record.is_acknowledged();
}

bool is_listed(const auto& list, const auto& item) {
  return std::ranges::find(list, item) != list.end();
}

bool is_in_scope(const AdminChange& change, const Scope& scope) {
  const bool sets_up = change.api == kafka::ApiKey::CreateTopics ||
                       change.api == kafka::ApiKey::CreatePartitions ||
                       change.api == kafka::ApiKey::AlterConfigs;
  return (sets_up && is_listed(scope.manages, change.topic)) ||
         is_listed(scope.configured_groups, change.group) || is_listed(scope.requests, change.api);
}

// A Difference that points to its records. A program in a loop may write a great many wrong ones.
struct DifferenceView {
  Kind kind = Kind::Missing;
  size_t index = 0;
  const Record* record = nullptr;
  const Record* earlier = nullptr;

  [[nodiscard]] Difference copy() const {
    return {kind, index, record != nullptr ? *record : Record(),
            earlier != nullptr ? *earlier : Record()};
  }
};

// Returns how the output differs from what is expected, sorted by kind.
std::vector<DifferenceView> compare_output(const std::vector<Record>& output,
                                           const ExpectedTopic& expected) {
  std::map<std::optional<std::string>, std::vector<size_t>> listed;
  for (size_t i = 0; i < expected.records.size(); ++i) {
    listed[expected.compared(expected.records[i].value)].push_back(i);
  }
  std::vector<const Record*> matches(expected.records.size());
  // For each partition (and key, with ByKey), the highest index of an expected record seen so far.
  std::map<std::pair<int32_t, std::string>, size_t> furthest;
  std::map<Kind, std::vector<DifferenceView>> by_kind;
  const auto add = [&](DifferenceView one) { by_kind[one.kind].push_back(one); };
  for (const Record& record : output) {
    const auto same_value = listed.find(expected.compared(record.value));
    auto equal = same_value != listed.end() ? same_value->second : std::vector<size_t>();
    std::erase_if(equal, [&](size_t i) {
      return (expected.records[i].key && expected.records[i].key != record.key) ||
             !std::ranges::includes(record.headers, expected.records[i].headers);
    });
    const auto unmatched = std::ranges::find(equal, nullptr, [&](size_t i) { return matches[i]; });
    if (equal.empty()) {
      add({Kind::Surplus, 0, &record});
    } else if (unmatched != equal.end()) {
      matches[*unmatched] = &record;
      const bool by_key = expected.ordering == Ordering::ByKey;
      size_t& last = furthest[{record.partition, by_key ? record.key.value_or("") : ""}];
      if (expected.ordering != Ordering::Any && *unmatched < last) {
        add({Kind::Misordered, *unmatched, &record, matches[last]});
      }
      last = std::max(last, *unmatched);
    } else if (expected.times == Times::OnceConfirmed &&
               (is_unconfirmed(record) || is_unconfirmed(*matches[equal.back()]))) {
      matches[equal.back()] = is_unconfirmed(record) ? matches[equal.back()] : &record;
    } else if (expected.times != Times::AtLeastOnce) {
      add({Kind::Repeated, equal.back(), &record, matches[equal.back()]});
    }
  }
  for (size_t i = 0; expected.times != Times::AtMostOnce && i < matches.size(); ++i) {
    if (matches[i] == nullptr) {
      add({Kind::Missing, i});
    }
  }
  std::vector<DifferenceView> all;
  for (const auto& [kind, found] : by_kind) {
    all.insert(all.end(), found.begin(), found.end());
  }
  return all;
}

}  // namespace

std::vector<ExpectedRecord> with_values(const std::vector<std::string>& values) {
  std::vector<ExpectedRecord> records;
  for (const std::string& value : values) {
    records.push_back({value});
  }
  return records;
}

std::optional<std::string> ExpectedTopic::compared(const std::optional<std::string>& value) const {
  return value && normalized != nullptr ? normalized(*value) : value;
}

std::vector<Difference> differences(const Model& model, const ExpectedTopic& expected) {
  const std::vector<Record> output = model.output(expected.topic);
  std::vector<Difference> all;
  const std::vector<DifferenceView> views = compare_output(output, expected);
  all.reserve(views.size());
  for (const DifferenceView& view : views) {
    all.push_back(view.copy());
  }
  return all;
}

Message advice_for_misorder() {
  return msg(
      "send the records one after the other, and leave retries to an idempotent producer. "
      "A record that your program sends again comes behind later ones");
}

Finding check_topic(const Model& model, const ExpectedTopic& wanted, Message expected,
                    const Diagnose& diagnose, const std::vector<Kind>& kinds) {
  const std::vector<Record> output = model.output(wanted.topic);
  std::vector<DifferenceView> found = compare_output(output, wanted);
  std::erase_if(found,
                [&](const auto& one) { return !kinds.empty() && !is_listed(kinds, one.kind); });
  if (found.empty()) {
    return pass_with(std::move(expected),
                     plural("{} record in {}", "{} records in {}", output.size(), wanted.topic),
                     output);
  }
  const Difference first = found.front().copy();
  std::erase_if(found, [&](const DifferenceView& one) { return one.kind != first.kind; });
  Finding finding =
      fail_with({std::move(expected), difference_line(model, wanted, first, found.size())},
                first.kind != Kind::Missing);
  finding.headline = difference_headline(wanted, first.kind, found.size());
  found.resize(std::min(found.size(), found_records_max));
  for (const DifferenceView& view : found) {
    const Difference one = view.copy();
    if (one.earlier.frame != 0) {
      finding.records.push_back(as_found(one.earlier));
    }
    finding.records.push_back(
        one.kind == Kind::Missing
            ? FoundRecord{.value = wanted.records[one.index].value.value_or(""),
                          .topic = wanted.topic}
            : as_found(one.record));
  }
  if (first.kind == Kind::Misordered) {
    finding.advice = advice_for_misorder();
  }
  if (!diagnose_common(model, wanted, first, finding) && diagnose != nullptr) {
    diagnose(first, finding);
  }
  return finding;
}

Finding check_scope(const Model& model, const Scope& scope) {
  const Message expected = msg("the program changes only what the task names");
  const Message remove = msg("the task does not call for this change: remove it from your program");
  for (const AdminChange& change : model.changes) {
    if (change.by_program() && change.took_effect() && !is_in_scope(change, scope) &&
        !model.is_own_topic(change.topic)) {
      const std::string_view api = kafka::name(
          static_cast<kafka::ApiKey>(model.exchanges.at(change.frame - 1).header.api_key));
      const Message request = joined({verbatim(api), verbatim(told(change.topic))}, " ");
      const Message saw =
          change.api == kafka::ApiKey::CreateTopics
              ? msg("frame {}: the program created the topic {}", change.frame, shown(change.topic))
              : msg("frame {}: the program sent {}", change.frame, request);
      return fail_with({expected, saw, remove}, change.error == 0);
    }
  }
  for (const Record& record : model.records) {
    if (record.by_program() && record.offset >= 0 && !is_listed(scope.writes, record.topic) &&
        !model.is_own_topic(record.topic)) {
      return fail_with({expected,
                        msg("frame {}: the program wrote {} to the topic {}", record.frame,
                            shown_record(record.key, record.value), shown(record.topic)),
                        remove,
                        {},
                        {as_found(record)}},
                       true);
    }
  }
  for (const Commit& commit : model.commits) {
    const bool is_other_group = !scope.groups.empty() && !is_listed(scope.groups, commit.group);
    if (commit.by_program() && commit.effective != 0 && !model.is_own_topic(commit.topic) &&
        (is_other_group || !is_listed(scope.commits, commit.topic))) {
      return fail_with(
          {expected,
           msg("frame {}: the program committed offset {} of {} for the group {}", commit.frame,
               commit.offset, commit.topic, shown(commit.group)),
           is_other_group ? msg("set {} to {}", terms::group_id, scope.groups.front()) : remove},
          commit.error == 0);
    }
  }
  for (const Fact& request : model.requests) {
    if (request.by_program() && request.client_id == kafka::evidence::registry_client_id) {
      return fail_with({expected,
                        msg("frame {}: the program has the client id of the grader's registry, "
                            "which no fault meets",
                            request.frame),
                        msg("choose another {}", terms::client_id)},
                       true);
    }
  }
  for (const Exchange& exchange : model.exchanges) {
    // A request that was recorded only in part fails here, and judge() makes that INCONCLUSIVE.
    if (exchange.cut && model.fact_of(exchange).by_program()) {
      return fail_with({expected, msg("frame {} is not recorded in full", Frame{exchange.frame})});
    }
  }
  if (const auto record = std::ranges::find_if(model.records, &Fact::by_program);
      record != model.records.end()) {
    return pass_with(expected, {}, *record);
  }
  const auto first = std::ranges::find_if(model.requests, &Fact::by_program);
  return pass_with(expected, {}, first != model.requests.end() ? Witness(*first) : Witness());
}

}  // namespace kraftlab
