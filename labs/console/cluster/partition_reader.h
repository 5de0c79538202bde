// PartitionReader: fetches the records of one partition, and says of each whether its transaction was
// aborted. A broker tells that only with isolation.level=read_committed, and then only up to the last
// stable offset; behind it the reader asks once more without.
#pragma once

#include <functional>
#include <string>

#include "labs/console/cluster/kafka_calls.h"
#include "protocol/api/01_fetch.h"
#include "protocol/record_batch.h"

namespace kraftlab::console {

struct FoundRecord {
  kafka::RecordView record;
  int64_t producer_id = -1;
  bool transactional = false;
  bool aborted = false;
  bool is_marker = false;  // of a transaction's end
};

struct PartitionBounds {
  int64_t start = 0;
  int64_t stable = 0;  // the last stable offset
  int64_t end = 0;     // the high watermark
};

class PartitionReader {
 public:
  using Visit = std::function<bool(const FoundRecord&)>;  // false: enough

  PartitionReader(KafkaCalls& client, HostPort leader, std::string topic, int32_t partition,
                  PartitionBounds bounds)
      : client_(client),
        leader_(std::move(leader)),
        topic_(std::move(topic)),
        partition_(partition),
        bounds_(bounds) {}

  // Visits the records from `from` to before `to`, in order. Control records are left out.
  void read(int64_t from, int64_t to, const Visit& visit);
  void include_markers() { has_markers_ = true; }

  int32_t partition() const { return partition_; }
  const PartitionBounds& bounds() const { return bounds_; }

 private:
  Reply<kafka::FetchResponse> fetch(int64_t from);

  KafkaCalls& client_;
  HostPort leader_;
  std::string topic_;
  int32_t partition_;
  PartitionBounds bounds_;
  bool has_markers_ = false;
};

}  // namespace kraftlab::console
