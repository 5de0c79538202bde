// The checks of limits_test.cc for the rows of ZooKeeper's interface.
#pragma once

#include <fmt/format.h>

#include "tests/unit/zookeeper/harness.h"

namespace kafka::zookeeper {

// Sets watches until the connection is closed; returns how many it got.
inline size_t watch_until_closed(Harness& cluster, uint64_t connection, size_t watches_max) {
  cluster.connect(connection);
  size_t watches = 0;
  for (; watches < watches_max && !cluster.closed.contains(connection); ++watches) {
    cluster.send(connection, Op::Exists, ReadRequest{fmt::format("/{:1000}", watches), true});
  }
  return watches;
}

// tests/zookeeper/clients_test.py sends such a length through a socket.
inline void reach_frame_limit() {
  Harness cluster;
  cluster.connect(1);
  cluster.service->on_invalid_length(1, frame_bytes_max + 1);
  EXPECT_TRUE(cluster.service->take_output().actions.at(0).reason.ends_with("at most 1048575"));
}

inline void reach_session_limit() {
  Harness cluster;
  for (uint64_t connection = 1; connection <= Sessions::sessions_max + 1; ++connection) {
    cluster.connect(connection);
  }
  EXPECT_EQ(cluster.closed, std::set<uint64_t>{Sessions::sessions_max + 1});
  cluster.service->on_disconnect(7);
  EXPECT_GT(cluster.connect(5000).timeout_ms, 0);
}

inline void reach_path_limit() {
  Harness cluster;
  cluster.connect(1);
  const std::string longest = "/" + std::string(path_bytes_max - 1, 'a');
  EXPECT_EQ(cluster.ask(1, Op::Exists, ReadRequest{longest}).header.code, Code::NoNode);
  EXPECT_EQ(cluster.ask(1, Op::Exists, ReadRequest{longest + "a"}).header.code, Code::BadArguments);
}

inline void reach_watch_limit_of_one() {
  Harness cluster;
  EXPECT_GT(watch_until_closed(cluster, 1, 10'000), 3000U);
  EXPECT_EQ(watch_until_closed(cluster, 2, 3000), 3000U);
  EXPECT_EQ(cluster.closed, std::set<uint64_t>{1});
}

inline void reach_watch_limit_of_all() {
  Harness cluster;
  for (uint64_t connection = 1; connection <= 10; ++connection) {
    watch_until_closed(cluster, connection, 3000);
  }
  EXPECT_EQ(cluster.closed, std::set<uint64_t>{10});
}

inline void reach_pending_config_limit() {
  Harness cluster;
  cluster.connect(1);
  for (size_t i = 0; i <= Service::pending_configs_max; ++i) {
    EXPECT_EQ(cluster.create(fmt::format("/config/topics/t{}", i)), Code::Ok);
  }
  const auto names =
      cluster.ask(1, Op::GetChildren, ReadRequest{"/config/topics"}).as<std::vector<std::string>>();
  EXPECT_EQ(names.size(), Service::pending_configs_max);
  EXPECT_EQ(names.front(), "t1");
}

}  // namespace kafka::zookeeper
