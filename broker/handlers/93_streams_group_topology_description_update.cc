// StreamsGroupTopologyDescriptionUpdate: a member of a streams group uploads the description of its
// topology (KIP-1331). Apache Kafka gives it to a plug-in, and has none by default. This broker responds
// as Apache Kafka does without one. Its heartbeat responses never ask for a description.
#include "protocol/api/93_streams_group_topology_description_update.h"

#include "broker/handlers/streams_protocol_enabled.h"
#include "broker/node/node.h"

namespace kafka {

void handle_streams_group_topology_description_update(Node& node, Request& request) {
  if (!node.decode_or_close<StreamsGroupTopologyDescriptionUpdateRequest>(request)) {
    return;
  }
  StreamsGroupTopologyDescriptionUpdateResponse response;
  response.error_code = static_cast<int16_t>(ErrorCode::UnsupportedVersion);
  if (streams_protocol_enabled(node)) {
    response.error_message =
        "The broker has no streams group topology description plugin configured.";
  }
  node.reply(request.reply_to, response);
}

}  // namespace kafka
