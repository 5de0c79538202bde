// Which changes of a Protobuf schema keep its data readable. Fields are matched by number, so a
// field may be added, removed or renamed. The rules are those of Confluent's registry.
#include <set>

#include "labs/schema_registry/protobuf/proto_files.h"

namespace kraftlab::schemas::proto {
namespace {

using Field = pb::FieldDescriptor;

// Types of one family have the same encoding.
Field::Type family_of(const Field& field) {
  switch (field.type()) {
    case Field::TYPE_INT32:
    case Field::TYPE_UINT32:
    case Field::TYPE_UINT64:
    case Field::TYPE_BOOL:
    case Field::TYPE_ENUM:
      return Field::TYPE_INT64;
    case Field::TYPE_SINT32:
      return Field::TYPE_SINT64;
    case Field::TYPE_SFIXED32:
      return Field::TYPE_FIXED32;
    case Field::TYPE_SFIXED64:
      return Field::TYPE_FIXED64;
    case Field::TYPE_STRING:
      return Field::TYPE_BYTES;
    default:
      return field.type();
  }
}

std::string type_of(const Field& field) {
  if (field.is_map()) {
    return "map";
  }
  return field.message_type() != nullptr ? std::string(field.message_type()->full_name())
                                         : std::string(field.type_name());
}

std::string place_of(const Field& field) {
  return fmt::format("the field {} (number {})", field.full_name(), field.number());
}

class Comparison {
 public:
  std::vector<std::string> obstacles(const pb::FileDescriptor& reader,
                                     const pb::FileDescriptor& writer) {
    if (reader.package() != writer.package()) {
      return {fmt::format("PACKAGE_CHANGED: the reader's package is '{}', and the writer's '{}'",
                          reader.package(), writer.package())};
    }
    for (int i = 0; i < writer.message_type_count(); ++i) {
      pair(reader.FindMessageTypeByName(writer.message_type(i)->name()), *writer.message_type(i));
    }
    while (!waiting_.empty()) {
      const auto [read, written] = waiting_.back();
      waiting_.pop_back();
      compare(*read, *written);
    }
    return std::move(found_);
  }

 private:
  void refuse(std::string_view kind, const std::string& why) {
    if (found_.size() < obstacles_max) {
      found_.push_back(fmt::format("{}: {}", kind, why));
    }
  }

  void pair(const pb::Descriptor* reader, const pb::Descriptor& writer) {
    if (reader == nullptr) {
      refuse("MESSAGE_REMOVED", fmt::format("the reader lacks the message {}", writer.full_name()));
    } else if (seen_.emplace(reader, &writer).second) {
      waiting_.emplace_back(reader, &writer);
    }
  }

  void compare(const pb::Descriptor& reader, const pb::Descriptor& writer) {
    for (int i = 0; i < writer.nested_type_count(); ++i) {
      if (const pb::Descriptor& nested = *writer.nested_type(i); nested.map_key() == nullptr) {
        pair(reader.FindNestedTypeByName(nested.name()), nested);
      }
    }
    for (int i = 0; i < writer.field_count(); ++i) {
      const Field& written = *writer.field(i);
      const Field* read = reader.FindFieldByNumber(written.number());
      if (read != nullptr) {
        compare(*read, written);
      } else if (written.is_required()) {
        refuse("REQUIRED_FIELD_REMOVED",
               fmt::format("the reader lacks {}, which is required", place_of(written)));
      }
    }
    for (int i = 0; i < writer.real_oneof_decl_count(); ++i) {
      check_members(reader, *writer.oneof_decl(i));
    }
    for (int i = 0; i < reader.field_count(); ++i) {
      const Field& read = *reader.field(i);
      const Field* written = writer.FindFieldByNumber(read.number());
      if (read.is_required() && (written == nullptr || !written->is_required())) {
        refuse("REQUIRED_FIELD_ADDED",
               fmt::format("the reader requires {}, and the writer does not", place_of(read)));
      }
    }
    for (int i = 0; i < reader.real_oneof_decl_count(); ++i) {
      check_moves(*reader.oneof_decl(i), writer);
    }
  }

  // Checks that the reader's oneof keeps all members. A oneof's name is not in the data, so a
  // renamed oneof is found by its members.
  void check_members(const pb::Descriptor& reader, const pb::OneofDescriptor& written) {
    const auto oneof_with = [&](int member) {
      const Field* read = reader.FindFieldByNumber(written.field(member)->number());
      return read == nullptr ? nullptr : read->real_containing_oneof();
    };
    const pb::OneofDescriptor* kept = reader.FindOneofByName(written.name());
    for (int i = 0; i < written.field_count() && kept == nullptr; ++i) {
      kept = oneof_with(i);
    }
    for (int i = 0; i < written.field_count(); ++i) {
      if (oneof_with(i) != kept) {
        refuse("ONEOF_FIELD_REMOVED", fmt::format("the reader's oneof {} lacks {}", kept->name(),
                                                  place_of(*written.field(i))));
      }
    }
  }

  // A oneof holds only one field at a time, so the writer must not be able to set two of its
  // fields.
  void check_moves(const pb::OneofDescriptor& oneof, const pb::Descriptor& writer) {
    const Field* first = nullptr;
    for (int i = 0; i < oneof.field_count(); ++i) {
      const Field* written = writer.FindFieldByNumber(oneof.field(i)->number());
      if (first == nullptr || written == nullptr) {
        first = first == nullptr ? written : first;
      } else if (written->containing_oneof() == nullptr ||
                 written->containing_oneof() != first->containing_oneof()) {
        refuse(writer.FindOneofByName(oneof.name()) != nullptr ? "FIELD_MOVED_TO_EXISTING_ONEOF"
                                                               : "MULTIPLE_FIELDS_MOVED_TO_ONEOF",
               fmt::format("the writer may set both {} and {}, which are in the reader's oneof {}",
                           place_of(*first), place_of(*written), oneof.name()));
      }
    }
  }

  void compare(const Field& reader, const Field& writer) {
    const bool is_message = reader.message_type() != nullptr;
    if (family_of(reader) != family_of(writer) ||
        (is_message && type_of(reader) != type_of(writer))) {
      refuse(is_message != (writer.message_type() != nullptr) || reader.is_map() != writer.is_map()
                 ? "FIELD_KIND_CHANGED"
             : is_message ? "FIELD_NAMED_TYPE_CHANGED"
                          : "FIELD_SCALAR_KIND_CHANGED",
             fmt::format("in {}, the reader's {} cannot read the writer's {}", place_of(reader),
                         type_of(reader), type_of(writer)));
    } else if (is_message) {
      pair(reader.message_type(), *writer.message_type());
    } else if (reader.is_repeated() != writer.is_repeated() &&
               family_of(reader) != Field::TYPE_BYTES) {
      refuse("FIELD_NUMERIC_LABEL_CHANGED",
             fmt::format("{} is repeated on one side only", place_of(reader)));
    }
  }

  using Pair = std::pair<const pb::Descriptor*, const pb::Descriptor*>;
  std::set<Pair> seen_;
  std::vector<Pair> waiting_;
  std::vector<std::string> found_;
};

}  // namespace

std::vector<std::string> obstacles(const pb::FileDescriptor& reader,
                                   const pb::FileDescriptor& writer) {
  return Comparison().obstacles(reader, writer);
}

}  // namespace kraftlab::schemas::proto
