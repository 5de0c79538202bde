#include "labs/grader/model/address_view.h"

#include "protocol/api/03_metadata.h"

namespace kraftlab {

std::vector<AdvertisedAddress> advertised_addresses_of(const Model& model) {
  std::vector<AdvertisedAddress> addresses;
  for (const Exchange& exchange : model.exchanges) {
    if (const auto response = response_in<kafka::MetadataResponse>(exchange)) {
      for (const auto& broker : response->brokers) {
        addresses.push_back({model.fact_of(exchange), exchange.listener,
                             broker.host + ":" + std::to_string(broker.port)});
      }
    }
  }
  return addresses;
}

}  // namespace kraftlab
