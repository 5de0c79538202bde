// Lab 19: the differences of its earlier versions, whose runs the grader still judges.
#include <fmt/format.h>

#include <set>

#include "labs/19_queue/rules.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/earlier_data.h"

namespace kraftlab {
namespace {

std::map<std::string, std::vector<std::string>> orders_with_one_poison(uint64_t seed) {
  WordMaker make(seed);
  const std::set<uint64_t> by_card = {make.number(8, 12), make.number(13, 19), 29, 31, 37};
  const uint64_t poison = make.number(22, 27);
  std::map<std::string, std::vector<std::string>> lists;
  for (uint64_t i = 0; i < 38; ++i) {
    const std::string name = make.word(6);
    const std::string price = i == poison ? "?" : std::to_string(make.number(11, 99));
    lists[i < 30 ? "orders" : ".later"].push_back(
        fmt::format("{}: {} x {} EUR {}", name, make.number(2, 9), price,
                    by_card.contains(i) ? "card" : "cash"));
  }
  return lists;
}

}  // namespace

RunData earlier_queue_data(uint64_t seed, int version) {
  RunData data = as_version(queue_lab().make_data(seed), version, /*oldest=*/2);
  if (version < 5) {
    replace_in(data.faults.at(2), " times 12 after 6000 ms", " times 2");
    replace_in(data.faults.at(3), " times 12 after 6000 ms", "");
  }
  if (version < 4) {
    data.lists = orders_with_one_poison(seed);
    data.faults.pop_back();
  }
  if (version < 3) {  // There was no rejection.
    data.faults.pop_back();
  }
  return data;
}

bool checks_reaction_to_rejection(const RunData& run) {
  return run.lab_version >= 5;
}

}  // namespace kraftlab
