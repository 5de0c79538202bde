#include "broker/core/log/segment_sizes.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/core/log/checkpoint_text.h"
#include "broker/core/log/file_names.h"

namespace kafka {

namespace {

constexpr std::string_view sizes_name = "kraftlab-segment-sizes";

std::string sizes_path(const std::string& directory) {
  return fmt::format("{}/{}", directory, sizes_name);
}

}  // namespace

Result<std::optional<SegmentSizes>> read_segment_sizes(Files& files, const std::string& directory) {
  const auto text = TRY(read_file(files, sizes_path(directory)));
  if (!text.has_value()) {
    return std::nullopt;
  }
  const auto rows = parse_checkpoint_text(*text, 4, sizes_name);
  if (!rows) {
    return std::nullopt;
  }
  SegmentSizes sizes;
  for (const CheckpointRow& row : *rows) {
    const auto partition = parse_number<int32_t>(row[1]);
    const auto base_offset = parse_number<int64_t>(row[2]);
    const auto bytes = parse_number<int64_t>(row[3]);
    if (!partition || !base_offset || !bytes) {
      return std::nullopt;
    }
    sizes[{std::string(row[0]), *partition}].push_back({*base_offset, *bytes});
  }
  return sizes;
}

Result<> write_segment_sizes(Files& files, const std::string& directory,
                             const SegmentSizes& sizes) {
  size_t count = 0;
  std::string rows;
  for (const auto& [partition, segments] : sizes) {
    count += segments.size();
    for (const SegmentSize& segment : segments) {
      rows += fmt::format("{} {} {} {}\n", partition.topic, partition.partition,
                          segment.base_offset, segment.bytes);
    }
  }
  return write_file_atomically(files, sizes_path(directory), fmt::format("0\n{}\n{}", count, rows));
}

Result<> remove_segment_sizes(Files& files, const std::string& directory) {
  const auto status = TRY(files.status(sizes_path(directory)));
  return status.has_value() ? files.remove(sizes_path(directory)) : Result<>{};
}

Result<ChangedPartitions> find_changed(Files& files, const std::string& directory,
                                       const SegmentSizes& sizes) {
  ChangedPartitions changed;
  for (const auto& [partition, segments] : sizes) {
    for (const SegmentSize& segment : segments) {
      const auto status = TRY(
          files.status(fmt::format("{}/{}-{}/{}", directory, partition.topic, partition.partition,
                                   segment_file_name(segment.base_offset, log_suffix))));
      if (status.has_value() && status->size == segment.bytes) {
        continue;
      }
      int64_t& from = changed.try_emplace(partition, INT64_MAX).first->second;
      from = std::min(from, segment.base_offset);
    }
  }
  return changed;
}

}  // namespace kafka
