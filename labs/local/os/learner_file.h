// The files that a learner writes, read as broker/io/user_file.h reads them.
#pragma once

#include <filesystem>
#include <string>

#include "broker/io/user_file.h"

namespace kraftlab {

// Returns the file's text, or an empty string if there is no such file.
inline kafka::Result<std::string> learner_text(const std::filesystem::path& path) {
  const auto file = TRY(kafka::read_user_file(path));
  return file ? file->text : "";
}

// For a file that another program opens by name: fails if it exists only under a similar name.
inline kafka::Result<> has_exact_name(const std::filesystem::path& path) {
  const auto found = TRY(kafka::find_user_file(path));
  if (found && *found != path) {
    return kafka::fail(kafka::ErrorCode::InvalidRequest,
                       found->string() + " has capitals in its name. Rename it to " +
                           path.filename().string() + ".");
  }
  return {};
}

}  // namespace kraftlab
