// Service: sessions, reads and watches.
#include "broker/zookeeper/service.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/zookeeper/four_letter_words.h"

namespace kafka::zookeeper {
namespace {

constexpr int32_t log_lines_per_session_max = 20;
constexpr int32_t null_length = -1;

}  // namespace

bool is_connect_request(std::span<const uint8_t> frame) {
  Reader in(frame);
  return in.int32() == 0 && in.ok();
}

Service::Service(const MetadataImage& image, const BrokerConfig& config, Random& random,
                 SessionTimeouts timeouts, BrokerSettings settings, TimeMs now_ms)
    : image_(image),
      config_(config),
      settings_(std::move(settings)),
      view_(image, tree_),
      sessions_(timeouts, random) {
  tree_.set_position(image_.offset(), now_ms.wall);
  view_.show_settings(settings_);
  fire_watches();
}

// --- sessions

void Service::on_connect(uint64_t connection, std::string peer, std::span<const uint8_t> frame,
                         TimeMs now_ms) {
  ++received_;
  Reader in(frame);
  const auto request = read<ConnectRequest>(in);
  if (!in.ok()) {
    close(connection, fmt::format("ZooKeeper's first request cannot be read: {}", in.error()));
    return;
  }
  const bool is_new = request.session_id == 0;
  Session* session = is_new ? sessions_.open(request.timeout_ms) : sessions_.resume(request);
  if (session == nullptr && is_new) {
    close(connection, fmt::format("all {} sessions of ZooKeeper's interface are in use",
                                  Sessions::sessions_max));
    return;
  }
  ConnectResponse response{.password = std::string(password_bytes, '\0')};
  if (session != nullptr) {
    if (session->connection != 0) {
      close(session->connection);
    }
    sessions_.attach(*session, connection);
    session->peer = std::move(peer);
    session->deadline_ms = now_ms + session->timeout_ms;
    response = {0, session->timeout_ms, session->id, session->password};
  }
  const bool asks_read_only = in.remaining() > 0;
  output_.actions.push_back({Action::Kind::Send, connection,
                             asks_read_only ? frame_of(response, false) : frame_of(response)});
  ++sent_;
  if (session == nullptr) {
    close(connection);
  }
}

void Service::on_disconnect(uint64_t connection) {
  sessions_.detach(connection);
  watches_.drop(connection);
  if (!writes_.empty()) {  // Drop the connection's waiting writes. The running write must finish.
    const auto waits = [&](const Write& write) { return write.connection == connection; };
    writes_.erase(std::remove_if(writes_.begin() + 1, writes_.end(), waits), writes_.end());
  }
}

// A session with a queued write does not expire, because its pings are not read meanwhile.
void Service::expire_sessions(TimeMs now_ms) {
  for (const Write& write : writes_) {
    if (Session* session = sessions_.of(write.connection)) {
      session->deadline_ms = now_ms + session->timeout_ms;
    }
  }
  for (const int64_t id : sessions_.expired(now_ms)) {
    if (const Session& session = sessions_.all().at(id); session.connection != 0) {
      close(session.connection,
            fmt::format("its ZooKeeper session was silent for {} ms", session.timeout_ms));
    }
    sessions_.close(id);
  }
}

void Service::on_invalid_length(uint64_t connection, int32_t length) {
  const Status status{config_,        tree_,     sessions_, watches_.count(),
                      writes_.size(), received_, sent_};
  if (serves(connection)) {
    close(connection,
          fmt::format("a frame of {} bytes was announced, and ZooKeeper's have at most {}", length,
                      frame_bytes_max));
  } else if (const auto answer = answer_four_letter_word(length, status)) {
    output_.actions.push_back({Action::Kind::Send, connection, {answer->begin(), answer->end()}});
    close(connection);
  }
}

// --- requests

void Service::on_frame(uint64_t connection, std::span<const uint8_t> frame, TimeMs now_ms) {
  Session& session = *sessions_.of(connection);
  ++received_;
  ++session.received;
  session.deadline_ms = now_ms + session.timeout_ms;
  tree_.set_position(image_.offset(), now_ms.wall);
  Reader in(frame);
  const auto header = read<RequestHeader>(in);
  if (in.ok()) {
    dispatch(session, header, in);
  }
  if (!in.ok()) {
    close(connection, fmt::format("a request to ZooKeeper cannot be read: {}", in.error()));
  }
}

// Handles one request. It ignores a request that cannot be read, which on_frame() then reports.
void Service::dispatch(Session& session, const RequestHeader& header, Reader& in) {
  const uint64_t connection = session.connection;
  switch (header.op) {
    case Op::Ping:
    case Op::Auth:  // Every client may do everything, so credentials are ignored.
      reply(connection, header.xid, Code::Ok);
      return;
    case Op::Close:
      reply(connection, header.xid, Code::Ok);
      close(connection);
      sessions_.close(session.id);
      return;
    case Op::Exists:
    case Op::GetData:
    case Op::GetChildren:
    case Op::GetChildren2:
      if (const auto request = read<ReadRequest>(in); in.ok()) {
        respond_to_read(connection, header, request);
      }
      return;
    case Op::GetAcl:
    case Op::Sync:
    case Op::Delete:
      if (auto path = read<std::string>(in); in.ok()) {
        respond_to_read(connection, header, {std::move(path)});
      }
      return;
    case Op::SetWatches:
      if (const auto request = read<SetWatchesRequest>(in); in.ok()) {
        restore_watches(connection, header.xid, request);
      }
      return;
    case Op::Create:
    case Op::Create2:
      if (auto request = read<CreateRequest>(in); in.ok()) {
        queue_create(connection, header, std::move(request));
      }
      return;
    case Op::SetData:
      if (auto request = read<SetDataRequest>(in); in.ok()) {
        queue({connection, header, std::move(request.path), std::move(request.data),
               request.version});
      }
      return;
    case Op::Sasl:
      refuse(connection, header.xid, "SASL",
             {Code::AuthFailed,
              "this server authenticates nobody. Remove the section Client from "
              "the client's JAAS file"});
      return;
  }
  refuse(connection, header.xid, fmt::format("operation {}", static_cast<int32_t>(header.op)),
         {Code::Unimplemented, std::string(only_kafkas_metadata)});
}

void Service::respond_to_read(uint64_t connection, const RequestHeader& header,
                              const ReadRequest& request) {
  const auto [xid, op] = header;
  if (!is_valid_path(request.path)) {
    reply(connection, xid, Code::BadArguments);
    return;
  }
  const Znode* znode = tree_.find(request.path);
  const bool lists = op == Op::GetChildren || op == Op::GetChildren2;
  if (request.watch && (znode != nullptr || op == Op::Exists) &&
      !watch(connection, lists ? WatchKind::Children : WatchKind::Data, request.path)) {
    return;
  }
  if (op == Op::Sync) {
    reply(connection, xid, Code::Ok, request.path);
  } else if (znode == nullptr) {
    reply(connection, xid, Code::NoNode);
  } else if (op == Op::Exists) {
    reply(connection, xid, Code::Ok, znode->stat);
  } else if (op == Op::GetData && znode->data.empty()) {
    reply(connection, xid, Code::Ok, null_length, znode->stat);
  } else if (op == Op::GetData) {
    reply(connection, xid, Code::Ok, znode->data, znode->stat);
  } else if (op == Op::GetChildren) {
    reply(connection, xid, Code::Ok, znode->children);
  } else if (op == Op::GetChildren2) {
    reply(connection, xid, Code::Ok, znode->children, znode->stat);
  } else if (op == Op::GetAcl) {
    reply(connection, xid, Code::Ok, std::vector<Acl>(1), znode->stat);
  } else {
    refuse(connection, xid, "delete " + request.path,
           {Code::Unimplemented,
            "this znode only shows Kafka's metadata. To delete a topic, use "
            "kafka-topics.sh --delete"});
  }
}

// --- watches

// Restores a reconnected client's watches. A watch whose event the client missed fires at once.
void Service::restore_watches(uint64_t connection, int32_t xid, const SetWatchesRequest& request) {
  const auto restore = [&](const std::vector<std::string>& paths, WatchKind kind, auto missed) {
    return std::ranges::all_of(paths, [&](const std::string& path) {
      const std::optional<EventType> event = missed(tree_.find(path));
      if (event) {
        notify(connection, {*event, path});
      }
      return event || watch(connection, kind, path);
    });
  };
  const auto changed = [&](int64_t Stat::* zxid, EventType type) {
    return [&request, zxid, type](const Znode* znode) -> std::optional<EventType> {
      if (znode == nullptr) {
        return EventType::Deleted;
      }
      return znode->stat.*zxid > request.relative_zxid ? std::optional(type) : std::nullopt;
    };
  };
  const auto created = [](const Znode* znode) {
    return znode != nullptr ? std::optional(EventType::Created) : std::nullopt;
  };
  if (restore(request.data_watches, WatchKind::Data,
              changed(&Stat::mzxid, EventType::DataChanged)) &&
      restore(request.exist_watches, WatchKind::Data, created) &&
      restore(request.child_watches, WatchKind::Children,
              changed(&Stat::pzxid, EventType::ChildrenChanged))) {
    reply(connection, xid, Code::Ok);
  }
}

// Sets a watch. If a limit is exceeded, it closes the connection and returns false.
bool Service::watch(uint64_t connection, WatchKind kind, const std::string& path) {
  if (watches_.add(connection, kind, path)) {
    return true;
  }
  close(connection, "there is no room for another watch of ZooKeeper's");
  return false;
}

void Service::on_metadata(const MetadataDelta& delta, TimeMs now_ms) {
  tree_.set_position(image_.offset(), now_ms.wall);
  view_.show_changes(delta);
  fire_watches();
}

void Service::fire_watches() {
  for (const Change& change : tree_.take_changes()) {
    for (const uint64_t connection : watches_.fire(change)) {
      notify(connection, change);
    }
  }
}

void Service::notify(uint64_t connection, const Change& change) {
  send(connection, frame_of(ReplyHeader{notification_xid, -1, Code::Ok},
                            WatcherEvent{.type = change.type, .path = change.path}));
}

// --- output

void Service::refuse(uint64_t connection, int32_t xid, std::string_view request,
                     const Refusal& refusal) {
  warn(connection, fmt::format("{} is refused: {}", request, refusal.reason));
  reply(connection, xid, refusal.code);
}

void Service::warn(uint64_t connection, std::string_view text) {
  Session* session = sessions_.of(connection);
  if (session != nullptr && session->log_lines < log_lines_per_session_max) {
    ++session->log_lines;
    output_.warnings.push_back(fmt::format("Client {}: {}", session->peer, text));
  }
}

void Service::send(uint64_t connection, Bytes frame) {
  if (Session* session = sessions_.of(connection)) {
    ++sent_;
    ++session->sent;
    output_.actions.push_back({Action::Kind::Send, connection, std::move(frame)});
  }
}

void Service::close(uint64_t connection, std::string reason) {
  output_.actions.push_back({Action::Kind::Close, connection, {}, std::move(reason)});
  on_disconnect(connection);
}

}  // namespace kafka::zookeeper
