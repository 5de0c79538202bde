#include "labs/grader/proxy/rewrite.h"

#include <algorithm>
#include <utility>

#include "broker/base/check.h"
#include "protocol/api/00_produce.h"
#include "protocol/api/01_fetch.h"
#include "protocol/api/03_metadata.h"
#include "protocol/api/10_find_coordinator.h"
#include "protocol/api/18_api_versions.h"
#include "protocol/api/60_describe_cluster.h"
#include "protocol/api/78_share_fetch.h"
#include "protocol/api/79_share_acknowledge.h"
#include "protocol/frame.h"

namespace kraftlab {
namespace {

using kafka::ApiKey;
using kafka::Bytes;
using kafka::Result;

constexpr auto unsupported_version = static_cast<int16_t>(kafka::ErrorCode::UnsupportedVersion);

// Many versions only add an error code or a field of the request, and leave the response as it was.
template <class Message>
bool has_newest_known_layout(std::span<const uint8_t> frame) {
  constexpr int16_t version = Message::max_version;
  const auto parts = kafka::decode_response_frame(frame, Message::key, version);
  if (!parts) {
    return false;
  }
  const auto message = kafka::decode<Message>(parts->body, version);
  return message &&
         std::ranges::equal(kafka::encode(*message, version).value_or(Bytes{}), parts->body);
}

// Decodes, lets `change` work, and encodes again if it says that it changed something.
template <class Message, class Change>
Result<std::optional<Bytes>> changed(int16_t version, std::span<const uint8_t> frame,
                                     Change change) {
  if (version > Message::max_version) {
    if (!has_newest_known_layout<Message>(frame)) {
      return std::nullopt;
    }
    version = Message::max_version;
  }
  const auto parts = TRY(kafka::decode_response_frame(frame, Message::key, version));
  auto message = TRY(kafka::decode<Message>(parts.body, version));
  if (!change(message)) {
    return std::nullopt;
  }
  kafka::Writer out;
  kafka::encode_response_header(Message::key, version, parts.correlation_id, out);
  TRY(kafka::encode(message, version, out));
  return out.take();
}

int32_t id_of(const auto& element) {
  if constexpr (requires { element.node_id; }) {
    return element.node_id;
  } else {
    return element.broker_id;
  }
}

// `element` names a broker's address, or none: then it has no host.
template <class Element>
bool readdress(Element& element, const AddressBook& told) {
  if (element.host.empty()) {
    return false;
  }
  const Advertised ours = told(id_of(element), {element.host, element.port});
  element.host = ours.host;
  element.port = ours.port;
  return true;
}

template <class Element>
bool readdress(std::vector<Element>& elements, const AddressBook& told) {
  bool any = false;
  for (Element& element : elements) {
    any = readdress(element, told) || any;
  }
  return any;
}

// Leaves out what we have no description of: a recorded request must be readable.
bool keep_known(kafka::ApiVersionsResponse& answer) {
  std::erase_if(answer.api_keys, [](const auto& api) {
    const kafka::ApiInfo* known = kafka::find_api(api.api_key);
    return known == nullptr || known->described.max < api.min_version;
  });
  for (auto& api : answer.api_keys) {
    api.max_version = std::min(api.max_version, kafka::find_api(api.api_key)->described.max);
  }
  return true;
}

Result<std::optional<Bytes>> rewrite_versions(int16_t version, std::span<const uint8_t> frame) {
  // Whoever asked in a version that the broker does not know is answered in version 0.
  const bool refused = frame.size() >= 6 && (frame[4] << 8 | frame[5]) == unsupported_version;
  return changed<kafka::ApiVersionsResponse>(refused ? int16_t{0} : version, frame, keep_known);
}

}  // namespace

Bytes api_versions_refusal(int32_t correlation_id) {
  const kafka::VersionRange known = kafka::api_info(ApiKey::ApiVersions).described;
  kafka::ApiVersionsResponse refusal;
  refusal.error_code = unsupported_version;
  refusal.api_keys = {{std::to_underlying(ApiKey::ApiVersions), known.min, known.max}};
  kafka::Writer out;
  kafka::encode_response_header(ApiKey::ApiVersions, 0, correlation_id, out);
  CHECK(kafka::encode(refusal, 0, out), "version 0 has all fields of the refusal");
  return out.take();
}

Result<std::optional<Bytes>> rewrite_answer(ApiKey key, int16_t version,
                                            std::span<const uint8_t> frame,
                                            const AddressBook& told) {
  if (key == ApiKey::ApiVersions) {
    return rewrite_versions(version, frame);
  }
  if (!told) {
    return std::nullopt;
  }
  const auto new_leaders = [&](auto& answer) { return readdress(answer.node_endpoints, told); };
  switch (key) {
    case ApiKey::Metadata:
      return changed<kafka::MetadataResponse>(
          version, frame, [&](auto& answer) { return readdress(answer.brokers, told); });
    case ApiKey::DescribeCluster:
      return changed<kafka::DescribeClusterResponse>(
          version, frame, [&](auto& answer) { return readdress(answer.brokers, told); });
    case ApiKey::FindCoordinator:
      return changed<kafka::FindCoordinatorResponse>(version, frame, [&](auto& answer) {
        const bool is_one = readdress(answer, told);  // versions up to 3
        return readdress(answer.coordinators, told) || is_one;
      });
    case ApiKey::Produce:
      return changed<kafka::ProduceResponse>(version, frame, new_leaders);
    case ApiKey::Fetch:
      return changed<kafka::FetchResponse>(version, frame, new_leaders);
    case ApiKey::ShareFetch:
      return changed<kafka::ShareFetchResponse>(version, frame, new_leaders);
    case ApiKey::ShareAcknowledge:
      return changed<kafka::ShareAcknowledgeResponse>(version, frame, new_leaders);
    default:
      return std::nullopt;
  }
}

}  // namespace kraftlab
