#include "labs/17_incident/report.h"

#include <algorithm>
#include <deque>
#include <map>
#include <string>
#include <vector>

#include "labs/17_incident/usage.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/diagnosis.h"

namespace kraftlab::incident {
namespace {

// Counts the records by customer, as a program could. It reads each partition in order, and no
// further than it must.
class Tally {
 public:
  Tally(const RunData& run, bool counts_broken) {
    for (const Use& use : uses_of(run)) {
      partitions_[use.customer] = use.partition;
      if (counts_broken || !use.is_broken()) {
        unread_[use.partition].push_back(use.customer);
      }
    }
  }

  // Reads on until nobody has more records than this customer. Returns false if that never happens.
  bool advance_to_lead_of(const std::string& customer) {
    std::deque<std::string>& unread = unread_[partitions_.at(customer)];
    for (; records_[customer] < most_ && !unread.empty(); unread.pop_front()) {
      most_ = std::max(most_, ++records_[unread.front()]);
    }
    return records_[customer] == most_;
  }

 private:
  std::map<std::string, int32_t> partitions_;
  std::map<int32_t, std::deque<std::string>> unread_;
  std::map<std::string, int64_t> records_;
  int64_t most_ = 1;
};

// Returns the first report that no count of the input explains, or null. A service may report while
// it counts, with or without the broken records. Only the reports of one connection have an order.
const Record* first_guess(const Model& model, const std::vector<Record>& reports) {
  auto unexplained = reports.begin();
  for (const bool counts_broken : {false, true}) {
    std::map<uint64_t, Tally> tallies;
    const Tally empty(model.run, counts_broken);
    const auto is_explained = [&](const Record& report) {
      Tally& tally = tallies.try_emplace(report.connection, empty).first->second;
      return tally.advance_to_lead_of(*report.value);
    };
    unexplained = std::max(unexplained, std::ranges::find_if_not(reports, is_explained));
  }
  return unexplained != reports.end() ? &*unexplained : nullptr;
}

}  // namespace

Finding busiest_is_named(const Model& model) {
  const Message expected =
      msg("the last record of report names the customer with the most records in usage");
  const Message count =
      msg("count the records of each customer, and write the name with the highest count");
  std::map<std::string, int64_t> records;
  std::map<std::string, int64_t> megabytes;
  for (const Use& use : uses_of(model.run)) {
    ++records[use.customer];
    megabytes[use.customer] = use.total;
  }
  const auto reports = model.output("report");
  if (reports.empty()) {
    const Message misspelling = misspelling_of(model, "report");
    return fail_with(
        misspelling.empty()
            ? Failure{expected, msg("report is empty"), count}
            : Failure{expected, misspelling, msg("correct the topic's name: it is {}", "report")});
  }
  for (const Record& report : reports) {
    if (!records.contains(report.value.value_or(""))) {
      return fail_with({expected,
                        msg("frame {}: {} is no customer's name", report.frame,
                            shown(report.value.value_or(""))),
                        msg("write only the name, as the record's value")},
                       true);
    }
  }
  const std::string named = reports.back().value.value_or("");
  const auto leads = [&](const std::map<std::string, int64_t>& scores) {
    return std::ranges::all_of(scores,
                               [&](const auto& one) { return one.second <= scores.at(named); });
  };
  if (!leads(records)) {
    return fail_with(
        {expected,
         msg("frame {}: the last report names {}, who has {} records. Another customer has more",
             reports.back().frame, shown(named), records.at(named)),
         leads(megabytes)
             ? msg("lag is counted in records. The megabytes in their values do not matter")
             : count});
  }
  if (const Record* guess = first_guess(model, reports)) {
    return fail_with(
        {expected,
         msg("frame {}: {} did not have the most records", guess->frame, shown(*guess->value)),
         count},
        true);
  }
  return pass_with(expected, verbatim(shown(named)), reports.back());
}

}  // namespace kraftlab::incident
