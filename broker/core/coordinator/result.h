// What a coordinator decides, and what its driver has to do about it.
//
//   CoordinatorResult   a decision, as in Apache Kafka: records, and the reply that waits for them
//   CoordinatorOutput   what an event leaves to do: appends to make, replies to send
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "broker/core/reply_to.h"
#include "protocol/error.h"
#include "protocol/wire.h"

namespace kafka {

// "Never", as a time in milliseconds.
inline constexpr int64_t no_deadline = INT64_MAX;

// Records of a transaction count once its commit marker follows them in the log.
struct OpenTransaction {
  int64_t producer_id = -1;
  int16_t producer_epoch = -1;
  // As in AppendTerms: its coordinator must have confirmed that this partition belongs to it.
  bool verified_only = false;
  uint64_t verification = 0;
};

template <class Response>
struct CoordinatorReply {
  ReplyTo to;
  Response response;
};

template <class Record, class Response, class Purpose>
struct CoordinatorResult {
  std::vector<Record> records = {};  // one batch: all of them are stored, or none
  std::optional<CoordinatorReply<Response>> reply = {};
  Purpose purpose = {};  // what the shard wants to be told in apply() and stored()
  std::optional<OpenTransaction> transaction = {};
  // The records may take several batches, if max.message.bytes demands it. After a failover, the
  // next coordinator may then have only the first of them.
  bool is_divisible = false;
  ErrorCode too_large_error = ErrorCode::UnknownServerError;  // if the log refuses the batch's size
};

// The driver encodes an append's records, and the shard applies them later: they share one list.
template <class Record>
using SharedRecords = std::shared_ptr<const std::vector<Record>>;

template <class Record>
struct CoordinatorAppend {
  uint64_t token = 0;  // names it in CoordinatorRuntime::appended()
  int32_t partition = -1;
  int32_t leader_epoch = -1;  // the append must fail in any later epoch
  SharedRecords<Record> records = {};
  std::optional<OpenTransaction> transaction = {};
  bool is_divisible = false;  // see CoordinatorResult
};

// The driver sends the replies and makes the appends in order. It reports each append with
// appended(): after the high watermark has passed it, or with the error that prevented it.
template <class RecordType, class ResponseType>
struct CoordinatorOutput {
  using Record = RecordType;
  using Response = ResponseType;

  std::vector<CoordinatorAppend<Record>> appends;
  std::vector<CoordinatorReply<Response>> replies;

  void reply(CoordinatorReply<Response> reply) { replies.push_back(std::move(reply)); }
};

// A record as the log holds it; without a value it removes its key.
struct KeyAndValue {
  Bytes key;
  std::optional<Bytes> value;
};

// Turns the error of an append into one that a coordinator's clients understand: they look for the
// coordinator again, or retry.
ErrorCode append_error_for_client(ErrorCode error, ErrorCode too_large_error);

}  // namespace kafka
