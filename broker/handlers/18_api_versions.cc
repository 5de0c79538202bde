// ApiVersions: what this listener offers, and which features the cluster has agreed on. Every
// client asks it first.
//
// The list is the registry: what has no handler is not in it. A version that is too new is answered
// as v0 with UNSUPPORTED_VERSION and the range of ApiVersions itself, so that the client can ask
// again (KIP-511). The response header is v0 always, for the same reason.
//
//   v3  the client says its name and version; a malformed one is INVALID_REQUEST. Features in tags
//       (KIP-584); those whose lowest level is 0 are left out, older clients cannot read them
//   v4  features with lowest level 0 too (KIP-1022)
//   v5  the client names the cluster and the node that it expects. Another broker answers
//       REBOOTSTRAP_REQUIRED; a controller does not compare them (KIP-1242)
#include "protocol/api/18_api_versions.h"

#include <algorithm>

#include "broker/config/broker_config.h"
#include "broker/core/controller/features.h"
#include "broker/core/controller/image.h"
#include "broker/handlers/registry.h"
#include "broker/node/node.h"

namespace kafka {

namespace {

bool is_word(char c) {
  return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

// Letters and digits, with - and . between them: it becomes part of metric names.
bool is_software_name(std::string_view text) {
  return !text.empty() && is_word(text.front()) && is_word(text.back()) &&
         std::ranges::all_of(text, [](char c) { return is_word(c) || c == '-' || c == '.'; });
}

ErrorCode check_versions_request(const ApiVersionsRequest& message, const Node& node,
                                 bool on_controller) {
  if (!is_software_name(message.client_software_name) ||
      !is_software_name(message.client_software_version) ||
      message.cluster_id.has_value() != (message.node_id != -1)) {
    return ErrorCode::InvalidRequest;
  }
  const bool expects_another = message.cluster_id && !on_controller &&
                               (*message.cluster_id != node.image().cluster_id() ||
                                message.node_id != node.config().node_id);
  return expects_another ? ErrorCode::RebootstrapRequired : ErrorCode::None;
}

ApiVersionsResponse::ApiVersion offered(const ApiInfo& api, bool on_controller, bool unstable) {
  const VersionRange range = offered_versions(api, on_controller, unstable);
  return {static_cast<int16_t>(api.key), range.min, range.max};
}

void add_features(const MetadataImage& image, int16_t version, ApiVersionsResponse& response) {
  for (const FeatureRange& feature : supported_features()) {
    if (version >= 4 || feature.min_level > 0) {
      response.supported_features.push_back(
          {std::string(feature.name), feature.min_level, feature.max_level});
    }
  }
  if (image.metadata_version() == 0) {
    return;  // The node does not know the cluster's levels yet.
  }
  for (const auto& [name, level] : image.features()) {
    if (level > 0) {
      response.finalized_features.push_back({name, level, level});
    }
  }
  if (image.kraft_version() > 0) {
    response.finalized_features.push_back(
        {std::string(kraft_version_feature), image.kraft_version(), image.kraft_version()});
  }
  response.finalized_features_epoch = image.offset();
}

}  // namespace

void handle_api_versions(Node& node, Request& request) {
  const bool on_controller = request.caller->is_controller_listener;
  const bool unstable = node.config().unstable_api_versions_enable;
  ApiVersionsResponse response;
  if (request.version() < ApiVersionsRequest::min_version ||
      request.version() > ApiVersionsRequest::max_version) {
    response.error_code = static_cast<int16_t>(ErrorCode::UnsupportedVersion);
    response.api_keys.push_back(offered(api_info(ApiKey::ApiVersions), on_controller, unstable));
    ReplyTo as_v0 = request.reply_to;
    as_v0.api_version = 0;
    node.reply(as_v0, response);
    return;
  }
  const auto message = node.decode_or_close<ApiVersionsRequest>(request);
  if (!message) {
    return;
  }
  if (request.version() >= 3) {
    if (const ErrorCode error = check_versions_request(*message, node, on_controller);
        error != ErrorCode::None) {
      response.error_code = static_cast<int16_t>(error);
      node.reply(request.reply_to, response);
      return;
    }
    request.caller->client_software_name = message->client_software_name;
    request.caller->client_software_version = message->client_software_version;
  }
  for (const RegistryRow& row : registry()) {
    if (row.serves(on_controller)) {
      response.api_keys.push_back(offered(api_info(row.key), on_controller, unstable));
    }
  }
  add_features(node.image(), request.version(), response);
  node.reply(request.reply_to, response);
}

}  // namespace kafka
