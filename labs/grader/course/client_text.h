// A README or a hint may have parts for some learners only:
//
//   <!-- for cpp python -->   begins a part for these languages, or for a client such as aiokafka
//   <!-- for go -->           begins an alternative to it
//   <!-- for all -->          ends the alternatives
#pragma once

#include <string>

#include "labs/grader/language/client.h"

namespace kraftlab {

// Returns the text with one part of each set of alternatives: the part for the client, or else the
// part for its language, or else the first.
std::string text_for(Client client, const std::string& text);

// False if the text has alternatives, but none for the client or its language.
bool has_part_for(Client client, const std::string& text);

// Returns the part of a hint that begins with a marker such as <!-- stage 4 -->. A text without a
// marker for this stage is returned whole.
std::string text_for_stage(int stage, const std::string& text);

}  // namespace kraftlab
