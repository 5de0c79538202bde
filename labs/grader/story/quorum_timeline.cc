#include "labs/grader/story/quorum_timeline.h"

#include <algorithm>
#include <array>

#include "labs/grader/story/message_json.h"

namespace kraftlab {
namespace {

// Returns a plain string for a phrase without a translation, and otherwise [pattern, arguments...].
Json phrase_json(const Phrase& words) {
  if (words.pattern == nullptr) {
    return words.text;
  }
  Json parts = Json::array();
  parts.push_back(words.pattern);
  for (const Phrase& argument : words.arguments) {
    parts.push_back(phrase_json(argument));
  }
  return parts;
}

Json metadata_span_json(const MetadataSpan& span, int64_t from, int64_t to, const char* state) {
  constexpr std::array kinds = {"no-ops", "routine", "change", "decision"};
  Json object = roomy_object();
  object["from"] = from;
  object["to"] = to;
  object["epoch"] = span.epoch;
  object["kind"] = kinds.at(static_cast<size_t>(span.weight));
  object["text"] = span.words.text;
  object["text_phrase"] = phrase_json(span.words);
  object["state"] = state;
  return object;
}

Json quorum_member_json(const QuorumReplay& state, int node, const QuorumMember& member,
                        int64_t time_us) {
  Json object = roomy_object();
  object["id"] = node;
  object["role"] = member.role.is;
  object["epoch"] = member.role.epoch;
  object["leader"] = member.role.leader;
  object["vote"] = member.role.vote;
  object["granted"] = member.role.granted;
  object["condition"] = member.condition;
  object["recorded_us"] =
      member.is_log_known ? Json(std::min(member.recorded_us, time_us)) : Json();
  object["log_end"] = member.log_end;
  object["high_watermark"] = member.high_watermark;
  std::vector<int32_t> cut_from;
  for (const auto& [other, its] : state.members()) {
    if (state.is_cut(node, other)) {
      cut_from.push_back(other);
    }
  }
  object["cut_from"] = cut_from;
  Json log = Json::array();
  for (const MetadataSpan& span : member.log) {
    const int64_t committed = std::clamp(state.committed_end(span.epoch), span.from, span.to);
    if (committed > span.from) {
      log.push_back(metadata_span_json(span, span.from, committed, "committed"));
    }
    if (committed < span.to) {
      log.push_back(metadata_span_json(span, committed, span.to, "uncommitted"));
    }
  }
  for (const MetadataSpan& span : member.removed) {
    log.push_back(metadata_span_json(span, span.from, span.to, "removed"));
  }
  object["log"] = std::move(log);
  return object;
}

// The picture shows no time after `time_us`, although a start's log is recorded after the start.
Json quorum_picture_json(const QuorumReplay& state, int64_t time_us) {
  if (state.members().empty()) {
    return {};
  }
  Json nodes = Json::array();
  for (const auto& [node, member] : state.members()) {
    nodes.push_back(quorum_member_json(state, node, member, time_us));
  }
  Json object = roomy_object();
  object["time_us"] = time_us;
  object["voters"] = state.voters();
  object["high_watermark"] = state.high_watermark();
  object["nodes"] = std::move(nodes);
  return object;
}

std::shared_ptr<const std::string> quorum_step_text(const QuorumStep& step,
                                                    const QuorumReplay& state) {
  Json object = roomy_object();
  object["time_us"] = step.time_us;
  object["kind"] = step.kind;
  object["node"] = step.node;
  object["candidate"] = step.candidate;
  object["text"] = step.what.text;
  object["why"] = step.why.text;
  object["text_phrase"] = phrase_json(step.what);
  object["why_phrase"] = phrase_json(step.why);
  object["picture"] = quorum_picture_json(state, step.time_us);
  return std::make_shared<const std::string>(json_line(object));
}

}  // namespace

// Updates the picture of a "start" step, because a node records its initial log only after it has
// recorded its start.
void QuorumTimeline::complete_start(const kafka::evidence::Entry& entry) {
  namespace evidence = kafka::evidence;
  if (!start_ || steps_.empty() || evidence::node_of(entry.connection) != start_->node) {
    return;
  }
  const auto event = evidence::decode_quorum_event(entry.text);
  const auto* append = event ? std::get_if<evidence::RaftAppend>(&*event) : nullptr;
  if ((append != nullptr && append->held) ||
      (event && std::holds_alternative<evidence::RaftRange>(*event))) {
    steps_.back().second = quorum_step_text(*start_, teller_.state());
  } else {
    start_.reset();
  }
}

void QuorumTimeline::take(const kafka::evidence::Entry& entry) {
  const auto step = teller_.take(entry);
  if (!step) {
    complete_start(entry);
    return;
  }
  start_ = step->kind == "start" ? step : std::nullopt;
  steps_.emplace_back(step->time_us, quorum_step_text(*step, teller_.state()));
  if (steps_.size() > steps_max_) {
    steps_.pop_front();
  }
}

std::string QuorumTimeline::json(int64_t from_us) const {
  std::string text =
      "{\"now\":" + json_line(quorum_picture_json(teller_.state(), teller_.state().time_us())) +
      ",\"steps\":[";
  for (const auto& [time_us, step] : steps_) {
    if (time_us >= from_us) {
      text.append(text.ends_with('[') ? "" : ",").append(*step);
    }
  }
  return text + "]}";
}

}  // namespace kraftlab
