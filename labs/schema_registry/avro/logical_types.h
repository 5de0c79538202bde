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
  std::string_view layout;  // of its text; 0 stands for a digit

  // ISO 8601. None outside the years 0 to 9999, or for a time that is not within a day.
  std::optional<std::string> format(int64_t number) const;
  // The fraction of a second may be shorter, or absent.
  std::optional<int64_t> parse(std::string text) const;
};

// As Avro's specification says, an invalid logical type is ignored.
std::optional<DecimalType> decimal_type(const Type& type);
const TimeType* time_type(const Type& type);

}  // namespace kraftlab::schemas::avro
