// The answer to a DescribeTopicPartitions request, as a function of the committed metadata.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>

#include "broker/core/controller/image.h"
#include "broker/handlers/access.h"
#include "protocol/api/75_describe_topic_partitions.h"

namespace kafka {

// `asked` holds the request's topics in order; empty: all. `partitions_max` is the broker's own limit;
// the client's may be lower.
DescribeTopicPartitionsResponse answer_describe_topic_partitions(
    const DescribeTopicPartitionsRequest& request, const std::set<std::string>& asked,
    const MetadataImage& image, std::string_view listener, int32_t partitions_max,
    const Access& access = {});

}  // namespace kafka
