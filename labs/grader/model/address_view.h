// The addresses that brokers advertise to clients.
#pragma once

#include <string>
#include <vector>

#include "labs/grader/model/model.h"

namespace kraftlab {

// One broker in the answer to a Metadata request.
struct AdvertisedAddress : Fact {
  std::string listener;  // that read the request
  std::string address;   // "broker:9092"
};

std::vector<AdvertisedAddress> advertised_addresses_of(const Model& model);

}  // namespace kraftlab
