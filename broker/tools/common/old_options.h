// Lets a tool take the options that Kafka 4 has removed. old_names.h lists them.
#pragma once

#include <string_view>

#include "broker/tools/tools.h"

namespace kafka {

// Returns NAME for --NAME and --NAME=VALUE, and "" for a word that is no option. Kafka's tools take
// one dash, too.
std::string_view option_name_in(std::string_view word);
bool has_option_word(const Words& words, std::string_view name);

// Prints the removed options that the tool still accepts to stderr, at the end of its --help.
void print_removed_options(std::string_view tool);

}  // namespace kafka
