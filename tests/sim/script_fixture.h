// Script: a simulated cluster without faults, and a client that a test leads step by step. Each call
// returns when its answer is there, and virtual time passes meanwhile.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "broker/core/controller/image.h"
#include "protocol/api/08_offset_commit.h"
#include "protocol/api/10_find_coordinator.h"
#include "tests/sim/client.h"
#include "tests/sim/cluster.h"

namespace kafka::sim {

inline const Shape one_node{"one", 1, 0, 0};
inline const Shape three_nodes{"three", 3, 0, 0};

class Script {
 public:
  static constexpr int64_t patience_ms = 15'000;

  // Starts the nodes. Throws Violation if they refuse `properties`.
  Script(const Shape& shape, ConfigMap properties, bool second_directory = false);

  // Throws Violation if a node spins: it has events without end while no time passes.
  void run_for(int64_t ms);
  bool run_until(const std::function<bool()>& is, int64_t ms_max = patience_ms);
  // Whether all nodes run and all brokers are unfenced, in time.
  bool await_cluster();

  // nullopt: no answer in time. Records in a response are valid only while `look` runs.
  template <class Response, class Request>
  std::optional<Response> call(int32_t broker, const Request& request,
                               const std::function<void(const Response&)>& look = {});
  // Asks one broker after the other until `is_good` accepts an answer; nullopt: none did in time.
  template <class Response, class Request>
  std::optional<Response> insist(const Request& request,
                                 const std::function<bool(const Response&)>& is_good);

  // Whether the topic exists afterwards, with the default partitions and replicas.
  bool create_topic(const std::string& name, const ConfigMap& configs = {});
  bool alter_configs(ConfigResourceType type, const std::string& name, const ConfigMap& configs);
  // `type`: 0 for a group, 1 for a transactional id. Creates the internal topic.
  std::optional<int32_t> find_coordinator(const std::string& key, int8_t type = 0);
  static OffsetCommitRequest commit_request(const std::string& group, const Uuid& topic,
                                            int64_t offset);

  int64_t now_ms() const { return world.now_ms(); }
  Uuid topic_id(const std::string& name);

  World world{1};
  Wire wire{world};
  Cluster cluster;

 private:
  struct Client : SimClient {
    using SimClient::after;
    using SimClient::ask;
    using SimClient::SimClient;
  };

  Client client_;
  int32_t broker_ = 1;  // the last one that gave a good answer
};

template <class Response, class Request>
std::optional<Response> Script::call(int32_t broker, const Request& request,
                                     const std::function<void(const Response&)>& look) {
  std::optional<Response> response;
  bool over = false;
  const auto done = [&](Result<Response> answer) {
    over = true;
    if (answer && look) {
      look(*answer);
    }
    if (answer) {
      response = std::move(*answer);
    }
  };
  client_.after(
      0, [&] { client_.ask<Request, Response>(broker, request, done, "client", patience_ms); });
  run_until([&] { return over; }, 2 * patience_ms);
  return response;
}

template <class Response, class Request>
std::optional<Response> Script::insist(const Request& request,
                                       const std::function<bool(const Response&)>& is_good) {
  for (const int64_t end_ms = now_ms() + patience_ms; now_ms() < end_ms; run_for(30)) {
    bool good = false;
    auto response =
        call<Response>(broker_, request, [&](const Response& answer) { good = is_good(answer); });
    if (good) {
      return response;
    }
    broker_ = broker_ % cluster.shape().broker_count() + 1;
  }
  return std::nullopt;
}

}  // namespace kafka::sim
