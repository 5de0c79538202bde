// For LD_PRELOAD: rename() and remove() fail while this process has the path open, or a path below it.
#include <dlfcn.h>
#include <glob.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <climits>
#include <cstdlib>
#include <string>

namespace {

bool is_open(const char* path) {
  std::array<char, PATH_MAX> buffer{};
  glob_t descriptors{};
  if (realpath(path, buffer.data()) == nullptr ||
      glob("/proc/self/fd/*", 0, nullptr, &descriptors) != 0) {
    return false;
  }
  const std::string prefix = std::string(buffer.data()) + "/";
  bool found = false;
  for (size_t i = 0; i < descriptors.gl_pathc && !found; ++i) {
    const ssize_t size = readlink(descriptors.gl_pathv[i], buffer.data(), buffer.size());
    found =
        size > 0 && (std::string(buffer.data(), size) + "/").compare(0, prefix.size(), prefix) == 0;
  }
  globfree(&descriptors);
  return found;
}

int refuse() {
  errno = EACCES;
  return -1;
}

}  // namespace

extern "C" int rename(const char* from, const char* to) noexcept {
  const auto next = reinterpret_cast<int (*)(const char*, const char*)>(dlsym(RTLD_NEXT, "rename"));
  return is_open(from) || is_open(to) ? refuse() : next(from, to);
}

extern "C" int remove(const char* path) noexcept {
  const auto next = reinterpret_cast<int (*)(const char*)>(dlsym(RTLD_NEXT, "remove"));
  return is_open(path) ? refuse() : next(path);
}
