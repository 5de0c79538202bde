// The JSON of a schema, read and written as Java's Jackson does it: with comments, keys in their
// order, integers of any size, and Java's spelling of a double. Pure.
#pragma once

#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "labs/schema_registry/parsed_schema.h"

namespace kraftlab::schemas {

using SchemaJson = nlohmann::ordered_json;

inline constexpr size_t schema_json_depth_max = 1000;
// The limit for one object. It is low because finding a key is a linear search.
inline constexpr size_t schema_json_keys_max = 2000;

enum class Fractions : uint8_t { AsDoubles, AsWritten };

// Parses JSON. An integer beyond 64 bits becomes a binary value that holds its text. With
// Fractions::AsWritten, so does every fraction.
Checked<SchemaJson> read_schema_json(std::string_view text,
                                     Fractions fractions = Fractions::AsDoubles);

inline bool is_json_number(const SchemaJson& value) {
  return value.is_number() || value.is_binary();
}

std::string json_text(const SchemaJson& value, bool sorts_keys = false);
void write_json(const SchemaJson& value, std::string& out, bool sorts_keys = false);
void write_json_string(std::string_view text, std::string& out);

// These format a number as Java does, for example 1.0, 1.0E10 or "NaN".
std::string json_number(double value);
std::string json_number(float value);

// These return null or nullopt if `object` is not an object, or has no such member.
const SchemaJson* member_of(const SchemaJson& object, std::string_view key);
std::optional<std::string> text_member(const SchemaJson& object, std::string_view key);

template <class Integer>
bool is_integer_of(const SchemaJson& value) {
  return value.is_number_unsigned()
             ? std::in_range<Integer>(value.get<uint64_t>())
             : value.is_number_integer() && std::in_range<Integer>(value.get<int64_t>());
}

// Returns a value's JSON, shortened for an error message.
std::string excerpt_of(const SchemaJson& value);

}  // namespace kraftlab::schemas
