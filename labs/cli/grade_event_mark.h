// `kraftlab _grade` prints what `grade` prints, with events in between. An event is this mark, a JSON
// object and a newline. It shares the stream with the learner's program, so that their order is kept.
//
//   {"event": "begin"}
//   {"event": "progress", "progress": {"checks": [{"text", "met"}], "reached", "awaited",
//    "cause", "completed_step"}}   the last step that the run has ticked so far; 0: none
//   {"event": "end", "verdict": {"run", "outcome", "trouble"},   null: the lab was not graded
//    "trial": {"run", "ending", "ending_text", "program", "first_error"}}   null: it was not tried
#pragma once

#include <string_view>

namespace kraftlab {

inline constexpr std::string_view grade_event_mark = "\036kraftlab ";

}  // namespace kraftlab
