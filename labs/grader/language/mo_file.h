// MoFile: the translations of one catalog, as msgfmt writes them on this machine.
//
//   uint32 magic, revision, count, offset of the ids' table, offset of the translations' table
//   table := count x { uint32 length, uint32 offset }
//
// A message with a count has "one\0many" as its id, and its forms as "first\0second...".
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace kraftlab {

class MoFile {
 public:
  explicit MoFile(const std::filesystem::path& file);  // a missing file translates nothing

  [[nodiscard]] std::optional<std::string> find(std::string_view id, size_t form) const;
  [[nodiscard]] const auto& entries() const { return forms_; }

 private:
  std::map<std::string, std::string, std::less<>> forms_;  // by the id's singular
};

// Which form the language takes for this count. The build makes it from each Plural-Forms header.
size_t plural_form(std::string_view language, uint64_t n);

}  // namespace kraftlab
