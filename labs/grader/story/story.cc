#include "labs/grader/story/story.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "labs/grader/os/text_columns.h"
#include "labs/grader/story/calls.h"
#include "labs/grader/story/marks.h"
#include "labs/grader/verdict/check.h"

namespace kraftlab {
namespace {

constexpr size_t story_columns = 80;
constexpr size_t answer_column = 49;  // where answers begin, if what was asked is short enough
constexpr size_t rows_max = 60;
constexpr int64_t pause_us = 300'000;  // ordinary calls after a pause are rows of their own

// A mark, or a call, or ordinary calls of one kind.
struct StoryRow {
  int64_t time_us = 0;
  std::optional<Mark> mark;
  Call call;
  size_t requests = 1;
  bool is_decisive = false;

  bool stands_alone() const {
    return mark || is_decisive || call.is_notable || call.tone != Call::Tone::Ordinary ||
           !call.exchange->fault.empty();
  }
  bool is_like(const StoryRow& other) const {
    return !stands_alone() && call.client == other.call.client && call.ask == other.call.ask &&
           call.answer == other.call.answer;
  }
};

// A Fetch waits for records: it is told when they came.
int64_t told_at(const Call& call) {
  const Exchange& exchange = *call.exchange;
  const bool waits = call.ask.starts_with("Fetch") || call.ask.starts_with("ShareFetch");
  return waits && exchange.response ? exchange.response_time_us : exchange.time_us;
}

std::vector<StoryRow> rows_in_order(const Calls& calls, std::vector<Mark> marks,
                                    uint64_t decisive) {
  std::vector<StoryRow> rows;
  for (const Call& call : calls.calls) {
    rows.push_back({.time_us = told_at(call),
                    .mark = {},
                    .call = call,
                    .is_decisive = call.exchange->frame == decisive});
  }
  for (Mark& mark : marks) {
    const int64_t time_us = mark.time_us;
    rows.push_back({.time_us = time_us, .mark = std::move(mark), .call = {}});
  }
  std::ranges::stable_sort(rows, {}, &StoryRow::time_us);
  return rows;
}

// The order of ordinary calls is given up where there is no pause between them, and nowhere else.
std::vector<StoryRow> fold(std::vector<StoryRow> rows) {
  std::vector<StoryRow> folded;
  size_t group = 0;  // where the ordinary calls begin that are still without a pause
  int64_t last_us = 0;
  for (StoryRow& row : rows) {
    if (row.stands_alone() || row.time_us - last_us > pause_us) {
      group = folded.size();
    }
    last_us = row.time_us;
    const auto like =
        std::find_if(folded.begin() + static_cast<std::ptrdiff_t>(group), folded.end(),
                     [&](const StoryRow& one) { return one.is_like(row); });
    if (row.stands_alone() || like == folded.end()) {
      group += row.stands_alone() ? 1 : 0;
      folded.push_back(std::move(row));
      continue;
    }
    if (row.call.is_shared && like->call.next != row.call.first) {
      like->call.first = -1;  // other members have the offsets in between
    }
    like->call.records += row.call.records;
    like->call.next = std::max(like->call.next, row.call.next);
    ++like->requests;
  }
  return folded;
}

// Of a long run, what a reader needs most: the decisive row, then whatever was not ordinary.
std::vector<bool> shown_of(const std::vector<StoryRow>& rows) {
  std::vector<bool> shown(rows.size());
  size_t left = rows_max;
  for (const int turn : {0, 1, 2}) {
    for (size_t i = 0; i < rows.size() && left > 0; ++i) {
      const int weight = rows[i].is_decisive ? 0 : rows[i].stands_alone() ? 1 : 2;
      if (weight == turn) {
        shown[i] = true;
        --left;
      }
    }
  }
  return shown;
}

std::string cut_to(const std::string& text, size_t columns) {
  return columns_in(text) <= columns ? text : std::string(clipped(text, columns - 1)) + "…";
}

std::string answer_of(const Call& call) {
  std::string answer = call.answer;
  if (call.first >= 0) {
    answer += call.next - call.first > 1 ? fmt::format(" {}–{}", call.first, call.next - 1)
                                         : fmt::format(" {}", call.first);
  }
  const std::string& fault = call.exchange->fault;
  return answer + (fault.starts_with("lose")    ? ", answer lost"
                   : fault.starts_with("delay") ? ", answered late"
                                                : "");
}

char client_letter(size_t client) {
  return static_cast<char>('A' + std::min<size_t>(client, 25));
}

// Two parts of a row: side by side, or the second one below if it does not fit.
std::string side_by_side(std::string line, const std::string& second, size_t column) {
  const size_t used = columns_in(line);
  const size_t needed = columns_in(second);
  if (used + needed + 1 > story_columns) {
    const size_t indent = needed < story_columns ? story_columns - needed : 0;
    return cut_to(line, story_columns) + "\n" + std::string(indent, ' ') +
           cut_to(second, story_columns);
  }
  const size_t begin = std::max(used + 1, std::min(column, story_columns - needed));
  return line.append(begin - used, ' ') + second;
}

std::string text_of(const StoryRow& row, int64_t began_us) {
  const double seconds = static_cast<double>(row.time_us - began_us) / 1e6;
  if (row.mark) {
    const std::string line =
        fmt::format("{:>8.3f}      {} {}", seconds, row.mark->is_bad ? "✕" : "▸", row.mark->text);
    return row.mark->more.empty() ? cut_to(line, story_columns)
                                  : side_by_side(line, "· " + row.mark->more, 0);
  }
  std::string line = fmt::format("{:>8.3f} {:>4} {} {}", seconds, row.call.exchange->frame,
                                 client_letter(row.call.client), row.call.ask);
  if (row.call.records > 0) {
    line += " · " + counted(static_cast<size_t>(row.call.records), "record");
  }
  if (row.requests > 1) {
    line += fmt::format(" ×{}", row.requests);
  }
  const char* sign = row.call.tone == Call::Tone::Wrong        ? "✕ "
                     : row.call.tone == Call::Tone::Recognized ? "✓ "
                                                               : "  ";
  return side_by_side(std::move(line), sign + answer_of(row.call), answer_column);
}

}  // namespace

std::string tell_run(const History& history, const Verdict& verdict) {
  const Finding* finding = verdict.outcome == Outcome::Fail ? verdict.decisive() : nullptr;
  const std::vector<uint64_t> frames =
      finding != nullptr ? frames_of(*finding) : std::vector<uint64_t>{};
  const Calls calls = calls_of(history);
  const std::vector<StoryRow> rows =
      fold(rows_in_order(calls, marks_of(history), frames.empty() ? 0 : frames.front()));
  if (rows.empty()) {
    return "  The program sent no requests to the broker.\n";
  }
  std::string story;
  for (size_t i = 0; i < calls.clients.size(); ++i) {
    story +=
        cut_to(fmt::format("  {}  {}", client_letter(i), calls.clients[i]), story_columns) + "\n";
  }
  story += "\n seconds frame\n";
  const std::vector<bool> shown = shown_of(rows);
  size_t hidden = 0;
  for (size_t i = 0; i < rows.size(); ++i) {
    hidden += shown[i] ? 0 : 1;
    if (hidden > 0 && (shown[i] || i + 1 == rows.size())) {
      story += fmt::format("{:>14} {} more\n", "…", std::exchange(hidden, 0));
    }
    if (shown[i]) {
      story += text_of(rows[i], rows.front().time_us) + "\n";
    }
    if (rows[i].is_decisive) {
      story += fmt::format("{:>14} ✕ rule {} failed here\n", "", finding->rule);
    }
  }
  return story;
}

}  // namespace kraftlab
