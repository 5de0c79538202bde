// Envelope: a request that a broker passes on to the active controller (KIP-590).
//
//   client --CreateTopics--> broker --Envelope{request, principal, address}--> active controller
//   client <---its answer--- broker <--Envelope{answer of the inner request}--- runs the handler
//
// The inner request and its answer are whole frames without their size; the broker changes nothing
// in them, so the correlation id is the client's. The controller trusts the principal, because
// an envelope needs ClusterAction. Then it judges the client by its own rights.
//
// Errors of the envelope itself: NOT_CONTROLLER (the broker looks for the active one and tries
// again), PRINCIPAL_DESERIALIZATION_FAILURE, INVALID_REQUEST for an API that is not passed on,
// UNSUPPORTED_VERSION for a version that is not served.
//
// The active controller passes its own clients' requests on to itself in the same way, so that it
// makes no difference which broker was asked when the leadership moves. A decision may have been
// appended by then, and the new leader may have it or not: NOT_CONTROLLER has the request decided
// once more by the new one, as Apache Kafka does. What was done already is then refused in the
// words of its API (TOPIC_ALREADY_EXISTS), never done twice.
#include "broker/handlers/58_envelope.h"

#include "broker/config/broker_config.h"
#include "broker/core/quota/quotas.h"
#include "broker/handlers/controller_answers.h"
#include "broker/handlers/controller_decision.h"
#include "broker/handlers/refusal.h"
#include "broker/io/listen_socket.h"
#include "broker/io/log_format.h"
#include "broker/node/node.h"
#include "broker/node/rpc/envelope.h"
#include "broker/node/rpc/to_controller.h"
#include "protocol/api/58_envelope.h"
#include "protocol/record_batch.h"

namespace kafka {
namespace {

// Who asks for the leader of the quorum wants to know soon that there is none: an election takes
// less. A timeout closes the connection, so DescribeQuorum shares none with other requests.
constexpr int64_t describe_quorum_timeout_ms = 5000;

void refuse_envelope(Node& node, const ReplyTo& to, ErrorCode code) {
  EnvelopeResponse response;
  response.error_code = static_cast<int16_t>(code);
  node.reply(to, response);
}

// The header of the inner request, if it is one that brokers pass on, in a version that is served.
Result<RequestHeader> check_inner(std::span<const uint8_t> frame) {
  const Result<RequestFrame> parsed = decode_request_frame(frame);
  const RegistryRow* row = parsed ? find_handler(parsed->header.api_key, true) : nullptr;
  if (row == nullptr || row->decided_by == DecidedBy::ThisNode) {
    return fail(ErrorCode::InvalidRequest);
  }
  if (!api_info(row->key).on_controller.contains(parsed->header.api_version)) {
    return fail(ErrorCode::UnsupportedVersion);
  }
  return parsed->header;
}

// Then the answer is decoded: its client may have to wait, and is told so.
bool may_throttle(Node& node) {
  return node.quotas().has_mutations() || node.quotas().has(QuotaType::Request);
}

// The forwarded request once more; nothing if its client has left.
std::optional<Request> request_again(Node& node, const ReplyTo& to, Bytes& frame) {
  Caller* connection = node.connection(to);
  const Result<RequestFrame> parsed = decode_request_frame(frame);
  if (connection == nullptr || !parsed) {
    return std::nullopt;
  }
  Request request;
  request.header = parsed->header;
  request.reply_to = to;
  request.caller = connection;
  request.frame = frame;
  request.body = request.frame.subspan(frame.size() - parsed->body.size());
  request.received_ms = node.now_ms();
  return request;
}

// No controller answered in time: the handler says so in the words of its API.
void answer_here(Node& node, Request& request, Handler handler) {
  if (node.is_active_controller()) {  // just now: what it decides may still be lost with that
    forward_to_controller(node, request, handler);
  } else if (authorize_request(node, request)) {
    handler(node, request);
  }
}

}  // namespace

void forward_to_controller(Node& node, const Request& request, Handler handler) {
  const bool asks_who_leads =
      request.header.api_key == static_cast<int16_t>(ApiKey::DescribeQuorum);
  const EnvelopeRequest envelope =
      envelope_of({request.frame.begin(), request.frame.end()}, *request.caller);
  node.to_controller<EnvelopeRequest, EnvelopeResponse>(
      envelope,
      [&node, to = request.reply_to, handler,
       frame = envelope.request_data](Result<EnvelopeResponse> answer) mutable {
        if (!answer) {
          log_warn("kafka.server.ForwardingManager", "A request could not be passed on: {}",
                   answer.error().message);
          if (auto again = request_again(node, to, frame)) {
            answer_here(node, *again, handler);
          }
        } else if (ErrorCode{answer->error_code} == ErrorCode::ClusterAuthorizationFailed) {
          log_error("kafka.server.ForwardingManager",
                    "The controller does not let this broker forward requests. Add the broker's "
                    "principal to the controller's super.users");
          if (const auto again = request_again(node, to, frame)) {  // the client is not to blame
            refuse_request(node, *again, {ErrorCode::UnknownServerError});
          }
        } else if (answer->error_code != 0 || !answer->response_data) {
          node.close_connection(to, "the controller refused the envelope with " +
                                        std::string(name(ErrorCode{answer->error_code})));
        } else if (!may_throttle(node) || !reply_decoded(node, to, *answer->response_data)) {
          node.reply_frame(to, *answer->response_data);
        }
      },
      asks_who_leads ? describe_quorum_timeout_ms : forward_timeout_ms,
      asks_who_leads ? "describe-quorum" : "forward");
}

void handle_envelope(Node& node, Request& request) {
  auto message = node.decode_or_close<EnvelopeRequest>(request);
  if (!message) {
    return;
  }
  if (!node.is_active_controller()) {
    refuse_envelope(node, request.reply_to, ErrorCode::NotController);
    return;
  }
  Caller from = *request.caller;  // its listener; the rest is the client's
  const auto principal = deserialize_principal(message->request_principal.value_or(Bytes{}), from);
  if (!principal) {
    refuse_envelope(node, request.reply_to, principal.error().code);
    return;
  }
  const Result<RequestHeader> inner = check_inner(message->request_data);
  if (!inner) {
    refuse_envelope(node, request.reply_to, inner.error().code);
    return;
  }
  from.is_this_node = false;
  from.exempt_from_quotas = false;
  from.peer_host = address_text(message->client_host_address);
  node.call_here(from, message->request_data,
                 [&node, to = request.reply_to, asked = *inner,
                  leadership = Leadership(node)](std::span<const uint8_t> answer) {
                   if (answer.empty()) {
                     refuse_envelope(node, to, ErrorCode::InvalidRequest);
                     return;
                   }
                   // Decoding a long answer takes time, so it is done only if needed.
                   if (!leadership.lasts() && says_not_controller(asked, answer)) {
                     refuse_envelope(node, to, ErrorCode::NotController);
                     return;
                   }
                   EnvelopeResponse response;
                   response.response_data.emplace(answer.begin(), answer.end());
                   node.reply(to, response);
                 });
}

}  // namespace kafka
