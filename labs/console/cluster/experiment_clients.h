// Helpers for the clients of both experiments (customers.h, group_experiment.h).
#pragma once

#include <fmt/format.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <string>
#include <utility>

#include "labs/console/cluster/topics.h"

namespace kraftlab::console {

struct ClusterAccess {
  std::string bootstrap;
  kafka::NetworkConfig security;  // Only the TLS and SASL settings are used.

  // Builds a client's configuration for this cluster. Config is ProducerConfig or ConsumerConfig.
  template <class Config>
  Config config(kafka::ClientProperties properties) const {
    properties["bootstrap.servers"] = bootstrap;
    auto made = Config::make(properties);
    if (!made) {
      throw Refusal(500, made.error().message);
    }
    made->network.warns = false;
    made->network.tls = security.tls;
    made->network.sasl = security.sasl;
    return std::move(*made);
  }
};

// Returns PREFIX-N with the lowest N that no topic uses.
inline std::string unused_topic_name(KafkaCalls& admin, std::string_view prefix) {
  const auto topics = admin.metadata().topics;
  for (int number = 1;; ++number) {
    const std::string name = fmt::format("{}-{}", prefix, number);
    if (std::ranges::none_of(topics, [&](const auto& topic) { return topic.name == name; })) {
      return name;
    }
  }
}

// The user may have deleted the topic already, which must not prevent the next run.
inline void discard_topic(KafkaCalls& admin, const std::string& name) {
  try {
    delete_topic(admin, name);
  } catch (const Refusal& refusal) {
    spdlog::warn("could not delete the topic {}: {}", name, refusal.what());
  }
}

}  // namespace kraftlab::console
