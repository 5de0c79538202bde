// Lab 05, the checks of its steps: which batches the program has found and read.
#include <algorithm>
#include <array>

#include "broker/base/text.h"
#include "labs/05_segments/rules.h"
#include "labs/grader/verdict/step_checks.h"

namespace kraftlab {
namespace {

// Checks that the program has found each uncompressed batch. The lab's step 2 sends a batch whole,
// and later steps send its records, so both forms count.
Finding batches_are_found(const Model& model) {
  const std::vector<Record> output = model.output("decoded");
  for (const LogRecord& first : intact_log_records(model)) {
    const auto is_its_start = [&](const Record& record) {
      const std::string value = record.value.value_or("");
      return value == first.value ||
             (value.contains(first.value) &&
              kafka::parse_number<int64_t>(record.key.value_or("")) == first.offset);
    };
    if (!first.is_compressed && first.offset == first.base_offset &&
        std::ranges::none_of(output, is_its_start)) {
      return lacking(msg("nothing has the key {} and the bytes of {}", first.offset, first.place));
    }
  }
  return met_by(output);
}

template <bool IsCompressed>
Finding batches_are_read(const Model& model) {
  const std::vector<Record> output = model.output("decoded");
  for (const LogRecord& record : intact_log_records(model)) {
    if (record.is_compressed == IsCompressed &&
        std::ranges::count(output, std::optional(record.value), &Record::value) == 0) {
      return lacking(msg("offset {} is missing; it is in {}", record.offset, record.place));
    }
  }
  return met_by(output);
}

}  // namespace

std::span<const StepCheck> segments_step_checks() {
  static constexpr auto checks = std::to_array<StepCheck>({
      {"batches", msgid("the program goes from batch to batch"), batches_are_found},
      {"plain", msgid("the records of the uncompressed batches are sent"), batches_are_read<false>},
      {"compressed", msgid("the records of the compressed batches are sent"),
       batches_are_read<true>},
  });
  return checks;
}

}  // namespace kraftlab
