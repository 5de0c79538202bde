// What kafka-topics.sh and others ask a cluster about topics.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "broker/client/admin/admin_client.h"
#include "broker/core/controller/image.h"
#include "protocol/api/19_create_topics.h"
#include "protocol/api/32_describe_configs.h"
#include "protocol/api/75_describe_topic_partitions.h"

namespace kafka {

struct TopicListing {
  std::string name;
  Uuid id;
  bool is_internal = false;
};

// All topics, sorted by name.
[[nodiscard]] ToolResult<std::vector<TopicListing>> list_topics(AdminClient& client);

using TopicDescription = DescribeTopicPartitionsResponse::DescribeTopicPartitionsResponseTopic;

// The topics by name, partitions in order. Asks for `partitions_per_response` partitions at a
// time. A broker that does not know DescribeTopicPartitions is asked for Metadata instead; then
// the eligible leaders are not known (null).
[[nodiscard]] ToolResult<std::vector<TopicDescription>> describe_topics(
    AdminClient& client, const std::vector<std::string>& names,
    int32_t partitions_per_response = 2000);

[[nodiscard]] ToolResult<> create_topic(AdminClient& client,
                                        CreateTopicsRequest::CreatableTopic topic);

// Fails with the first topic that stays.
[[nodiscard]] ToolResult<> delete_topics(AdminClient& client,
                                         const std::vector<std::string>& names);

using ConfigEntries = std::vector<DescribeConfigsResponse::DescribeConfigsResourceResult>;

// Settings of each of the topics.
[[nodiscard]] ToolResult<std::map<std::string, ConfigEntries>> describe_topic_configs(
    AdminClient& client, const std::vector<std::string>& names);

}  // namespace kafka
