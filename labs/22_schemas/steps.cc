// Lab 22, the checks of its steps: each property of the level, and the defaults of the new fields.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <array>
#include <set>

#include "labs/22_schemas/order_versions.h"
#include "labs/22_schemas/rules.h"
#include "labs/grader/model/json_text.h"
#include "labs/grader/verdict/step_checks.h"

namespace kraftlab {
namespace {

template <bool schemas::Level::* Property>
Finding level_has(const Model& model) {
  const order_versions::RegistryHistory registry(model);
  if (!registry.last_setting && !registry.new_version) {
    return not_reached({});
  }
  if (!(registry.level->*Property)) {
    return contradicted_by(msg("the level of orders-value is {}", registry.level->name));
  }
  return met_by(registry.last_setting ? Witness(*registry.last_setting) : Witness());
}

// The registry stores nothing of a schema that it refuses, so only the program's error has its reasons.
Finding new_fields_have_defaults(const Model& model) {
  static const RE2 reason(
      R"(the writer lacks the field \w+\.(\w+), and the reader has no default)");
  const order_versions::RegistryHistory registry(model);
  if (registry.new_version) {
    return met_by(registry.level->is_backward ? Witness(*registry.new_version) : Witness());
  }
  const std::string error = model.end ? model.end->error.text : "";
  std::set<std::string> fields;
  re2::StringPiece rest(error);
  for (std::string field; RE2::FindAndConsume(&rest, reason, &field);) {
    fields.insert(field);
  }
  return fields.empty() ? not_reached({})
                        : contradicted_by(msg("the registry finds no value for {}",
                                              fmt::format("{}", fmt::join(fields, ", "))));
}

Finding old_orders_are_in_euros(const Model& model) {
  const order_versions::RegistryHistory registry(model);
  if (!registry.new_version) {
    return not_reached({});
  }
  nlohmann::json stored = parse_json(registry.new_version->value.value_or(""));
  nlohmann::json schema = parse_json(stored.value("schema", ""));
  for (const auto& field : schema.contains("fields") ? schema["fields"] : nlohmann::json::array()) {
    if (field.value("name", "") == "currency" && field.contains("default")) {
      return field["default"].is_string() && field["default"] != "EUR"
                 ? contradicted_by(msg("the default of currency is {}", shown(field["default"])))
                 : met_by(*registry.new_version);
    }
  }
  return lacking(msg("the new version has no field currency with a default"));
}

}  // namespace

std::span<const StepCheck> schemas_step_checks() {
  static constexpr auto checks = std::to_array<StepCheck>({
      {"backward", msgid("the level protects new readers of old orders"),
       level_has<&schemas::Level::is_backward>},
      {"forward", msgid("the level protects old readers of new orders"),
       level_has<&schemas::Level::is_forward>},
      {"transitive", msgid("the level covers every version"),
       level_has<&schemas::Level::is_transitive>},
      {"defaults", msgid("a reader has a value for each field that an order lacks"),
       new_fields_have_defaults},
      {"euros", msgid("an old order gets no currency other than EUR"), old_orders_are_in_euros},
  });
  return checks;
}

}  // namespace kraftlab
