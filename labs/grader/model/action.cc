#include "labs/grader/model/action.h"

#include <fmt/format.h>

#include <algorithm>
#include <climits>
#include <tuple>

#include "labs/local/os/words.h"

namespace kraftlab {
namespace {

// Returns a tuple of references to an action's fields, one for each {} of its format.
template <class Kind>
auto fields_of(Kind& one) {
  constexpr auto count = std::ranges::count(std::string_view(Kind::format), '{');
  if constexpr (count == 0) {
    return std::tuple();
  } else if constexpr (count == 1) {
    auto& [first] = one;
    return std::tie(first);
  } else if constexpr (count == 2) {
    auto& [first, second] = one;
    return std::tie(first, second);
  } else {
    auto& [first, second, third] = one;
    return std::tie(first, second, third);
  }
}

bool read_field(std::string_view text, std::string& field) {
  field = text;
  return true;
}

bool read_field(std::string_view text, int& field) {
  field = number_in(text, 1, INT_MAX).value_or(0);
  return field != 0;
}

template <class Kind>
bool parse_as(std::string_view text, action::Any& parsed) {
  const auto parts = arguments_in(Kind::format, text);
  Kind one;
  size_t next = 0;
  const auto read_all = [&](auto&... field) {
    return (read_field(parts->at(next++), field) && ...);
  };
  if (!parts || !std::apply(read_all, fields_of(one))) {
    return false;
  }
  parsed.emplace<Kind>(std::move(one));
  return true;
}

template <class... Kinds>
void parse_into(std::string_view text, std::variant<Kinds...>& parsed) {
  (parse_as<Kinds>(text, parsed) || ...);  // The last kind, Note, matches every text.
}

}  // namespace

Action::Action(const Action&) = default;
Action::Action(Action&&) noexcept = default;
Action& Action::operator=(const Action&) = default;
Action& Action::operator=(Action&&) noexcept = default;
Action::~Action() = default;

std::string to_text(const Action& action) {
  const auto print = []<class Kind>(const Kind& one) {
    const auto print_all = [](const auto&... field) {
      return fmt::vformat(Kind::format, fmt::make_format_args(field...));
    };
    return std::apply(print_all, fields_of(one));
  };
  return std::visit(print, action);
}

action::Traits traits_of(const Action& action) {
  const auto traits = []<class Kind>(const Kind& /*one*/) {
    if constexpr (requires { Kind::traits; }) {
      return Kind::traits;
    }
    return action::Traits();
  };
  return std::visit(traits, action);
}

Action parse_action(std::string_view text) {
  Action parsed = action::Note{};
  parse_into(text, parsed);
  return parsed;
}

int64_t deed_time_us(const History& history, const Action& action) {
  const auto found = std::ranges::find(history.deeds, to_text(action), &Deed::text);
  return found != history.deeds.end() ? found->time_us : INT64_MAX;
}

}  // namespace kraftlab
