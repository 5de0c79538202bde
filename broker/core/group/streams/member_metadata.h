// What a member of a streams group says about itself in a heartbeat.
#pragma once

#include "broker/core/group/streams/heartbeat.h"

namespace kafka {

// Updates `said`. Except in a join, null fields did not change since the last heartbeat.
void take_metadata(const StreamsGroupHeartbeatRequest& request, const StreamsSurroundings& around,
                   StreamsGroupMemberMetadataValue& said);

}  // namespace kafka
