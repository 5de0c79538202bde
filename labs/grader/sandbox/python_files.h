// The files that a Python interpreter needs in the sandbox, and no others.
#pragma once

#include <filesystem>
#include <vector>

#include "protocol/result.h"

namespace kraftlab {

struct PythonFiles {
  // The real executable, even if the given path was a wrapper script.
  std::filesystem::path interpreter;
  // The paths to mount, except those that every sandbox has, such as /usr.
  std::vector<std::filesystem::path> needed;
};

// Runs the interpreter to learn which files it needs. Fails if it does not start.
kafka::Result<PythonFiles> files_of_python(const std::filesystem::path& python);

}  // namespace kraftlab
