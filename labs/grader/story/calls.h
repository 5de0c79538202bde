// CallReader: puts each request of a model into words, one call for each partition or topic that it
// is about. Records, fetches, commits and changes come from the model's facts. For requests of which
// the model has no facts, see other_calls.h.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "labs/grader/model/model.h"
#include "labs/grader/model/share_view.h"
#include "labs/grader/story/rows.h"

namespace kraftlab {

// The last attempt to send a batch.
struct BatchAttempt {
  uint64_t frame = 0;
  uint64_t connection = 0;
  int64_t offset = -1;      // where this attempt or an earlier one was stored; -1: none was
  bool is_settled = false;  // the client had no reason to retry
};
// By a hash of the speaker, the partition and the records.
using BatchAttempts = std::unordered_map<size_t, BatchAttempt>;

class CallReader {
 public:
  CallReader(const Model& model, const MessageJson& messages, BatchAttempts& attempts);

  // At least one call. Each is a copy of `like`, which has the frame, the speaker and the API.
  std::vector<Call> of(const Exchange& exchange, const Call& like);

 private:
  Call& add(const Call& like, const std::string& topic, int32_t partition);
  std::string topic_name(const std::string& name_or_id) const;
  void produce(const Exchange& exchange, const Call& like);
  void batch(const Exchange& exchange, const Call& like, std::span<const Record> records);
  void link_retry(const Exchange& exchange, Call& call, std::span<const Record> records);
  void fetch(const Exchange& exchange, const Call& like);
  void commit(const Exchange& exchange, const Call& like);
  void share(const Exchange& exchange, const Call& like);
  void change(const Exchange& exchange, const Call& like);

  const Model& model_;
  const MessageJson& messages_;
  BatchAttempts& attempts_;
  std::vector<AcknowledgedRange> acknowledged_;
  std::vector<AcquiredRange> acquired_;
  std::vector<Call> calls_;  // of the exchange that is being read
};

}  // namespace kraftlab
