#include "protocol/message.h"

#include <string>

namespace kafka::detail {

std::unexpected<Error> bad_version(int version) {
  return fail(ErrorCode::UnsupportedVersion,
              "version " + std::to_string(version) + " of the message does not exist");
}

std::unexpected<Error> bad_bytes(const Reader& in) {
  return fail(ErrorCode::InvalidRequest,
              std::string(in.error()) + " (at byte " + std::to_string(in.error_position()) + ")");
}

std::unexpected<Error> bad_value(const Writer& out) {
  return fail(ErrorCode::UnsupportedVersion, out.error());
}

Result<> at_end(Reader& in, Result<> decoded) {
  if (decoded && in.remaining() != 0) {
    in.fail("bytes are left over after the message");
    return bad_bytes(in);
  }
  return decoded;
}

Result<Bytes> bytes_in(Writer& out, Result<> encoded) {
  TRY(std::move(encoded));
  return out.take();
}

}  // namespace kafka::detail
