// A whole file as text.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>

#include "protocol/result.h"

namespace kraftlab {

using kafka::Result;

// Empty when there is no such file.
std::string read_file(const std::filesystem::path& path);

Result<> write_run_file(const std::filesystem::path& path, std::string_view content,
                        bool append = false);

// For a recording: only its owner may read it.
Result<> write_private_file(const std::filesystem::path& path, std::string_view content,
                            bool append = false);

}  // namespace kraftlab
