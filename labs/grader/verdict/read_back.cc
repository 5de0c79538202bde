#include "labs/grader/verdict/read_back.h"

#include <algorithm>
#include <vector>

#include "labs/grader/model/offset_lookups.h"
#include "labs/grader/verdict/check.h"

namespace kraftlab {

std::optional<Finding> check_not_read_back(const Model& model, std::string_view topic,
                                           std::string_view summary, const Message& advice) {
  const std::vector<Record> written = model.output(summary);
  if (written.empty()) {
    return std::nullopt;
  }
  const Record& last = *std::ranges::max_element(written, {}, &Record::arrived_us);
  const auto is_before_last = [&](const Fact& look) {
    return look.by_program() && look.is_acknowledged() && look.handled_us < last.arrived_us;
  };
  const auto failure = [&](const Message& saw) {
    return fail_with(
        {msg("the records of {} come from the delivery reports", summary),
         msg("{}, before it wrote to {} (frame {})", saw, summary, last.frame), advice},
        true);
  };
  for (const Fetch& fetch : model.fetches_from(topic)) {
    if (fetch.high_watermark > 0 && is_before_last(fetch)) {
      return failure(msg("frame {}: the program read {}", fetch.frame, topic));
    }
  }
  for (const OffsetLookup& lookup : offset_lookups(model)) {
    if (lookup.topic == topic && lookup.offset > 0 && is_before_last(lookup)) {
      return failure(msg("frame {}: the program asked for the offsets of {}", lookup.frame, topic));
    }
  }
  return std::nullopt;
}

}  // namespace kraftlab
