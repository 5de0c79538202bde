#include "labs/grader/language/language.h"

#include <algorithm>
#include <cctype>
#include <cstdlib>

#include "labs/local/os/installation.h"

namespace kraftlab {

namespace fs = std::filesystem;

std::string language_of(const std::string& wanted) {
  std::string name = wanted;
  for (const char* variable : {"LC_ALL", "LC_MESSAGES", "LANG"}) {
    const char* value = std::getenv(variable);
    if (name.empty() && value != nullptr) {
      name = value;
    }
  }
  name = name.substr(0, name.find_first_of("_.@-"));
  const bool is_language =
      !name.empty() && name.size() <= 3 && std::ranges::all_of(name, [](char c) {
        return std::islower(static_cast<unsigned char>(c)) != 0;
      });
  return is_language ? name : "en";
}

fs::path in_language(const fs::path& file, const std::string& language) {
  fs::path translated = file;
  translated.replace_extension(language + file.extension().string());
  return fs::exists(translated) ? translated : file;
}

Translation::Translation(const fs::path& catalogs, std::string language, const std::string& lab)
    : language_(std::move(language)) {
  for (const std::string& domain : {lab, std::string("language")}) {
    catalogs_.emplace_back(catalogs / language_ / "LC_MESSAGES" / (domain + ".mo"));
  }
}

std::string Translation::look_up(std::string_view id, const char* plural_id, uint64_t count) const {
  const size_t form = plural_id == nullptr ? 0 : plural_form(language_, count);
  for (const MoFile& catalog : catalogs_) {
    if (auto text = catalog.find(id, form)) {
      return *text;
    }
  }
  return std::string(plural_id == nullptr || count == 1 ? id : plural_id);
}

std::string Translation::operator()(const Message& message, std::string_view frame_mark) const {
  return message.text(
      [this](const char* id, const char* plural_id, uint64_t count) {
        return adapted_template(look_up(id, plural_id, count));
      },
      frame_mark);
}

std::string Translation::operator()(std::string_view id) const {
  return adapted_text(look_up(id, nullptr, 0));
}

}  // namespace kraftlab
