#include "broker/zookeeper/sessions.h"

#include <algorithm>

namespace kafka::zookeeper {

Session* Sessions::open(int32_t timeout_ms) {
  if (sessions_.size() == sessions_max) {
    const auto idle =
        std::ranges::find_if(sessions_, [](const auto& one) { return one.second.connection == 0; });
    if (idle == sessions_.end()) {
      return nullptr;
    }
    sessions_.erase(idle);
  }
  int64_t id = 0;
  while (id == 0 || sessions_.contains(id)) {
    id = static_cast<int64_t>(random_.next() >> 1U);
  }
  Session& session = sessions_[id];
  session.id = id;
  session.timeout_ms = std::clamp(timeout_ms, timeouts_.min_ms, timeouts_.max_ms);
  while (session.password.size() < password_bytes) {
    session.password += static_cast<char>(random_.next());
  }
  return &session;
}

Session* Sessions::resume(const ConnectRequest& request) {
  const auto found = sessions_.find(request.session_id);
  return found != sessions_.end() && found->second.password == request.password ? &found->second
                                                                                : nullptr;
}

void Sessions::attach(Session& session, uint64_t connection) {
  detach(session.connection);
  session.connection = connection;
  by_connection_[connection] = session.id;
}

void Sessions::detach(uint64_t connection) {
  if (Session* session = of(connection)) {
    session->connection = 0;
    by_connection_.erase(connection);
  }
}

void Sessions::close(int64_t id) {
  detach(sessions_.at(id).connection);
  sessions_.erase(id);
}

Session* Sessions::of(uint64_t connection) {
  const auto found = by_connection_.find(connection);
  return found == by_connection_.end() ? nullptr : &sessions_.at(found->second);
}

int64_t Sessions::next_deadline_ms() const {
  int64_t next = INT64_MAX;
  for (const auto& [id, session] : sessions_) {
    next = std::min(next, session.deadline_ms);
  }
  return next;
}

std::vector<int64_t> Sessions::expired(int64_t now_ms) const {
  std::vector<int64_t> ids;
  for (const auto& [id, session] : sessions_) {
    if (session.deadline_ms <= now_ms) {
      ids.push_back(id);
    }
  }
  return ids;
}

}  // namespace kafka::zookeeper
