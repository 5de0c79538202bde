// The fields of a message with their places in its bytes, so that a wrong answer can be shown beside
// them. The layouts come from protocol/api; only the lab's versions, none of them flexible, are read.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/api_keys.h"

namespace kraftlab::own_broker {

using kafka::ApiKey;

struct LabApi {
  ApiKey key;
  int16_t version;
};

// The APIs that the learner's broker must offer, as stages/02_api_versions.md lists them.
inline constexpr auto lab_apis = std::to_array<LabApi>({{ApiKey::Produce, 3},
                                                        {ApiKey::Fetch, 4},
                                                        {ApiKey::ListOffsets, 1},
                                                        {ApiKey::Metadata, 1},
                                                        {ApiKey::OffsetCommit, 2},
                                                        {ApiKey::OffsetFetch, 1},
                                                        {ApiKey::FindCoordinator, 0},
                                                        {ApiKey::JoinGroup, 0},
                                                        {ApiKey::Heartbeat, 0},
                                                        {ApiKey::LeaveGroup, 0},
                                                        {ApiKey::SyncGroup, 0},
                                                        {ApiKey::ApiVersions, 0},
                                                        {ApiKey::InitProducerId, 0}});

int16_t lab_api_version(ApiKey key);  // Returns the API's version in lab_apis, or -1.

struct Field {
  enum class Kind : uint8_t { Number, String, Bytes, Array, Struct, Rest };

  std::string name;
  Kind kind = Kind::Struct;
  size_t at = 0;
  size_t size = 0;  // The field's size in bytes. For an array, it covers only the count.
  // A number's value, a string's length, or an array's count. A length or count of -1 means null.
  int64_t number = 0;
  std::string text = {};
  std::vector<Field> parts = {};  // A struct's fields, or an array's elements.
  bool is_cut = false;            // Whether the message ends inside this field.

  // Throws std::out_of_range if the struct has no such field.
  const Field& operator[](std::string_view part) const;
};

struct Fields {
  enum class Flaw : uint8_t { None, EndsEarly, BadLength, Surplus };

  Field all;  // The decoded fields. If there is a flaw, it is in the last of them.
  Flaw flaw = Flaw::None;
};

Fields request_fields(ApiKey key, std::string_view body);
// Decodes a response frame, including its size. If `key` is null, the body is one field of the kind
// Rest.
Fields answer_fields(const ApiKey* key, std::string_view bytes);
// Decodes record batches, as in a segment file. Only base_offset and batch_length get fields of
// their own.
Fields batch_fields(std::string_view bytes);

// One row of a hex dump: a field that has bytes of its own, and how deeply it is nested.
struct FieldRow {
  const Field* field;
  size_t depth;
};
std::vector<FieldRow> rows_of(const Field& all);

// Reads a signed big-endian number of `size` bytes, which must all exist.
int64_t number_at(std::string_view bytes, size_t at, size_t size);
std::string number_bytes(int64_t number, size_t size);

}  // namespace kraftlab::own_broker
