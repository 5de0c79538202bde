#include "labs/grader/verdict/check.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "broker/base/text.h"
#include "labs/local/os/text_columns.h"

namespace kraftlab {
namespace {

std::string visible(char c) {
  switch (c) {
    case '\n':
      return "\\n";
    case '\r':
      return "\\r";
    case '\t':
      return "\\t";
    default:
      return c >= 0x20 && c < 0x7f ? std::string(1, c)
                                   : fmt::format("\\x{:02x}", static_cast<uint8_t>(c));
  }
}

}  // namespace

Finding pass_with(Message expected, Message saw, const Witness& witness) {
  if (!witness.exists) {
    return not_reached(std::move(expected));
  }
  return {.expected = std::move(expected), .saw = std::move(saw), .witness = witness.frames};
}

Finding not_reached(Message expected, Message saw) {
  if (saw.empty()) {
    saw = msg("the run did not get far enough to show this: {}", expected);
  }
  return {.outcome = Outcome::Inconclusive,
          .expected = std::move(expected),
          .saw = std::move(saw),
          .is_unreached = true};
}

FoundRecord as_found(const Record& record) {
  return {record.partition, record.offset, record.frame, record.value.value_or(""), record.topic};
}

std::string shown(const std::string& value) {
  constexpr size_t longest = 60;
  std::string text;
  size_t taken = 0;
  for (size_t columns = 0; taken < value.size() && columns < longest;) {
    const std::string_view graphic = graphic_prefix(std::string_view(value).substr(taken));
    const std::string next = graphic.empty() ? visible(value[taken]) : std::string(graphic);
    text += next;
    columns += std::max<size_t>(columns_in(next), 1);
    taken += std::max<size_t>(graphic.size(), 1);
  }
  return fmt::format("\"{}{}\"", text, taken < value.size() ? "..." : "");
}

Message unseen_difference(const std::string& value, const std::vector<std::string>& wanted) {
  const std::string_view text = kafka::trim(value);
  if (std::ranges::find(wanted, text) == wanted.end() || text == value) {
    return {};
  }
  const auto at = static_cast<size_t>(text.data() - value.data());
  const bool at_end = at + text.size() < value.size();
  const char first = at_end ? value[at + text.size()] : value.front();
  const Message name = first == '\n'   ? msg("a newline (\\n)")
                       : first == '\r' ? msg("a carriage return (\\r)")
                       : first == '\t' ? msg("a tab (\\t)")
                                       : msg("a space");
  return at_end ? msg("it is a line of the file with {} at its end", name)
                : msg("it is a line of the file with {} at its beginning", name);
}

std::string told(std::string text) {
  std::ranges::replace_if(text, [](unsigned char c) { return c < 0x20 || c == 0x7f; }, ' ');
  text.resize(text.find_last_not_of(' ') + 1);
  return text;
}

std::string counted(size_t count, const std::string& noun) {
  return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
}

uint64_t WordMaker::number(uint64_t low, uint64_t high) {
  return low + random_() % (high - low + 1);
}

std::string WordMaker::word(size_t letters) {
  static constexpr std::string_view consonants = "bdfgklmnprstvz";
  static constexpr std::string_view vowels = "aeiou";
  while (true) {
    std::string word;
    for (size_t i = 0; i < letters; ++i) {
      const std::string_view from = i % 2 == 0 ? consonants : vowels;
      word += from[random_() % from.size()];
    }
    if (given_.insert(word).second) {
      return word;
    }
  }
}

}  // namespace kraftlab
