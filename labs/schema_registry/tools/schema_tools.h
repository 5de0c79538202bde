// `kraftlab-registry --tool NAME`: the console producers and consumers with schemas, and the codecs
// of the web console. They are in the registry's program, because they share most of its code.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace kraftlab::schemas {

// Runs the named tool, and returns its exit status.
int run_schema_tool(std::string_view tool, const std::vector<std::string>& words);

}  // namespace kraftlab::schemas
