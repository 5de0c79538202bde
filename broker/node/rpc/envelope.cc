#include "broker/node/rpc/envelope.h"

#include <string>
#include <string_view>
#include <utility>

#include "broker/io/listen_socket.h"
#include "protocol/record_batch.h"

namespace kafka {
namespace {

constexpr int16_t principal_version = 0;

// Serializes the client's principal, such as "User:alice", in the format that envelope.h describes.
Bytes serialize_principal(const Caller& client) {
  const std::string_view principal = client.principal;
  const size_t colon = principal.find(':');
  Writer writer;
  writer.int16(principal_version);
  writer.string(principal.substr(0, colon), true);
  writer.string(colon == principal.npos ? "" : principal.substr(colon + 1), true);
  writer.number(client.token_authenticated);
  writer.uvarint(0);  // There are no tagged fields.
  return writer.take();
}

}  // namespace

Result<> deserialize_principal(std::span<const uint8_t> bytes, Caller& client) {
  const auto corrupt = [] {
    return fail(ErrorCode::PrincipalDeserializationFailure, "the principal cannot be read");
  };
  Reader reader(bytes);
  const int16_t version = reader.int16();
  std::string parts[2];
  for (std::string& part : parts) {
    const int32_t length = reader.string_length(true);
    if (length < 0) {
      return corrupt();
    }
    part = text_of(reader.take(static_cast<size_t>(length)));
  }
  client.token_authenticated = reader.number<bool>();
  if (!reader.ok() || version < principal_version) {
    return corrupt();
  }
  client.principal = parts[0] + ":" + parts[1];
  return {};
}

EnvelopeRequest envelope_of(Bytes frame, const Caller& client) {
  EnvelopeRequest envelope;
  envelope.request_data = std::move(frame);
  envelope.request_principal = serialize_principal(client);
  envelope.client_host_address = address_bytes(client.peer_host);
  return envelope;
}

}  // namespace kafka
