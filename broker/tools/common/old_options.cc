#include "broker/tools/common/old_options.h"

#include <algorithm>
#include <cstdio>
#include <string>
#include <utility>

#include "broker/base/text.h"
#include "broker/client/common/console.h"
#include "broker/tools/common/old_names.h"

namespace kafka {
namespace {

// Returns the position after one option, which is --NAME VALUE, --NAME=VALUE or --NAME.
Words::iterator end_of_option(Words::iterator option, Words::iterator end) {
  const bool has_value_word =
      !option->contains('=') && option + 1 != end && !option[1].starts_with("--");
  return option + (has_value_word ? 2 : 1);
}

void replace_moved_class(Words::iterator option, Words::iterator end) {
  std::string& word = *(end_of_option(option, end) - 1);
  const size_t begin = option->contains('=') ? option->find('=') + 1 : 0;
  if (const MovedClass* moved = find_moved_class(std::string_view(word).substr(begin))) {
    print_error("Warning: {} is gone from Kafka 4; use {}.\n", moved->old_name, moved->name);
    word.replace(begin, std::string::npos, moved->name);
  }
}

}  // namespace

std::string_view option_name_in(std::string_view word) {
  if (!word.starts_with('-')) {
    return "";
  }
  word.remove_prefix(word.starts_with("--") ? 2 : 1);
  return word.substr(0, word.find('='));
}

bool has_option_word(const Words& words, std::string_view name) {
  return std::ranges::find(words, name, option_name_in) != words.end();
}

bool replace_removed_options(std::string_view tool, Words& words) {
  using enum RemovedOption::Fate;
  for (auto word = words.begin(); word != words.end() && *word != "--";) {
    const std::string_view name = option_name_in(*word);
    const RemovedOption* old = find_removed_option(tool, name);
    if (old == nullptr) {
      if (name == "formatter" || name == "line-reader") {
        replace_moved_class(word, words.end());
      }
      ++word;
    } else if (old->fate == Refused) {
      print_error("--{} is gone from Kafka 4; {}.\n", old->name, old->instead);
      return false;
    } else if (old->fate == Renamed && !has_option_word(words, old->instead)) {
      print_error("Warning: --{} is gone from Kafka 4; use --{}.\n", old->name, old->instead);
      word->replace(0, word->find('='), "--" + std::string(old->instead));
      ++word;
    } else {  // The option is ignored, or the command also has its new name, which wins.
      print_error("Warning: --{} is gone from Kafka 4; leave it out.\n", old->name);
      word =
          words.erase(word, old->fate == IgnoredFlag ? word + 1 : end_of_option(word, words.end()));
    }
  }
  return true;
}

void print_removed_options(std::string_view tool) {
  Words names;
  for (const RemovedOption& old : removed_options) {
    if (old.tool == tool && old.fate != RemovedOption::Fate::Refused) {
      names.push_back("--" + std::string(old.name));
    }
  }
  if (!names.empty()) {
    std::fflush(stdout);
    print_error("\nOptions of earlier releases, taken with a warning:\n  {}\n",
                join_with(" ", names));
  }
}

}  // namespace kafka
