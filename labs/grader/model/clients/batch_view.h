// Builds the model of a recording from batches instead of records. The recording may be of a load
// test, whose records would fill the memory.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "labs/grader/model/model.h"

namespace kraftlab {

// One partition of a Produce request.
struct Write : Fact {
  std::string topic;
  int32_t partition = 0;
  int16_t acks = -1;
  int64_t count = 0;
  int64_t offset = -1;
  int64_t timestamp_ms = -1;
  bool is_idempotent = false;
  std::string transactional_id;
  int transaction = -1;  // An index into Model::transactions, or -1.
  int32_t throttle_ms = 0;
  std::string message;  // The error message in the response.
  // A large batch has only its beginning, followed by zeros. If `batch` is empty, only the response
  // shows this write, because the recording has only the beginning of a large request.
  std::span<const uint8_t> batch;
};

// Fills a model that has only its history, as model_of() does, but returns batches instead of reading
// their records. Model::records then has one entry for each batch of a transaction, and no others.
std::vector<Write> read_model_by_batch(Model& model);

}  // namespace kraftlab
