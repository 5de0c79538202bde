#include "labs/grader/compose/compose_variables.h"

#include <fmt/format.h>

#include <cctype>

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
      return refuse_template("$ begins the name of a variable; write $$ for a dollar sign");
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

// The value of a line of a .env file: quoted, or up to a comment.
Result<std::string> env_value(std::string_view text, const Variables& variables) {
  const char quote = text.empty() ? '\0' : text.front();
  if (quote == '\'' || quote == '"') {
    text = text.substr(1, text.find(quote, 1) - 1);
  } else {
    text = kafka::trim(text.substr(0, text.find(" #")));
  }
  std::set<std::string> unset;
  return quote == '\'' ? std::string(text) : put_in_variables(text, variables, unset);
}

}  // namespace

Result<std::string> put_in_variables(std::string_view text, const Variables& variables,
                                     std::set<std::string>& unset) {
  return Template(text, variables, &unset).read(false);
}

std::string interpolated(std::string_view text, const Variables& known) {
  return Template(text, known, nullptr).read(false).value();
}

Result<Variables> with_env_file(std::string_view text, Variables environment) {
  for (size_t number = 1; !text.empty(); ++number) {
    const size_t end = std::min(text.find('\n'), text.size());
    std::string_view line = kafka::trim(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
    line.remove_prefix(line.starts_with("export ") ? 7 : 0);
    const size_t mark = line.find('=');
    if (line.empty() || line.starts_with('#')) {
      continue;
    }
    if (mark == std::string_view::npos) {
      return kafka::fail(kafka::ErrorCode::InvalidConfig,
                         fmt::format(".env, line {}: expected NAME=value", number));
    }
    const std::string value = TRY(env_value(kafka::trim(line.substr(mark + 1)), environment));
    environment.emplace(kafka::trim(line.substr(0, mark)), value);
  }
  return environment;
}

}  // namespace kraftlab
