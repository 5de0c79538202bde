#include "labs/cli/path_commands.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "labs/cli/command_kit.h"
#include "labs/local/os/installation.h"
#include "labs/local/os/text_columns.h"

namespace kraftlab {
namespace {

std::string title_of_step(const Places& places, const PathStep& step) {
  return translation_of(places, step.lab)(step.title);
}

Message kind_of_step(const PathStep& step) {
  switch (step.kind) {
    case StepKind::Lab:
      return msg("lab {}", step.id);
    case StepKind::Drill:
      return msg("drill");
    case StepKind::Search:
      return msg("fault search");
    case StepKind::Experiment:
      break;
  }
  return msg("experiment");
}

Message way_to_step(const Places& places, const Paths& paths, const Path& own,
                    const PathStep& step) {
  const std::string title = title_of_step(places, step);
  const Message way = step.command.empty()
                          ? msg("in the browser (./lab console): {}", title)
                          : verbatim(fmt::format("{}: {}", adapted_text(step.command), title));
  const Path* path = paths.with_step(step.id);
  return path == nullptr || path->id == own.id
             ? way
             : msg("{} (on the path \"{}\")", way, translation_of(places)(path->title));
}

void print_steps_of_path(const Places& places, const CoursePosition& position) {
  const Translation words = translation_of(places);
  const std::string next = position.on_path > 0 ? position.ahead.front().id : "";
  constexpr size_t title_column = 17;
  for (const PathStep& step : position.path.steps) {
    const char* open_mark = step.id == next ? "→" : " ";
    const std::string title =
        fmt::format("{} ({})", title_of_step(places, step), words(estimated_time(step.minutes)));
    fmt::print("{} {}{}\n", position.done.contains(step.id) ? "✓" : open_mark,
               padded(words(kind_of_step(step)), title_column - 2),
               folded(title, columns_of_output(), title_column));
  }
}

void print_other_paths(const Places& places, const Paths& paths, const CoursePosition& position) {
  const Translation words = translation_of(places);
  fmt::print("\n{}\n", words(msg("To take another path:")));
  constexpr size_t id_columns = 10;
  for (const Path& path : paths.all) {
    if (path.id != position.path.id) {
      fmt::print("  {}{}\n", adapted("./lab path {}", padded(path.id, id_columns)),
                 words(msg("{}: {} of {} done", words(path.title), position.done_on(path),
                           path.steps.size())));
    }
  }
}

Result<> store_path_choice(const Places& places, const Paths& paths, const std::string& wanted) {
  if (paths.named(wanted) == nullptr) {
    return kafka::fail(
        kafka::ErrorCode::InvalidRequest,
        translation_of(places)(msg("there is no path '{}'; use one of these: {}", wanted,
                                   fmt::format("{}", fmt::join(paths.ids(), ", ")))));
  }
  if (!progress_of(places).note_path(wanted)) {
    return kafka::fail(
        kafka::ErrorCode::KafkaStorageError,
        fmt::format("your progress could not be written to {}", places.state.string()));
  }
  return {};
}

Result<> choose_and_print_path(const Places& places, const std::string& wanted) {
  const auto chapters = TRY(load_chapters(places.labs()));
  const Paths paths = TRY(load_paths(places.labs(), chapters));
  if (paths.all.empty()) {
    return kafka::fail(
        kafka::ErrorCode::InvalidRequest,
        translation_of(places)(msg("this copy of the course has no paths; try ./lab list")));
  }
  if (!wanted.empty()) {
    TRY(store_path_choice(places, paths, wanted));
  }
  print_paths(places, paths, position_in_course(paths, chapters, progress_of(places)));
  return {};
}

}  // namespace

Message estimated_time(int minutes) {
  constexpr int hour = 60;
  return minutes < 2 * hour ? msg("{} min", minutes) : msg("{} h", minutes / hour);
}

std::vector<Message> ways_onward(const Places& places, const Paths& paths,
                                 const CoursePosition& position) {
  std::vector<Message> ways;
  if (position.on_path > 0 && position.ahead.front().lab == nullptr) {
    ways.push_back(way_to_step(places, paths, position.path, position.ahead.front()));
  }
  if (const PathStep* lab = position.next_lab()) {
    ways.push_back(way_to_step(places, paths, position.path, *lab));
  }
  return ways;
}

void print_ways_onward(const Places& places, const Paths& paths, const CoursePosition& position) {
  const Translation words = translation_of(places);
  const std::vector<Message> ways = ways_onward(places, paths, position);
  if (ways.empty()) {
    fmt::print("{}\n", words(msg("All passed.")));
  }
  for (const Message& way : ways) {
    const Message line = &way == ways.data() ? msg("Next: {}", way) : msg("Then: {}", way);
    fmt::print("{}\n", folded(words(line), columns_of_output(), 2));
  }
}

void print_paths(const Places& places, const Paths& paths, const CoursePosition& position) {
  const Translation words = translation_of(places);
  const Path& own = position.path;
  fmt::print("{}\n", folded(words(msg("Your path is \"{}\": {} of {} done.", words(own.title),
                                      position.done_on(own), own.steps.size())),
                            columns_of_output(), 0));
  print_steps_of_path(places, position);
  print_ways_onward(places, paths, position);
  if (paths.all.size() > 1) {
    print_other_paths(places, paths, position);
  }
}

int choose_path(const Places& places, const std::string& wanted) {
  const auto done = choose_and_print_path(places, wanted);
  return done ? 0 : refuse(done.error().message);
}

}  // namespace kraftlab
