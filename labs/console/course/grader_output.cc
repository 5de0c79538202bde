#include "labs/console/course/grader_output.h"

#include <algorithm>
#include <utility>

#include "labs/cli/grade_event_mark.h"
#include "labs/grader/model/json_text.h"

namespace kraftlab::console {
namespace {

constexpr size_t event_bytes_max = 64 << 10;

}  // namespace

void GraderOutput::add(std::string_view bytes) {
  const std::string text = std::exchange(undecided_, {}).append(bytes);
  std::string_view rest = text;
  for (size_t at = 0; (at = rest.find(grade_event_mark.front())) != std::string_view::npos;) {
    keep(rest.substr(0, at));
    rest.remove_prefix(at);
    const bool is_marked = rest.starts_with(grade_event_mark);
    const size_t end = is_marked ? rest.find('\n') : std::string_view::npos;
    if (grade_event_mark.starts_with(rest) ||
        (is_marked && end == std::string_view::npos && rest.size() < event_bytes_max)) {
      undecided_ = rest;
      return;
    }
    if (end != std::string_view::npos &&
        obey(rest.substr(0, end).substr(grade_event_mark.size()))) {
      rest.remove_prefix(end + 1);
    } else {
      keep(rest.substr(0, 1));
      rest.remove_prefix(1);
    }
  }
  keep(rest);
}

bool GraderOutput::obey(std::string_view event) {
  const json said = parse_json(event);
  const json name = said.is_object() ? said.value("event", json()) : json();
  if (name == "begin") {
    begin();
  } else if (name == "end") {
    end();
    verdict_ = said.value("verdict", json());
    trial_ = said.value("trial", json());
  } else if (name == "progress") {
    progress_ = said.value("progress", json());
  }
  return name == "begin" || name == "end" || name == "progress";
}

void GraderOutput::begin() {
  *this = GraderOutput();
  is_running_ = true;
  began_ = std::chrono::system_clock::now();
}

void GraderOutput::end() {
  keep(std::exchange(undecided_, {}));
  is_running_ = false;
}

void GraderOutput::keep(std::string_view text) {
  if (!is_running_) {
    return;  // What `watch` prints between runs is meant for a terminal.
  }
  const size_t room = std::min(part_bytes_max - head_.size(), text.size());
  head_ += text.substr(0, room);
  tail_ += text.substr(room);
  if (tail_.size() > 2 * part_bytes_max) {
    omitted_ += tail_.size() - part_bytes_max;
    tail_.erase(0, tail_.size() - part_bytes_max);
  }
}

json GraderOutput::describe() const {
  const auto elapsed = std::chrono::system_clock::now() - began_;
  // Whole output is sent as one string, so that no UTF-8 character is cut in two.
  const bool is_whole = omitted_ == 0;
  return {{"running", is_running_},
          {"began_ms", began_.time_since_epoch() / std::chrono::milliseconds(1)},
          {"elapsed_ms", is_running_ ? elapsed / std::chrono::milliseconds(1) : 0},
          {"verdict", verdict_},
          {"trial", trial_},
          {"progress", is_running_ ? progress_ : json()},
          {"output",
           {{"head", is_whole ? head_ + tail_ : head_},
            {"omitted", omitted_},
            {"tail", is_whole ? "" : tail_}}}};
}

}  // namespace kraftlab::console
