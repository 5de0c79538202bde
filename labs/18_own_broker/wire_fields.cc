#include "labs/18_own_broker/wire_fields.h"

#include <algorithm>
#include <map>
#include <stdexcept>
#include <utility>

#include "protocol/api/00_produce.h"
#include "protocol/api/01_fetch.h"
#include "protocol/api/02_list_offsets.h"
#include "protocol/api/03_metadata.h"
#include "protocol/api/08_offset_commit.h"
#include "protocol/api/09_offset_fetch.h"
#include "protocol/api/10_find_coordinator.h"
#include "protocol/api/11_join_group.h"
#include "protocol/api/12_heartbeat.h"
#include "protocol/api/13_leave_group.h"
#include "protocol/api/14_sync_group.h"
#include "protocol/api/18_api_versions.h"
#include "protocol/api/22_init_producer_id.h"
#include "protocol/record_batch.h"

namespace kraftlab::own_broker {
namespace {

using Kind = Field::Kind;

struct Shape {
  std::string name;
  Kind kind = Kind::Struct;
  // The size in bytes of the number, of a string's length, or of an array's count.
  size_t width = 0;
  bool may_be_null = false;
  std::vector<Shape> parts = {};  // A struct's fields, or the one shape of an array's elements.
};

// Collects the shapes of a message's fields in one version. The message's wire() calls it for each
// field.
struct ShapeMaker {
  int version;
  std::vector<Shape> parts = {};

  template <class F>
  Shape shape_of(const char* name) const {
    if constexpr (kafka::IsOptional<F>::value) {
      return shape_of<typename F::value_type>(name);
    } else if constexpr (std::is_arithmetic_v<F> || std::is_same_v<F, kafka::Uuid>) {
      return {name, Kind::Number, sizeof(F)};
    } else if constexpr (std::is_same_v<F, std::string>) {
      return {name, Kind::String, sizeof(int16_t)};
    } else if constexpr (std::is_same_v<F, kafka::Bytes> || std::is_same_v<F, kafka::Records>) {
      return {name, Kind::Bytes, sizeof(int32_t)};
    } else if constexpr (kafka::IsVector<F>::value) {
      return {name, Kind::Array, sizeof(int32_t), false, {shape_of<typename F::value_type>("-")}};
    } else {
      ShapeMaker inner{version};
      const F fields{};
      F::wire(fields, inner);
      return {name, Kind::Struct, 0, false, std::move(inner.parts)};
    }
  }

  template <class F, class... Options>
  void operator()(const char* name, const F& /*field*/, Options... options) {
    if (const auto spec = kafka::field_spec(options...); spec.exists_in(version)) {
      parts.push_back(shape_of<F>(name));
      parts.back().may_be_null = spec.nullable_in(version);
    }
  }
  void tagged(const auto&... /*unused*/) const {}
};

struct ApiShapes {
  Shape request;
  Shape answer;
};

template <class Request, class Response>
std::pair<ApiKey, ApiShapes> shapes_for() {
  const ShapeMaker maker{lab_api_version(Request::key)};
  return {Request::key, {maker.shape_of<Request>(""), maker.shape_of<Response>("")}};
}

const ApiShapes& shapes_of(ApiKey key) {
  static const std::map<ApiKey, ApiShapes> all = {
      shapes_for<kafka::ProduceRequest, kafka::ProduceResponse>(),
      shapes_for<kafka::FetchRequest, kafka::FetchResponse>(),
      shapes_for<kafka::ListOffsetsRequest, kafka::ListOffsetsResponse>(),
      shapes_for<kafka::MetadataRequest, kafka::MetadataResponse>(),
      shapes_for<kafka::OffsetCommitRequest, kafka::OffsetCommitResponse>(),
      shapes_for<kafka::OffsetFetchRequest, kafka::OffsetFetchResponse>(),
      shapes_for<kafka::FindCoordinatorRequest, kafka::FindCoordinatorResponse>(),
      shapes_for<kafka::JoinGroupRequest, kafka::JoinGroupResponse>(),
      shapes_for<kafka::HeartbeatRequest, kafka::HeartbeatResponse>(),
      shapes_for<kafka::LeaveGroupRequest, kafka::LeaveGroupResponse>(),
      shapes_for<kafka::SyncGroupRequest, kafka::SyncGroupResponse>(),
      shapes_for<kafka::ApiVersionsRequest, kafka::ApiVersionsResponse>(),
      shapes_for<kafka::InitProducerIdRequest, kafka::InitProducerIdResponse>()};
  return all.at(key);
}

// Decodes bytes into fields. After the first flaw, it reads nothing more.
class FieldReader {
 public:
  explicit FieldReader(std::string_view bytes) : bytes_(bytes) {}

  bool has_more() const { return flaw_ == Fields::Flaw::None && at_ < bytes_.size(); }

  void read(const Shape& shape, Field& parent) {
    if (flaw_ != Fields::Flaw::None) {
      return;
    }
    Field& field = parent.parts.emplace_back(Field{shape.name, shape.kind, at_});
    if (shape.kind == Kind::Struct) {
      read_parts(shape, field);
      return;
    }
    if (!take(shape.width, field)) {
      return;
    }
    field.number = number_at(bytes_, field.at, shape.width);
    if (shape.kind == Kind::Number || (field.number == -1 && shape.may_be_null)) {
      return;
    }
    const auto length = static_cast<size_t>(field.number);
    if (field.number < 0 || (shape.kind == Kind::Array && length > bytes_.size())) {
      flaw_ = Fields::Flaw::BadLength;
    } else if (shape.kind == Kind::Array) {
      for (size_t i = 0; i < length; ++i) {
        read(shape.parts.front(), field);
      }
    } else if (take(length, field)) {
      field.text = bytes_.substr(field.at + shape.width, length);
    }
  }

  void read_parts(const Shape& shape, Field& parent) {
    for (const Shape& part : shape.parts) {
      read(part, parent);
    }
  }

  void read_unnamed(size_t size, Field& parent) {
    if (flaw_ == Fields::Flaw::None && size > 0) {
      take(size, parent.parts.emplace_back(Field{"…", Kind::Rest, at_}));
    }
  }

  Fields finish(Field all, Fields::Flaw if_more) {
    if (has_more()) {
      read_unnamed(bytes_.size() - at_, all);
      flaw_ = if_more;
    }
    return {std::move(all), flaw_};
  }

 private:
  bool take(size_t size, Field& field) {
    const size_t taken = std::min(size, bytes_.size() - at_);
    field.size += taken;
    at_ += taken;
    if (taken < size) {
      flaw_ = Fields::Flaw::EndsEarly;
      field.is_cut = true;
    }
    return taken == size;
  }

  std::string_view bytes_;
  size_t at_ = 0;
  Fields::Flaw flaw_ = Fields::Flaw::None;
};

void add_rows(const Field& field, size_t depth, std::vector<FieldRow>& rows) {
  if (field.kind != Kind::Struct) {
    rows.push_back({&field, depth++});
  }
  for (const Field& part : field.parts) {
    add_rows(part, depth, rows);
  }
}

}  // namespace

int16_t lab_api_version(ApiKey key) {
  const auto* api = std::ranges::find(lab_apis, key, &LabApi::key);
  return api != lab_apis.end() ? api->version : int16_t{-1};
}

const Field& Field::operator[](std::string_view part) const {
  return parts.at(
      static_cast<size_t>(std::ranges::find(parts, part, &Field::name) - parts.begin()));
}

Fields request_fields(ApiKey key, std::string_view body) {
  FieldReader reader(body);
  Field all;
  reader.read_parts(shapes_of(key).request, all);
  return reader.finish(std::move(all), Fields::Flaw::Surplus);
}

Fields answer_fields(const ApiKey* key, std::string_view bytes) {
  FieldReader reader(bytes);
  Field all;
  reader.read({"size", Kind::Number, sizeof(int32_t)}, all);
  reader.read({"correlation_id", Kind::Number, sizeof(int32_t)}, all);
  if (key != nullptr) {
    reader.read_parts(shapes_of(*key).answer, all);
  }
  return reader.finish(std::move(all), key != nullptr ? Fields::Flaw::Surplus : Fields::Flaw::None);
}

Fields batch_fields(std::string_view bytes) {
  namespace batch = kafka::batch;
  FieldReader reader(bytes);
  Field all;
  while (reader.has_more()) {
    reader.read({"base_offset", Kind::Number, sizeof(int64_t)}, all);
    reader.read({"batch_length", Kind::Number, sizeof(int32_t)}, all);
    const int64_t length = all.parts.back().number;
    if (std::cmp_less(length, batch::header_bytes - batch::bytes_before_length_counts)) {
      break;
    }
    reader.read_unnamed(static_cast<size_t>(length), all);
  }
  return reader.finish(std::move(all), Fields::Flaw::Surplus);
}

std::vector<FieldRow> rows_of(const Field& all) {
  std::vector<FieldRow> rows;
  add_rows(all, 0, rows);
  return rows;
}

int64_t number_at(std::string_view bytes, size_t at, size_t size) {
  uint64_t bits = static_cast<int8_t>(bytes.at(at)) < 0 ? UINT64_MAX : 0;
  for (size_t i = 0; i < size; ++i) {
    bits = bits << 8U | static_cast<uint8_t>(bytes.at(at + i));
  }
  return static_cast<int64_t>(bits);
}

std::string number_bytes(int64_t number, size_t size) {
  std::string bytes;
  for (size_t i = size; i > 0; --i) {
    bytes += static_cast<char>(static_cast<uint64_t>(number) >> (8 * (i - 1)));
  }
  return bytes;
}

}  // namespace kraftlab::own_broker
