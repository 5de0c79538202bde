// Finds work that two learners share: the same run, the same seed, or the same program with other
// names in it. A note says what was found; the teacher decides what it means.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <functional>
#include <map>

#include "labs/grader/classroom/handed_in.h"

namespace kraftlab {
namespace {

constexpr double alike_min = 0.8;
constexpr size_t names_max = 5;  // in one note
constexpr size_t crowd = 10;     // with fewer programs, "most of them" means nothing

using Rows = std::vector<HandedIn*>;

// The others of a row for which `same` holds.
std::vector<std::string> others(const HandedIn& row, const Rows& rows,
                                const std::function<bool(const HandedIn&)>& same) {
  std::vector<std::string> names;
  for (const HandedIn* other : rows) {
    if (other != &row && other->learner != row.learner && same(*other)) {
      names.push_back(other->learner);
    }
  }
  return names;
}

void note(HandedIn& row, std::string_view what, const std::vector<std::string>& names) {
  const size_t shown = std::min(names.size(), names_max);
  row.notes.push_back(fmt::format(
      "{} {}{}", what,
      fmt::join(names.begin(), names.begin() + static_cast<std::ptrdiff_t>(shown), ", "),
      shown == names.size() ? "" : fmt::format(" and {} more", names.size() - shown)));
}

// Seeds are random, so two runs with one seed mean that somebody chose it.
void flag_runs(const Rows& rows) {
  for (HandedIn* row : rows) {
    if (row->began_us == 0) {
      continue;
    }
    const auto same_run = [row](const HandedIn& other) {
      return other.began_us == row->began_us && other.seed == row->seed;
    };
    const auto same_seed = [&](const HandedIn& other) {
      return other.began_us != 0 && other.seed == row->seed && !same_run(other);
    };
    if (const auto names = others(*row, rows, same_run); !names.empty()) {
      note(*row, "COPIED: the same run as", names);
    }
    if (const auto names = others(*row, rows, same_seed); !names.empty()) {
      note(*row, "the same seed as", names);
    }
  }
}

// Code that more than half of a large class wrote is the obvious solution, not a copy.
void forget_the_obvious(const Rows& rows) {
  const auto programs = static_cast<size_t>(
      std::ranges::count_if(rows, [](const HandedIn* row) { return !row->program.empty(); }));
  if (programs < crowd) {
    return;
  }
  std::map<uint64_t, size_t> counts;
  for (const HandedIn* row : rows) {
    for (const uint64_t gram : row->program) {
      ++counts[gram];
    }
  }
  for (HandedIn* row : rows) {
    std::erase_if(row->program, [&](uint64_t gram) { return counts[gram] * 2 > programs; });
  }
}

void flag_identical(const Rows& rows) {
  for (HandedIn* row : rows) {
    const auto identical = [row](const HandedIn& other) {
      return !row->program.empty() && other.files == row->files;
    };
    if (const auto names = others(*row, rows, identical); !names.empty()) {
      note(*row, "IDENTICAL: the same program as", names);
    }
  }
}

void flag_alike(const Rows& rows) {
  for (HandedIn* row : rows) {
    const auto alike = [&](const HandedIn& other) {
      return other.files != row->files && likeness(row->program, other.program) >= alike_min;
    };
    if (const auto names = others(*row, rows, alike); !names.empty()) {
      note(*row, "ALIKE: except for names and layout, nearly the same program as", names);
    }
  }
}

}  // namespace

void flag_copies(std::vector<HandedIn>& all) {
  std::map<std::string, Rows> by_lab;
  for (HandedIn& row : all) {
    by_lab[row.lab].push_back(&row);
  }
  for (const auto& [lab, rows] : by_lab) {
    flag_runs(rows);
    flag_identical(rows);
    forget_the_obvious(rows);
    flag_alike(rows);
  }
}

}  // namespace kraftlab
