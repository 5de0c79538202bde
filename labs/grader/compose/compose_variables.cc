#include "labs/grader/compose/compose_variables.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <optional>

#include "broker/base/text.h"

namespace kraftlab {
namespace {

constexpr int defaults_nested_max = 32;

Result<std::string> refuse_template(std::string message) {
  return kafka::fail(kafka::ErrorCode::InvalidConfig, std::move(message));
}

bool is_name_character(char c, bool first) {
  const auto byte = static_cast<unsigned char>(c);
  return c == '_' || std::isalpha(byte) || (!first && std::isdigit(byte));
}

class Template {
 public:
  // Without `unset`, whatever cannot be read or is not set stays as it is written.
  Template(std::string_view text, const Variables& variables, std::set<std::string>* unset)
      : text_(text), variables_(variables), unset_(unset) {}

  // Up to the end of the text, or to the brace that closes the variable around it.
  Result<std::string> read(bool in_braces) {
    std::string out;
    while (at_ < text_.size() && !(in_braces && text_[at_] == '}')) {
      if (text_[at_] == '$') {
        const size_t begin = at_;
        const auto value = read_variable();
        if (!value && unset_ != nullptr) {
          return value;
        }
        out += value ? std::string_view(*value) : text_.substr(begin, at_ - begin);
      } else {
        out += text_[at_++];
      }
    }
    return out;
  }

 private:
  bool take(char wanted) {
    const bool is_next = at_ < text_.size() && text_[at_] == wanted;
    at_ += is_next ? 1 : 0;
    return is_next;
  }

  std::string take_name() {
    const size_t begin = at_;
    while (at_ < text_.size() && is_name_character(text_[at_], at_ == begin)) {
      ++at_;
    }
    return std::string(text_.substr(begin, at_ - begin));
  }

  Result<std::string> read_variable() {
    ++at_;
    if (take('$')) {
      return unset_ != nullptr ? "$" : "$$";
    }
    const bool braced = take('{');
    const std::string name = take_name();
    if (name.empty()) {
      return braced
                 ? refuse_template("${ begins the name of a variable; write $$ for a dollar sign")
                 : "$";
    }
    return braced ? read_braced(name) : value_or_blank(name);
  }

  // Behind the name: "}", or an operator, its text and "}".
  Result<std::string> read_braced(const std::string& name) {
    if (take('}')) {
      return value_or_blank(name);
    }
    const bool empty_is_unset = take(':');
    const char mark = at_ < text_.size() ? text_[at_++] : '\0';
    if (depth_ == defaults_nested_max) {
      return refuse_template("the defaults of variables are nested too deeply");
    }
    ++depth_;
    const std::string text = TRY(read(true));
    --depth_;
    if (!take('}') || std::string_view("-?+").find(mark) == std::string_view::npos) {
      return refuse_template(
          fmt::format("${{{} must be followed by }}, or by :-text}}, :?text}} or :+text}}", name));
    }
    const auto found = variables_.find(name);
    const bool is_set = found != variables_.end() && !(empty_is_unset && found->second.empty());
    if (mark == '+') {
      return is_set ? text : unset_ != nullptr ? "" : value_or_blank(name);
    }
    if (!is_set && mark == '?') {
      return refuse_template(
          fmt::format("the variable {} is not set{}{}", name, text.empty() ? "" : ": ", text));
    }
    return is_set ? found->second : text;
  }

  Result<std::string> value_or_blank(const std::string& name) {
    const auto found = variables_.find(name);
    if (found == variables_.end()) {
      if (unset_ == nullptr) {
        return refuse_template(name + " is not known");
      }
      unset_->insert(name);
      return "";
    }
    return found->second;
  }

  std::string_view text_;
  const Variables& variables_;
  std::set<std::string>* unset_;
  size_t at_ = 0;
  int depth_ = 0;
};

std::string_view take_line(std::string_view& text) {
  const std::string_view line = text.substr(0, text.find('\n'));
  text.remove_prefix(line.size());
  return line;
}

// Takes a quoted value, which may have several lines. Only double quotes know escapes, besides that
// of the quote itself. The result is a template.
Result<std::string> take_quoted(std::string_view& text) {
  constexpr std::string_view escapes = "abfnrtv\\\"";
  constexpr std::string_view meanings = "\a\b\f\n\r\t\v\\\"";
  const char quote = text.front();
  std::string value;
  for (size_t at = 1; at < text.size(); ++at) {
    if (text[at] == quote) {
      text.remove_prefix(at + 1);
      return value;
    }
    const char escaped = text[at] == '\\' && at + 1 < text.size() ? text[++at] : '\0';
    if (escaped == '\0') {
      value.append(quote == '\'' && text[at] == '$' ? 2 : 1, text[at]);
    } else if (escaped == quote) {
      value += quote;
    } else if (quote == '"' && escapes.contains(escaped)) {
      value += meanings[escapes.find(escaped)];
    } else {
      value += quote == '"' && escaped == '$' ? "" : "\\";
      value.append(escaped == '$' ? 2 : 1, escaped);
    }
  }
  return refuse_template(fmt::format("the value lacks its closing {}", quote));
}

struct EnvEntry {
  std::string name;
  std::optional<std::string> value;  // a template
};

// Takes NAME=value, NAME: value, or a name alone.
Result<EnvEntry> take_env_entry(std::string_view& text) {
  text.remove_prefix(text.starts_with("export ") || text.starts_with("export\t") ? 7 : 0);
  const size_t mark = std::min(text.find_first_of("=:\n"), text.size());
  const std::string name(kafka::trim(text.substr(0, mark)));
  if (!std::ranges::all_of(name, [](char c) {
        return is_name_character(c, false) || std::string_view(".-[]").contains(c) ||
               static_cast<unsigned char>(c) > 127;
      })) {
    return kafka::fail(kafka::ErrorCode::InvalidConfig, "expected NAME=value");
  }
  text.remove_prefix(mark);
  if (text.empty() || text.starts_with('\n')) {
    return EnvEntry{name, std::nullopt};
  }
  text.remove_prefix(std::min(text.find_first_not_of(" \t", 1), text.size()));
  std::string value;
  if (text.starts_with('"') || text.starts_with('\'')) {
    value = TRY(take_quoted(text));
  } else {
    const std::string_view line = take_line(text);
    value = kafka::trim(line.substr(0, line.find(" #")));
  }
  return EnvEntry{name, value};
}

// A name alone sets nothing.
Result<> take_variable(std::string_view& text, const Variables& environment, Variables& variables) {
  const EnvEntry entry = TRY(take_env_entry(text));
  if (!entry.value) {
    return {};
  }
  std::set<std::string> unset;
  const std::string value = TRY(put_in_variables(*entry.value, variables, unset));
  if (!environment.contains(entry.name)) {
    variables[entry.name] = value;
  }
  return {};
}

}  // namespace

Result<std::string> put_in_variables(std::string_view text, const Variables& variables,
                                     std::set<std::string>& unset) {
  return Template(text, variables, &unset).read(false);
}

std::string interpolated(std::string_view text, const Variables& known) {
  return Template(text, known, nullptr).read(false).value();
}

Result<Variables> with_env_file(std::string_view text, const Variables& environment) {
  Variables variables = environment;
  for (std::string_view rest = kafka::trim(text); !rest.empty(); rest = kafka::trim(rest)) {
    const char* const begin = rest.data();
    if (rest.starts_with('#')) {
      take_line(rest);
    } else if (const auto taken = take_variable(rest, environment, variables); !taken) {
      return kafka::fail(kafka::ErrorCode::InvalidConfig,
                         fmt::format(".env, line {}: {}", std::count(text.data(), begin, '\n') + 1,
                                     taken.error().message));
    }
  }
  return variables;
}

Variables read_variables(std::string_view text) {
  Variables variables;
  for (std::string_view rest = kafka::trim(text); !rest.empty(); rest = kafka::trim(rest)) {
    if (const auto entry = take_env_entry(rest); !entry) {
      take_line(rest);  // also a comment, because no name begins with #
    } else if (!entry->name.empty()) {
      variables[entry->name] = entry->value.value_or("${" + entry->name + "}");
    }
  }
  return variables;
}

}  // namespace kraftlab
