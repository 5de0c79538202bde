// A README or a hint may have parts for some learners only:
//
//   <!-- for cpp python -->   begins a part for these languages, or for a client such as aiokafka
//   <!-- for go -->           begins an alternative to it
//   <!-- for all -->          ends the alternatives
#pragma once

#include <string>

#include "labs/grader/language/client.h"

namespace kraftlab {

// Of each set of alternatives: the one for the client, else for its language, else the first.
std::string text_for(Client client, const std::string& text);

// False if the text has alternatives, but none for the client or its language.
bool has_part_for(Client client, const std::string& text);

// A hint of a lab with stages has a part for each, which begins with <!-- stage 4 -->. Any other text
// stays whole.
std::string text_for_stage(int stage, const std::string& text);

}  // namespace kraftlab
