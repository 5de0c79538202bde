// From a frame to a handler: the request header, the registry, the version.
//
// For a request that it does not offer, this broker does what Apache Kafka 4.4 does. ApiVersions in
// an unknown version gets a v0 answer with error 35 and the list of versions, so that the client
// can choose an older one. For any other request the connection is closed, because the broker does
// not know where the answer's error field is.
//
// If only the active controller can decide a request (`decided_by` in the registry),
// a broker forwards it to the controller: handlers/58_envelope.cc. The node that runs the handler first
// checks the rights that the whole request needs: handlers/refusal.h.
#include <fmt/format.h>

#include <algorithm>

#include "broker/base/text.h"
#include "broker/handlers/58_envelope.h"
#include "broker/handlers/refusal.h"
#include "broker/handlers/registry.h"
#include "broker/io/request.h"
#include "broker/node/metrics/metrics.h"
#include "broker/node/node.h"
#include "broker/node/parts.h"
#include "broker/node/security/authenticator.h"
#include "broker/node/zookeeper/zookeeper_driver.h"

namespace kafka {

namespace {

// The offered versions that are also described: Produce is offered from v0, but served from v3.
VersionRange served_versions(const ApiInfo& api, bool on_controller_listener, bool unstable) {
  const VersionRange offered = offered_versions(api, on_controller_listener, unstable);
  return {std::max(offered.min, api.described.min), std::min(offered.max, api.described.max)};
}

}  // namespace

void NodeParts::on_request(Caller& connection, uint64_t sequence, std::span<uint8_t> frame) {
  const bool is_refused = planned_faults && planned_faults->refusal_of(connection.id, sequence);
  if (!is_refused && authenticator->takes(connection, sequence, frame)) {
    return;
  }
  if (!zookeeper_driver || !zookeeper_driver->takes(connection, sequence, frame)) {
    dispatch(connection, sequence, frame);
  }
}

void NodeParts::on_invalid_length(const Caller& connection, int32_t length) {
  if (zookeeper_driver) {
    zookeeper_driver->on_invalid_length(connection.id, length);
  }
}

void NodeParts::call_here(Caller& from, std::span<uint8_t> frame, LocalCalls::Done done) {
  from.id = LocalCalls::connection_id;
  dispatch(from, local_calls.open(std::move(done)), frame);
}

void NodeParts::close_connection(const ReplyTo& to, std::string_view reason) {
  if (metrics) {
    metrics->requests().drop(to);
  }
  if (to.connection_id == LocalCalls::connection_id) {
    local_calls.finish(to.sequence, {});
  } else {
    server.close(to.connection_id, reason);
  }
}

void NodeParts::dispatch(Caller& connection, uint64_t sequence, std::span<uint8_t> frame) {
  const Result<RequestFrame> parsed = decode_request_frame(frame);
  if (!parsed) {
    close_connection({connection.id, sequence, 0, 0, 0},
                     fmt::format("no request header: {}", parsed.error().message));
    return;
  }
  Request request;
  request.header = parsed->header;
  request.reply_to = {connection.id, sequence, parsed->header.api_key, parsed->header.api_version,
                      parsed->header.correlation_id};
  request.caller = &connection;
  request.frame = frame;
  request.body = frame.subspan(frame.size() - parsed->body.size());
  request.received_ms = now_ms;
  if (request.header.client_id) {
    const std::string_view client_id = shortened(*request.header.client_id, client_id_bytes_max);
    if (client_id != connection.client_id) {
      connection.client_id = client_id;
    }
  }
  const RegistryRow* row = find_handler(request.header.api_key, connection.is_controller_listener);
  if (row == nullptr) {
    close_connection(request.reply_to, fmt::format("API {} is not offered on listener {}",
                                                   request.header.api_key, connection.listener));
    return;
  }
  const ApiInfo& api = api_info(row->key);
  const VersionRange served =
      served_versions(api, connection.is_controller_listener, config.unstable_api_versions_enable);
  if (!served.contains(request.header.api_version) && row->key != ApiKey::ApiVersions) {
    close_connection(request.reply_to,
                     fmt::format("{} v{} is not served; {} to {} are", api.name,
                                 request.header.api_version, served.min, served.max));
    return;
  }
  if (metrics) {
    metrics->requests().begin(request.reply_to);
    if (connection.is_controller_listener) {  // only the metadata log is fetched there
      metrics->requests().note_follower(request.reply_to);
    }
  }
  slow_events.note(request.reply_to);
  lost_clients->on_request(request);
  if (row->key != ApiKey::Produce) {  // nothing yields to it, and many may be waiting
    purgatory.yield_to(request.reply_to);
  }
  throttle.begin_work(request.reply_to);
  if (const auto error = planned_faults ? planned_faults->refusal_of(connection.id, sequence) : std::nullopt) {
    refuse_request(*node, request, {*error});
    return;
  }
  if (planned_faults) {
    request.planned_error = planned_faults->batch_error_of(connection.id, sequence);
    if (planned_faults->take_lost_batches()) {  // the handler of Produce has not seen them
      producer_ids->watch_from_now();
    }
  }
  if (row->decided_by == DecidedBy::Controller && !connection.is_controller_listener) {
    forward_to_controller(*node, request, row->handler);
    return;
  }
  if (!authorizer || authorize_request(*node, request)) {
    row->handler(*node, request);
  }
}

void NodeParts::on_disconnect(const Caller& connection) {
  authenticator->on_disconnect(connection.id);
  close_share_sessions(connection.id);
  failures->on_disconnect(connection);
  lost_clients->on_disconnect(connection);
  departures.on_disconnect(connection.id, metadata.kraft().image(), now_ms);
  if (zookeeper_driver) {
    zookeeper_driver->on_disconnect(connection.id);
  }
}

// A request waits in the purgatory only for its answer.
void NodeParts::on_closed(uint64_t connection_id) {
  if (metrics) {
    metrics->requests().drop_connection(connection_id);
  }
  purgatory.drop_connection(connection_id);
}

}  // namespace kafka
