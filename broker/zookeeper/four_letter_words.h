// ZooKeeper's four-letter commands, such as `echo ruok | nc localhost 2181`, which health checks
// send. Pure.
//
// ZooKeeper allows only srvr unless 4lw.commands.whitelist names more. This server always allows
// ruok, isro, srvr, stat, mntr, conf, envi and dump. It does not measure or report latency.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "broker/config/broker_config.h"
#include "broker/zookeeper/sessions.h"
#include "broker/zookeeper/tree.h"

namespace kafka::zookeeper {

struct Status {
  const BrokerConfig& config;
  const Tree& tree;
  const Sessions& sessions;
  size_t watches = 0;
  size_t outstanding = 0;  // The number of queued writes.
  int64_t received = 0;
  int64_t sent = 0;
};

// Returns a four-letter command's output. The letters arrive in place of a frame's length, so the
// result is nullopt unless the bytes of `length` are four lowercase letters.
std::optional<std::string> answer_four_letter_word(int32_t length, const Status& status);

}  // namespace kafka::zookeeper
