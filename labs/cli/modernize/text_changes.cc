#include "labs/cli/modernize/text_changes.h"

#include <algorithm>
#include <cstdint>
#include <tuple>

namespace kraftlab {
namespace {

// Beyond this many pairs of words, the comparison makes one change of the whole difference.
constexpr size_t word_pairs_max = 4'000'000;

std::vector<std::string_view> words_to_compare(std::string_view text) {
  constexpr std::string_view between = " \t\r\n,-";
  std::vector<std::string_view> words;
  for (size_t at = text.find_first_not_of(between); at != std::string_view::npos;) {
    const size_t end = std::min(text.find_first_of(between, at), text.size());
    words.push_back(text.substr(at, end - at));
    at = text.find_first_not_of(between, end);
  }
  return words;
}

// The longest common subsequence of the words, each as it stands in both texts.
std::vector<std::pair<std::string_view, std::string_view>> common_words(std::string_view before,
                                                                        std::string_view after) {
  const std::vector<std::string_view> left = words_to_compare(before);
  const std::vector<std::string_view> right = words_to_compare(after);
  if (left.size() * right.size() > word_pairs_max) {
    return {};
  }
  std::vector length(left.size() + 1, std::vector<uint32_t>(right.size() + 1));
  for (size_t i = left.size(); i-- > 0;) {
    for (size_t j = right.size(); j-- > 0;) {
      length[i][j] = left[i] == right[j] ? length[i + 1][j + 1] + 1
                                         : std::max(length[i + 1][j], length[i][j + 1]);
    }
  }
  std::vector<std::pair<std::string_view, std::string_view>> common;
  for (size_t i = 0, j = 0; i < left.size() && j < right.size();) {
    if (left[i] == right[j]) {
      common.emplace_back(left[i++], right[j++]);
    } else if (length[i + 1][j] >= length[i][j + 1]) {
      ++i;
    } else {
      ++j;
    }
  }
  return common;
}

}  // namespace

void TextChanges::replace(size_t begin, size_t end, std::string text) {
  changes_.push_back({begin, end, std::move(text)});
}

std::string TextChanges::apply_to(std::string_view text) const {
  std::vector<TextChange> sorted = changes_;
  std::ranges::stable_sort(sorted, {},
                           [](const TextChange& each) { return std::pair(each.begin, each.end); });
  std::string made;
  size_t copied = 0;
  for (const TextChange& change : sorted) {
    made += text.substr(copied, std::max(change.begin, copied) - copied);
    made += change.text;
    copied = std::max(copied, change.end);
  }
  return made.append(text.substr(copied));
}

std::vector<TextChange> changes_between(std::string_view before, std::string_view after) {
  auto common = common_words(before, after);
  common.emplace_back(before.substr(before.size()), after.substr(after.size()));
  std::vector<TextChange> changes;
  const char* left = before.data();
  const char* right = after.data();
  for (const auto& [in_before, in_after] : common) {
    std::string_view old_gap(left, in_before.data());
    std::string_view new_gap(right, in_after.data());
    while (!old_gap.empty() && new_gap.starts_with(old_gap.front())) {
      old_gap.remove_prefix(1);
      new_gap.remove_prefix(1);
    }
    while (!old_gap.empty() && new_gap.ends_with(old_gap.back())) {
      old_gap.remove_suffix(1);
      new_gap.remove_suffix(1);
    }
    if (old_gap != new_gap) {
      const auto begin = static_cast<size_t>(old_gap.data() - before.data());
      changes.push_back({begin, begin + old_gap.size(), std::string(new_gap)});
    }
    left = in_before.data() + in_before.size();
    right = in_after.data() + in_after.size();
  }
  return changes;
}

size_t line_begin(std::string_view text, size_t at) {
  return at == 0 ? 0 : text.rfind('\n', at - 1) + 1;
}

size_t line_end(std::string_view text, size_t at) {
  const size_t end = std::min(text.find('\n', at), text.size());
  return end > at && text[end - 1] == '\r' ? end - 1 : end;
}

std::string_view newline_of(std::string_view text) {
  return text.substr(line_end(text, 0)).starts_with("\r\n") ? "\r\n" : "\n";
}

std::vector<std::string_view> lines_in(std::string_view text) {
  std::vector<std::string_view> lines;
  for (size_t at = 0; at < text.size(); at = std::min(text.find('\n', at), text.size()) + 1) {
    lines.push_back(text.substr(at, line_end(text, at) - at));
  }
  return lines;
}

std::string comment_lines(std::string_view words, std::string_view start,
                          std::string_view newline) {
  std::string made;
  for (const std::string_view line : lines_in(words)) {
    made.append(start).append(line).append(newline);
  }
  return made;
}

}  // namespace kraftlab
