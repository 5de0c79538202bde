// Reads a file that a person wrote: properties, compose, JSON, CSV, answers.
//
// The broker, the tools and the grader all read such files here, so all of them accept the same
// encodings (broker/base/user_text.h) and names. Header-only: its users need not link the io room.
// Every failure is INVALID_CONFIG, with a message that names the file, the cause and the next step.
#pragma once

#include <strings.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <optional>
#include <string>
#include <system_error>
#include <vector>

#include "broker/base/text.h"
#include "broker/base/user_text.h"
#include "protocol/result.h"

namespace kafka {

inline constexpr size_t user_file_bytes_max = size_t{16} << 20U;

namespace user_file_detail {

inline std::unexpected<Error> refusal(const std::filesystem::path& path, const std::string& cause) {
  return fail(ErrorCode::InvalidConfig, path.string() + ": " + cause);
}

// Returns the sorted names in the directory of `path` that equal `name`, ignoring case.
inline std::vector<std::string> names_like(const std::filesystem::path& path,
                                           const std::string& name) {
  std::vector<std::string> names;
  std::error_code error;  // A directory that cannot be listed counts as empty.
  std::filesystem::directory_iterator entry(path.has_parent_path() ? path.parent_path() : ".",
                                            error);
  for (; !error && entry != std::filesystem::directory_iterator(); entry.increment(error)) {
    if (::strcasecmp(entry->path().filename().c_str(), name.c_str()) == 0) {
      names.push_back(entry->path().filename().string());
    }
  }
  std::ranges::sort(names);
  return names;
}

// Reads a file in pieces, because a pipe or a device does not report its size.
inline Result<std::string> read_bytes(const std::filesystem::path& path, size_t bytes_max) {
  std::ifstream file(path, std::ios::binary);
  std::string bytes;
  std::array<char, 16384> piece{};
  while (file && bytes.size() <= bytes_max) {
    file.read(piece.data(), piece.size());
    bytes.append(piece.data(), static_cast<size_t>(file.gcount()));
  }
  if (bytes.size() > bytes_max) {
    return refusal(path, "the file is larger than the limit of " + std::to_string(bytes_max) +
                             " bytes. Check that it is the right file.");
  }
  if (!file.eof()) {
    return refusal(path, "cannot read it: " + std::generic_category().message(errno) +
                             ". Check the path and its permissions.");
  }
  return bytes;
}

}  // namespace user_file_detail

// Returns `path` if it exists, or else the file beside it whose name differs only in case, or else
// nullopt. It fails if there are several such files, or only NAME.txt.
[[nodiscard]] inline Result<std::optional<std::filesystem::path>> find_user_file(
    const std::filesystem::path& path) {
  using namespace user_file_detail;
  std::error_code error;
  if (std::filesystem::status(path, error).type() != std::filesystem::file_type::not_found) {
    return path;
  }
  const std::string name = path.filename().string();
  const std::vector<std::string> names = names_like(path, name);
  if (names.size() > 1) {
    return refusal(path, "the names " + join_with(" and ", names) +
                             " differ only in capitals. Keep one, and name it " + name + ".");
  }
  if (names.size() == 1) {
    return path.parent_path() / names.front();
  }
  if (const auto longer = names_like(path, name + ".txt"); !longer.empty()) {
    return refusal(path, "the file is named " + longer.front() +
                             ". An editor added .txt, which Windows may hide. Rename it to " +
                             name + ".");
  }
  return std::nullopt;
}

// Reads the bytes of the file that find_user_file() finds, for a format that may be binary.
[[nodiscard]] inline Result<std::optional<std::string>> read_user_bytes(
    const std::filesystem::path& path) {
  const auto found = TRY(find_user_file(path));
  if (!found) {
    return std::nullopt;
  }
  return TRY(user_file_detail::read_bytes(*found, user_file_bytes_max));
}

// Reads the text of the file that find_user_file() finds. Returns nullopt if there is none.
[[nodiscard]] inline Result<std::optional<UserText>> read_user_file(
    const std::filesystem::path& path, size_t bytes_max = user_file_bytes_max) {
  const auto found = TRY(find_user_file(path));
  if (!found) {
    return std::nullopt;
  }
  const std::string bytes = TRY(user_file_detail::read_bytes(*found, bytes_max));
  auto decoded = decode_user_text(bytes);
  if (!decoded) {
    return user_file_detail::refusal(*found, decoded.error().message);
  }
  return std::move(*decoded);
}

}  // namespace kafka
