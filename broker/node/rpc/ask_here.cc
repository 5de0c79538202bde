#include "broker/node/rpc/ask_here.h"

#include <memory>
#include <span>
#include <utility>

#include "protocol/frame.h"

namespace kafka {

void ask_here(Node& node, Caller* self, PeerCall call, int16_t version) {
  Writer writer;
  encode_request_header({static_cast<int16_t>(call.key), version, 0, std::nullopt}, writer);
  if (const Result<> encoded = call.encode(version, writer); !encoded) {
    call.done(std::unexpected(encoded.error()));
    return;
  }
  // The frame lives until the response, because a Produce that takes turns still points into it.
  const auto frame = std::make_shared<Bytes>(writer.take());
  Node::LocalDone on_answer = [key = call.key, version, frame,
                               done = std::move(call.done)](std::span<const uint8_t> answer) {
    if (const auto parsed = decode_response_frame(answer, key, version)) {
      done(PeerAnswer{parsed->body, version});
    } else {
      done(std::unexpected(parsed.error()));
    }
  };
  self == nullptr ? node.call_here(*frame, std::move(on_answer))
                  : node.call_here(*self, *frame, std::move(on_answer));
}

}  // namespace kafka
