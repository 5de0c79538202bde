// Advice on configuration keys that are not in the tables: what replaced a key of an earlier
// release, and which key a misspelled one resembles.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace kafka {

// One sentence about a key without effect; nothing when the key is known.
std::optional<std::string> note_on_key(std::string_view key);

}  // namespace kafka
