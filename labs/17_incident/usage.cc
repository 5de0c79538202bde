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

// Adds the error probe's inputs. Each has a new customer, who has no total that a restart could
// lose.
void add_probe_rounds(WordMaker& make, RunData& data) {
  for (const int megabytes : {10, 20, 30, 40}) {
    const Use use{.customer = new_customer(make, 0)};
    add_probe_input(data, fmt::format("{}:used {} MB", use.customer, megabytes),
                    use.bill_of(megabytes));
  }
  for (const std::string value : {"used ?? MB", "used ??? MB"}) {
    add_second_probe_input(data, new_customer(make, 0) + ":" + value, value);
  }
}

}  // namespace

std::string Use::bill_of(int64_t amount) const {
  return fmt::format("{}: {} MB", customer, amount);
}

// One customer has most of the records, another one the most megabytes.
Usage draw_usage(WordMaker& make) {
  std::vector<std::string> customers;
  for (int i = 0; i < 12; ++i) {
    customers.push_back(make.word(7));
  }
  std::vector<std::string> usage;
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
  return {.lines = std::move(usage), .busiest_customer = customers[0]};
}

std::string new_customer(WordMaker& make, int32_t partition) {
  std::string name = make.word(7);
  while (partition_of(name, partition_count) != partition) {
    name = make.word(7);
  }
  return name;
}

RunData make_data(uint64_t seed) {
  WordMaker make(seed);
  RunData data{.lab = "17", .seed = seed, .lab_version = 7};
  Usage usage = draw_usage(make);
  // The last record has a new customer, who never has the highest count, in whatever order a
  // program reads the partitions.
  usage.lines.back() =
      new_customer(make, partition_of(usage.busiest_customer, partition_count)) + ":used 1 MB";
  data.lists["usage"] = std::move(usage.lines);
  add_probe_rounds(make, data);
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
