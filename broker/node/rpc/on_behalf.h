// to_controller_on_behalf(): sends a request to the controller on behalf of a client.
//
// With an authorizer, the request travels in an Envelope with the client's principal, so the
// controller authorizes the client instead of this broker. `needs_envelope` forces an Envelope, for
// requests that a controller accepts only from a broker. Otherwise, and for a null client, this is
// the same as Node::to_controller().
#pragma once

#include <utility>

#include "broker/node/rpc/envelope.h"
#include "broker/node/rpc/to_controller.h"
#include "protocol/api/58_envelope.h"

namespace kafka {

template <Message Question, Message Answer>
void to_controller_on_behalf(Node& node, const Caller* client, const Question& question, auto done,
                             int64_t timeout_ms, bool needs_envelope = false) {
  if (client == nullptr || (node.authorizer() == nullptr && !needs_envelope)) {
    node.to_controller<Question, Answer>(question, std::move(done), timeout_ms);
    return;
  }
  constexpr int16_t version = Question::max_version;
  Writer frame;
  encode_request_header({static_cast<int16_t>(Question::key), version, 0, client->client_id},
                        frame);
  if (const Result<> encoded = encode(question, version, frame); !encoded) {
    done(std::unexpected(encoded.error()));
    return;
  }
  const auto unwrap = [](const Result<EnvelopeResponse>& answer) -> Result<Answer> {
    const EnvelopeResponse& envelope = TRY(answer);
    if (envelope.error_code != 0 || !envelope.response_data) {
      return fail(ErrorCode::UnknownServerError,
                  "the controller refused the envelope with " +
                      std::string(name(ErrorCode{envelope.error_code})));
    }
    return decode_answer<Answer>(version, *envelope.response_data);
  };
  node.to_controller<EnvelopeRequest, EnvelopeResponse>(
      envelope_of(frame.take(), *client),
      [unwrap, done = std::move(done)](const Result<EnvelopeResponse>& answer) {
        done(unwrap(answer));
      },
      timeout_ms);
}

}  // namespace kafka
