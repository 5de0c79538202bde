// Lab 05: the run's data and the rules it is judged by.
#pragma once

#include "labs/grader/verdict/rule.h"

namespace kraftlab {

struct LogRecord {
  int64_t offset;
  std::string value;
  Message place;  // "00000000000000000000.log, the batch at byte 210 (gzip)"
  int64_t base_offset;
  bool is_compressed;
  int batch = 0;  // counted through all files
};

// The difficulties in a run's segment files.
struct LogTraits {
  bool has_damaged_header = true;   // one gzip batch is damaged outside its compressed records
  bool has_log_append_time = true;  // the batches of the second file have that attribute
  int64_t timestamp_gap_ms = 47;    // between two offsets, so that some varints have two bytes
};

// What the program has to send in this run.
std::vector<LogRecord> intact_log_records(const Model& model);

LabCode segments_lab();
std::span<const StepCheck> segments_step_checks();

// For the runs of the lab's earlier versions (earlier_versions.cc).
RunData earlier_segments_data(uint64_t seed, int version);
LogTraits log_traits_of(const RunData& run);

}  // namespace kraftlab
