// The logs and producers that a correct broker has after the requests so far, and the checks of
// Produce, Fetch, ListOffsets, InitProducerId and the segment files against them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "labs/18_own_broker/answer.h"
#include "labs/18_own_broker/notes.h"

namespace kraftlab::own_broker {

using Topics = std::map<std::string, int64_t>;  // Maps a topic's name to its number of partitions.

class Logs {
 public:
  explicit Logs(const Topics& topics);

  // Notes a request. A Produce is appended at once, because only one connection at a time writes to
  // a partition.
  void take_request(const Request& request);
  void note_restart();
  void note_torn_batch(const std::string& partition);

  void check_produce(Answer& answer);
  void check_list_offsets(Answer& answer) const;
  void check_fetch(Answer& answer, bool must_wait) const;
  void check_producer_id(Answer& answer);
  std::optional<Finding> check_file(const Note& file) const;

  // Whether a Fetch has neither records nor an error to report.
  bool has_nothing_for(const Request& fetch) const;
  int64_t end_offset(const Partition& partition) const { return logs_.at(partition).end; }
  int64_t last_producer_id() const { return last_producer_id_; }

 private:
  struct Batch {
    std::string bytes;  // The whole batch, with the base offset that it must get.
    int64_t base_offset = 0;
    int64_t count = 0;
    int64_t producer_id = -1;
    int64_t producer_epoch = -1;
    int64_t base_sequence = -1;
    Frame frame;
  };
  struct Log {
    std::vector<Batch> batches;
    int64_t end = 0;
    int64_t acknowledged_end = 0;
    int64_t end_at_restart = 0;
    bool was_torn = false;
  };
  struct Append {  // The correct response to one partition of a Produce.
    ErrorCode error = ErrorCode::None;
    int64_t base_offset = -1;
    Message advice = {};
  };
  // A request's frame number, and one of its partitions.
  using FramePartition = std::pair<uint64_t, Partition>;

  static Append append(Log& log, Batch batch);
  static Message offset_advice(const Log& log);
  void check_records(Answer& answer, const Partition& partition, const Field& asked,
                     const Field& got) const;

  std::map<Partition, Log> logs_;
  std::map<FramePartition, Append> appends_;
  // The acknowledged end of each log when a Fetch arrived. It is the lowest correct high watermark,
  // because a Produce may be in flight at the same time.
  std::map<FramePartition, int64_t> ends_when_asked_;
  std::map<int64_t, Frame> producer_ids_;
  int64_t last_producer_id_ = -1;
  bool has_restarted_ = false;
};

}  // namespace kraftlab::own_broker
