#include "labs/schema_registry/protobuf/proto_files.h"

#include <google/protobuf/any.pb.h>
#include <google/protobuf/api.pb.h>
#include <google/protobuf/compiler/parser.h>
#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/duration.pb.h>
#include <google/protobuf/empty.pb.h>
#include <google/protobuf/field_mask.pb.h>
#include <google/protobuf/io/tokenizer.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>
#include <google/protobuf/source_context.pb.h>
#include <google/protobuf/struct.pb.h>
#include <google/protobuf/timestamp.pb.h>
#include <google/protobuf/type.pb.h>
#include <google/protobuf/wrappers.pb.h>

#include <algorithm>
#include <set>

#include "broker/base/text.h"
#include "protocol/base64.h"

namespace kraftlab::schemas::proto {
namespace {

constexpr size_t package_bytes_max = 511;
constexpr size_t import_depth_max = 200;
// The limit on a type's reserved and extension ranges. The library compares every pair of them.
constexpr int ranges_max = 1000;

// Collects the first error. libprotobuf renamed these virtual functions in version 22.
struct FirstError : pb::io::ErrorCollector, pb::DescriptorPool::ErrorCollector {
#if GOOGLE_PROTOBUF_VERSION >= 4022000
  using Text = absl::string_view;
  void RecordError(int line, int column, Text message) override { note(line, column, message); }
  void RecordError(Text /*file*/, Text element, const pb::Message* /*part*/,
                   ErrorLocation /*where*/, Text message) override {
    note(element, message);
  }
#else
  using Text = const std::string&;
  void AddError(int line, int column, Text message) override { note(line, column, message); }
  void AddError(Text /*file*/, Text element, const pb::Message* /*part*/, ErrorLocation /*where*/,
                Text message) override {
    note(element, message);
  }
#endif

  void note(int line, int column, std::string_view message) {
    note(fmt::format("line {}, column {}", line + 1, column + 1), message);
  }
  void note(std::string_view place, std::string_view message) {
    if (text.empty()) {
      text = fmt::format("{}: {}", kafka::shortened(place, 200), kafka::shortened(message, 500));
    }
  }

  std::string text;
};

// Returns one of Protobuf's well-known files, or null. They are listed by type, because a
// statically linked program contains only the types that it names.
const pb::FileDescriptor* well_known(std::string_view name) {
  for (const pb::Descriptor* type :
       {pb::Any::descriptor(), pb::Api::descriptor(), pb::FileDescriptorProto::descriptor(),
        pb::Duration::descriptor(), pb::Empty::descriptor(), pb::FieldMask::descriptor(),
        pb::SourceContext::descriptor(), pb::Struct::descriptor(), pb::Timestamp::descriptor(),
        pb::Type::descriptor(), pb::Int32Value::descriptor()}) {
    if (type->file()->name() == name) {
      return type->file();
    }
  }
  return nullptr;
}

bool nests_too_deeply(std::string_view text) {
  pb::io::ArrayInputStream input(text.data(), static_cast<int>(text.size()));
  FirstError left_to_the_parser;
  pb::io::Tokenizer tokens(&input, &left_to_the_parser);
  int depth = 0;
  while (tokens.Next() && depth <= nesting_max) {
    const std::string& token = tokens.current().text;
    depth += token == "{" || token == "<" || token == "[" ? 1 : 0;
    depth -= depth > 0 && (token == "}" || token == ">" || token == "]") ? 1 : 0;
  }
  return depth > nesting_max;
}

// Removes each json_name that equals the default. protoc sets it for every field, and only some
// clients' libraries keep it.
void drop_usual_json_names(pb::RepeatedPtrField<pb::FieldDescriptorProto>& fields) {
  for (pb::FieldDescriptorProto& field : fields) {
    std::string usual;
    for (char before = 0; const char c : field.name()) {
      if (c != '_') {
        usual += before == '_' ? static_cast<char>(std::toupper(static_cast<unsigned char>(c))) : c;
      }
      before = c;
    }
    if (field.json_name() == usual) {
      field.clear_json_name();
    }
  }
}

void drop_usual_json_names(pb::RepeatedPtrField<pb::DescriptorProto>& messages) {
  for (pb::DescriptorProto& message : messages) {
    drop_usual_json_names(*message.mutable_field());
    drop_usual_json_names(*message.mutable_extension());
    drop_usual_json_names(*message.mutable_nested_type());
  }
}

template <class Scope>
int ranges_in(const Scope& scope, const pb::RepeatedPtrField<pb::DescriptorProto>& messages) {
  int most = 0;
  for (const pb::EnumDescriptorProto& type : scope.enum_type()) {
    most = std::max(most, type.reserved_range_size());
  }
  for (const pb::DescriptorProto& type : messages) {
    most = std::max({most, type.reserved_range_size() + type.extension_range_size(),
                     ranges_in(type, type.nested_type())});
  }
  return most;
}

int depth_of(const pb::RepeatedPtrField<pb::DescriptorProto>& messages) {
  int depth = 0;
  for (const pb::DescriptorProto& message : messages) {
    depth = std::max(depth, 1 + depth_of(message.nested_type()));
  }
  return depth;
}

Checked<pb::FileDescriptorProto> parse_file(std::string_view text) {
  pb::FileDescriptorProto file;
  const auto bytes = kafka::from_base64(text);
  if (!bytes || !file.ParseFromString(*bytes)) {
    if (nests_too_deeply(text)) {
      return invalid("its brackets nest more than {} levels deep", nesting_max);
    }
    file.Clear();
    pb::io::ArrayInputStream input(text.data(), static_cast<int>(text.size()));
    FirstError error;
    pb::io::Tokenizer tokens(&input, &error);
    pb::compiler::Parser parser;
    parser.RecordErrorsTo(&error);
    if (!parser.Parse(&tokens, &file) || !error.text.empty()) {
      return invalid(
          "{}{}", error.text,
          text.contains("edition") ? " Its syntax must be proto2 or proto3, not an edition" : "");
    }
  }
  if (ranges_in(file, file.message_type()) > ranges_max) {
    return invalid("a type has more than {} ranges of reserved numbers or extensions", ranges_max);
  }
  if (depth_of(file.message_type()) > message_depth_max) {
    return invalid(
        "its messages are declared more than {} levels deep, which protoc also rejects. Declare "
        "the inner messages at the top level",
        message_depth_max);
  }
  if (file.package().size() > package_bytes_max) {
    return invalid("its package has a name of more than {} bytes", package_bytes_max);
  }
  file.clear_source_code_info();
  drop_usual_json_names(*file.mutable_message_type());
  drop_usual_json_names(*file.mutable_extension());
  return file;
}

// Fails for an undefined type. A pool that allows unknown options also creates a placeholder for
// each unknown type.
Checked<> check_defined(const auto& user, const auto* type) {
  if (type != nullptr && type->is_placeholder()) {
    return invalid(R"({}: "{}" is not defined. Declare it, or import its file)",
                   kafka::shortened(user.full_name(), 200),
                   kafka::shortened(type->full_name(), 200));
  }
  return {};
}

Checked<> check_types(const pb::FieldDescriptor& field) {
  TRY(check_defined(field, field.containing_type()));
  TRY(check_defined(field, field.message_type()));
  return check_defined(field, field.enum_type());
}

Checked<> check_types(const pb::Descriptor& message) {
  for (int i = 0; i < message.field_count(); ++i) {
    TRY(check_types(*message.field(i)));
  }
  for (int i = 0; i < message.extension_count(); ++i) {
    TRY(check_types(*message.extension(i)));
  }
  for (int i = 0; i < message.nested_type_count(); ++i) {
    TRY(check_types(*message.nested_type(i)));
  }
  return {};
}

Checked<> check_types(const pb::FileDescriptor& file) {
  for (int i = 0; i < file.message_type_count(); ++i) {
    TRY(check_types(*file.message_type(i)));
  }
  for (int i = 0; i < file.extension_count(); ++i) {
    TRY(check_types(*file.extension(i)));
  }
  for (int i = 0; i < file.service_count(); ++i) {
    for (int at = 0; at < file.service(i)->method_count(); ++at) {
      const pb::MethodDescriptor& method = *file.service(i)->method(at);
      TRY(check_defined(method, method.input_type()));
      TRY(check_defined(method, method.output_type()));
    }
  }
  return {};
}

class Linker {
 public:
  Linker(const Sources& sources, pb::DescriptorPool& pool) : sources_(sources), pool_(pool) {}

  Checked<const pb::FileDescriptor*> build(pb::FileDescriptorProto file, const std::string& name) {
    if (!importing_.insert(name).second || importing_.size() > import_depth_max) {
      return invalid("{} imports itself, or more than {} files import each other", name,
                     import_depth_max);
    }
    file.set_name(name);
    for (const std::string& imported : file.dependency()) {
      if (pool_.FindFileByName(imported) == nullptr) {
        auto parsed = TRY(find_import(imported));
        TRY(build(std::move(parsed), imported));
      }
    }
    importing_.erase(name);
    FirstError error;
    const pb::FileDescriptor* built = pool_.BuildFileCollectingErrors(file, &error);
    if (built == nullptr) {
      return std::unexpected(error.text);
    }
    TRY(check_types(*built));
    return built;
  }

 private:
  // Finds an imported file. The built-in copy of a well-known file wins, because a client's copy
  // may come from a newer Protobuf and fail to parse here.
  Checked<pb::FileDescriptorProto> find_import(const std::string& name) const {
    if (const pb::FileDescriptor* known = well_known(name)) {
      pb::FileDescriptorProto file;
      known->CopyTo(&file);
      return file;
    }
    const auto referenced =
        std::ranges::find(sources_.referenced, name, &Sources::Referenced::name);
    const auto text =
        referenced != sources_.referenced.end() ? referenced->text : known_import(name);
    if (!text) {
      return invalid("it imports {}, and has no reference of that name. Register that file first",
                     kafka::shortened(name, 200));
    }
    return parse_file(*text);
  }

  const Sources& sources_;
  pb::DescriptorPool& pool_;
  std::set<std::string> importing_;
};

}  // namespace

Checked<ProtoFiles> link(const Sources& sources) {
#if GOOGLE_PROTOBUF_VERSION < 4022000
  const pb::LogSilencer of_warnings_about_style;
#endif
  ProtoFiles files;
  auto file = TRY(parse_file(sources.text));
  files.is_proto3 = file.syntax() == "proto3";
  files.pool->AllowUnknownDependencies();
  files.main = TRY(Linker(sources, *files.pool).build(std::move(file), "default"));
  return files;
}

}  // namespace kraftlab::schemas::proto
