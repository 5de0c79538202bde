// ErrorFolder: takes the reports of planned errors (verdict/planned_errors.h) out of what a program
// prints, so that its own errors stand out. A report is a line with its indented lines and details,
// or a Python traceback. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "labs/grader/verdict/planned_errors.h"

namespace kraftlab {

class ErrorFolder {
 public:
  // With FirstLine, the first report of each kind of error keeps the line that names the error.
  enum class Keep : uint8_t { Nothing, FirstLine };
  ErrorFolder(PlannedErrors planned, Keep keep) : planned_(std::move(planned)), keep_(keep) {}

  // Takes the program's next output, and returns the text to show now. An unfinished line or
  // traceback is held back until more bytes come. Empty `bytes` signal a pause, and release it.
  std::string pass(std::string_view bytes);

  [[nodiscard]] size_t folded_lines() const { return folded_lines_; }

 private:
  void add_line(std::string_view line, std::string& shown);
  void end_report(std::string& shown);

  PlannedErrors planned_;
  Keep keep_;
  std::string unfinished_line_;
  std::string report_;
  bool is_in_traceback_ = false;
  bool follows_planned_ = false;  // Whether the previous report was hidden as a planned error.
  std::set<std::string_view> seen_;
  size_t folded_lines_ = 0;
};

std::string without_planned_errors(std::string_view output, const PlannedErrors& planned);

}  // namespace kraftlab
