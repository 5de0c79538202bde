// Language: what the labs say, in another language than English. Translations are files beside the
// English ones, and whatever has none is shown in English:
//
//   README.ru.md, hints/1.ru.md   beside README.md, hints/1.md
//   NN_name/ru.po                 the gettext catalog of a lab's rules and of its lab.toml
//   grader/language/ru.po         the catalog of the grader, and of messages that labs share
//
// The build compiles each catalog to locale/ru/LC_MESSAGES/FOLDER.mo, beside the program.
// A verdict as JSON stays English: programs read it.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "labs/grader/language/message.h"
#include "labs/grader/language/mo_file.h"

namespace kraftlab {

// `wanted` (--lang), else what LC_ALL, LC_MESSAGES or LANG say: "ru"; "en" for C, POSIX and none.
std::string language_of(const std::string& wanted);

// README.ru.md for README.md, where there is one.
std::filesystem::path in_language(const std::filesystem::path& file, const std::string& language);

// Messages as a person reads them: in their language, and adapted to the installation.
class Translation {
 public:
  Translation() = default;  // English

  // `catalogs` is the build's folder `locale`. `lab` is the name of a lab's folder, or empty; its
  // catalog goes before the grader's.
  Translation(const std::filesystem::path& catalogs, std::string language, const std::string& lab);

  std::string operator()(const Message& message, std::string_view frame_mark = {}) const;
  // Of an id without arguments: a rule's sentence, or a text of lab.toml.
  std::string operator()(std::string_view id) const;

 private:
  std::string look_up(std::string_view id, const char* plural_id, uint64_t count) const;

  std::string language_;
  std::vector<MoFile> catalogs_;
};

}  // namespace kraftlab
