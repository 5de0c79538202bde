// ZooKeeper's wire format, shared by the server (service.h) and the client (client.h).
//
//   frame        int32 length, then:
//   first        ConnectRequest                  ->  ConnectResponse
//   every other  RequestHeader, the op's body    ->  ReplyHeader, and a body if there is no error
//   unasked      ReplyHeader with notification_xid, WatcherEvent
//
// Numbers are big endian. Strings and lists begin with an int32 length; -1 (null) reads as empty.
// Each struct lists its fields once, in wire(). The names are those of ZooKeeper's records.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "protocol/wire.h"

namespace kafka::zookeeper {

inline constexpr int32_t default_port = 2181;
// This is ZooKeeper's default for jute.maxbuffer.
inline constexpr int32_t frame_bytes_max = 0xfffff;
inline constexpr size_t password_bytes = 16;
inline constexpr int32_t any_version = -1;
inline constexpr int32_t notification_xid = -1;

enum class Op : int32_t {
  Close = -11,
  Create = 1,
  Delete = 2,
  Exists = 3,
  GetData = 4,
  SetData = 5,
  GetAcl = 6,
  GetChildren = 8,
  Sync = 9,
  Ping = 11,
  GetChildren2 = 12,
  Create2 = 15,
  Auth = 100,
  SetWatches = 101,
  Sasl = 102,
};

enum class Code : int32_t {
  Ok = 0,
  SystemError = -1,
  Unimplemented = -6,
  BadArguments = -8,
  NoNode = -101,
  BadVersion = -103,
  NodeExists = -110,
  AuthFailed = -115,
};

enum class EventType : int32_t { Created = 1, Deleted = 2, DataChanged = 3, ChildrenChanged = 4 };

// Most clients append a byte to this request, which says whether they accept a read-only server.
struct ConnectRequest {
  int32_t protocol_version = 0;
  int64_t last_zxid_seen = 0;
  int32_t timeout_ms = 0;
  int64_t session_id = 0;  // 0 asks for a new session.
  std::string password;
  static void wire(auto& m, auto&& w) {
    w(m.protocol_version, m.last_zxid_seen, m.timeout_ms, m.session_id, m.password);
  }
};

struct ConnectResponse {
  int32_t protocol_version = 0;
  int32_t timeout_ms = 0;  // 0 means that the session has expired.
  int64_t session_id = 0;
  std::string password;
  static void wire(auto& m, auto&& w) {
    w(m.protocol_version, m.timeout_ms, m.session_id, m.password);
  }
};

struct RequestHeader {
  int32_t xid = 0;
  Op op = Op::Ping;
  static void wire(auto& m, auto&& w) { w(m.xid, m.op); }
};

struct ReplyHeader {
  int32_t xid = 0;
  int64_t zxid = 0;
  Code code = Code::Ok;
  static void wire(auto& m, auto&& w) { w(m.xid, m.zxid, m.code); }
};

struct Stat {
  int64_t czxid = 0;
  int64_t mzxid = 0;
  int64_t ctime = 0;
  int64_t mtime = 0;
  int32_t version = 0;
  int32_t cversion = 0;
  int32_t aversion = 0;
  int64_t ephemeral_owner = 0;
  int32_t data_length = 0;
  int32_t num_children = 0;
  int64_t pzxid = 0;
  static void wire(auto& m, auto&& w) {
    w(m.czxid, m.mzxid, m.ctime, m.mtime, m.version, m.cversion, m.aversion, m.ephemeral_owner,
      m.data_length, m.num_children, m.pzxid);
  }
};

struct Acl {
  int32_t permissions = 31;  // 31 has all five permission bits set.
  std::string scheme = "world";
  std::string id = "anyone";
  static void wire(auto& m, auto&& w) { w(m.permissions, m.scheme, m.id); }
};

// The request of the four reads. Exists returns a Stat, GetData the data and a Stat, GetChildren
// the names, and GetChildren2 the names and a Stat.
struct ReadRequest {
  std::string path;
  bool watch = false;
  static void wire(auto& m, auto&& w) { w(m.path, m.watch); }
};

// The response to Create has the path, and the response to Create2 also has a Stat.
struct CreateRequest {
  static constexpr int32_t sequential = 2;
  std::string path;
  std::string data;
  std::vector<Acl> acls;
  int32_t flags = 0;
  static void wire(auto& m, auto&& w) { w(m.path, m.data, m.acls, m.flags); }
};

// The response to SetData has a Stat.
struct SetDataRequest {
  std::string path;
  std::string data;
  int32_t version = any_version;
  static void wire(auto& m, auto&& w) { w(m.path, m.data, m.version); }
};

// The watches that a client had before it connected again, and the last zxid that it saw.
struct SetWatchesRequest {
  int64_t relative_zxid = 0;
  std::vector<std::string> data_watches;
  std::vector<std::string> exist_watches;
  std::vector<std::string> child_watches;
  static void wire(auto& m, auto&& w) {
    w(m.relative_zxid, m.data_watches, m.exist_watches, m.child_watches);
  }
};

struct WatcherEvent {
  EventType type = EventType::Created;
  int32_t state = 3;  // 3 is the state SyncConnected.
  std::string path;
  static void wire(auto& m, auto&& w) { w(m.type, m.state, m.path); }
};

template <class T>
void write_field(Writer& out, const T& field) {
  if constexpr (std::is_enum_v<T>) {
    out.number(static_cast<int32_t>(field));
  } else if constexpr (WireNumber<T>) {
    out.number(field);
  } else if constexpr (std::is_same_v<T, std::string>) {
    out.length(static_cast<int64_t>(field.size()), false);
    out.raw({reinterpret_cast<const uint8_t*>(field.data()), field.size()});
  } else if constexpr (requires { field.begin(); }) {
    out.length(static_cast<int64_t>(field.size()), false);
    for (const auto& element : field) {
      write_field(out, element);
    }
  } else {
    T::wire(field, [&](const auto&... parts) { (write_field(out, parts), ...); });
  }
}

// Reads one field. Errors are not returned, so check `in.ok()` afterwards.
template <class T>
void read_field(Reader& in, T& field) {
  if constexpr (std::is_enum_v<T>) {
    field = static_cast<T>(in.int32());
  } else if constexpr (WireNumber<T>) {
    field = in.number<T>();
  } else if constexpr (std::is_same_v<T, std::string>) {
    const int32_t length = in.length(false);
    const auto bytes = in.take(length < 0 ? 0 : static_cast<size_t>(length));
    field.assign(bytes.begin(), bytes.end());
  } else if constexpr (requires { field.emplace_back(); }) {
    field.clear();
    for (int32_t left = in.length(false);
         left > 0 && in.ok() && in.charge(sizeof(typename T::value_type)); --left) {
      read_field(in, field.emplace_back());
    }
  } else {
    T::wire(field, [&](auto&... parts) { (read_field(in, parts), ...); });
  }
}

template <class T>
T read(Reader& in) {
  T field{};
  read_field(in, field);
  return field;
}

// Encodes the fields as a whole frame, including its length prefix.
Bytes frame_of(const auto&... fields) {
  Writer out;
  out.int32(0);
  (write_field(out, fields), ...);
  out.patch_int32(0, static_cast<int32_t>(out.size() - sizeof(int32_t)));
  return out.take();
}

}  // namespace kafka::zookeeper
