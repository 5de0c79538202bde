// FaultInjector: carries out a FaultPlan (faults.h) on the connections of one recording broker, and
// reports each fault that fires to the recorder. Connections ask it which fault applies to a request
// and its answer. It exists only if kraftlab.faults is set, so other brokers pay nothing for it.
// FaultEffects does what only the broker itself can do.
//
// Thread: the core thread.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <utility>

#include "broker/evidence/faults.h"
#include "protocol/wire.h"

namespace kafka {

class BoundaryCrashes;  // crashes.h

class FaultEffects {
 public:
  virtual ~FaultEffects() = default;

  virtual void fail_next_write() = 0;
  virtual void fail_next_sync() = 0;
  virtual void slow_disk(int64_t ms) = 0;
  virtual void move_clock(int64_t ms) = 0;
  // At the end of the current event, so that the answer to the triggering request leaves first.
  virtual void rebalance_groups() = 0;
};

class FaultInjector {
 public:
  using Fired = std::function<void(uint64_t connection, uint64_t sequence, const std::string&)>;

  // `effects` may be null if no fault of the plan needs the broker.
  FaultInjector(FaultPlan plan, FaultEffects* effects, Fired fired);
  ~FaultInjector();

  void on_connection(uint64_t connection, int32_t process_group);

  struct AtRequest {
    enum class Do : uint8_t { Handle, Close, Ignore, Answer };
    Do what = Do::Handle;
    Writer answer = {};  // whole, its length first
  };
  AtRequest at_request(uint64_t connection, uint64_t sequence, std::span<const uint8_t> frame);

  struct AtResponse {
    enum class Do : uint8_t { Send, SendTwice, Close, Swallow, Delay };
    Do what = Do::Send;
    int64_t delay_ms = 0;
  };
  AtResponse at_response(uint64_t connection, uint64_t sequence, const Writer& response);

  // The request was handled and needs no answer (acks=0). True: close the connection now.
  bool at_no_response(uint64_t connection, uint64_t sequence);

 private:
  struct Open {  // a request whose answer is still to be looked at
    ApiKey key;
    int16_t version;
    const Fault* fault;  // null: only its topic ids are wanted
    bool is_prompt = false;  // despite the fault's `after`
  };

  void begin(const Fault& fault);
  bool crashes_unanswered(uint64_t connection, uint64_t sequence, const Writer* response);

  FaultPlan plan_;
  std::unique_ptr<BoundaryCrashes> crashes_;  // null: the plan has none
  FaultEffects* effects_;
  Fired fired_;
  std::map<std::pair<uint64_t, uint64_t>, Open> open_;
};

}  // namespace kafka
