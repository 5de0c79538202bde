// The grader's own requests, for the cases that kcat does not send on demand. Each is a whole frame.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "labs/18_own_broker/answer.h"
#include "labs/18_own_broker/wire_fields.h"
#include "labs/grader/verdict/check.h"
#include "protocol/wire.h"

namespace kraftlab::own_broker {

struct Sequenced {
  int64_t producer_id = -1;
  int32_t base_sequence = -1;
  int16_t producer_epoch = 0;
};

struct Membership {
  std::string group;
  int32_t generation = -1;
  std::string member = {};
};

class Requests {
 public:
  template <class T>
  using ByPartition = std::map<Partition, T>;

  explicit Requests(WordMaker& make) : make_(make) {}

  std::string batch(int records, Sequenced sequenced = {});

  std::string large_batch(size_t bytes);

  std::string api_versions();
  // Makes an ApiVersions request in a version that the broker lacks. From version 3 on, the name
  // and the version of the client's software each have `letters` letters.
  std::string newer_api_versions(int16_t version, size_t letters = 0);
  std::string unknown_api();
  std::string newer_metadata();
  std::string metadata(const std::vector<std::string>& topics);
  std::string produce(const ByPartition<std::string>& batches, int16_t acks = -1);
  std::string list_offsets(const ByPartition<int64_t>& timestamps);
  std::string fetch(const ByPartition<int64_t>& offsets, int32_t wait_ms,
                    int32_t bytes_max = 1 << 20);
  std::string commit(const Membership& from, const ByPartition<int64_t>& offsets);
  std::string offset_fetch(const std::string& group, const std::vector<Partition>& partitions);
  std::string join(const Membership& from, int32_t session_ms = 30'000);
  // Makes a SyncGroup request with an assignment for each member in `assigned`.
  std::string sync(const Membership& from, const std::vector<std::string>& assigned = {});
  std::string heartbeat(const Membership& from);
  std::string leave(const Membership& from);
  std::string init_producer_id();

 private:
  template <class Body>
  std::string frame_of(const Body& body, int16_t version = lab_api_version(Body::key));
  kafka::Bytes some_bytes();

  WordMaker& make_;
};

}  // namespace kraftlab::own_broker
