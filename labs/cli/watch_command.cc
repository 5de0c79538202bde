// ./lab watch: grades on each save, and has keys for hints and for the next lab.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstdio>
#include <map>
#include <optional>
#include <string_view>

#include "labs/cli/command_kit.h"
#include "labs/cli/commands.h"
#include "labs/grader/course/position.h"
#include "labs/local/os/folder_watch.h"
#include "labs/local/os/keyboard.h"
#include "labs/local/os/source_files.h"
#include "labs/local/os/text_columns.h"
#include "labs/local/os/text_file.h"

namespace kraftlab {
namespace {

namespace fs = std::filesystem;

constexpr int settle_ms = 150;  // an editor writes a file in several steps
constexpr int key_wait_ms = 100;

enum class WatchAction : uint8_t { Grade, Hint, Next, List, Quit };

struct WatchKey {
  WatchAction action;
  // The Latin letters, and those that the same key gives on a Russian keyboard.
  std::array<std::string_view, 4> keys;
};

constexpr std::array watch_keys = {
    WatchKey{.action = WatchAction::Grade, .keys = {"r", "R", "к", "К"}},
    WatchKey{.action = WatchAction::Hint, .keys = {"h", "H", "р", "Р"}},
    WatchKey{.action = WatchAction::Next, .keys = {"n", "N", "т", "Т"}},
    WatchKey{.action = WatchAction::List, .keys = {"l", "L", "д", "Д"}},
    WatchKey{.action = WatchAction::Quit, .keys = {"q", "Q", "й", "Й"}},
};

std::optional<WatchAction> action_of_key(std::string_view key) {
  if (key == Keyboard::end_of_input) {
    return WatchAction::Quit;
  }
  for (const WatchKey& row : watch_keys) {
    if (std::ranges::find(row.keys, key) != row.keys.end()) {
      return row.action;
    }
  }
  return std::nullopt;
}

using Files = std::map<fs::path, std::string>;

// Returns the contents of the folder's source files, by name.
Files files_in(const fs::path& folder) {
  constexpr uintmax_t size_max = 1 << 20;
  Files files;
  std::error_code error;
  for (const std::string& name : source_files_in(folder)) {
    if (fs::is_regular_file(folder / name, error) &&
        fs::file_size(folder / name, error) <= size_max) {
      files[name] = read_file(folder / name);
    }
  }
  return files;
}

// Whether a file that exists in both snapshots has changed.
bool differ(const Files& before, const Files& after) {
  return std::ranges::any_of(before, [&](const auto& file) {
    const auto found = after.find(file.first);
    return found != after.end() && found->second != file.second;
  });
}

class Watcher {
 public:
  Watcher(const Places& places, GradeOptions options)
      : places_(places), options_(std::move(options)), words_(translation_of(places)) {}

  Result<> turn_to(const std::string& wanted) {
    LabFiles lab = TRY(find(places_, wanted));
    fs::path folder = TRY(folder_to_grade(places_, lab.id, options_));
    watch_ = TRY(FolderWatch::start(folder));
    lab_ = std::move(lab);
    folder_ = std::move(folder);
    return {};
  }

  void run() {
    for (auto action = WatchAction::Grade; action != WatchAction::Quit; action = wait()) {
      if (action == WatchAction::Grade) {
        grade();
      } else if (action == WatchAction::Hint) {
        show_hint(places_, lab_.id);
      } else if (action == WatchAction::List) {
        list_labs(places_, false);
      } else if (const auto moved = go_to_next_lab(); !moved) {
        refuse(moved.error().message);
      }
    }
  }

 private:
  void grade() {
    const Files before = files_in(folder_);
    grade_lab(places_, lab_.id, options_);
    watch_->wait_ms(0);  // Discard the events for files that the program itself wrote.
    // Grade again if a file changed meanwhile, but only once: a file that changes each time is
    // written by the program.
    if (differ(before, files_in(folder_))) {
      grade_lab(places_, lab_.id, options_);
      watch_->wait_ms(0);
    }
  }

  Result<> go_to_next_lab() {
    const auto chapters = TRY(load_chapters(places_.labs()));
    const Paths paths = TRY(load_paths(places_.labs(), chapters));
    const CoursePosition position =
        position_in_course(paths, chapters, progress_of(places_), lab_.id);
    const PathStep* next = position.next_lab();
    if (next == nullptr) {
      fmt::print("{}\n", words_(msg("All other labs are passed.")));
      return {};
    }
    if (start_lab(places_, next->id, "") != 0) {
      return {};  // start_lab() has printed the reason.
    }
    options_.solution.clear();
    return turn_to(next->id);
  }

  WatchAction wait() {
    Keyboard keyboard;
    fmt::print("\n{}\n", words_(msg("Watching {}: save a file to grade it again; Ctrl-C quits.",
                                    short_path(places_, folder_))));
    if (keyboard.is_present()) {
      fmt::print("{}\n\n", folded(words_(msg("h hint · n next lab · l list · r grade · q quit")),
                                  columns_of_output(), 0));
    }
    std::fflush(stdout);
    while (!watch_->wait_ms(0)) {
      if (const auto action = action_of_key(keyboard.read_key(key_wait_ms))) {
        return *action;
      }
    }
    while (watch_->wait_ms(settle_ms)) {
    }
    return WatchAction::Grade;
  }

  const Places& places_;
  GradeOptions options_;
  Translation words_;
  LabFiles lab_;
  fs::path folder_;
  std::unique_ptr<FolderWatch> watch_;
};

}  // namespace

int watch_lab(const Places& places, const std::string& wanted, const GradeOptions& options) {
  Watcher watcher(places, options);
  if (const auto ready = watcher.turn_to(wanted); !ready) {
    return refuse(ready.error().message);
  }
  if (const std::string url = console_url(places, "/run/latest"); !url.empty()) {
    fmt::print("{}\n\n",
               translation_of(places)(msg("This page always shows the newest run: {}", url)));
  }
  watcher.run();
  return 0;
}

}  // namespace kraftlab
