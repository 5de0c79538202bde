// Hex dumps that show bytes beside their fields, as the stages' texts do, with a mark under the
// wrong field.
#pragma once

#include <string>
#include <string_view>

#include "labs/18_own_broker/wire_fields.h"
#include "labs/grader/language/message.h"

namespace kraftlab::own_broker {

std::string to_hex(std::string_view bytes);  // The result looks like "00 1f".
std::string from_hex(std::string_view text);

// Describes a field's value for use in a sentence, as in "null" or "3 elements".
Message value_of(const Field& field);

// Dumps the rows around the field that has the byte at `wrong_at`, and marks that field. If
// `wrong_at` is past the end, the last field is marked.
Message hex_dump(const Message& heading, std::string_view bytes, const Field& all, size_t wrong_at,
                 const Message& remark);

}  // namespace kraftlab::own_broker
