#include "labs/grader/run/error_folder.h"

#include <algorithm>
#include <initializer_list>
#include <utility>

namespace kraftlab {
namespace {

constexpr size_t held_bytes_max = size_t{64} * 1024;

bool begins_with_any(std::string_view text, std::initializer_list<std::string_view> starts) {
  return std::ranges::any_of(starts, [&](std::string_view one) { return text.starts_with(one); });
}

// Returns whether the line continues the report of the line before it.
bool is_detail(std::string_view line) {
  return begins_with_any(line, {" ", "\t", "\n", "DETAIL:", "HINT:", "CONTEXT:", "Caused by: ",
                                "The above exception was", "During handling of the above"});
}

// Returns the last line of the report that contains `text`.
std::string_view line_with(std::string_view report, std::string_view text) {
  const size_t at = report.rfind(text);
  // Without an earlier newline, npos + 1 wraps to 0.
  const size_t begin = report.rfind('\n', at) + 1;
  return report.substr(begin, report.find('\n', at) - begin);
}

}  // namespace

std::string ErrorFolder::pass(std::string_view bytes) {
  std::string shown;
  const bool is_pause = bytes.empty();
  for (size_t end = bytes.find('\n'); end != std::string_view::npos; end = bytes.find('\n')) {
    add_line(std::exchange(unfinished_line_, {}).append(bytes.substr(0, end + 1)), shown);
    bytes.remove_prefix(end + 1);
  }
  unfinished_line_ += bytes;
  const bool lets_go = is_pause || report_.size() + unfinished_line_.size() > held_bytes_max;
  if (lets_go && !unfinished_line_.empty()) {
    add_line(std::exchange(unfinished_line_, {}), shown);
  }
  if (lets_go || !is_in_traceback_) {
    end_report(shown);
  }
  return shown;
}

void ErrorFolder::add_line(std::string_view line, std::string& shown) {
  const bool ends_traceback = is_in_traceback_ && !is_detail(line);
  if (!is_in_traceback_ && !is_detail(line)) {
    end_report(shown);
    is_in_traceback_ = line.starts_with("Traceback (most recent call last)");
  }
  report_ += line;
  if (ends_traceback) {
    end_report(shown);
  }
}

void ErrorFolder::end_report(std::string& shown) {
  const std::string report = std::exchange(report_, {});
  const bool is_traceback = std::exchange(is_in_traceback_, false);
  if (report.empty()) {
    return;
  }
  // The grader's own lines are always shown. They share this stream, and name the planned errors.
  if (begins_with_any(report, {"lab: ", "kraftlab: "})) {
    shown += report;
    return;
  }
  // Only a traceback's last line is searched, because the others quote the program's source, which
  // may name an error that it handles.
  const std::string_view error =
      is_traceback ? std::string_view(report).substr(report.rfind('\n', report.size() - 2) + 1)
                   : std::string_view(report);
  const std::string_view sign = planned_error_in(error, planned_);
  // Python wraps the exception of a delivery report in a SystemError.
  const bool is_rest = follows_planned_ && (is_detail(report) || error.starts_with("SystemError"));
  follows_planned_ = !sign.empty() || is_rest;
  if (!follows_planned_) {
    shown += report;
    return;
  }
  folded_lines_ += static_cast<size_t>(std::ranges::count(report, '\n'));
  if (keep_ == Keep::FirstLine && !is_rest && seen_.insert(sign).second) {
    const std::string_view first = error.substr(0, error.find('\n'));
    shown += planned_error_in(first, planned_).empty() ? line_with(error, sign) : first;
    shown += '\n';
    folded_lines_ -= report.contains('\n') ? 1 : 0;
  }
}

std::string without_planned_errors(std::string_view output, const PlannedErrors& planned) {
  ErrorFolder folder(planned, ErrorFolder::Keep::Nothing);
  const std::string shown = folder.pass(output);
  return shown + folder.pass({});
}

}  // namespace kraftlab
