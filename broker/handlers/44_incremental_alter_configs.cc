// IncrementalAlterConfigs: sets, deletes, appends to and subtracts from single configurations of a
// resource, and leaves the others alone (KIP-339).
//
// Topics, groups and client metrics take every configuration of theirs. A broker takes those that
// can change while it runs, for itself or, with the empty name, for all brokers; the new values are
// in effect when the answer is sent. A logger's level changes in the process that is asked.
//
//   v1  flexible
#include "protocol/api/44_incremental_alter_configs.h"

#include "broker/handlers/alteration_messages.h"

namespace kafka {

void handle_incremental_alter_configs(Node& node, Request& request) {
  handle_alterations<IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse>(
      node, request);
}

}  // namespace kafka
