// The addresses that brokers advertise to clients.
#pragma once

#include <string>
#include <vector>

#include "labs/grader/model/model.h"

namespace kraftlab {

// One broker's address in a Metadata response.
struct AdvertisedAddress : Fact {
  std::string listener;  // The listener that received the request.
  std::string address;   // The host and port, such as "broker:9092".
};

std::vector<AdvertisedAddress> advertised_addresses_of(const Model& model);

}  // namespace kraftlab
