// The entry point of ./lab drill. labs/drills implements it, so the first stages of the build need
// only this declaration.
#pragma once

#include <string>
#include <vector>

namespace kraftlab {

// `words` are those after "drill". Returns the exit status.
int run_drill_command(const std::vector<std::string>& words);

}  // namespace kraftlab
