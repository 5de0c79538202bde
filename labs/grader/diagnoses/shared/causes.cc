#include "labs/grader/diagnoses/shared/causes.h"

#include <algorithm>
#include <cctype>

#include "broker/base/edit_distance.h"

namespace kraftlab {

bool is_similar_name(std::string written, std::string name) {
  const size_t edits_max = std::min<size_t>(3, name.size() / 2);
  if (written.size() > name.size() + edits_max || name.size() > written.size() + edits_max) {
    return false;
  }
  for (std::string* text : {&written, &name}) {
    std::ranges::transform(*text, text->begin(), [](unsigned char c) { return std::tolower(c); });
  }
  return kafka::edit_distance(written, name) <= edits_max;
}

Message advice_for_rejection(int16_t error) {
  switch (static_cast<kafka::ErrorCode>(error)) {
    case kafka::ErrorCode::InvalidRequiredAcks:
      return msg("acks is not a number of replicas: it must be 0, 1 or all");
    case kafka::ErrorCode::MessageTooLarge:
      return msg("send smaller records or batches, or raise the topic's max.message.bytes");
    case kafka::ErrorCode::InvalidTimestamp:
      return msg("a record's timestamp is in milliseconds, and must be within the topic's limits");
    default:
      return {};
  }
}

bool has_exited_with_error(const Model& model) {
  if (!model.end || model.end->starts.empty()) {
    return false;
  }
  const Start& last = model.end->starts.back();
  return last.exit_code != 0 && !last.killed && !last.stopped && !last.idle && !last.timed_out &&
         !model.run.expects_errors_of(last.act);
}

}  // namespace kraftlab
