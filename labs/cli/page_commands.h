// What the console runs for its pages of the course (labs/console/course/course.h). Both commands take one
// JSON object, and are no interface for other programs.
//
//   _page {"what", "lab", "lang", "in", "text"} --json   prints an object, or {"status", "error", "next"}
//   _page {"what": "answer", "lab", "question", "choice"}   stores the answer to a question
//   _grade {"lab", "lang", "watch"}                      `grade` or `watch`, with grade_event_mark.h
#pragma once

#include <span>

#include "labs/local/services/service_command.h"

namespace kraftlab {

std::span<const ServiceCommand> page_commands();

}  // namespace kraftlab
