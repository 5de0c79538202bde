// ProtoFiles: a Protobuf schema and all that it imports, parsed and linked by libprotobuf. Pure.
#pragma once

#include <google/protobuf/descriptor.h>

#include <optional>

#include "labs/schema_registry/parsed_schema.h"

namespace kraftlab::schemas::proto {

namespace pb = google::protobuf;

// The deepest nesting of brackets in a text. The library's parser has no limit of its own.
inline constexpr int nesting_max = 100;
inline constexpr int message_depth_max = 31;  // libprotobuf and protoc reject deeper messages.

struct ProtoFiles {
  std::unique_ptr<pb::DescriptorPool> pool = std::make_unique<pb::DescriptorPool>();
  const pb::FileDescriptor* main = nullptr;
  bool is_proto3 = false;
};

// Parses and links the sources. Each text is either a .proto file or a FileDescriptorProto in
// base64.
Checked<ProtoFiles> link(const Sources& sources);

std::string print(const pb::FileDescriptor& file, Spelling spelling);

// Returns the text of a file that clients import without a reference, such as
// google/type/date.proto. The well-known files that libprotobuf contains are not included.
std::optional<std::string> known_import(std::string_view name);

std::vector<std::string> obstacles(const pb::FileDescriptor& reader,
                                   const pb::FileDescriptor& writer);

}  // namespace kraftlab::schemas::proto
