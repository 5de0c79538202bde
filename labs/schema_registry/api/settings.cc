// The routes for the compatibility level and the mode, either of one subject or global.
#include <algorithm>
#include <array>

#include "broker/base/text.h"
#include "labs/schema_registry/api/handlers.h"

namespace kraftlab::schemas {
namespace {

constexpr std::array<std::string_view, 4> modes = {"READWRITE", "READONLY", "READONLY_OVERRIDE",
                                                   "IMPORT"};

bool falls_back(const Call& call) {
  return call.subject.empty() || call.flag("defaultToGlobal");
}

SchemaJson describe_config(const Call& call) {
  SchemaJson described = {{"compatibilityLevel", call.store.level_of(call.subject).name}};
  if (const Config* own = call.store.config(call.subject); own != nullptr && own->normalizes) {
    described["normalize"] = *own->normalizes;
  }
  return described;
}

bool has_live_versions(const Call& call) {
  return std::ranges::any_of(call.store.subjects(), [&](const auto& named) {
    return (call.subject.empty() || named.first == call.subject) && !named.second.live.empty();
  });
}

}  // namespace

Outcome<Decision> get_config(const Call& call) {
  if (call.store.config(call.subject) == nullptr && !falls_back(call)) {
    return failure(Code::NoOwnLevel,
                   "Subject '{}' does not have subject-level compatibility configured",
                   call.subject);
  }
  return reply(describe_config(call));
}

Outcome<Decision> put_config(const Call& call) {
  TRY(reject_unsupported(call, {"alias", "compatibilityGroup", "compatibilityPolicy",
                                "validateFields", "validateRules", "defaultMetadata",
                                "overrideMetadata", "defaultRuleSet", "overrideRuleSet"}));
  const Config* own = call.store.config(call.subject);
  Config config = own != nullptr ? *own : Config();
  SchemaJson changed = SchemaJson::object();
  if (const SchemaJson* flag = member_of(call.body, "normalize");
      flag != nullptr && flag->is_boolean()) {
    config.normalizes = flag->get<bool>();
    changed["normalize"] = *flag;
  }
  if (const auto name = text_member(call.body, "compatibility"); name || changed.empty()) {
    config.level = level_named(name.value_or(""));
    if (config.level == nullptr) {
      return failure(
          Code::InvalidLevel,
          "Invalid compatibility level. \"compatibility\" is NONE, BACKWARD, FORWARD or FULL; "
          "the last three also with _TRANSITIVE");
    }
    changed["compatibility"] = config.level->name;
  }
  TRY(check_writable(call));
  return reply(changed, call.store.set_config(call.subject, config));
}

Outcome<Decision> delete_config(const Call& call) {
  if (call.store.config(call.subject) == nullptr && !call.subject.empty()) {
    return failure(Code::NoSubject,
                   "Subject '{}' not found, or it has no compatibility of its own.", call.subject);
  }
  TRY(check_writable(call));
  return reply(describe_config(call), call.store.set_config(call.subject, std::nullopt));
}

Outcome<Decision> get_mode(const Call& call) {
  if (call.store.mode(call.subject) == nullptr && !falls_back(call)) {
    return failure(Code::NoOwnMode, "Subject '{}' does not have subject-level mode configured",
                   call.subject);
  }
  return reply({{"mode", call.store.mode_of(call.subject)}});
}

Outcome<Decision> put_mode(const Call& call) {
  const auto* mode = std::ranges::find(
      modes, kafka::lower_case(text_member(call.body, "mode").value_or("")), kafka::lower_case);
  if (mode == modes.end()) {
    return failure(Code::InvalidMode, "Invalid mode. \"mode\" is one of {}",
                   kafka::join_with(", ", modes));
  }
  if (*mode == "IMPORT" && call.store.mode_of(call.subject) != "IMPORT" && !call.flag("force") &&
      has_live_versions(call)) {
    return failure(
        Code::NotPermitted,
        "Cannot import since found existing subjects. Set force=true to import beside them");
  }
  return reply({{"mode", *mode}}, call.store.set_mode(call.subject, std::string(*mode)));
}

Outcome<Decision> delete_mode(const Call& call) {
  const std::string* own = call.store.mode(call.subject);
  if (own == nullptr) {
    return failure(Code::NoSubject, "Subject '{}' not found, or it has no mode of its own.",
                   call.subject);
  }
  return reply({{"mode", *own}}, call.store.set_mode(call.subject, std::nullopt));
}

}  // namespace kraftlab::schemas
