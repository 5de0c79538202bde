// Recording: the newest part of a file or of a live recording (broker/evidence/live.h). Its size has a
// limit, so time and memory have one, too. Requests between nodes are left out.
#pragma once

#include <cstdint>
#include <filesystem>
#include <vector>

#include "broker/evidence/format.h"
#include "protocol/result.h"

namespace kraftlab::diagnoses {

struct Recording {
  // They begin with the connections and partitions that existed before `from_us`.
  std::vector<kafka::evidence::Entry> entries;
  std::vector<uint64_t> frames;  // of a file: the number that each request has in the whole file
  int64_t from_us = 0;
  int64_t to_us = 0;
  bool is_whole = true;  // otherwise, older requests were left out
  bool is_live = false;  // `to_us` is the present
};

kafka::Result<Recording> read_recording(const std::filesystem::path& file_or_folder);

}  // namespace kraftlab::diagnoses
