#include "labs/grader/story/row_merger.h"

#include <algorithm>
#include <cstdlib>
#include <tuple>
#include <utility>

namespace kraftlab {
namespace {

constexpr int64_t beat_pause_us = 300'000;
// Limits the rows of a beat, because the page draws a beat as a whole.
constexpr size_t beat_rows_max = 200;

auto likeness_of(const Call& call) {
  return std::tie(call.who, call.scope, call.node, call.api, call.verb, call.facts, call.answer,
                  call.remark, call.tone, call.is_routine, call.is_open_ended, call.is_unanswered);
}

bool call_adjoins(const Call& row, const Call& call) {
  if (call.sequence != (row.sequence < 0 ? -1 : row.sequence + row.records)) {
    return false;
  }
  if (row.first < 0 || call.first < 0) {
    return row.first == call.first;
  }
  if (row.is_open_ended) {
    return row.first < call.first && call.first <= row.next;
  }
  const bool commits_again = call.api == kafka::ApiKey::OffsetCommit && call.next == row.next;
  return call.first == row.next || commits_again;
}

void fold_call(Call& row, const Call& call) {
  if (row.frames.back() != call.frames.front()) {
    row.frames.push_back(call.frames.front());
  }
  row.records += call.records;
  row.next = call.next;
  row.last_us = std::max(row.last_us, call.last_us);
  row.end_us = std::max(row.end_us, call.end_us);
}

}  // namespace

void RowMerger::add(Moment moment) {
  const Call* call = std::get_if<Call>(&moment);
  if (call == nullptr || (call->stands_alone() && !call->is_routine)) {
    open_ = {};
    add_aside(std::move(moment));
    return;
  }
  const bool continues = continues_beat(*call);
  StoryRow* like = continues && !call->stands_alone() ? row_like(*call) : nullptr;
  const bool folds = like != nullptr && call_adjoins(std::get<Call>(like->moment), *call);
  const bool is_guest = continues && call->is_routine && !open_.is_routine;
  const bool is_crowded = like != nullptr || open_.rows.size() >= beat_rows_max;
  if (!continues || (!folds && !is_guest && is_crowded)) {
    open_ = {.number = ++beats_, .is_routine = call->is_routine};
  }
  if (!is_guest) {
    open_.last_us = call->time_us;
    ++open_.calls;
  }
  if (folds) {
    fold_call(std::get<Call>(like->moment), *call);
    changed_.insert(like->id);
  } else {
    const std::string object = call->object;
    open_.rows.emplace(object, add_row(open_.number, std::move(moment)));
  }
}

void RowMerger::add_aside(Moment moment) {
  add_row(++beats_, std::move(moment));
}

std::vector<StoryRow> RowMerger::take() {
  std::vector<StoryRow> taken;
  taken.reserve(changed_.size());
  for (const uint64_t id : std::exchange(changed_, {})) {
    StoryRow& row = rows_.at(id);
    taken.push_back(row.beat == open_.number ? StoryRow(row) : std::move(row));
  }
  std::erase_if(rows_, [&](const auto& row) { return row.second.beat != open_.number; });
  return taken;
}

// Returns whether the call belongs to the open beat. A live recording adds a call when its response
// has come, so the call's time may be long past.
bool RowMerger::continues_beat(const Call& call) const {
  const int64_t pause_us = call.time_us - open_.last_us;
  return open_.number != 0 && open_.calls < beat_calls_max_ &&
         (call.is_routine ? pause_us <= beat_pause_us
                          : !open_.is_routine && std::abs(pause_us) <= beat_pause_us);
}

StoryRow* RowMerger::row_like(const Call& call) {
  for (auto [first, at] = open_.rows.equal_range(call.object); at != first;) {
    StoryRow& row = rows_.at((--at)->second);
    const Call& told = std::get<Call>(row.moment);
    if (!told.stands_alone() && likeness_of(told) == likeness_of(call)) {
      return &row;
    }
  }
  return nullptr;
}

uint64_t RowMerger::add_row(uint64_t beat, Moment moment) {
  const uint64_t id = ++ids_;
  rows_.emplace(id, StoryRow{id, beat, std::move(moment)});
  changed_.insert(id);
  return id;
}

}  // namespace kraftlab
