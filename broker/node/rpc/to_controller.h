// Node::to_controller<Request, Response>(): see node.h.
#pragma once

#include <string>
#include <utility>

#include "broker/io/peers.h"
#include "broker/node/node.h"
#include "broker/node/rpc/controller_calls.h"
#include "protocol/errors_in.h"

namespace kafka {

template <Message Request, Message Response>
void Node::to_controller(const Request& request, auto done, int64_t timeout_ms,
                         std::string_view channel) {
  const auto says_not_controller = [](const PeerAnswer& answer) {
    Reader reader(answer.body);
    const Result<Response> response = decode_prefix<Response>(reader, answer.version);
    return response && holds_error(*response, ErrorCode::NotController);
  };
  ask_controller({call_of<Request, Response>(request, std::move(done)), says_not_controller,
                  now_ms() + timeout_ms, std::string(channel)});
}

}  // namespace kafka
