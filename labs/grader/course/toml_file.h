// The only reader of TOML files. notes/manual/writing_a_lab.md states its limits.
#pragma once

// toml++ 3.3 asserts on typos such as `a = [}`, and with NDEBUG it assumes that they never occur.
// Without either, its parser reports them. So include the library only through this header.
#pragma push_macro("NDEBUG")
#undef NDEBUG
#define TOML_ASSERT(condition) static_cast<void>(0)
#include <toml++/toml.h>
#pragma pop_macro("NDEBUG")

#include <filesystem>

#include "protocol/result.h"

namespace kraftlab {

// Returns an empty table if the file does not exist. An error names the file and, for a mistake in
// its content, the line.
kafka::Result<toml::table> read_toml_file(const std::filesystem::path& file);

}  // namespace kraftlab
