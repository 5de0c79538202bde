// AclAdvice builds the kafka-acls.sh command for a denial. A client that gets one missing
// permission would be denied the next one, so the command allows its whole task, as far as its
// requests show it: --producer, or --consumer.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>

#include "labs/grader/diagnoses/tool_command.h"
#include "labs/grader/model/model.h"

namespace kraftlab::diagnoses {

class AclAdvice {
 public:
  struct Task {
    bool writes = false;
    bool reads = false;
    bool has_coordinator = false;  // The client has asked for a coordinator.
    // The client's Metadata requests allow the creation of topics, as a producer's do.
    bool may_create = false;
    // The latest topic that the client named.
    std::string topic;
    // The group to which the client was denied access.
    std::string group;
    std::string transactional_id;
  };

  // A client may give up before it names its group or topic. The command then either has GROUP or
  // TOPIC for the user to replace, or allows only what is known.
  enum class UnknownNames { Placeholder, Omit };

  explicit AclAdvice(UnknownNames unknown_names) : unknown_names_(unknown_names) {}

  // Call this before command_for(). `clients` identifies the sender of each of the model's exchanges.
  void take(const Model& model, std::span<const std::string> clients);

  // Returns a command that removes the denying ACL, or adds the missing one. The command is empty
  // if an ACL for these names would apply to other resources or users, too.
  ToolCommand command_for(const kafka::evidence::Denial& denial, uint64_t connection);

 private:
  Task& task_of(uint64_t connection);

  UnknownNames unknown_names_;
  std::map<uint64_t, std::string> clients_;  // by connection
  std::map<std::string, Task> tasks_;        // by client
};

}  // namespace kraftlab::diagnoses
