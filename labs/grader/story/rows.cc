#include "labs/grader/story/rows.h"

#include <fmt/format.h>

#include <array>

#include "labs/grader/verdict/check.h"
#include "protocol/error.h"

namespace kraftlab {
namespace {

// Returns whether the error is one that every correct client gets. The client retries or creates
// the topic, and then succeeds.
bool only_asks_to_repeat(kafka::ApiKey api, kafka::ErrorCode code) {
  using enum kafka::ErrorCode;
  return code == CoordinatorLoadInProgress || code == CoordinatorNotAvailable ||
         code == NotCoordinator || code == ConcurrentTransactions || code == MemberIdRequired ||
         (code == RebalanceInProgress && api != kafka::ApiKey::OffsetCommit) ||
         ((code == UnknownTopicOrPartition || code == LeaderNotAvailable) &&
          api == kafka::ApiKey::Metadata) ||
         (code == UnsupportedVersion && api == kafka::ApiKey::ApiVersions);
}

template <class Value>
void put_unless_empty(Json& object, const char* name, const Value& value) {
  if (value != Value{}) {
    object[name] = value;
  }
}

void put_row_fields(Json& row, const Call& call) {
  constexpr std::array tones = {"ok", "wait", "known", "error", "lost", "silent", "twice"};
  row["last_us"] = call.last_us;
  row["end_us"] = call.end_us;
  row["frames"] = call.frames;
  row["who"] = call.who;
  row["verb"] = call.verb;
  row["object"] = call.object;
  row["facts"] = call.shown_facts();
  row["answer"] = call.shown_answer();
  row["tone"] = tones.at(static_cast<size_t>(call.tone));
  if (call.error != 0) {
    row["error"] = kafka::name(static_cast<kafka::ErrorCode>(call.error));
    row["meaning"] = kafka::describe(static_cast<kafka::ErrorCode>(call.error));
  }
  put_unless_empty(row, "fault", call.fault);
  put_unless_empty(row, "rules", call.rules);
  put_unless_empty(row, "retry_of", call.retry_of);
  put_unless_empty(row, "is_retried", call.is_retried);
  put_unless_empty(row, "is_routine", call.is_routine);
  put_unless_empty(row, "is_late", call.is_late);
  put_unless_empty(row, "is_unanswered", call.is_unanswered);
}

void put_row_fields(Json& row, const Mark& mark) {
  row["text"] = mark.text;
  row["icon"] = mark.icon;
  put_unless_empty(row, "more", mark.more);
  put_unless_empty(row, "is_bad", mark.is_bad);
  put_unless_empty(row, "is_planned", mark.is_planned);
  put_unless_empty(row, "is_minor", mark.is_minor);
  put_unless_empty(row, "command", mark.command);
  put_unless_empty(row, "list", mark.list);
  put_unless_empty(row, "killed", mark.killed);
  put_unless_empty(row, "group", mark.group);
  put_unless_empty(row, "generation", mark.generation);
  put_unless_empty(row, "word", mark.word);
  for (const auto& member : mark.members) {
    row["members"].push_back({{"id", member.id}, {"partitions", member.partitions}});
  }
}

}  // namespace

void Call::set_error(int16_t code) {
  if (code == 0) {
    return;
  }
  const auto named = static_cast<kafka::ErrorCode>(code);
  error = code;
  answer = kafka::name(named);
  // An error between nodes is normal, because that is how they learn of new leaders and epochs.
  tone = is_by_node() || only_asks_to_repeat(api, named) ? Tone::Wait : Tone::Error;
  if (!asks_offsets) {
    first = next = -1;
  }
}

std::vector<std::string> Call::shown_facts() const {
  std::vector<std::string> all;
  if (records > 0) {
    all.push_back(counted(static_cast<size_t>(records), "record"));
  }
  if (sequence >= 0) {
    all.push_back("seq " + shown_offsets(sequence, sequence + records));
  }
  if (asks_offsets) {
    all.push_back((next - first > 1 ? "offsets " : "offset ") + shown_offsets(first, next));
  }
  all.insert(all.end(), facts.begin(), facts.end());
  return all;
}

std::string Call::shown_answer() const {
  std::string text = answer;
  if (first >= 0 && is_open_ended) {
    text += fmt::format(" {} onward", first);
  } else if (first >= 0 && !asks_offsets) {
    text += text.ends_with("offset") && next - first > 1 ? "s " : " ";
    text += shown_offsets(first, next);
  }
  return text + (text.empty() || remark.empty() ? "" : ", ") + remark;
}

int64_t time_of_moment(const Moment& moment) {
  return std::visit([](const auto& one) { return one.time_us; }, moment);
}

std::string shown_place(const std::string& topic, int32_t partition) {
  return topic + '[' + std::to_string(partition) + ']';
}

std::string shown_offsets(int64_t first, int64_t next) {
  return next - first > 1 ? fmt::format("{}–{}", first, next - 1) : std::to_string(first);
}

Json row_json(const StoryRow& row) {
  Json object = roomy_object();
  object["id"] = row.id;
  object["beat"] = row.beat;
  object["time_us"] = time_of_moment(row.moment);
  std::visit([&](const auto& one) { put_row_fields(object, one); }, row.moment);
  return object;
}

}  // namespace kraftlab
