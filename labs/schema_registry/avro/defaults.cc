// Checks that each field's default is a value of the field's type.
#include <algorithm>

#include "labs/schema_registry/avro/avro_types.h"

namespace kraftlab::schemas::avro {
namespace {

constexpr int64_t default_steps_max = 1'000'000;

bool fits(const SchemaJson& value, const Type& type, int depth, int64_t& steps) {
  if (++steps > default_steps_max || depth > nesting_max) {
    return false;
  }
  const auto fits_item = [&](const SchemaJson& item) {
    return fits(item, *type.parts[0], depth + 1, steps);
  };
  const auto fits_field = [&](const Field& field) {
    const SchemaJson* given = member_of(value, field.name);
    given = given == nullptr && field.default_value ? &*field.default_value : given;
    return given != nullptr && fits(*given, *field.type, depth + 1, steps);
  };
  switch (type.kind) {
    case Kind::Null:
      return value.is_null();
    case Kind::Boolean:
      return value.is_boolean();
    case Kind::Int:
      return is_integer_of<int32_t>(value);
    case Kind::Long:
      return is_integer_of<int64_t>(value);
    case Kind::Float:
    case Kind::Double:
      return value.is_number() || value.is_binary();
    case Kind::Array:
      return value.is_array() && std::ranges::all_of(value, fits_item);
    case Kind::Map:
      return value.is_object() && std::ranges::all_of(value, fits_item);
    case Kind::Union:
      return std::ranges::any_of(
          type.parts, [&](const Type* branch) { return fits(value, *branch, depth + 1, steps); });
    case Kind::Record:
      return value.is_object() && std::ranges::all_of(type.fields, fits_field);
    default:
      return value.is_string();
  }
}

}  // namespace

Checked<> check_defaults(const Type& record, int64_t& steps) {
  for (const Field& field : record.fields) {
    if (field.default_value && !fits(*field.default_value, *field.type, 0, steps)) {
      return invalid(
          "the field {}.{}: its default {} {} {}. Change it, or start the registry with "
          "kraftlab.avro.lenient=true",
          record.name.simple, field.name, excerpt_of(*field.default_value),
          steps > default_steps_max ? "is too complex to check for the type"
                                    : "does not fit the type",
          field.type->title());
    }
  }
  return {};
}

}  // namespace kraftlab::schemas::avro
