// Departures: brokers that may have died, and brokers that were just fenced.
// It decides what clients are told about them meanwhile.
//
// A client notices the death of its leader by the closed connection. Within a millisecond it asks
// another broker for metadata, before a new leader can be elected. If the answer names the dead
// leader, librdkafka believes it for a second. But the other brokers notice the death at the same
// moment, because their connections to the dead broker close, too.
//
//   a connection from or to an unfenced broker closes  -> suspect, for hold_ms at most
//   it speaks again, is fenced, or registers again     -> no longer a suspect: news
//
// If Metadata would name a suspect as a leader, the answer waits for news
// (handlers/03_metadata.cc). Requests that a process sent before its death may still be in socket
// buffers. So for late_ms a suspect counts as alive only if it uses another connection. The
// client's connection may also close microseconds before the broker's. So Metadata that names any
// other broker as a leader always waits for settle_ms.
//
// A fenced broker stays in the list of brokers for another listed_ms, although it leads nothing.
// When a broker is no longer listed, librdkafka drops it together with its queued records, and
// finds them again a second later. If the broker is still listed, the queue moves to the new
// leader. Apache Kafka lists a dead broker until its session times out.
//
// Pure. Notes: notes/failover.md
#pragma once

#include <cstdint>
#include <map>
#include <string_view>

#include "broker/base/types.h"
#include "broker/core/controller/image.h"

namespace kafka {

class Departures {
 public:
  static constexpr int64_t hold_ms = 2000;
  static constexpr int64_t late_ms = 100;
  static constexpr int64_t settle_ms = 5;
  static constexpr int64_t listed_ms = 1500;
  static constexpr TopicIdPartition news{{}, -1};  // what held requests wait for in the purgatory

  // The broker sent something on this connection, or answered. True if a suspect did: news.
  bool on_contact(uint64_t connection_id, int32_t broker_id, int64_t now_ms);
  bool on_answer(int32_t broker_id, int64_t now_ms);

  // A connection from a client or a broker to this node closed.
  void on_disconnect(uint64_t connection_id, const MetadataImage& image, int64_t now_ms);
  // The other node closed a connection that this node had opened.
  void on_disconnect(std::string_view host, uint16_t port, const MetadataImage& image,
                     int64_t now_ms);

  // The metadata changed, which may be news.
  void on_image(const MetadataImage& image, int64_t now_ms);

  bool is_suspect(int32_t broker_id, int64_t now_ms) const;
  bool just_left(int32_t broker_id, int64_t now_ms) const;

 private:
  struct Suspicion {
    int64_t broker_epoch;
    int64_t since_ms;
  };

  void suspect(const BrokerImage& broker, int64_t now_ms);

  std::map<uint64_t, int32_t> contacts_;     // by connection: the broker that fetches over it
  std::map<int32_t, Suspicion> suspects_;    // by broker
  std::map<int32_t, int64_t> listed_until_;  // by broker; INT64_MAX: not fenced
};

}  // namespace kafka
