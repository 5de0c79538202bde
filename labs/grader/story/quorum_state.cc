#include "labs/grader/story/quorum_state.h"

#include <algorithm>
#include <string_view>

namespace kraftlab {
namespace {

using SpanWeight = MetadataSpan::Weight;

constexpr size_t member_spans_max = 20;
constexpr int64_t removed_shown_us = 60'000'000;

struct RecordWords {
  std::string_view record;
  SpanWeight weight;
  Phrase words = {};
};

// Returns the weight and description of each type of metadata record that is not routine.
std::vector<RecordWords> words_of_records(const std::string& subject) {
  using enum MetadataSpan::Weight;
  const Phrase topic = subject.empty() ? phrase("a topic") : Phrase(subject);
  return {
      {"LeaderChangeMessage", Decision, phrase("node {} leads", subject)},
      {"VotersRecord", Decision, phrase("change the voters")},
      {"TopicRecord", Decision, phrase("create {}", subject)},
      {"RemoveTopicRecord", Decision, phrase("delete {}", topic)},
      {"PartitionRecord", Decision, phrase("add partitions to {}", topic)},
      {"ConfigRecord", Decision,
       subject.empty() ? phrase("configure the cluster") : phrase("configure {}", subject)},
      {"AccessControlEntryRecord", Decision, phrase("add an ACL")},
      {"RemoveAccessControlEntryRecord", Decision, phrase("remove an ACL")},
      {"UserScramCredentialRecord", Decision, phrase("set a password")},
      {"RemoveUserScramCredentialRecord", Decision, phrase("remove a password")},
      {"ClientQuotaRecord", Decision, phrase("set a quota")},
      {"PartitionChangeRecord", Change, phrase("leader or ISR of {}", topic)},
      {"RegisterBrokerRecord", Change, phrase("register broker {}", subject)},
      {"UnregisterBrokerRecord", Change, phrase("unregister a broker")},
  };
}

Phrase words_of_change(const std::string& change, const std::string& broker) {
  if (change == "shutdown") {
    return phrase("stop broker {}", broker);
  }
  return change == "fence" ? phrase("fence broker {}", broker)
                           : phrase("unfence broker {}", broker);
}

// Removes the records from `end` on, and returns them.
std::vector<MetadataSpan> cut_spans(std::vector<MetadataSpan>& log, int64_t end) {
  std::vector<MetadataSpan> removed;
  for (MetadataSpan& span : log) {
    if (span.to > end) {
      removed.emplace_back(span).from = std::max(span.from, end);
      span.to = end;
    }
  }
  std::erase_if(log, [](const MetadataSpan& span) { return span.from >= span.to; });
  return removed;
}

}  // namespace

MetadataSpan MetadataSpan::of(const kafka::evidence::RaftAppend& append) {
  MetadataSpan span{append.from, append.to, append.epoch, Weight::NoOps, {}};
  if (append.record == "NoOpRecord") {
    return span;
  }
  const std::vector<RecordWords> all = words_of_records(append.subject);
  const auto known = std::ranges::find(all, append.record, &RecordWords::record);
  if (known != all.end()) {
    span.weight = known->weight;
    span.words = known->words;
  } else if (!append.change.empty()) {
    span.weight = Weight::Change;
    span.words = words_of_change(append.change, append.subject);
  } else {
    span.weight = Weight::Routine;
  }
  return span;
}

bool QuorumMember::has(const MetadataSpan& span) const {
  return std::ranges::any_of(log, [&](const MetadataSpan& own) {
    return own.epoch == span.epoch && own.from <= span.from && span.from < own.to;
  });
}

void QuorumReplay::apply(int node, int64_t time_us, const kafka::evidence::QuorumEvent& event) {
  namespace evidence = kafka::evidence;
  QuorumMember& member = members_[node];
  time_us_ = std::max(time_us_, time_us);
  member.recorded_us = time_us;
  if (time_us - member.removed_us > removed_shown_us) {
    member.removed.clear();
  }
  if (const auto* role = std::get_if<evidence::RaftRole>(&event)) {
    member.role = *role;
    if (role->cause == "start") {
      member.condition.clear();
      member.high_watermark = -1;
    }
    if (!role->voters.empty() && role->epoch >= voters_epoch_) {
      voters_ = role->voters;
      voters_epoch_ = role->epoch;
    }
  } else if (const auto* appended = std::get_if<evidence::RaftAppend>(&event)) {
    append(member, MetadataSpan::of(*appended));
  } else if (const auto* committed = std::get_if<evidence::RaftCommit>(&event)) {
    commit(member, committed->high_watermark);
  } else if (const auto* truncate = std::get_if<evidence::RaftTruncate>(&event)) {
    member.removed = cut_spans(member.log, truncate->to);
    member.removed_us = time_us;
    member.log_end = truncate->to;
  } else if (const auto* range = std::get_if<evidence::RaftRange>(&event)) {
    cut_spans(member.log, range->end);
    std::erase_if(member.log, [&](const MetadataSpan& span) { return span.to <= range->start; });
    member.log_end = range->end;
    member.is_log_known |= range->start >= range->end;
  }
}

void QuorumReplay::append(QuorumMember& member, MetadataSpan span) {
  if (span.from >= span.to) {
    return;
  }
  // Overlapping records are dropped, because each part of a live recording repeats the end of the
  // log.
  cut_spans(member.log, span.from);
  member.log_end = span.to;
  member.is_log_known = true;
  MetadataSpan* last = member.log.empty() ? nullptr : &member.log.back();
  if (last != nullptr && last->to == span.from && last->epoch == span.epoch &&
      std::max(last->weight, span.weight) <= SpanWeight::Routine) {
    last->to = span.to;
    last->weight = std::max(last->weight, span.weight);
    return;
  }
  member.log.push_back(std::move(span));
  if (member.log.size() > member_spans_max) {
    member.log.erase(member.log.begin());
  }
}

// An offset alone does not say that a record is committed: another log may have a record of another
// epoch there.
void QuorumReplay::commit(QuorumMember& member, int64_t high_watermark) {
  member.high_watermark = high_watermark;
  high_watermark_ = std::max(high_watermark_, high_watermark);
  for (const MetadataSpan& span : member.log) {
    if (span.from < high_watermark) {
      int64_t& end = committed_ends_[span.epoch];
      end = std::max(end, std::min(span.to, high_watermark));
    }
  }
}

int64_t QuorumReplay::committed_end(int32_t epoch) const {
  const auto found = committed_ends_.find(epoch);
  return found == committed_ends_.end() ? 0 : found->second;
}

bool QuorumReplay::apply(int64_t time_us, const Action& action) {
  const auto set_condition = [&](int node, const char* condition) {
    if (const auto found = members_.find(node); found != members_.end()) {
      found->second.condition = condition;
    }
  };
  if (const auto* kill = std::get_if<action::KillNode>(&action)) {
    set_condition(kill->node, "dead");
  } else if (const auto* stop = std::get_if<action::StopNode>(&action)) {
    set_condition(stop->node, "dead");
  } else if (const auto* pause = std::get_if<action::PauseNode>(&action)) {
    set_condition(pause->node, "paused");
  } else if (const auto* cut = std::get_if<action::CutNode>(&action)) {
    for (const auto& [other, member] : members_) {
      cuts_.insert(std::minmax(cut->node, other));
    }
  } else if (const auto* link = std::get_if<action::CutLink>(&action)) {
    cuts_.insert(std::minmax(link->node, link->other));
  } else if (const auto* healed = std::get_if<action::HealNode>(&action)) {
    heal(healed->node);
  } else if (std::holds_alternative<action::HealAll>(action)) {
    for (const auto& [node, member] : members_) {
      heal(node);
    }
  } else {
    return false;
  }
  time_us_ = std::max(time_us_, time_us);
  for (auto& [node, member] : members_) {
    member.removed.clear();
  }
  return true;
}

void QuorumReplay::heal(int node) {
  std::erase_if(cuts_, [&](const auto& cut) { return cut.first == node || cut.second == node; });
  if (const auto found = members_.find(node);
      found != members_.end() && found->second.condition == "paused") {
    found->second.condition.clear();
  }
}

bool QuorumReplay::is_cut(int node, int other) const {
  return node != other && cuts_.contains(std::minmax(node, other));
}

}  // namespace kraftlab
