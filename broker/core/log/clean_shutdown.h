// The text of .kafka_cleanshutdown: {"version":0,"brokerEpoch":7}. A broker writes it last when it
// stops cleanly (KIP-966; Apache Kafka: CleanShutdownFileHandler).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace kafka {

[[nodiscard]] std::string clean_shutdown_text(int64_t broker_epoch);

// -1 if the text names no epoch: the empty file of older brokers, or damage.
[[nodiscard]] int64_t broker_epoch_in(std::string_view text);

}  // namespace kafka
