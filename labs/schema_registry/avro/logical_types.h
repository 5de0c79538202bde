// Avro's decimals, dates, times and timestamps as text. Pure.
#pragma once

#include "labs/schema_registry/avro/avro_types.h"

namespace kraftlab::schemas::avro {

struct DecimalType {
  int64_t precision = 0;
  int64_t scale = 0;
};

struct TimeType {
  std::string_view name;
  Kind kind = Kind::Long;
  std::string_view layout;  // The pattern of the type's text, in which 0 stands for a digit.

  // Formats a value in ISO 8601. Returns nullopt for a year outside 0 to 9999, or for a time of day
  // that is outside one day.
  std::optional<std::string> format(int64_t number) const;
  // Parses what format() writes. The fraction of a second may be shorter, or absent.
  std::optional<int64_t> parse(std::string text) const;
};

// As Avro's specification says, an invalid logical type is ignored.
std::optional<DecimalType> decimal_type(const Type& type);
const TimeType* time_type(const Type& type);

}  // namespace kraftlab::schemas::avro
