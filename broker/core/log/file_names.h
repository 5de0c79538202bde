// Names of the files in a partition's directory.
//
//    00000000000000000042.log             20 digits: the segment's base offset; for .snapshot the
//                                         offset up to which it covers the log
//    00000000000000000042.log.deleted     will be removed
//    00000000000000000042.log.cleaned     log compaction did not finish
//    00000000000000000042.log.swap        compaction finished, but had not renamed the file yet
//    00000000000000000200.kraftlab-cleaned   see cleaned_mark.cc
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace kafka {

inline constexpr std::string_view log_suffix = ".log";
inline constexpr std::string_view index_suffix = ".index";
inline constexpr std::string_view time_index_suffix = ".timeindex";
inline constexpr std::string_view transaction_index_suffix = ".txnindex";
inline constexpr std::string_view snapshot_suffix = ".snapshot";
inline constexpr std::string_view deleted_suffix = ".deleted";
inline constexpr std::string_view cleaned_suffix = ".cleaned";
inline constexpr std::string_view swap_suffix = ".swap";
inline constexpr std::string_view cleaned_mark_suffix = ".kraftlab-cleaned";
inline constexpr std::string_view epoch_checkpoint_name = "leader-epoch-checkpoint";

std::string segment_file_name(int64_t offset, std::string_view suffix);

struct SegmentFileName {
  int64_t offset = 0;
  std::string_view suffix;  // ".log", ".log.deleted", …: everything behind the digits
};
// nullopt if the name does not begin with 20 digits.
std::optional<SegmentFileName> parse_segment_file_name(std::string_view name);

}  // namespace kafka
