// The command line of kafka-share-groups.sh.
#pragma once

#include <optional>
#include <string>

#include "broker/tools/common/options.h"

namespace kafka {

[[nodiscard]] OptionParser share_groups_parser();

// What is wrong with the combination of options, or nullopt.
[[nodiscard]] std::optional<std::string> share_groups_complaint(const Options& options);

}  // namespace kafka
