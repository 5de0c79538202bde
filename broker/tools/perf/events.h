// The verifiable tools report what happens to them in lines of JSON, for Kafka's system tests.
#pragma once

#include <fmt/format.h>

#include <cstdio>
#include <nlohmann/json.hpp>
#include <string_view>

#include "broker/client/common/console.h"

namespace kafka {

using EventFields = nlohmann::ordered_json;

// {"timestamp":1764500000000,"name":"startup_complete", ...fields}
inline void print_event(std::string_view name, const EventFields& fields = EventFields::object()) {
  EventFields event = {{"timestamp", wall_clock_ms()}, {"name", name}};
  event.update(fields);
  fmt::print("{}\n", event.dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace));
  std::fflush(stdout);
}

template <class Text>
EventFields text_or_null(const std::optional<Text>& text) {
  return text ? EventFields(*text) : EventFields(nullptr);
}

}  // namespace kafka
