#include "labs/grader/language/language.h"

#include <libintl.h>
#include <locale.h>

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <optional>

namespace kraftlab {
namespace {

namespace fs = std::filesystem;

// While it lives, libintl uses the catalogs of one language on this thread.
//
// libintl takes the language from the name of the current locale, and translates nothing in C and
// (since glibc 2.39) C.UTF-8. A container has no other locale, so setlocale() cannot serve. This is
// the C locale under the language's name. LANGUAGE would go before that name, so it is hidden.
class LanguageScope {
 public:
  explicit LanguageScope(const std::string& language) {
    static const locale_t c_locale = newlocale(LC_ALL_MASK, "C", nullptr);
    locale_ = *c_locale;
    locale_.__names[LC_MESSAGES] = language.c_str();
    previous_ = uselocale(&locale_);
    if (const char* value = std::getenv("LANGUAGE")) {
      hidden_ = value;
      unsetenv("LANGUAGE");
    }
  }
  LanguageScope(const LanguageScope&) = delete;
  LanguageScope& operator=(const LanguageScope&) = delete;
  ~LanguageScope() {
    uselocale(previous_);
    if (hidden_) {
      setenv("LANGUAGE", hidden_->c_str(), 1);
    }
  }

 private:
  __locale_struct locale_;
  locale_t previous_;
  std::optional<std::string> hidden_;
};

}  // namespace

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
    : language_(std::move(language)), domains_{"language"} {
  if (!lab.empty()) {
    domains_.insert(domains_.begin(), lab);
  }
  for (const std::string& domain : domains_) {
    bindtextdomain(domain.c_str(), catalogs.c_str());
    bind_textdomain_codeset(domain.c_str(), "UTF-8");  // the C locale's is ASCII
  }
}

const char* Translation::look_up(const char* id, const char* plural_id, uint64_t count) const {
  const LanguageScope scope(language_);
  for (const std::string& domain : domains_) {
    const char* text = plural_id == nullptr ? dgettext(domain.c_str(), id)
                                            : dngettext(domain.c_str(), id, plural_id, count);
    if (text != id && text != plural_id) {  // without a translation, libintl returns its argument
      return text;
    }
  }
  return plural_id == nullptr || count == 1 ? id : plural_id;
}

std::string Translation::operator()(const Message& message) const {
  return message.text([this](const char* id, const char* plural_id, uint64_t count) {
    return look_up(id, plural_id, count);
  });
}

std::string Translation::operator()(std::string_view id) const {
  return id.empty() ? "" : look_up(std::string(id).c_str(), nullptr, 0);  // "" is the header's id
}

}  // namespace kraftlab
