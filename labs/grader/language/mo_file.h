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
  // If the file is missing, the catalog is empty.
  explicit MoFile(const std::filesystem::path& file);

  [[nodiscard]] std::optional<std::string> find(std::string_view id, size_t form) const;
  [[nodiscard]] const auto& entries() const { return forms_; }

 private:
  // Maps the singular of each message id to its translated forms, separated by '\0'.
  std::map<std::string, std::string, std::less<>> forms_;
};

// Returns the index of the plural form that the language uses for the count `n`. The build
// generates this function from each catalog's Plural-Forms header.
size_t plural_form(std::string_view language, uint64_t n);

}  // namespace kraftlab
