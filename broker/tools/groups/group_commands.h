// What the tools for consumer groups and for Kafka Streams do alike.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "broker/client/admin/admin_client.h"
#include "broker/tools/common/options.h"

namespace kafka {

// "Error: ..." on stdout.
void print_group_error(std::string_view sentence);
// 'a', 'b'
[[nodiscard]] std::string quoted_names(const std::vector<std::string>& names);

// The filter that --state or --type gives; empty when it comes without a value.
[[nodiscard]] ToolResult<std::vector<std::string>> filter_of(
    const Options& options, std::string_view option, const std::vector<std::string>& allowed);

// --delete-offsets, with its table. `topics`: "t" or "t:0,1".
[[nodiscard]] ToolResult<> delete_group_offsets(AdminClient& client, const std::string& group,
                                                const std::vector<std::string>& topics);

// Whether Kafka Streams would give this name to an internal topic of the application.
[[nodiscard]] bool is_internal_name(const std::string& topic, const std::string& application);

}  // namespace kafka
