#include "labs/schema_registry/json_schema/keywords.h"

#include <re2/re2.h>

#include <algorithm>

namespace kraftlab::schemas::json_schema {
namespace {

constexpr auto keywords = std::to_array<Keyword>({
    {"$schema", Shape::Text},
    {"$id", Shape::Text, 6},
    {"$ref", Shape::Text},
    {"$defs", Shape::NamedSchemas},
    {"definitions", Shape::NamedSchemas},
    {"title", Shape::Text},
    {"description", Shape::Text},
    {"type", Shape::Types},
    {"enum", Shape::List},
    {"const", Shape::Anything, 6},
    {"minimum", Shape::Number},
    {"maximum", Shape::Number},
    {"exclusiveMinimum", Shape::NumberOrFlag},
    {"exclusiveMaximum", Shape::NumberOrFlag},
    {"multipleOf", Shape::Positive},
    {"minLength", Shape::Count},
    {"maxLength", Shape::Count},
    {"pattern", Shape::Pattern},
    {"format", Shape::Text},
    {"properties", Shape::NamedSchemas},
    {"required", Shape::Names},
    {"additionalProperties", Shape::Schema},
    {"minProperties", Shape::Count},
    {"maxProperties", Shape::Count},
    {"items", Shape::SchemaOrSchemas},
    {"prefixItems", Shape::Schemas, 2020},
    {"additionalItems", Shape::Schema},
    {"minItems", Shape::Count},
    {"maxItems", Shape::Count},
    {"uniqueItems", Shape::Flag},
    {"allOf", Shape::Schemas},
    {"anyOf", Shape::Schemas},
    {"oneOf", Shape::Schemas},
    {"not", Shape::Schema, 4, true},
    {"if", Shape::Schema, 7, true},
    {"then", Shape::Schema, 7, true},
    {"else", Shape::Schema, 7, true},
    {"contains", Shape::Schema, 6, true},
    {"minContains", Shape::Count, 2019, true},
    {"maxContains", Shape::Count, 2019, true},
    {"patternProperties", Shape::NamedSchemas, 4, true},
    {"propertyNames", Shape::Schema, 6, true},
    {"dependencies", Shape::Dependencies, 4, true, 7},
    {"dependentRequired", Shape::Dependencies, 2019, true},
    {"dependentSchemas", Shape::NamedSchemas, 2019, true},
    {"unevaluatedItems", Shape::Schema, 2019, true},
    {"unevaluatedProperties", Shape::Schema, 2019, true},
    {"$recursiveRef", Shape::Text, 2019, true},
    {"$dynamicRef", Shape::Text, 2020, true},
});

bool is_schema(const SchemaJson& value) {
  return value.is_object() || value.is_boolean();
}

bool is_names(const SchemaJson& value) {
  return value.is_array() && std::ranges::all_of(value, &SchemaJson::is_string);
}

// Whether a text is a plausible regular expression. RE2 lacks some of JavaScript's syntax, such as
// lookahead, so only some of its errors count.
bool is_pattern(const std::string& text) {
  using re2::RE2;
  RE2::Options options(RE2::Quiet);
  options.set_max_mem(1 << 10);  // Little memory is enough, because only the syntax matters.
  const RE2::ErrorCode error = RE2(text, options).error_code();
  return error != RE2::ErrorMissingParen && error != RE2::ErrorUnexpectedParen &&
         error != RE2::ErrorMissingBracket && error != RE2::ErrorRepeatArgument;
}

}  // namespace

int draft_of(const SchemaJson& document) {
  const std::string address = text_member(document, "$schema").value_or("");
  for (const int draft : {4, 6, 7, 2019, 2020}) {
    if (address.contains(fmt::format("/draft{}{}", draft < 10 ? "-0" : "/", draft))) {
      return draft;
    }
  }
  return any_draft;
}

const Keyword* keyword_named(std::string_view name, int draft) {
  const auto* found = std::ranges::find(keywords, name, &Keyword::name);
  const bool exists =
      found != keywords.end() &&
      (draft == any_draft || (draft >= found->first_draft && draft <= found->last_draft));
  return exists ? found : nullptr;
}

unsigned kinds_named(const SchemaJson& type) {
  unsigned kinds = 0;
  for (const SchemaJson& name : type) {  // Iterating over a JSON string yields the string itself.
    const auto* found =
        std::ranges::find(kind_names, name.is_string() ? name.get<std::string>() : "");
    if (found == kind_names.end() || type.is_object()) {
      return 0;
    }
    kinds |= bit_of(static_cast<Kind>(found - kind_names.begin()));
    kinds |= *found == "number" ? bit_of(Kind::Integer) : 0;
  }
  return kinds;
}

Checked<> check_shape(Shape shape, const SchemaJson& value) {
  const auto need = [](bool is_met, const char* what) {
    return is_met ? Checked<>() : invalid("{}", what);
  };
  const auto number = Decimal::of(value);
  switch (shape) {
    case Shape::Text:
      return need(value.is_string(), "a string");
    case Shape::Pattern:
      return need(value.is_string() && is_pattern(value.get<std::string>()),
                  "a regular expression");
    case Shape::Flag:
      return need(value.is_boolean(), "true or false");
    case Shape::Number:
    case Shape::NumberOrFlag:
      return need(number || (shape == Shape::NumberOrFlag && value.is_boolean()), "a number");
    case Shape::Positive:
      return need(number && *number > Decimal(), "a number above 0");
    case Shape::Count:
      return need(number && number->is_integer() && *number >= Decimal(), "an integer, 0 or more");
    case Shape::List:
      return need(value.is_array(), "a list");
    case Shape::Names:
      return need(is_names(value), "a list of property names");
    case Shape::Types:
      return need(
          kinds_named(value) != 0,
          "null, boolean, integer, number, string, array, object, or a list of these names");
    case Shape::Schema:
    case Shape::SchemaOrSchemas:
      return need(is_schema(value) || (shape == Shape::SchemaOrSchemas && value.is_array()),
                  "a schema (an object, true or false)");
    case Shape::Schemas:
      return need(value.is_array() && !value.empty(), "a list of one or more schemas");
    case Shape::NamedSchemas:
      return need(value.is_object(), "an object of schemas");
    case Shape::Dependencies:
      return need(value.is_object() && std::ranges::all_of(value,
                                                           [](const SchemaJson& one) {
                                                             return is_schema(one) || is_names(one);
                                                           }),
                  "an object of schemas or lists of names");
    default:
      return {};
  }
}

}  // namespace kraftlab::schemas::json_schema
