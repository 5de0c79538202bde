// Sessions: the sessions of ZooKeeper clients. Pure.
//
// A session outlives its connection: a client that connects again within its timeout, with its id
// and password, continues it. Sessions are in memory only, so a restart of the server expires them.
// Nothing is lost by that, because no client owns a znode here.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "broker/base/env.h"
#include "broker/zookeeper/properties.h"
#include "broker/zookeeper/wire.h"

namespace kafka::zookeeper {

struct Session {
  int64_t id = 0;
  std::string password;
  int32_t timeout_ms = 0;
  int64_t deadline_ms = 0;
  uint64_t connection = 0;  // 0 while the session has no connection.
  std::string peer;         // The client's address as host:port.
  int64_t received = 0;
  int64_t sent = 0;
  int32_t log_lines = 0;  // The number of warnings logged about this session's requests.
};

class Sessions {
 public:
  static constexpr size_t sessions_max = 1000;

  Sessions(SessionTimeouts timeouts, Random& random) : timeouts_(timeouts), random_(random) {}

  // Opens a session. At sessions_max, it evicts a session without a connection, or returns null if
  // every session has one.
  Session* open(int32_t timeout_ms);
  // Returns the request's session, or null if it has expired or the password is wrong.
  Session* resume(const ConnectRequest& request);
  void attach(Session& session, uint64_t connection);
  void detach(uint64_t connection);
  void close(int64_t id);

  Session* of(uint64_t connection);  // Returns null if the connection has no session.
  const std::map<int64_t, Session>& all() const { return sessions_; }
  const SessionTimeouts& timeouts() const { return timeouts_; }

  int64_t next_deadline_ms() const;  // Returns INT64_MAX if there are no sessions.
  std::vector<int64_t> expired(int64_t now_ms) const;

 private:
  SessionTimeouts timeouts_;
  Random& random_;
  std::map<int64_t, Session> sessions_;
  std::map<uint64_t, int64_t> by_connection_;
};

}  // namespace kafka::zookeeper
