// The messages of a recorded run as JSON, for the console's page: protocol/inspect.h, and beside it
// what only the bytes say. Each record set has its batches, each topic id its topic's name.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>

#include "protocol/frame.h"
#include "protocol/record_batch.h"
#include "protocol/uuid.h"

namespace kraftlab {

// A string as JSON; bytes that are not UTF-8 become U+FFFD.
std::string json_string(std::string_view text);

// The first records of a batch: [[offset delta, time delta, key, value], ...]
std::string records_json(const kafka::BatchView& batch);

class MessageJson {
 public:
  // Notes the names of the topics that the response lists with their ids.
  void learn(const kafka::RequestHeader& header, std::span<const uint8_t> response);
  // As JSON; empty if no response has listed the topic.
  std::string name_of(const kafka::Uuid& topic_id) const;

  std::string request(const kafka::RequestHeader& header, std::span<const uint8_t> body) const;
  std::string response(const kafka::RequestHeader& header, std::span<const uint8_t> body) const;

 private:
  std::string named(std::string json) const;

  std::map<std::string, std::string, std::less<>> topics_;  // by id, names as JSON
};

}  // namespace kraftlab
