#include "broker/config/support.h"

#include <fmt/format.h>

namespace kafka {

// A refusal takes precedence, because it may name one setting of a family that has no effect.
ConfigSupport support_of(const ConfigDef& def) {
  if (refusal_reason(def.name)) {
    return ConfigSupport::Refused;
  }
  return no_effect_reason(def.name) ? ConfigSupport::WithoutMeaning : ConfigSupport::Honored;
}

std::string documentation_of(const ConfigDef& def) {
  if (const auto why = refusal_reason(def.name)) {
    return fmt::format("{} This broker refuses to change it from its default: {}.", def.doc, *why);
  }
  if (const auto why = no_effect_reason(def.name)) {
    return fmt::format("{} It has no effect in this broker: {}.", def.doc, *why);
  }
  return std::string(def.doc);
}

}  // namespace kafka
