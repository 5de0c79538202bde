#include "labs/grader/course/starter_comments.h"

#include <fmt/format.h>

#include "labs/grader/course/toml_file.h"
#include "labs/grader/language/language.h"
#include "labs/local/os/source_files.h"
#include "labs/local/os/text_file.h"

namespace kraftlab {

Result<StarterComments> load_starter_comments(const LabFiles& lab, const std::string& language) {
  const std::filesystem::path file = in_language(lab.folder / "comments.toml", language);
  const toml::table table = TRY(read_toml_file(file));
  StarterComments comments;
  for (const auto& [english, translation] : table) {
    if (english.empty() || !translation.is_string()) {
      return kafka::fail(kafka::ErrorCode::InvalidConfig,
                         fmt::format(R"({}, line {}: write "English text" = "its translation")",
                                     file.string(), translation.source().begin.line));
    }
    comments.emplace(english.str(), translation.value_or(std::string()));
  }
  return comments;
}

Result<> translate_starter(const StarterComments& comments, const std::filesystem::path& folder) {
  for (const std::string& source : source_files_in(folder)) {
    const std::string original = read_file(folder / source);
    std::string text = original;
    // In reverse order, a text comes before each shorter one that it begins with.
    for (auto comment = comments.rbegin(); comment != comments.rend(); ++comment) {
      const auto& [english, translation] = *comment;
      for (size_t at = text.find(english); at != std::string::npos;
           at = text.find(english, at + translation.size())) {
        text.replace(at, english.size(), translation);
      }
    }
    if (text != original) {
      TRY(replace_file(folder / source, text));
    }
  }
  return {};
}

}  // namespace kraftlab
