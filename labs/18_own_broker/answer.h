// Answer: one response of the learner's broker, while the referee checks it. An objection is the
// finding that the response is wrong. Only the first objection is kept.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "labs/18_own_broker/wire_fields.h"
#include "labs/grader/verdict/verdict.h"
#include "protocol/error.h"

namespace kraftlab::own_broker {

using kafka::ErrorCode;

struct Request {
  Frame frame;
  uint64_t connection = 0;
  int64_t time_us = 0;
  ApiKey key = ApiKey::ApiVersions;
  int16_t version = 0;
  int32_t correlation_id = 0;
  // Whether the lab has this API in this version. Only then is `body` filled.
  bool is_known = false;
  Field body = {};
  std::string fault = {};
};

struct Partition {
  std::string topic;
  int64_t index = 0;

  std::string name() const { return topic + "-" + std::to_string(index); }
  auto operator<=>(const Partition&) const = default;
};

// Visits each partition in an array of topics. In all of the lab's messages, a topic has its name
// and then its partitions, and a partition begins with its index.
using PartitionVisitor = std::function<void(const Partition&, const Field& partition)>;
void for_each_partition(const Field& topics, const PartitionVisitor& visit);

class Answer {
 public:
  // `bytes` is the whole frame, including its size. Unless `has_layout`, only the header is
  // decoded.
  Answer(const Request& request, std::string bytes, int64_t time_us, bool has_layout);

  const Request& request() const { return request_; }
  int64_t time_us() const { return time_us_; }
  const Field& operator[](std::string_view name) const { return fields_.all[name]; }
  const Fields& fields() const { return fields_; }
  const std::optional<Finding>& objection() const { return objection_; }

  // These checks return whether the response is still without an objection. For an empty `advice`,
  // the referee gives its general advice.
  bool expect_layout();
  bool expect(const Field& field, int64_t wanted, const Message& advice = {});
  bool expect(const Field& field, ErrorCode wanted, const Message& advice = {});
  bool expect_text(const Field& field, const std::string& wanted, const Message& advice = {});
  // Objects to a field's value. `wanted` describes a correct value, as in "0 or higher".
  bool reject(const Field& field, const Message& wanted, const Message& advice = {});
  // Objects with sentences of the caller's own. The hex dump marks `field`.
  bool object(const Field& field, const Message& expected, const Message& saw,
              const Message& advice);
  // Objects with a complete finding, such as one that has the hex dump of a record batch.
  bool object(Finding finding);

  // Returns the array's element whose field `key` has this value. Without one, it objects and
  // returns null.
  const Field* element(const Field& array, std::string_view key, const std::string& text);
  const Field* element(const Field& array, std::string_view key, int64_t number);

  // Visits each partition of the request together with the same partition of the response. Objects
  // if the response has other partitions than the request.
  void match_partitions(
      const Field& asked, const Field& answered,
      const std::function<void(const Partition&, const Field& asked, const Field& got)>& visit);

  // Names the request, as in "frame 12 (Fetch)".
  Message name() const;
  Message dump(const Field& wrong, const Message& remark) const;

 private:
  bool note(const Field& field, const Message& expected, const Message& saw, const Message& advice,
            const Message& remark);
  bool differs(const Field& field, const Message& wanted, const Message& got, const Message& advice,
               const Message& remark);

  const Request& request_;
  std::string bytes_;
  int64_t time_us_;
  Fields fields_;
  // The partition that match_partitions() is visiting, for the texts of objections.
  std::string place_;
  std::optional<Finding> objection_;
};

Message name_of(const Request& request);

}  // namespace kraftlab::own_broker
