#include "broker/handlers/share_requests.h"

#include "broker/core/group/limits.h"
#include "broker/core/group/share/share_heartbeat.h"

namespace kafka {

Result<> check_share_groups_enabled(const Node& node) {
  if (node.image().feature_level("share.version") < 1) {
    return fail(ErrorCode::UnsupportedVersion);
  }
  return {};
}

Result<ShareMemberKey> share_member_of(const std::optional<std::string>& group_id,
                                       const std::optional<std::string>& member_id) {
  if (!group_id || group_id->empty() || group_id->size() > share_group_id_bytes_max) {
    return fail(ErrorCode::InvalidRequest, "Invalid group id in the request.");
  }
  TRY(check_share_member_id(member_id.value_or("")));
  return ShareMemberKey{*group_id, *member_id};
}

Result<Partition*> find_led_partition(Node& node, const Access& access,
                                      const TopicIdPartition& id) {
  TRY(access.check_topic(id.topic_id));
  Partition* partition = TRY(find_partition(node, id.topic_id, id.partition));
  TRY(partition->check_leader(no_epoch));
  return partition;
}

void acknowledge(Node& node, const Access& access, const ShareMemberKey& member,
                 const Acknowledgements::value_type& of_partition, bool may_renew,
                 SharePartitions::Done done) {
  const auto& [id, ranges] = of_partition;
  if (const auto partition = find_led_partition(node, access, id); !partition) {
    return done(std::unexpected(partition.error()));
  }
  if (const Result<> valid = check_acknowledgements(ranges, may_renew); !valid || ranges.empty()) {
    return done(valid);
  }
  node.share_partitions().acknowledge(member, id, ranges, std::move(done));
}

void close_share_session(Node& node, const ShareMemberKey& member) {
  node.share_partitions().sessions().close(member);
  node.share_partitions().release_closed();
}

}  // namespace kafka
