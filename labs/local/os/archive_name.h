// Which files are archives, by their names.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>

#include "broker/base/text.h"

namespace kraftlab {

// Returns "anna" for anna.zip or anna.tar.gz; empty if the name is not that of an archive.
inline std::string archive_stem(const std::filesystem::path& file) {
  const std::string name = file.filename();
  for (const std::string_view end :
       {".zip", ".7z", ".tgz", ".tar", ".tar.gz", ".tar.xz", ".tar.bz2"}) {
    if (!name.starts_with('.') && kafka::lower_case(name).ends_with(end)) {
      return name.substr(0, name.size() - end.size());
    }
  }
  return "";
}

}  // namespace kraftlab
