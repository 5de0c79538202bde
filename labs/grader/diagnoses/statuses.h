// Reads the error codes of any response, together with the topic, group or transaction of each.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/error.h"
#include "protocol/frame.h"
#include "protocol/uuid.h"

namespace kraftlab::diagnoses {

// One part of a message. It inherits the names of the parts that contain it.
struct Status {
  std::string topic;  // The name of a topic, or of another resource such as a broker.
  kafka::Uuid topic_id;
  int32_t partition = -1;
  std::string group;
  std::string member;
  std::string transactional_id;
  std::string coordinator_key;
  bool is_transaction_key = false;
  kafka::ErrorCode error = kafka::ErrorCode::None;
  std::string message;
  int32_t throttle_ms = 0;
  bool has_records = false;
};

// Returns the names at the top level of a request.
Status subject_of(const kafka::RequestHeader& header, std::string_view request);

// Returns a status for each error code, including 0. An unreadable response has none.
std::vector<Status> statuses_in(const kafka::RequestHeader& header, std::string_view response,
                                const Status& subject = {});

}  // namespace kraftlab::diagnoses
