// ProtoFiles: a Protobuf schema and all that it imports, parsed and linked by libprotobuf. Pure.
#pragma once

#include <google/protobuf/descriptor.h>

#include <optional>

#include "labs/schema_registry/parsed_schema.h"

namespace kraftlab::schemas::proto {

namespace pb = google::protobuf;

inline constexpr int nesting_max = 100;  // of brackets in a text; the library's parser has no limit
inline constexpr int message_depth_max = 31;  // libprotobuf and protoc link no more

struct ProtoFiles {
  std::unique_ptr<pb::DescriptorPool> pool = std::make_unique<pb::DescriptorPool>();
  const pb::FileDescriptor* main = nullptr;
  bool is_proto3 = false;
};

// A text is that of a .proto file, or a FileDescriptorProto in base64.
Checked<ProtoFiles> link(const Sources& sources);

std::string print(const pb::FileDescriptor& file, Spelling spelling);

// The text of a file that clients import without a reference, unless libprotobuf has it.
std::optional<std::string> known_import(std::string_view name);

std::vector<std::string> obstacles(const pb::FileDescriptor& reader,
                                   const pb::FileDescriptor& writer);

}  // namespace kraftlab::schemas::proto
