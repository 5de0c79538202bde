// Parts of the messages with which a connection fails. Each of these failures has the code
// NetworkException, so a caller that must tell them apart looks for the same constant.
#pragma once

#include <string_view>

namespace kafka {

inline constexpr std::string_view closed_before_response =
    "closed the connection before it answered";
inline constexpr std::string_view not_a_broker = "not a Kafka broker?";

}  // namespace kafka
