// The answers to `echo ruok | nc localhost 2181` and its kind, which health checks ask. Pure.
//
// ZooKeeper allows only srvr unless 4lw.commands.whitelist names more. Here all of these are
// allowed: ruok, isro, srvr, stat, mntr, conf, envi, dump. Latency is not measured, and has no line.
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
  size_t outstanding = 0;  // writes
  int64_t received = 0;
  int64_t sent = 0;
};

// The letters come in place of a frame's length. Nothing if `length` is not four small letters.
std::optional<std::string> answer_four_letter_word(int32_t length, const Status& status);

}  // namespace kafka::zookeeper
