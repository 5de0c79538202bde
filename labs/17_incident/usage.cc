#include "labs/17_incident/usage.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "labs/grader/model/murmur2.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/error_probe.h"

namespace kraftlab::incident {
namespace {

// Each input is of a new customer, who has no total that a restart could lose.
void add_probe_rounds(WordMaker& make, RunData& data) {
  const auto newcomer = [&] {
    std::string name = make.word(7);
    while (partition_of(name, partition_count) != 0) {
      name = make.word(7);
    }
    return name;
  };
  for (const int megabytes : {10, 20, 30, 40}) {
    const Use use{.customer = newcomer()};
    add_probe_input(data, fmt::format("{}:used {} MB", use.customer, megabytes),
                    use.bill_of(megabytes));
  }
  for (const std::string value : {"used ?? MB", "used ??? MB"}) {
    add_second_probe_input(data, newcomer() + ":" + value, value);
  }
}

}  // namespace

std::string Use::bill_of(int64_t amount) const {
  return fmt::format("{}: {} MB", customer, amount);
}

// One customer has most of the records, another one the most megabytes.
RunData data_of(uint64_t seed, int version) {
  WordMaker make(seed);
  RunData data{.lab = "17", .seed = seed, .lab_version = std::max(version, 1)};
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
    line = line.substr(0, line.find(':') + 1) + broken_value;
  }
  if (version >= 2) {
    // This customer never leads a count, in whatever order the partitions are read.
    std::string newcomer = make.word(7);
    while (partition_of(newcomer, partition_count) != partition_of(customers[0], partition_count)) {
      newcomer = make.word(7);
    }
    usage.back() = newcomer + ":used 1 MB";
  }
  if (version >= 2 && version < 7) {
    data.faults = {
        fmt::format("delay Produce of bills at record 200 after {} ms", version >= 3 ? 1500 : 700)};
  }
  if (version >= 6) {
    add_probe_rounds(make, data);
  } else if (version >= 4) {  // for the busiest customer, so that the report stays true
    std::vector<Use> uses = uses_of(data);
    std::erase_if(uses, [&](const Use& use) { return use.customer != customers[0]; });
    const Use& last = uses.back();
    add_probe_input(data, last.customer + ":used 10 MB", last.bill_of(last.total + 10));
    if (version >= 5) {
      add_probe_input(data, last.customer + ":used 20 MB", last.bill_of(last.total + 30));
      const Use stranger{make.word(7)};  // has no total that a restart could lose
      add_probe_input(data, stranger.customer + ":" + broken_value, broken_value);
      add_probe_input(data, stranger.customer + ":used 5 MB", stranger.bill_of(5));
    }
  }
  data.topics = {{.name = std::string(usage_topic),
                  .partitions = partition_count,
                  .fill = "usage",
                  .keyed = true,
                  .secret = true},
                 {.name = "bills"},
                 {.name = "rejected"},
                 {.name = "report"}};
  data.quotas = {"consumer_byte_rate=3000"};
  data.together = true;
  data.acts = {{{"GROUP", billing_group}}};
  return data;
}

RunData make_data(uint64_t seed) {
  return data_of(seed, 7);
}

std::vector<Use> uses_of(const RunData& run) {
  std::vector<Use> uses;
  std::map<int32_t, int64_t> next;
  std::map<std::string, int64_t> totals;
  for (const std::string& line : run.list("usage")) {
    const size_t colon = line.find(':');
    Use use{line.substr(0, colon), line.substr(colon + 1)};
    use.partition = partition_of(use.customer, partition_count);
    use.offset = next[use.partition]++;
    use.megabytes = use.is_broken() ? 0 : std::stoi(use.value.substr(use.value.find(' ')));
    use.total = totals[use.customer] += use.megabytes;
    uses.push_back(std::move(use));
  }
  return uses;
}

}  // namespace kraftlab::incident
