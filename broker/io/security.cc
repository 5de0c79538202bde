#include "broker/io/security.h"

#include <openssl/rand.h>

#include <array>

#include "broker/base/check.h"
#include "protocol/base64.h"

namespace kafka {

std::string new_sasl_nonce() {
  std::array<uint8_t, 18> bytes{};
  const int result = RAND_bytes(bytes.data(), bytes.size());
  CHECK(result == 1, "the system has no entropy");
  return to_base64(bytes);
}

}  // namespace kafka
