// Confluent's serializers import these files without a reference, because its registry knows them.
#include <algorithm>
#include <array>

#include "labs/schema_registry/protobuf/proto_files.h"

namespace kraftlab::schemas::proto {
namespace {

constexpr auto known_imports = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"confluent/meta.proto", R"(package confluent; import "google/protobuf/descriptor.proto";
       message Rule { string name = 1; string doc = 2; string expr = 3; string sql = 4; }
       message Meta {
         string doc = 1; map<string, string> params = 2; repeated string tags = 3;
         repeated Rule rules = 4;
       }
       extend google.protobuf.FileOptions { Meta file_meta = 1088; }
       extend google.protobuf.MessageOptions { Meta message_meta = 1088; }
       extend google.protobuf.FieldOptions { Meta field_meta = 1088; }
       extend google.protobuf.EnumOptions { Meta enum_meta = 1088; }
       extend google.protobuf.EnumValueOptions { Meta enum_value_meta = 1088; })"},
    {"confluent/type/decimal.proto", R"(package confluent.type;
       message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; })"},
    {"google/type/date.proto", R"(package google.type;
       message Date { int32 year = 1; int32 month = 2; int32 day = 3; })"},
    {"google/type/timeofday.proto", R"(package google.type;
       message TimeOfDay { int32 hours = 1; int32 minutes = 2; int32 seconds = 3; int32 nanos = 4; })"},
    {"google/type/datetime.proto", R"(package google.type; import "google/protobuf/duration.proto";
       message DateTime {
         int32 year = 1; int32 month = 2; int32 day = 3;
         int32 hours = 4; int32 minutes = 5; int32 seconds = 6; int32 nanos = 7;
         oneof time_offset { google.protobuf.Duration utc_offset = 8; TimeZone time_zone = 9; }
       }
       message TimeZone { string id = 1; string version = 2; })"},
    {"google/type/money.proto", R"(package google.type;
       message Money { string currency_code = 1; int64 units = 2; int32 nanos = 3; })"},
    {"google/type/latlng.proto", R"(package google.type;
       message LatLng { double latitude = 1; double longitude = 2; })"},
});

}  // namespace

std::optional<std::string> known_import(std::string_view name) {
  const auto* found =
      std::ranges::find(known_imports, name, &std::pair<std::string_view, std::string_view>::first);
  return found == known_imports.end()
             ? std::nullopt
             : std::optional(fmt::format(R"(syntax = "proto3"; {})", found->second));
}

}  // namespace kraftlab::schemas::proto
