// A payload begins with the path to its message in the schema: the number of indexes, and then the
// index at each level of nesting. A single 0 stands for the first message.
#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/dynamic_message.h>
#include <google/protobuf/util/json_util.h>

#include <algorithm>
#include <functional>
#include <set>
#include <utility>

#include "broker/base/text.h"
#include "labs/schema_registry/json/schema_json.h"
#include "labs/schema_registry/protobuf/proto_files.h"
#include "labs/schema_registry/varint.h"
#include "protocol/base64.h"
#include "protocol/record_batch.h"

namespace kraftlab::schemas {
namespace {

namespace pb = google::protobuf;

// Adds the nested messages that `index` may refer to. kraftlab 0.4 stored them before all maps and
// groups, which also take indexes. So a message's stored index may be too low by their number.
void add_legacy_candidates(const pb::Descriptor& outer, int64_t index,
                           std::vector<const pb::Descriptor*>& types) {
  int places = 0;
  for (int at = 0; at < outer.field_count(); ++at) {
    const pb::FieldDescriptor& field = *outer.field(at);
    places += field.is_map() || field.type() == pb::FieldDescriptor::TYPE_GROUP ? 1 : 0;
  }
  for (int at = 0; at < outer.nested_type_count(); ++at) {
    if (at <= index && index <= at + places && outer.nested_type(at)->map_key() == nullptr) {
      types.push_back(outer.nested_type(at));
    }
  }
}

class ProtobufSchema : public ParsedSchema {
 public:
  ProtobufSchema(proto::ProtoFiles files, JsonStyle style)
      : files_(std::move(files)), style_(style) {}

  std::string text(Spelling spelling) const override {
    return proto::print(*files_.main, spelling);
  }

  std::string name() const override {
    const auto first = message_named("");
    return first ? std::string((*first)->full_name()) : "";
  }

  std::string serialized() const override {
    pb::FileDescriptorProto file;
    files_.main->CopyTo(&file);
    return kafka::to_base64(kafka::bytes_of(file.SerializeAsString()));
  }

  std::vector<std::string> obstacles_to_reading(const ParsedSchema& writer) const override {
    return proto::obstacles(*files_.main, *dynamic_cast<const ProtobufSchema&>(writer).files_.main);
  }

  // If decoding fails, this tries the first message without indexes, which is what KafkaJS writes.
  Checked<std::string> decode(std::string_view payload) const override {
    std::string_view rest = payload;
    const auto type = take_message_type(rest);
    auto json = type ? json_of(**type, rest) : std::unexpected(type.error());
    if (json || payload.starts_with('\0') || files_.main->message_type_count() == 0) {
      return json;
    }
    return json_of(*files_.main->message_type(0), payload);
  }

  Checked<std::string> decode_legacy(std::string_view payload) const override {
    std::string_view rest = payload;
    auto types = take_legacy_candidates(rest);
    if (!types) {
      return decode(payload);
    }
    const auto fits = [&](const pb::Descriptor* type) { return knows_all_fields(*type, rest); };
    if (types->size() > 1 && std::ranges::any_of(*types, fits)) {
      std::erase_if(*types, std::not_fn(fits));
    }
    std::vector<std::string> readings;
    std::set<std::string> texts;
    for (const pb::Descriptor* type : *types) {
      if (const auto json = json_of(*type, rest)) {
        readings.push_back(fmt::format(R"("{}":{})", type->full_name(), *json));
        texts.insert(*json);
      }
    }
    if (texts.size() > 1) {
      return fmt::format(R"({{"uncertain message type":{{{}}}}})", kafka::join_with(",", readings));
    }
    return texts.empty() ? decode(payload) : *texts.begin();
  }

  Checked<std::string> encode(std::string_view json, std::string_view name) const override {
    const pb::Descriptor* type = TRY(message_named(std::string(name)));
    TRY(read_schema_json(json));  // Parse first, to get this parser's limits and error messages.
    const auto message = new_message(*type);
    if (const auto status = pb::util::JsonStringToMessage(std::string(json), message.get());
        !status.ok()) {
      return invalid("it is no message {}: {}", type->full_name(), std::string(status.message()));
    }
    std::vector<int> indexes;
    for (; type != nullptr; type = type->containing_type()) {
      indexes.insert(indexes.begin(), type->index());
    }
    if (indexes == std::vector{0}) {
      indexes.clear();
    }
    std::string payload;
    put_varint(std::ssize(indexes), payload);
    for (const int index : indexes) {
      put_varint(index, payload);
    }
    return payload + message->SerializePartialAsString();
  }

 private:
  Checked<std::string> json_of(const pb::Descriptor& type, std::string_view payload) const {
    const auto message = new_message(type);
    if (payload.size() > decoded_bytes_max ||
        !message->ParsePartialFromArray(payload.data(), static_cast<int>(payload.size())) ||
        !message->IsInitialized()) {
      return invalid("the bytes are no message {}, or too many to show", type.full_name());
    }
    pb::util::JsonPrintOptions options;
    options.preserve_proto_field_names = style_ == JsonStyle::Readable;
#if GOOGLE_PROTOBUF_VERSION >= 5026000
    options.always_print_fields_with_no_presence = true;
#else
    // In proto2, an unset field differs from 0, so it is not printed.
    options.always_print_primitive_fields = files_.is_proto3;
#endif
    std::string json;
    if (const auto status = pb::util::MessageToJsonString(*message, &json, options); !status.ok()) {
      return std::unexpected(std::string(status.message()));
    }
    return json;
  }

  std::unique_ptr<pb::Message> new_message(const pb::Descriptor& type) const {
    return std::unique_ptr<pb::Message>(factory_.GetPrototype(&type)->New());
  }

  bool knows_all_fields(const pb::Descriptor& type, std::string_view payload) const {
    const auto message = new_message(type);
    if (payload.size() > decoded_bytes_max ||
        !message->ParsePartialFromArray(payload.data(), static_cast<int>(payload.size()))) {
      return false;
    }
    const size_t bytes = message->ByteSizeLong();
    message->DiscardUnknownFields();
    return message->ByteSizeLong() == bytes;
  }

  // Consumes a payload's indexes, and returns the nested messages that they may mean. The result is
  // empty for a top-level message.
  Checked<std::vector<const pb::Descriptor*>> take_legacy_candidates(
      std::string_view& payload) const {
    const int64_t levels = TRY(take_varint(payload));
    const int64_t first = TRY(take_varint(payload));
    std::vector<const pb::Descriptor*> types;
    if (levels > 1 && first >= 0 && first < files_.main->message_type_count()) {
      types.push_back(files_.main->message_type(static_cast<int>(first)));
    }
    for (int64_t level = 1; level < levels && !types.empty(); ++level) {
      const int64_t index = TRY(take_varint(payload));
      for (const pb::Descriptor* outer : std::exchange(types, {})) {
        add_legacy_candidates(*outer, index, types);
      }
    }
    return types;
  }

  Checked<const pb::Descriptor*> take_message_type(std::string_view& payload) const {
    const int64_t levels = TRY(take_varint(payload));
    const pb::Descriptor* type = nullptr;
    for (int64_t level = 0; level < std::max<int64_t>(levels, 1); ++level) {
      const int64_t index = TRY(levels == 0 ? Checked<int64_t>(0) : take_varint(payload));
      const int count =
          type == nullptr ? files_.main->message_type_count() : type->nested_type_count();
      if (index < 0 || index >= count) {
        return invalid("the schema has no message with the index {}", index);
      }
      const auto at = static_cast<int>(index);
      type = type == nullptr ? files_.main->message_type(at) : type->nested_type(at);
    }
    if (type->map_key() != nullptr) {
      return invalid("its index names {}, which is the entry of a map", type->full_name());
    }
    return type;
  }

  Checked<const pb::Descriptor*> message_named(const std::string& name) const {
    if (name.empty() && files_.main->message_type_count() > 0) {
      return files_.main->message_type(0);
    }
    for (const std::string& full : {fmt::format("{}.{}", files_.main->package(), name), name}) {
      const pb::Descriptor* type = files_.pool->FindMessageTypeByName(full);
      if (type != nullptr && type->file() == files_.main) {
        return type;
      }
    }
    return invalid("the schema has no message '{}'", name);
  }

  proto::ProtoFiles files_;
  JsonStyle style_;
  mutable pb::DynamicMessageFactory factory_;
};

}  // namespace

Parsed parse_protobuf(const Sources& sources) {
  try {
    auto files = TRY(proto::link(sources));
    // Parse the printed text again. That text is what gets stored, and a descriptor may not be
    // printable.
    if (!sources.is_stored || kafka::from_base64(sources.text)) {
      files = TRY(proto::link({proto::print(*files.main, {}), sources.referenced}));
    }
    return std::make_unique<ProtobufSchema>(std::move(files), sources.style);
  } catch (const std::exception& broken_assumption) {
    return invalid("libprotobuf cannot take it: {}", broken_assumption.what());
  }
}

}  // namespace kraftlab::schemas
