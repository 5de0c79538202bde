#include "labs/grader/run/program_error.h"

#include <re2/re2.h>

#include <algorithm>
#include <charconv>
#include <optional>
#include <span>

#include "broker/base/text.h"
#include "labs/grader/model/json_text.h"
#include "labs/grader/run/error_folder.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/output_signs.h"
#include "labs/local/os/words.h"

namespace kraftlab {
namespace {

using OutputLines = std::span<const std::string>;

bool is_indented(std::string_view line) {
  return line.starts_with(' ') || line.starts_with('\t');
}

bool has_any(std::string_view line, std::initializer_list<std::string_view> words) {
  return std::ranges::any_of(words, [&](std::string_view word) { return line.contains(word); });
}

// Returns the file path at the end of the text. A Java stack frame has only a file name, so its
// package supplies the folders: "at shop.App.main(App.java" gives "shop/App.java".
std::string path_at_end_of(std::string_view text) {
  static const RE2 java_frame(R"(([\w.]*\.)?[\w$]+\.[\w$<>]+\(([^()/]+)$)");
  std::string package;
  if (std::string name; RE2::PartialMatch(std::string(text), java_frame, &package, &name)) {
    std::ranges::replace(package, '.', '/');
    return package + name;
  }
  const std::string_view path = text.substr(text.find_last_of(" \t\"(") + 1);
  return std::string(path.substr(path.starts_with("./") ? 2 : 0));
}

// Returns how many characters of the path `file` the end of the text shows, or 0 if the text names
// another file.
size_t shown_length_of(std::string_view file, std::string_view text) {
  if (text.contains("/site-packages/") || text.contains("/dist-packages/")) {
    return 0;
  }
  if (text == file || (text.ends_with(file) &&
                       std::string_view("/ \"(").contains(text[text.size() - file.size() - 1]))) {
    return file.size();
  }
  const std::string path = path_at_end_of(text);
  return file == path || file.ends_with("/" + path) ? path.size() : 0;
}

// Parses the text after a file name, such as ":12: error". Returns the line number and the
// remaining text.
std::optional<ProgramError> line_number_in(std::string_view after_name) {
  for (const std::string_view separator : {":", ": ", ": line ", "\", line ", ":["}) {
    std::string_view rest = after_name.substr(std::min(separator.size(), after_name.size()));
    if (int number = 0; after_name.starts_with(separator) &&
                        std::from_chars(rest.begin(), rest.end(), number).ec == std::errc()) {
      // Maven writes the line and column as [12,5].
      const char* place = separator == ":[" ? "0123456789,]" : "0123456789:";
      rest.remove_prefix(std::min(rest.find_first_not_of(place), rest.size()));
      return ProgramError{.text = std::string(kafka::trim(rest)), .line = number};
    }
  }
  return std::nullopt;
}

// Returns the file and line number that an output line names, with the rest of the line as the
// text. Among files with the same name, the longest matching path wins.
std::optional<ProgramError> place_named_in(std::string_view line,
                                           const std::vector<std::string>& files) {
  std::optional<ProgramError> best;
  size_t best_end = line.size();
  size_t best_length = 0;
  for (const std::string& file : files) {
    const std::string_view name = std::string_view(file).substr(file.rfind('/') + 1);
    for (size_t at = line.find(name); at != std::string_view::npos; at = line.find(name, at + 1)) {
      const size_t end = at + name.size();
      auto place = line_number_in(line.substr(end));
      const size_t length = place ? shown_length_of(file, line.substr(0, end)) : 0;
      if (place && length > 0 && (end < best_end || (end == best_end && length > best_length))) {
        place->file = told(file);
        best = std::move(place);
        best_end = end;
        best_length = length;
      }
    }
  }
  return best;
}

bool is_at_own_line(const std::optional<ProgramError>& place, const IsOwnLine& is_own) {
  return place && !place->file.empty() && is_own != nullptr && is_own(place->file, place->line);
}

// Python names the innermost call last, and the error below it. Other threads may print in between.
// The last traceback has ended the program, but a SystemError only wraps the error of a callback.
std::optional<ProgramError> last_traceback(OutputLines lines, const std::vector<std::string>& files,
                                           const IsOwnLine& is_own) {
  const RE2 exception(R"((\w+\.)*[A-Z]\w*[a-z]\w*(: .*)?|(\w+\.)+\w+: .*)");
  std::optional<ProgramError> open;
  std::optional<ProgramError> last;
  for (const std::string& line : lines) {
    if (line.starts_with("  File \"")) {
      const auto place = place_named_in(line, files);
      // The place of a syntax error names no function, and is always the line to mark.
      const bool is_call = line.contains(", in ");
      if (!is_call || is_at_own_line(place, is_own) || !is_at_own_line(open, is_own)) {
        open = place.value_or(open.value_or(ProgramError()));
      }
    } else if (open && RE2::FullMatch(line, exception)) {
      open->text = line;
      open->is_of_syntax = RE2::PartialMatch(line, "^(Syntax|Indentation|Tab)Error");
      last = last && (open->file.empty() || line.starts_with("SystemError")) ? last : open;
      open.reset();
    }
  }
  return last;
}

// A compiler reports an error inside a template at the template's line, in setup.h or in a library.
// A note names the line that used the template.
std::optional<ProgramError> error_in_template(OutputLines lines, std::vector<std::string> files) {
  std::erase(files, "setup.h");
  const auto first = std::ranges::find_if(
      lines, [](const std::string& line) { return line.contains(": error: "); });
  if (first == lines.end() || place_named_in(*first, files)) {
    return std::nullopt;
  }
  for (const std::string& line : lines) {
    auto use = place_named_in(line, files);
    if (use && has_any(line, {"required from here", "requested here"})) {
      use->text = first->substr(first->find("error: "));
      use->is_of_syntax = true;
      return use;
    }
  }
  return std::nullopt;
}

// Returns the first line that the learner has written in a stack trace that begins with the
// innermost call. An empty line ends the trace.
std::optional<ProgramError> own_call_in(OutputLines trace, const std::vector<std::string>& files,
                                        const IsOwnLine& is_own) {
  for (size_t at = 0; at < trace.size() && !trace[at].empty(); ++at) {
    auto place = is_indented(trace[at]) ? place_named_in(trace[at], files) : std::nullopt;
    if (is_at_own_line(place, is_own)) {
      return place;
    }
  }
  return std::nullopt;
}

std::optional<ProgramError> error_with_place(OutputLines lines,
                                             const std::vector<std::string>& files,
                                             const IsOwnLine& is_own) {
  if (auto error = error_in_template(lines, files)) {
    return error;
  }
  const RE2 names_error(R"(^(Exception in |panic: |crash: |blocked: |  what\(\):))");
  std::string thrown;  // The latest error message. Java, Go and C++ print it above the stack trace.
  for (size_t at = 0; at < lines.size(); ++at) {
    const std::string& line = lines[at];
    const bool explains_abort = thrown.starts_with("what():") && line.starts_with("crash: ");
    if (RE2::PartialMatch(line, names_error) && !explains_abort) {
      thrown = kafka::trim(line);
    }
    auto error = place_named_in(line, files);
    // Outside a traceback, a line that names a Python file is only a log message.
    if (!error || error->file.ends_with(".py")) {
      continue;
    }
    if (is_indented(line) && !thrown.empty()) {
      error = own_call_in(lines.subspan(at), files, is_own).value_or(*error);
      error->text = thrown;
      return error;
    }
    if (!is_indented(line) && !error->text.empty() &&
        !has_any(error->text, {"arning:", "note:", "required from"}) &&
        !line.starts_with("[WARNING]") && !line.starts_with("In file included from ")) {
      error->is_of_syntax =
          RE2::PartialMatch(line, R"(\.go:\d+:\d+: |^\[ERROR\] .*:\[\d+,\d+\] )") ||
          RE2::PartialMatch(error->text, "^(fatal )?error: |^[Ss]yntax error|^unexpected EOF");
      return error;
    }
  }
  return std::nullopt;
}

ProgramError error_without_place(std::vector<std::string> lines) {
  std::erase_if(lines, [](const std::string& line) {
    return line.empty() || is_indented(line) || line.starts_with("lab: ") ||
           line.starts_with("--- program ") || line.starts_with("kraftlab: ");
  });
  const RE2 certain(
      "[Mm]issing required|undefined reference|^crash: |"
      R"(^(\S+ )?(\S+\] )?(ERROR|Error|error|FATAL)\b|^[\w.]+(Exception|Error)\b|)"
      "^Exception in thread \"|ERROR:  |SQLSTATE");
  const auto named = std::ranges::find_if(lines, [&](const std::string& line) {
    return has_option_error(line) || RE2::PartialMatch(line, certain);
  });
  if (named != lines.end()) {
    return {.text = *named, .is_of_syntax = named->contains("undefined reference")};
  }
  // Of several lines, none is picked as the error, and the learner must read the output.
  return {.text = lines.size() == 1 ? lines.front() : ""};
}

// Returns the start and end of a long output, and the last crash reports between them. A program
// that prints in a loop leaves millions of lines. A compiler's error comes first, and a crash comes
// last, unless another thread or program keeps printing.
std::vector<std::string> lines_to_search(std::string_view output) {
  constexpr size_t end_bytes = size_t{128} * 1024;
  constexpr size_t report_bytes = size_t{16} * 1024;
  if (output.size() <= 2 * end_bytes) {
    return split_at('\n', std::string(output));
  }
  const size_t tail_at = output.size() - end_bytes;
  std::string text(output.substr(0, end_bytes));
  for (const char* report : {"\nTraceback (most recent call last)", "\nException in thread \"",
                             "\npanic: ", "\n  what():", "\ncrash: "}) {
    if (const size_t at = output.rfind(report, tail_at); at != std::string_view::npos) {
      text += output.substr(at, report_bytes);
    }
  }
  return split_at('\n', text.append("\n").append(output.substr(tail_at)));
}

}  // namespace

ProgramError first_error_in(std::string_view output, const std::vector<std::string>& files,
                            const IsOwnLine& is_own) {
  // The limit is generous, because a schema registry gives its reasons at the end of a long
  // message.
  constexpr size_t text_bytes_max = 800;
  const std::vector<std::string> lines = lines_to_search(output);
  ProgramError error =
      last_traceback(lines, files, is_own)
          .value_or(error_with_place(lines, files, is_own).value_or(error_without_place(lines)));
  // Prefer the registry's refusal of a schema. A reader with that schema fails at the same time,
  // but only the refusal lists all the reasons.
  constexpr std::string_view refusal = "Schema being registered is incompatible";
  if (const size_t at = output.find(refusal); at != output.npos) {
    error = {.text = std::string(output.substr(at, output.find('\n', at) - at))};
  }
  if (error.text.size() > text_bytes_max) {
    error.text = error.text.substr(0, text_bytes_max) + "...";
  }
  // The round trip through JSON replaces bytes that are not UTF-8.
  error.text = parse_json(json_line(nlohmann::json(told(error.text))));
  return error;
}

ProgramError own_error_in(std::string_view output, const std::vector<std::string>& files,
                          const std::vector<Start>& starts, const PlannedErrors& planned,
                          const IsOwnLine& is_own) {
  const ProgramError own = first_error_in(without_planned_errors(output, planned), files, is_own);
  const bool is_report = is_error_report(own, planned);
  const bool has_failed = std::ranges::any_of(starts, [](const Start& one) {
    return one.exit_code != 0 && !one.killed && !one.stopped && !one.idle && !one.timed_out;
  });
  if (has_failed && !is_report && std::ranges::none_of(starts, &Start::restarted)) {
    return first_error_in(output, files, is_own);
  }
  const bool is_wanted =
      is_report || std::ranges::any_of(starts, &Start::exit_code) || has_option_error(output);
  const std::string_view unflushed = unflushed_warning_in(output);
  if (!unflushed.empty() && (!is_wanted || own.text.empty() || own.text.contains(unflushed))) {
    return first_error_in(unflushed, {});
  }
  return is_wanted ? own : ProgramError();
}

}  // namespace kraftlab
