#include "labs/grader/language/mo_file.h"

#include <algorithm>
#include <cstring>
#include <vector>

#include "labs/local/os/text_file.h"
#include "labs/local/os/words.h"

namespace kraftlab {

MoFile::MoFile(const std::filesystem::path& file) {
  constexpr uint32_t magic = 0x950412de;
  const std::string bytes = read_file(file);
  // Reads the uint32 at this byte offset, or returns 0 beyond the end of the file.
  const auto number = [&](size_t at) {
    uint32_t value = 0;
    if (at + sizeof value <= bytes.size()) {
      std::memcpy(&value, &bytes[at], sizeof value);
    }
    return size_t{value};
  };
  const auto text = [&](size_t table, size_t index) {
    const size_t row = table + (8 * index);
    return bytes.substr(std::min(number(row + 4), bytes.size()), number(row));
  };
  const size_t count = number(0) == magic ? std::min(number(8), bytes.size() / 16) : 0;
  for (size_t index = 0; index < count; ++index) {
    const std::string id = text(number(12), index);
    forms_[id.substr(0, id.find('\0'))] = text(number(16), index);
  }
  forms_.erase("");  // The entry with the empty id is the catalog's header.
}

std::optional<std::string> MoFile::find(std::string_view id, size_t form) const {
  const auto found = forms_.find(id);
  if (found == forms_.end()) {
    return std::nullopt;
  }
  const std::vector<std::string> forms = split_at('\0', found->second);
  return form < forms.size() ? std::optional(forms[form]) : std::nullopt;
}

}  // namespace kraftlab
