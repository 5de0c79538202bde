#include "labs/classroom/exported_program.h"

#include <fmt/format.h>

#include <algorithm>

#include "labs/classroom/working_copies.h"

namespace kraftlab {
namespace {

namespace fs = std::filesystem;

// Both paths are canonical.
bool is_or_contains(const fs::path& outer, const fs::path& inner) {
  return std::ranges::mismatch(outer, inner).in1 == outer.end();
}

class ProgramExporter {
 public:
  ProgramExporter(const Places& places, const fs::path& work, const fs::path& copy,
                  std::vector<std::string>& notes)
      : places_(places), work_(fs::canonical(work)), open_{fs::canonical(copy)}, notes_(notes) {}

  void copy_entries(const fs::path& folder, const fs::path& to) {
    std::vector<fs::path> entries(fs::directory_iterator(folder), {});
    std::ranges::sort(entries);
    open_.push_back(fs::canonical(folder));
    for (const fs::path& entry : entries) {
      if (!is_over_limit()) {
        fs::is_symlink(entry) ? copy_link(entry, to / entry.filename())
                              : copy_entry(entry, to / entry.filename());
      }
    }
    open_.pop_back();
  }

 private:
  bool is_over_limit() const {
    return linked_files_ > limit_.files_max || linked_bytes_ > limit_.mebibytes_max << 20;
  }

  void leave_out(const fs::path& path, const std::string& why) {
    notes_.push_back(fmt::format("Left out: {}, because {}.", short_path(places_, path), why));
  }

  void copy_entry(const fs::path& from, const fs::path& to) {
    if (links_ > 0) {
      ++linked_files_;
      linked_bytes_ += fs::is_regular_file(from) ? static_cast<int64_t>(fs::file_size(from)) : 0;
    }
    if (fs::is_directory(from)) {
      fs::create_directory(to);
      copy_entries(from, to);
    } else if (!fs::is_regular_file(from)) {
      leave_out(from, "it is a pipe, a socket or a device");
    } else if (!is_over_limit()) {
      fs::copy_file(from, to);
    }
  }

  void copy_link(const fs::path& link, const fs::path& to) {
    std::error_code error;
    const fs::path target = fs::canonical(link, error);
    if (error) {
      leave_out(link,
                fmt::format("its link to {} leads to no file", fs::read_symlink(link).string()));
      return;
    }
    if (std::ranges::any_of(open_,
                            [&](const fs::path& one) { return is_or_contains(target, one); })) {
      leave_out(link, fmt::format("it links to {}, which contains the link or the export",
                                  target.string()));
      return;
    }
    const size_t notes_before = notes_.size();
    ++links_;
    copy_entry(link, to);
    if (--links_ == 0 && is_over_limit()) {
      fs::remove_all(to);
      notes_.resize(notes_before);
      leave_out(link, fmt::format("it links to more than {} files or {} MiB", limit_.files_max,
                                  limit_.mebibytes_max));
    } else if (!is_or_contains(work_, target) && fs::exists(to)) {
      notes_.push_back(fmt::format("{} is a link, so the export has a copy of {}.",
                                   short_path(places_, link), target.string()));
    }
    if (links_ == 0) {
      linked_files_ = linked_bytes_ = 0;
    }
  }

  const Places& places_;
  const fs::path work_;
  // The destination and the folders that are being copied, for detecting cycles of links.
  std::vector<fs::path> open_;
  std::vector<std::string>& notes_;
  const UnpackBudget limit_;  // The limits up to which `verify` unpacks an archive.
  int links_ = 0;             // The number of symbolic links that lead to the current entry.
  int64_t linked_files_ = 0;  // The number of files copied through the outermost link.
  int64_t linked_bytes_ = 0;
};

}  // namespace

void export_program(const Places& places, const fs::path& work, const fs::path& copy,
                    std::vector<std::string>& notes) {
  ProgramExporter(places, work, copy, notes).copy_entries(work, copy);
}

}  // namespace kraftlab
