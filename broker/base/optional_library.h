// OptionalLibrary: a shared library that only one feature needs. Linking libcurl, libarchive or Kerberos
// would delay every start, so the feature loads its library at the first use. It is never unloaded.
#pragma once

#include <dlfcn.h>
#include <fmt/format.h>

#include <string>
#include <string_view>

namespace kafka {

class OptionalLibrary {
 public:
  OptionalLibrary(const char* file, std::string_view debian_package)
      : handle_(::dlopen(file, RTLD_NOW)),
        error_(handle_ != nullptr
                   ? ""
                   : fmt::format("{} cannot be loaded ({}). Install or update the package {}", file,
                                 ::dlerror(), debian_package)) {}

  bool is_loaded() const { return handle_ != nullptr; }
  // Returns why loading failed and what to install, without a final period.
  const std::string& error() const { return error_; }

  // Returns the symbol's address, or null if the library is not loaded.
  template <class Symbol>
  Symbol* find(const char* name) const {
    return is_loaded() ? reinterpret_cast<Symbol*>(::dlsym(handle_, name)) : nullptr;
  }

 private:
  void* handle_;
  std::string error_;
};

}  // namespace kafka
