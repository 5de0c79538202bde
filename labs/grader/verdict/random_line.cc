#include "labs/grader/verdict/random_line.h"

#include <fmt/args.h>
#include <fmt/format.h>

#include <utility>

namespace kraftlab {
namespace {

thread_local bool draws_last_part_first = true;

}  // namespace

LegacyArmOrder::LegacyArmOrder() : before_(std::exchange(draws_last_part_first, false)) {}

LegacyArmOrder::~LegacyArmOrder() {
  draws_last_part_first = before_;
}

LinePart a_word(size_t letters) {
  return [letters](WordMaker& make) { return make.word(letters); };
}

LinePart a_number(uint64_t low, uint64_t high) {
  return [low, high](WordMaker& make) { return std::to_string(make.number(low, high)); };
}

LinePart a_choice(std::span<const char* const> choices) {
  return [choices](WordMaker& make) { return choices[make.number(0, choices.size() - 1)]; };
}

LinePart the_text(std::string text) {
  return [text = std::move(text)](WordMaker&) { return text; };
}

std::string random_line(WordMaker& make, std::string_view format,
                        const std::vector<LinePart>& parts) {
  std::vector<std::string> texts(parts.size());
  for (size_t step = 0; step < parts.size(); ++step) {
    const size_t at = draws_last_part_first ? parts.size() - 1 - step : step;
    texts[at] = parts[at](make);
  }
  fmt::dynamic_format_arg_store<fmt::format_context> arguments;
  for (const std::string& text : texts) {
    arguments.push_back(text);
  }
  return fmt::vformat(format, arguments);
}

}  // namespace kraftlab
