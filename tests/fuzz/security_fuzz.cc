// What is read before anybody is trusted: SASL tokens, JAAS text, JKS and JWKS files. The first byte
// chooses.
#include <ranges>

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
      passwords, [&](int8_t, const std::string&) { return &credential; },
      [&](int8_t, const std::string&) { return SaslServer::DelegatedLogin{credential}; }};
  SaslServer server(mechanism, "nonce");
  const size_t end = std::min(tokens.find('\n'), tokens.size());
  if (server.answer(tokens.substr(0, end), credentials) && end < tokens.size()) {
    require(!server.answer(tokens.substr(end + 1), credentials), "a proof is accepted", mechanism);
  }
  require(!server.is_complete(), "a stranger has logged in", mechanism);
}

// The base point of P-256, so a valid key; the fuzzer cannot sign.
constexpr std::string_view fuzzed_keys = R"({"keys":[{"kty":"EC","crv":"P-256",
  "x":"axfR8uEsQkf4vOblY6RA8ncDfYEt6zOg9KE5RdiYwpY","y":"T-NC4v4af5uO5-tKfA-eFivOM1drMV7Oy7ZAaDe_UfU"}]})";
constexpr int64_t fuzzed_wall_ms = 5000;

bool is_logged_in_by(std::string_view message, const BearerRules& rules) {
  const std::map<std::string, std::string> passwords;
  SaslServer server("OAUTHBEARER", "nonce");
  const auto answer =
      server.answer(message, {.passwords = passwords, .bearer = &rules, .wall_ms = fuzzed_wall_ms});
  require(server.is_complete() == (answer == ""), "a login and its answer differ", "OAUTHBEARER");
  require(!server.is_complete() ||
              (!server.user().empty() && server.expires_wall_ms() > fuzzed_wall_ms),
          "a token without a user or a future is accepted", "OAUTHBEARER");
  return server.is_complete();
}

void log_in_with_bearer(std::string_view message) {
  static const BearerRules with_keys{
      .keys = [keys = parse_json_web_keys(fuzzed_keys).value()] { return keys; }};
  require(!is_logged_in_by(message, with_keys), "a forged token is accepted", "OAUTHBEARER");
  is_logged_in_by(message, {.required_scope = {"read"}});
}

// Header, claims and signature are lines here: the fuzzer would not get through their base64.
std::string bearer_message_of(std::string_view lines) {
  std::string token;
  for (const auto line : std::views::split(lines, '\n')) {
    token += (token.empty() ? "" : ".") + to_base64url(std::string_view(line));
  }
  return "n,,\1auth=Bearer " + token + "\1\1";
}

}  // namespace
}  // namespace kafka

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace kafka;
  if (size == 0) {
    return 0;
  }
  const std::string_view input(reinterpret_cast<const char*>(data) + 1, size - 1);
  const Warn ignore = [](const std::string&) {};
  switch (data[0] % 7) {
    case 0:
      log_in_with("PLAIN", input);
      break;
    case 1:
      log_in_with("SCRAM-SHA-256", input);
      break;
    case 2:
      // For Java, a single / begins a comment. So a module that gets a warning may also be a file.
      if (bool warned = false; parse_jaas_module(input, [&](const auto&) { warned = true; })) {
        require(warned || !parse_jaas_file(input, {}, ignore), "a module alone is taken for a file",
                "JAAS");
      } else if (const auto file = parse_jaas_file(input, {{"a", "b"}}, ignore); !file) {
        const std::string& why = file.error().message;
        require(why.starts_with("line ") || why.starts_with("option "), "an error has no place",
                "JAAS");
      }
      break;
    case 4:
      log_in_with_bearer(input);
      break;
    case 5:
      log_in_with_bearer(bearer_message_of(input));
      break;
    case 6:
      for (const JsonWebKey& key : parse_json_web_keys(input).value_or(std::vector<JsonWebKey>())) {
        require(!has_signed(key, key.algorithms.at(0), "text", ""), "nothing is a signature",
                "JWKS");
      }
      break;
    default:
      if (const auto store = read_jks(input, "", "password")) {
        require(store->size() < size, "more entries than bytes", "JKS");
      }
  }
  return 0;
}
