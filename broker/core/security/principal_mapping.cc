#include "broker/core/security/principal_mapping.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <cctype>

#include "broker/base/text.h"

namespace kafka {
namespace {

// Java's $1 is RE2's \1. A reference to a group that the pattern lacks stays as it is.
std::string as_rewrite(std::string_view replacement, int groups) {
  std::string rewrite;
  for (size_t at = 0; at < replacement.size(); ++at) {
    const char next = at + 1 < replacement.size() ? replacement[at + 1] : '\0';
    if (replacement[at] == '$' && next >= '0' && next <= '9' && next - '0' <= groups) {
      rewrite += '\\';
      continue;
    }
    at += replacement[at] == '\\' && next != '\0' ? 1 : 0;
    rewrite.append(replacement[at] == '\\' ? 2 : 1, replacement[at]);
  }
  return rewrite;
}

}  // namespace

Result<PrincipalMapping> PrincipalMapping::parse(std::string_view rules) {
  const RE2 syntax(
      R"(\s*(?:(DEFAULT)|RULE:((?:\\.|[^\\/])*)/((?:\\.|[^\\/])*)/([LU]?))\s*(?:,|$))");
  rules = trim(rules);
  PrincipalMapping mapping;
  for (re2::StringPiece rest(rules.data(), rules.size()); !rest.empty();) {
    std::string is_default;
    std::string pattern;
    Rule& rule = mapping.rules_.emplace_back();
    if (!RE2::Consume(&rest, syntax, &is_default, &pattern, &rule.replacement, &rule.letter_case)) {
      return fail(ErrorCode::InvalidConfig,
                  fmt::format("rule {} is neither DEFAULT nor RULE:pattern/replacement/[L|U]",
                              mapping.rules_.size()));
    }
    if (is_default.empty()) {
      rule.pattern = std::make_shared<RE2>("^(?:" + pattern + ")$", RE2::Quiet);
      if (!rule.pattern->ok()) {
        return fail(ErrorCode::InvalidConfig,
                    fmt::format("rule {}: {}", mapping.rules_.size(), rule.pattern->error()));
      }
      rule.replacement = as_rewrite(rule.replacement, rule.pattern->NumberOfCapturingGroups());
    }
  }
  return mapping;
}

std::optional<std::string> PrincipalMapping::name_for(const std::string& subject) const {
  for (const Rule& rule : rules_) {
    std::string name = subject;
    if (rule.pattern != nullptr && !RE2::Replace(&name, *rule.pattern, rule.replacement)) {
      continue;
    }
    if (!rule.letter_case.empty()) {
      std::ranges::transform(name, name.begin(), [&](unsigned char c) {
        return rule.letter_case == "L" ? std::tolower(c) : std::toupper(c);
      });
    }
    return name;
  }
  return std::nullopt;
}

}  // namespace kafka
