#include "labs/13_two_brokers/overtaking.h"

#include <algorithm>
#include <map>
#include <set>
#include <vector>

#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/outcome.h"

namespace kraftlab {

std::optional<Finding> overtaken_payment(const Model& model, const std::string& topic,
                                         const std::string& list) {
  const std::vector<std::string>& lines = model.run.list(list);
  const std::vector<Record> sent = model.sent(topic);
  // For each line whose last attempt the leader did not append, this has that attempt.
  std::map<ptrdiff_t, const Record*> refused;
  std::set<ptrdiff_t> acknowledged;
  // Maps the frame of a refused request to the frame of the first request that overtook it.
  std::map<uint64_t, uint64_t> first_overtaking;
  for (const Record& record : sent) {
    const ptrdiff_t line = std::ranges::find(lines, record.value) - lines.begin();
    if (line == std::ssize(lines) || acknowledged.contains(line)) {
      continue;
    }
    if (record.is_acknowledged()) {
      acknowledged.insert(line);
    }
    if (record.offset >= 0) {
      refused.erase(line);
    } else if (record.error > 0) {
      refused[line] = &record;
    }
    const auto passed = std::ranges::find_if(refused, [&](const auto& one) {
      return one.first < line && one.second->frame != record.frame;
    });
    if (record.producer_id >= 0 || passed == refused.end()) {
      continue;
    }
    const Record& earlier = *passed->second;
    if (first_overtaking.try_emplace(earlier.frame, record.frame).first->second != record.frame) {
      Finding finding = fail_with(
          {msg("the payments are sent in their order, also after an error"),
           msg("frame {}: the program sends {}, although the earlier {} was refused (frame {})",
               record.frame, shown(record.value.value_or("")), shown(earlier.value.value_or("")),
               earlier.frame),
           advice_for_misorder()},
          true);
      finding.headline = msg("a later payment could overtake a refused one");
      return finding;
    }
  }
  return std::nullopt;
}

}  // namespace kraftlab
