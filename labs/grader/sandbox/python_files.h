// The files that a Python interpreter needs in the sandbox, and no others.
#pragma once

#include <filesystem>
#include <vector>

#include "protocol/result.h"

namespace kraftlab {

struct PythonFiles {
  std::filesystem::path
      interpreter;  // the program itself, also if a script such as a shim named it
  std::vector<std::filesystem::path> needed;  // without what every sandbox has, such as /usr
};

// Asks the interpreter. Fails if it does not start.
kafka::Result<PythonFiles> files_of_python(const std::filesystem::path& python);

}  // namespace kraftlab
