// SimClient: what all clients of a simulated cluster share: a process with a loop of its own, the
// broker's own client connections (io/peers.h: real requests, real bytes), and the metadata.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "broker/io/peers.h"
#include "broker/io/timers.h"
#include "protocol/api/03_metadata.h"
#include "protocol/errors_in.h"
#include "tests/sim/sim_files.h"
#include "tests/sim/sim_host.h"
#include "tests/sim/wire.h"
#include "tests/sim/world.h"

namespace kafka::sim {

template <class Response>
ErrorCode error_of(const Result<Response>& answer) {
  return answer ? static_cast<ErrorCode>(answer->error_code) : answer.error().code;
}

class SimClient {
 public:
  SimClient(World& world, Wire& wire, Machine machine, std::string name,
            std::vector<int32_t> brokers);
  virtual ~SimClient() = default;
  SimClient(const SimClient&) = delete;
  SimClient& operator=(const SimClient&) = delete;

  Life life() const { return host_.loop().life(); }

 protected:
  struct PartitionView {
    int32_t leader = -1;
    int32_t leader_epoch = -1;
    std::vector<int32_t> replicas;
  };
  struct TopicView {
    Uuid id;
    std::map<int32_t, PartitionView> partitions;
  };
  static constexpr int64_t request_timeout_ms = 3'000;
  static constexpr int64_t retry_ms = 100;
  static constexpr int16_t last_commit_version_with_names = 9;

  template <class Request, class Response>
  void ask(int32_t broker, const Request& request, std::function<void(Result<Response>)> done,
           std::string_view channel = "client", int64_t timeout_ms = request_timeout_ms,
           int16_t version_max = Request::max_version) {
    PeerCall call = call_of<Request, Response>(
        request, [this, done = std::move(done)](Result<Response> answer) {
          if (answer && holds_error(*answer, ErrorCode::NotController)) {
            // Whoever leads the controllers is the brokers' affair, and moving it too.
            unexpected_error(kafka::name(Response::key), ErrorCode::NotController);
          }
          done(std::move(answer));
        });
    call.versions.max = std::min(call.versions.max, version_max);
    peers_.send_call(
        {address_of(host_.loop().wire().machine_of(broker)), 9092, std::string(channel)},
        std::move(call), timeout_ms);
  }
  // Sends a whole frame on a connection of its own, and ignores the response.
  void send_frame(int32_t broker, Bytes frame);
  void after(int64_t ms, std::function<void()> work);
  int32_t some_broker();
  // By the metadata that it has; some broker if that names none.
  int32_t coordinator_of(std::string_view internal_topic, std::string_view key);
  // Asks some broker, later again if nobody answers. `then` runs when new metadata is there.
  void refresh(std::function<void()> then = {});
  const TopicView* topic(std::string_view name) const;
  const PartitionView* partition(std::string_view topic_name, int32_t index) const;
  // The answer of a broker names an error that this client cannot meet in a correct cluster.
  [[noreturn]] void unexpected_error(std::string_view what, ErrorCode error) const;

  World& world_;
  std::string name_;
  std::map<std::string, TopicView, std::less<>> topics_;

 private:
  void learn(const MetadataResponse& response);

  Machine machine_;
  std::vector<int32_t> brokers_;
  SimFiles files_;
  SimClocks clocks_;
  mutable SimHost host_;
  int64_t now_ms_;
  Timers timers_;
  Peers peers_;
  bool refreshing_ = false;
  std::vector<std::function<void()>> awaiting_metadata_;
};

}  // namespace kafka::sim
