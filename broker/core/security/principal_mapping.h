// PrincipalMapping: ssl.principal.mapping.rules, which turn a certificate's subject into a user's name.
//
//   rules := rule (, rule)*        rule := DEFAULT | RULE:pattern/replacement/[L|U]
//
// The first rule whose pattern matches the whole subject decides. $1 stands for its first group, and
// L or U changes the case. DEFAULT keeps the subject.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/result.h"

namespace re2 {
class RE2;
}

namespace kafka {

class PrincipalMapping {
 public:
  static Result<PrincipalMapping> parse(std::string_view rules);

  // Returns the user's name for a certificate's subject, or nullopt if no rule matches.
  std::optional<std::string> name_for(const std::string& subject) const;

 private:
  struct Rule {
    std::shared_ptr<const re2::RE2> pattern;  // Null for the rule DEFAULT.
    std::string replacement;
    std::string letter_case;
  };

  std::vector<Rule> rules_;
};

}  // namespace kafka
