// ./lab status, and those of its lines that other commands print, too.
#pragma once

#include <filesystem>
#include <string_view>

#include "labs/local/services/service_command.h"

namespace kraftlab {

Result<int> show_status(const Places& places, const Arguments& arguments);

std::string_view security_remark(const Places& places);
void print_registry(const std::filesystem::path& folder);  // if one runs there
void mention_cluster(const Places& places);                // likewise

}  // namespace kraftlab
