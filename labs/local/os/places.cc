#include "labs/local/os/places.h"

#include <unistd.h>

#include <cstdlib>

#include "labs/local/os/installation.h"

namespace kraftlab {

namespace fs = std::filesystem;

std::string from_environment(const char* name, const std::string& fallback) {
  const char* value = std::getenv(name);
  return value != nullptr && *value != '\0' ? value : fallback;
}

std::string short_path(const Places& places, const fs::path& path) {
  const fs::path here = fs::absolute(installation() ? "." : places.root);
  const fs::path relative = fs::absolute(path).lexically_relative(here.lexically_normal());
  return relative.empty() || relative.string().starts_with("..") ? path.string()
                                                                 : relative.string();
}

std::string program_beside(const std::string& name) {
  return (fs::read_symlink("/proc/self/exe").parent_path() / name).string();
}

bool output_has_color() {
  return isatty(STDOUT_FILENO) == 1 && from_environment("NO_COLOR").empty() &&
         from_environment("TERM", "dumb") != "dumb";
}

}  // namespace kraftlab
