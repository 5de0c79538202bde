// AclAdvice: the kafka-acls.sh command for a denial. A client is denied one right after the other, so
// the command allows its whole task, as far as its requests show it: --producer, or --consumer.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>

#include "labs/grader/model/model.h"

namespace kraftlab {

class AclAdvice {
 public:
  struct Task {
    bool writes = false;
    bool reads = false;
    bool has_coordinator = false;  // it has asked for one
    bool may_create = false;       // its Metadata requests allow that, as a producer's do
    std::string topic;             // the latest that it named
    std::string group;             // that it was denied
    std::string transactional_id;
  };

  // Before the denials of that piece are asked about. `speakers`: one for each exchange.
  void take(const Model& piece, std::span<const std::string> speakers);

  // Removes the ACL that denied it, or adds what is missing. Empty if no ACL can name just this, or
  // if a name has characters that a terminal would obey.
  std::string command_for(const kafka::evidence::Denial& denial, uint64_t connection);

 private:
  Task& task_of(uint64_t connection);

  std::map<uint64_t, std::string> speakers_;  // by connection
  std::map<std::string, Task> tasks_;         // by speaker
};

}  // namespace kraftlab
