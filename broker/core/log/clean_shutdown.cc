#include "broker/core/log/clean_shutdown.h"

#include <nlohmann/json.hpp>

namespace kafka {

std::string clean_shutdown_text(int64_t broker_epoch) {
  return nlohmann::ordered_json{{"version", 0}, {"brokerEpoch", broker_epoch}}.dump();
}

int64_t broker_epoch_in(std::string_view text) {
  const auto marker = nlohmann::ordered_json::parse(text, nullptr, false);
  const auto epoch = marker.find("brokerEpoch");
  return epoch != marker.end() && epoch->is_number_integer() ? epoch->get<int64_t>() : -1;
}

}  // namespace kafka
