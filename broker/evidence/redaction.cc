#include "broker/evidence/redaction.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <cstddef>
#include <string>
#include <string_view>
#include <variant>

#include "broker/config/config_table.h"
#include "protocol/api/01_fetch.h"
#include "protocol/api/19_create_topics.h"
#include "protocol/api/33_alter_configs.h"
#include "protocol/api/36_sasl_authenticate.h"
#include "protocol/api/38_create_delegation_token.h"
#include "protocol/api/39_renew_delegation_token.h"
#include "protocol/api/40_expire_delegation_token.h"
#include "protocol/api/41_describe_delegation_token.h"
#include "protocol/api/44_incremental_alter_configs.h"
#include "protocol/api/51_alter_user_scram_credentials.h"
#include "protocol/api/58_envelope.h"
#include "protocol/api/59_fetch_snapshot.h"
#include "protocol/cluster_records.h"
#include "protocol/frame.h"
#include "protocol/record_batch.h"

namespace kafka::evidence {
namespace {

constexpr std::string_view hidden_text = "[hidden]";
constexpr int8_t topic_resource = 2;
constexpr int8_t broker_resource = 4;
// The first bytes hold a request's key and version, or a response's correlation id.
constexpr size_t frame_head_bytes = 4;

// As in DescribeConfigs, an unknown broker setting is secret, because it may be a plugin's
// password. An unknown topic setting is usually a misspelling whose value a verdict shows, so it is
// secret only if its name suggests that.
bool is_secret_setting(int8_t resource, std::string name) {
  if (const ConfigDef* known = find_broker_config(name)) {
    return known->is_sensitive();
  }
  constexpr std::array words = {"pass", "pwd",        "secret", "jaas",
                                "key",  "credential", "token",  "auth"};
  std::ranges::transform(name, name.begin(), [](unsigned char c) { return std::tolower(c); });
  return resource == broker_resource ||
         std::ranges::any_of(words, [&](const char* word) { return name.contains(word); });
}

void hide(Bytes& field) {
  field.assign(hidden_text.begin(), hidden_text.end());
}

void hide(std::optional<std::string>& field) {
  if (field && !field->empty()) {
    field = hidden_text;
  }
}

void hide_settings(int8_t resource, auto& configs) {
  for (auto& config : configs) {
    if (is_secret_setting(resource, config.name)) {
      hide(config.value);
    }
  }
}

void hide_errors(auto& results) {
  for (auto& result : results) {
    hide(result.error_message);
  }
}

Bytes zeroed_after(BytesView frame, size_t kept) {
  Bytes zeroed(frame.size());
  std::copy_n(frame.begin(), std::min(kept, frame.size()), zeroed.begin());
  return zeroed;
}

struct SplitFrame {
  BytesView whole;
  BytesView body;
  int16_t version = 0;

  // Applies `edit` to the message, and returns the new frame, or nullopt if nothing changed.
  template <Message M>
  [[nodiscard]] std::optional<Bytes> edited(const auto& edit) const {
    const BytesView header = whole.first(whole.size() - body.size());
    // Decoding a long list would block all clients. An Envelope has no list, so it is cheap.
    if (M::key != ApiKey::Envelope && whole.size() > whole_bytes_max) {
      return zeroed_after(whole, header.size());
    }
    const auto original = decode<M>(body, version);
    if (!original) {
      return zeroed_after(whole, header.size());
    }
    M message = *original;
    edit(message);
    if (message == *original) {
      return std::nullopt;
    }
    Bytes frame = kafka::encode(message, version).value_or(Bytes{});
    frame.insert(frame.begin(), header.begin(), header.end());
    return frame;
  }
};

// --- requests

std::optional<Bytes> redacted_request(ApiKey key, const SplitFrame& frame) {
  const auto hide_resources = [](auto& request) {
    for (auto& resource : request.resources) {
      hide_settings(resource.resource_type, resource.configs);
    }
  };
  switch (key) {
    case ApiKey::AlterConfigs:
      return frame.edited<AlterConfigsRequest>(hide_resources);
    case ApiKey::IncrementalAlterConfigs:
      return frame.edited<IncrementalAlterConfigsRequest>(hide_resources);
    case ApiKey::CreateTopics:
      return frame.edited<CreateTopicsRequest>([](auto& request) {
        for (auto& topic : request.topics) {
          hide_settings(topic_resource, topic.configs);
        }
      });
    case ApiKey::AlterUserScramCredentials:
      return frame.edited<AlterUserScramCredentialsRequest>([](auto& request) {
        for (auto& user : request.upsertions) {
          hide(user.salt);
          hide(user.salted_password);
        }
      });
    case ApiKey::SaslAuthenticate:
      return frame.edited<SaslAuthenticateRequest>([](auto& request) { hide(request.auth_bytes); });
    case ApiKey::RenewDelegationToken:
      return frame.edited<RenewDelegationTokenRequest>([](auto& request) { hide(request.hmac); });
    case ApiKey::ExpireDelegationToken:
      return frame.edited<ExpireDelegationTokenRequest>([](auto& request) { hide(request.hmac); });
    case ApiKey::Envelope:  // This Envelope is nested in another one, which no broker does.
      return zeroed_after(frame.whole, frame_head_bytes);
    default:
      return std::nullopt;
  }
}

constexpr std::string_view metadata_log_name = "__cluster_metadata";

// Whether the response may hold a secret. A Fetch is searched instead of decoded, which is faster.
// A false match is harmless, because the response's topics are checked again.
bool may_return_secret(ApiKey key, std::string_view body) {
  constexpr std::string_view metadata_log_id{"\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\1", 16};
  if (key == ApiKey::Fetch) {
    return body.contains(metadata_log_id) || body.contains(metadata_log_name);
  }
  return key == ApiKey::FetchSnapshot || key == ApiKey::CreateDelegationToken ||
         key == ApiKey::DescribeDelegationToken;
}

struct RedactedRequest {
  std::optional<Bytes> frame;
  std::optional<Redaction::Awaited> awaited;
};

RedactedRequest redact_request(BytesView frame, const Result<RequestFrame>& request) {
  if (!request) {  // After SaslHandshake v0, a client sends its password without a header.
    return {.frame = zeroed_after(frame, frame_head_bytes)};
  }
  const auto key = static_cast<ApiKey>(request->header.api_key);
  const int16_t version = request->header.api_version;
  RedactedRequest redacted{.frame = redacted_request(key, {frame, request->body, version})};
  if (redacted.frame || may_return_secret(key, kafka::text_of(request->body))) {
    redacted.awaited = {.key = key, .version = version};
  }
  return redacted;
}

RedactedRequest redact_envelope(const SplitFrame& frame) {
  RedactedRequest redacted;
  redacted.frame = frame.edited<EnvelopeRequest>([&](EnvelopeRequest& envelope) {
    Bytes& inner = envelope.request_data;
    const auto [changed, awaited] = redact_request(inner, decode_request_frame(inner));
    inner = changed.value_or(inner);
    if (awaited) {
      redacted.awaited = {.key = awaited->key, .version = awaited->version, .is_enveloped = true};
    }
  });
  return redacted;
}

// --- responses

bool is_secret_record(BytesView value) {
  const auto record = decode_metadata_record(value);
  if (!record) {
    return true;
  }
  if (const auto* config = std::get_if<ConfigRecord>(&*record)) {
    return is_secret_setting(config->resource_type, config->name);
  }
  return std::holds_alternative<UserScramCredentialRecord>(*record);
}

// Returns a writable span for `part`, which must point into `frame`.
std::span<uint8_t> writable_part(Bytes& frame, BytesView part) {
  return part.empty() ? std::span<uint8_t>()
                      : std::span(frame).subspan(static_cast<size_t>(part.data() - frame.data()),
                                                 part.size());
}

void zero_secret_records(Bytes& frame, BytesView records) {
  const auto zero = [&](BytesView part) { std::ranges::fill(writable_part(frame, part), 0); };
  const auto zero_if_secret = [&](const RecordView& record) {
    if (record.value && is_secret_record(*record.value)) {
      zero(*record.value);
    }
  };
  while (const auto batch = BatchView::at_front_of(records)) {
    // The checksum is wrong if only the beginning of the batch is recorded.
    if (batch->crc_matches() && !batch->is_compressed() &&
        for_each_record(batch->bytes(), zero_if_secret)) {
      set_crc(writable_part(frame, batch->bytes()));
    } else {
      zero(batch->records());
    }
    records = records.subspan(batch->size());
  }
  zero(records);
}

// Redacts in place, so that the entry's holes (records that were not recorded) keep their
// positions.
Result<> redact_fetch(Bytes& frame, BytesView body, int16_t version) {
  const auto response = TRY(decode<FetchResponse>(body, version));
  for (const auto& topic : response.responses) {
    if (topic.topic_id == one_uuid || topic.topic == metadata_log_name) {
      for (const auto& partition : topic.partitions) {
        zero_secret_records(frame, partition.records.bytes);
      }
    }
  }
  return {};
}

// A slice of a snapshot may begin inside a record, so none of it can be kept.
Result<> redact_snapshot(Bytes& frame, BytesView body, int16_t version) {
  const auto response = TRY(decode<FetchSnapshotResponse>(body, version));
  for (const auto& topic : response.topics) {
    for (const auto& partition : topic.partitions) {
      std::ranges::fill(writable_part(frame, partition.unaligned_records.bytes), 0);
    }
  }
  return {};
}

std::optional<Bytes> redacted_response(ApiKey key, const SplitFrame& frame) {
  const auto hide_results = [](auto& response) { hide_errors(response.responses); };
  switch (key) {
    case ApiKey::AlterConfigs:
      return frame.edited<AlterConfigsResponse>(hide_results);
    case ApiKey::IncrementalAlterConfigs:
      return frame.edited<IncrementalAlterConfigsResponse>(hide_results);
    case ApiKey::CreateTopics:
      return frame.edited<CreateTopicsResponse>(
          [](auto& response) { hide_errors(response.topics); });
    case ApiKey::SaslAuthenticate:
      return frame.edited<SaslAuthenticateResponse>(
          [](auto& response) { hide(response.auth_bytes); });
    case ApiKey::CreateDelegationToken:
      return frame.edited<CreateDelegationTokenResponse>(
          [](auto& response) { hide(response.hmac); });
    case ApiKey::DescribeDelegationToken:
      return frame.edited<DescribeDelegationTokenResponse>([](auto& response) {
        for (auto& token : response.tokens) {
          hide(token.hmac);
        }
      });
    default:
      return std::nullopt;
  }
}

Result<> redact_response(Bytes& frame, ApiKey key, int16_t version) {
  const auto response = TRY(decode_response_frame(frame, key, version));
  if (key == ApiKey::Fetch) {
    return redact_fetch(frame, response.body, version);
  }
  if (key == ApiKey::FetchSnapshot) {
    return redact_snapshot(frame, response.body, version);
  }
  frame = redacted_response(key, {frame, response.body, version}).value_or(frame);
  return {};
}

Result<> redact_enveloped_response(Bytes& frame, ApiKey key, int16_t version) {
  const auto response = TRY(decode_response_frame(frame, ApiKey::Envelope, 0));
  const auto redact_inner = [&](EnvelopeResponse& envelope) {
    if (envelope.response_data && !redact_response(*envelope.response_data, key, version)) {
      envelope.response_data->clear();
    }
  };
  frame = SplitFrame{frame, response.body}.edited<EnvelopeResponse>(redact_inner).value_or(frame);
  return {};
}

// Overwrites a bare SASL token. Zeros would look like a Produce request.
constexpr uint8_t no_header_byte = 0xFF;

// Returns how many bare tokens follow a SaslHandshake v0: one for PLAIN, and two for SCRAM.
int bare_tokens_after(const RequestFrame& request) {
  if (request.header.api_key != static_cast<int16_t>(ApiKey::SaslHandshake) ||
      request.header.api_version != 0) {
    return 0;
  }
  return kafka::text_of(request.body).contains("SCRAM") ? 2 : 1;
}

// Splits `whole` into the response's frame and its holes. This reverses fill_holes().
void cut_holes(Entry& response, std::string_view whole) {
  response.frame.clear();
  size_t next = 0;
  for (Hole& hole : response.holes) {
    const size_t position = std::min<size_t>(hole.position, whole.size());
    response.frame += whole.substr(next, position - next);
    hole.head = whole.substr(position, hole.head.size());
    next = std::min(position + hole.length, whole.size());
  }
  response.frame += whole.substr(next);
}

}  // namespace

std::optional<Bytes> Redaction::on_request(uint64_t connection, uint64_t sequence,
                                           std::span<const uint8_t> frame) {
  if (const auto left = bare_tokens_.find(connection);
      left != bare_tokens_.end() && left->second > 0) {
    --left->second;
    awaited_[{connection, sequence}] = {.is_bare_token = true};
    return Bytes(frame.size(), no_header_byte);
  }
  const auto request = decode_request_frame(frame);
  if (const int tokens = request ? bare_tokens_after(*request) : 0; tokens > 0) {
    bare_tokens_[connection] = tokens;
  }
  if (!request) {  // a proxy passes an unknown API on, and its response may have a secret anywhere
    awaited_[{connection, sequence}] = {.is_bare_token = true};
  }
  RedactedRequest redacted =
      request && request->header.api_key == static_cast<int16_t>(ApiKey::Envelope)
          ? redact_envelope({frame, request->body, request->header.api_version})
          : redact_request(frame, request);
  if (redacted.awaited) {
    awaited_[{connection, sequence}] = *redacted.awaited;
  }
  return std::move(redacted.frame);
}

void Redaction::on_response(Entry& response) {
  const auto found = awaited_.extract({response.connection, response.sequence});
  if (found.empty()) {
    return;
  }
  const auto [key, version, is_enveloped, is_bare_token] = found.mapped();
  if (is_bare_token) {
    std::ranges::fill(response.frame, static_cast<char>(no_header_byte));
    return;
  }
  const std::string whole = fill_holes(response);
  Bytes frame(whole.begin(), whole.end());
  const auto redacted = is_enveloped ? redact_enveloped_response(frame, key, version)
                                     : redact_response(frame, key, version);
  if (!redacted) {
    frame = zeroed_after(frame, frame_head_bytes);
  }
  cut_holes(response, kafka::text_of(frame));
}

void Redaction::on_close(uint64_t connection) {
  bare_tokens_.erase(connection);
  awaited_.erase(awaited_.lower_bound({connection, 0}),
                 awaited_.upper_bound({connection, UINT64_MAX}));
}

}  // namespace kafka::evidence
