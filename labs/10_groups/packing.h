// Lab 10: how long a parcel was in a packer's hands. The broker knows when it sent a parcel to a packer,
// and when the packed one came back. Between the two the packer has to take the time that the parcel says.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "labs/grader/model/model.h"

namespace kraftlab {

inline constexpr std::string_view parcels_topic = "parcels";
inline constexpr std::string_view packed_topic = "packed";
inline constexpr int partition_count = 4;  // of parcels

// "parcel abc takes 20 ms": 20; 0 for any other text.
int64_t takes_ms(const std::string& parcel);

// A parcel that came back too early.
struct Hasty {
  uint64_t frame = 0;  // of the Produce
  std::string packer;
  std::string parcel;
  std::optional<int64_t> after_ms;  // since the packer got it; none: it had not
};

std::optional<Hasty> first_hasty(const Model& model);

// The values in `packed`, and how often each is there. A record whose answer its packer did not live to
// see counts, too.
std::map<std::string, size_t> packed_times(const Model& model);

}  // namespace kraftlab
