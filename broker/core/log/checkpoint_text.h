// The text format of all checkpoint files: version, number of rows, rows.
//
//    0
//    2
//    orders 0 120
//    orders 1 98
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "broker/base/text.h"
#include "protocol/result.h"

namespace kafka {

using CheckpointRow = std::vector<std::string_view>;  // its words

// Each row must have exactly `words` words, and there must be as many rows as line 2 says. An empty
// text (a file that was created but never written) has no rows. `what` names the file in errors.
Result<std::vector<CheckpointRow>> parse_checkpoint_text(std::string_view text, size_t words,
                                                         std::string_view what);

}  // namespace kafka
