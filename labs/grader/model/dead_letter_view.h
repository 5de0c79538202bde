// The dead letters of a share group (KIP-1191), as a Fetch of their topic has returned them.
#pragma once

#include <string>
#include <vector>

#include "labs/grader/model/model.h"

namespace kafka {
struct FetchResponse;
}

namespace kraftlab {

// The offset and the count are the texts of the letter's headers.
struct QueueLetter {
  std::string source_offset;
  std::string delivery_count;
  std::string value;
};

std::vector<QueueLetter> queue_letters_in(const kafka::FetchResponse& response);
// The result is empty if the recording has no response to the request.
std::vector<QueueLetter> queue_letters_of(const Model& model, const Fetch& fetch);

}  // namespace kraftlab
