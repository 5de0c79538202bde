// Which client library a solution uses, as its source files show.
#pragma once

#include <filesystem>

#include "labs/grader/language/client.h"

namespace kraftlab {

Client client_in(const std::filesystem::path& solution);

}  // namespace kraftlab
