#include "labs/console/course/work_files.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <cstdio>
#include <cstring>
#include <string>
#include <vector>

#include "labs/local/os/descriptor.h"
#include "labs/local/os/source_files.h"
#include "labs/local/os/text_file.h"
#include "labs/local/os/words.h"
#include "protocol/wire.h"

namespace kraftlab::console {
namespace {

namespace fs = std::filesystem;

struct WorkFile {
  std::string text;
  // The version is empty if the file does not exist, or if `why_not` says why it cannot be edited.
  std::string version;
  std::string why_not;
};

std::string why_not_editable(const std::string& text) {
  if (text.size() > source_file_bytes_max) {
    return fmt::format("it is longer than {} KiB", source_file_bytes_max >> 10);
  }
  return text.contains('\0') || !kafka::is_utf8(text) ? "it is not text in UTF-8" : "";
}

WorkFile work_file_at(const fs::path& path) {
  const Descriptor file(open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
  if (file.get() < 0) {
    return {.why_not = errno == ENOENT  ? ""
                       : errno == ELOOP ? "it is a link"
                                        : std::strerror(errno)};
  }
  struct stat status{};
  if (fstat(file.get(), &status) != 0 || !S_ISREG(status.st_mode)) {
    return {.why_not = "it is not a regular file"};
  }
  std::string text(source_file_bytes_max + 1, '\0');
  size_t size = 0;
  for (ssize_t more = 0; (more = read(file.get(), &text[size], text.size() - size)) != 0;) {
    if (more < 0) {
      return {.why_not = std::strerror(errno)};
    }
    size += static_cast<size_t>(more);
  }
  text.resize(size);
  if (const std::string why_not = why_not_editable(text); !why_not.empty()) {
    return {.why_not = why_not};
  }
  return {.text = text, .version = version_of_text(text)};
}

bool is_work_file_name(const std::string& name) {
  const auto is_plain = [](const std::string& part) {
    return !part.empty() && part != "." && part != ".." && part.size() <= NAME_MAX;
  };
  return !name.empty() && name.size() < PATH_MAX && !name.ends_with('/') && !name.contains('\0') &&
         std::ranges::all_of(split_at('/', name), is_plain);
}

// Whether the editor lists the file. It omits the lab's own texts, hidden files other than .env,
// and editors' backups.
bool is_shown(const std::string& name) {
  const std::string last = fs::path(name).filename();
  return (!last.starts_with('.') || last == ".env") && !last.ends_with('~') &&
         name != "README.md" && !(name.starts_with("stages/") && name.ends_with(".md"));
}

// A file's path through a descriptor of its folder, so that no link can take that folder's place.
struct PinnedPath {
  Descriptor folder;  // If the folder could not be opened, this is -1 and errno has the reason.
  fs::path path;
};

PinnedPath pinned_path(const fs::path& folder, const fs::path& name, bool creates_folders) {
  Descriptor parent(open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  for (const fs::path& part : name.parent_path()) {
    if (parent.get() < 0 ||
        (creates_folders && mkdirat(parent.get(), part.c_str(), ACCESSPERMS) != 0 &&
         errno != EEXIST)) {
      return {.folder = Descriptor(), .path = {}};
    }
    parent = Descriptor(
        openat(parent.get(), part.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  }
  const fs::path path = fs::path(fmt::format("/proc/self/fd/{}", parent.get())) / name.filename();
  return {.folder = std::move(parent), .path = path};
}

std::string text_field(const json& body, const char* name) {
  if (!body.value(name, json()).is_string()) {
    throw Refusal(400, fmt::format("'{}' has to be text", name));
  }
  return body[name];
}

std::string file_name_field(const json& body, const char* field) {
  std::string name = text_field(body, field);
  if (!is_work_file_name(name)) {
    throw Refusal(403, "only a file inside the lab's folder can be saved");
  }
  return name;
}

Refusal name_is_taken(const std::string& name) {
  return {409, fmt::format("the lab's folder has a file {} already", name), "choose another name"};
}

void require_version(const WorkFile& file, const std::string& name, const std::string& version) {
  if (!file.why_not.empty()) {
    throw Refusal(403, fmt::format("{} is not edited here: {}", name, file.why_not),
                  "use your own editor");
  }
  if (file.version != version && version.empty()) {
    throw name_is_taken(name);
  }
  if (file.version != version) {
    throw Refusal(409, fmt::format("{} was changed outside this page", name),
                  "choose which of the two texts you keep");
  }
}

// Returns the path of the file {"name", "version"}, which must exist and have that version.
PinnedPath unchanged_file(const fs::path& folder, const json& wanted) {
  const std::string name = file_name_field(wanted, "name");
  const std::string version = text_field(wanted, "version");
  PinnedPath pinned = pinned_path(folder, name, false);
  const WorkFile file = pinned.folder.get() < 0 ? WorkFile() : work_file_at(pinned.path);
  if (file.version.empty() && file.why_not.empty()) {
    throw Refusal(404, fmt::format("the lab's folder has no file {}", name));
  }
  if (file.why_not.empty() && file.version != version) {
    throw Refusal(409, fmt::format("{} was changed outside this page", name),
                  "look at its new text, and then try again");
  }
  require_version(file, name, version);
  return pinned;
}

}  // namespace

json read_work_files(const fs::path& folder) {
  std::vector<std::string> names = source_files_in(folder);
  std::erase_if(names, [](const std::string& name) { return !is_shown(name); });
  json files = json::array();
  for (auto name = names.begin(); name != names.end() && files.size() < work_files_max; ++name) {
    const PinnedPath pinned = pinned_path(folder, *name, false);
    const WorkFile file = pinned.folder.get() < 0 ? WorkFile() : work_file_at(pinned.path);
    if (!file.why_not.empty()) {
      files.push_back({{"name", *name}, {"why_not", file.why_not}});
    } else if (!file.version.empty()) {
      files.push_back({{"name", *name}, {"text", file.text}, {"version", file.version}});
    }
  }
  return {{"files", files}, {"omitted", names.size() - std::min(names.size(), work_files_max)}};
}

json save_work_file(const fs::path& folder, const json& wanted) {
  const std::string text = text_field(wanted, "text");
  const std::string version = text_field(wanted, "version");
  const std::string name = file_name_field(wanted, "name");
  if (const std::string why_not = why_not_editable(text); !why_not.empty()) {
    throw Refusal(text.size() > source_file_bytes_max ? 413 : 400,
                  fmt::format("{} is not saved: {}", name, why_not), "use your own editor");
  }
  if (!fs::is_directory(folder)) {
    throw Refusal(404, "this lab is not begun", "start it first");
  }
  const PinnedPath pinned = pinned_path(folder, name, version.empty());
  if (pinned.folder.get() < 0) {
    // A folder that has gone took the file with it.
    require_version({.why_not = errno == ENOENT ? "" : "its folder is a link, or cannot be opened"},
                    name, version);
    throw Refusal(404, fmt::format("the folder of {} does not exist", name));
  }
  const auto check = [&] { require_version(work_file_at(pinned.path), name, version); };
  check();
  // Writing may take long, so the version is checked again just before the rename.
  const auto saved = replace_file(pinned.path, text, {.is_durable = true, .before_rename = check});
  if (!saved) {
    std::string why = saved.error().message;
    if (const size_t at = why.find(pinned.path.string()); at != std::string::npos) {
      why.replace(at, pinned.path.string().size(), (folder / name).string());
    }
    throw Refusal(507, why, "the file is as it was, and your text is still in the page");
  }
  return {{"version", version_of_text(text)}};
}

json rename_work_file(const fs::path& folder, const json& wanted) {
  const std::string name = file_name_field(wanted, "new_name");
  const PinnedPath from = unchanged_file(folder, wanted);
  const PinnedPath to = pinned_path(folder, name, true);
  if (to.folder.get() < 0 ||
      renameat2(AT_FDCWD, from.path.c_str(), AT_FDCWD, to.path.c_str(), RENAME_NOREPLACE) != 0) {
    const int error = errno;
    if (error == EEXIST) {
      throw name_is_taken(name);
    }
    throw Refusal(403, fmt::format("the file cannot be named {}: {}", name, std::strerror(error)),
                  "choose another name, or use your own editor");
  }
  return {{"name", name}};
}

json delete_work_file(const fs::path& folder, const json& wanted) {
  const std::string name = file_name_field(wanted, "name");
  const PinnedPath pinned = unchanged_file(folder, wanted);
  if (std::error_code error; !fs::remove(pinned.path, error) && error) {
    throw Refusal(403, fmt::format("{} cannot be deleted: {}", name, error.message()));
  }
  return {{"name", name}};
}

}  // namespace kraftlab::console
