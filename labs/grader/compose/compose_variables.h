// Variables in a compose file, with the meaning that Docker Compose gives them. Pure: text in, text
// out.
//
//   $NAME, ${NAME}    the variable's value; blank when it is not set
//   ${NAME:-text}     text when it is not set or empty
//   ${NAME:?text}     an error with that text when it is not set or empty
//   ${NAME:+text}     text when it is set and not empty, else blank
//   $$                a dollar sign; so is a $ before no name
//
// Without the colon, an empty variable counts as set. `text` may hold variables, too.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>

#include "protocol/result.h"

namespace kraftlab {

using kafka::Result;
using Variables = std::map<std::string, std::string>;

// Adds to `unset` the names that became blank because nothing sets them.
Result<std::string> put_in_variables(std::string_view text, const Variables& variables,
                                     std::set<std::string>& unset);

// For who does not know the shell's variables: what the known ones and the defaults leave open
// stays as it is written. So does $$.
std::string interpolated(std::string_view text, const Variables& known);

// The variables of a .env file (NAME=value lines) beside those of the environment, which win.
Result<Variables> with_env_file(std::string_view text, const Variables& environment);

// Reads an env_file or .env without expanding its values, and skips malformed lines. A NAME without
// a value becomes ${NAME}, because the shell supplies it.
Variables read_variables(std::string_view text);

}  // namespace kraftlab
