#include "labs/grader/diagnoses/catalog.h"

#include <algorithm>

#include "labs/grader/verdict/check.h"
#include "labs/local/os/text_columns.h"

namespace kraftlab::diagnoses {

Diagnoses diagnose(const Traffic& traffic) {
  constexpr int64_t current_us = 600 * second_us;  // after its client has disconnected
  Diagnoses found;
  for (const auto find : {diagnose_connections, diagnose_rejections, diagnose_topics,
                          diagnose_groups, diagnose_offsets, diagnose_writes}) {
    find(traffic, found);
  }
  std::erase_if(found, [&](const Diagnosis& one) {
    return one.proof.back().sender == Sender::Grader || one.topic.starts_with("__");
  });
  for (Diagnosis& one : found) {
    const int64_t closed_us = traffic.connection(one.proof.back()).closed_us;
    one.is_past = one.is_past ||
                  (traffic.recording.is_live && closed_us < traffic.recording.to_us - current_us);
  }
  std::ranges::stable_sort(found, {}, [](const Diagnosis& one) {
    return std::pair(!one.is_problem, -one.proof.back().arrived_us);
  });
  return found;
}

std::string in_backticks(std::string_view name) {
  constexpr size_t columns_max = 249;  // the longest name of a topic
  std::string text = told(std::string(clipped(name, columns_max)));
  std::ranges::replace(text, '`', '\'');
  return '`' + text + '`';
}

std::string spelled(const Traffic& traffic, const Fact& request, const Term& term) {
  return in_backticks(term.in(traffic.connection(request).library));
}

std::string amount(int64_t count, const std::string& noun) {
  return counted(static_cast<size_t>(count), noun);
}

}  // namespace kraftlab::diagnoses
