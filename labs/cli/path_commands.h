// The paths in a terminal: ./lab path, the beginning of ./lab list, and the words for what is next.
#pragma once

#include <string>
#include <vector>

#include "labs/grader/course/position.h"
#include "labs/grader/language/message.h"
#include "labs/local/os/places.h"

namespace kraftlab {

// An estimate, such as "15 min" or "4 h".
Message estimated_time(int minutes);

// Returns how to begin the next step, and also the next lab if that step is no lab. The result is
// empty if everything is done.
std::vector<Message> ways_onward(const Places& places, const Paths& paths,
                                 const CoursePosition& position);

// Prints the ways onward, each on its own line.
void print_ways_onward(const Places& places, const Paths& paths, const CoursePosition& position);

// Prints the learner's path with its steps, the ways onward, and a line for each other path.
void print_paths(const Places& places, const Paths& paths, const CoursePosition& position);

// ./lab path: stores `wanted` as the learner's path, unless it is empty, and prints the paths.
int choose_path(const Places& places, const std::string& wanted);

}  // namespace kraftlab
