// What is read before anybody is trusted: SASL tokens, JAAS text and JKS files. The first byte chooses.
#include "broker/core/security/jaas.h"
#include "broker/core/security/jks.h"
#include "broker/core/security/sasl_mechanisms.h"
#include "tests/fuzz/fuzz.h"

namespace kafka {
namespace {

// Tokens are separated by line ends. Nobody can guess these credentials.
void log_in_with(const std::string& mechanism, std::string_view tokens) {
  const std::map<std::string, std::string> passwords = {{"user", std::string(30'000, 'x')}};
  const UserScramCredentialRecord credential{
      .salt = {1}, .stored_key = Bytes(32, 2), .server_key = Bytes(32, 3), .iterations = 4096};
  const SaslServer::Credentials credentials{
      passwords, [&](int8_t, const std::string&) { return &credential; }};
  SaslServer server(mechanism, "nonce");
  const size_t end = std::min(tokens.find('\n'), tokens.size());
  if (server.answer(tokens.substr(0, end), credentials) && end < tokens.size()) {
    require(!server.answer(tokens.substr(end + 1), credentials), "a proof is accepted", mechanism);
  }
  require(!server.is_complete(), "a stranger has logged in", mechanism);
}

}  // namespace
}  // namespace kafka

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace kafka;
  if (size == 0) {
    return 0;
  }
  const std::string_view input(reinterpret_cast<const char*>(data) + 1, size - 1);
  switch (data[0] % 4) {
    case 0:
      log_in_with("PLAIN", input);
      break;
    case 1:
      log_in_with("SCRAM-SHA-256", input);
      break;
    case 2:
      if (const auto module = parse_jaas_module(input)) {
        require(!parse_jaas_file(input), "a module alone is taken for a file", "JAAS");
      } else if (const auto file = parse_jaas_file(input); !file) {
        require(file.error().message.starts_with("line "), "an error has no line", "JAAS");
      }
      break;
    default:
      if (const auto store = read_jks(input, "", "password")) {
        require(store->certificates.size() < size, "more certificates than bytes", "JKS");
      }
  }
  return 0;
}
