#include "broker/core/security/json_web_keys.h"

#include <openssl/core_names.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/param_build.h>
#include <openssl/pem.h>

#include <algorithm>
#include <array>
#include <jwt/algorithm.hpp>
#include <memory>
#include <nlohmann/json.hpp>
#include <utility>

#include "protocol/base64.h"
#include "protocol/record_batch.h"

namespace kafka {
namespace {
namespace web_keys {

constexpr int rsa_bits_min = 2048;  // RFC 7518, section 3.3, requires this size.

struct Algorithm {
  std::string_view name;
  std::string_view curve;  // Empty for an RSA algorithm.
  jwt::verify_func_t verify;
};

constexpr auto algorithms = std::to_array<Algorithm>({
    {"RS256", "", jwt::PEMSign<jwt::algo::RS256>::verify},
    {"RS384", "", jwt::PEMSign<jwt::algo::RS384>::verify},
    {"RS512", "", jwt::PEMSign<jwt::algo::RS512>::verify},
    {"ES256", "P-256", jwt::PEMSign<jwt::algo::ES256>::verify},
    {"ES384", "P-384", jwt::PEMSign<jwt::algo::ES384>::verify},
    {"ES512", "P-521", jwt::PEMSign<jwt::algo::ES512>::verify},
});

template <class Object>
auto owned(Object* object, void (*free)(Object*)) {
  return std::unique_ptr<Object, void (*)(Object*)>(object, free);
}

// Returns a string member of the key, or an empty string if it is missing or not a string.
std::string member(const nlohmann::json& key, const char* name) {
  const auto found = key.find(name);
  return found != key.end() && found->is_string() ? found->get<std::string>() : "";
}

std::string decoded_member(const nlohmann::json& key, const char* name) {
  return from_base64url(member(key, name)).value_or("");
}

auto number_member(const nlohmann::json& key, const char* name) {
  const std::string bytes = decoded_member(key, name);
  return owned(BN_bin2bn(kafka::bytes_of(bytes).data(), static_cast<int>(bytes.size()), nullptr),
               BN_free);
}

// Returns a public key in PEM, or an empty string if the parameters are not a valid key.
std::string pem_of(const char* type, OSSL_PARAM_BLD* builder) {
  const auto parameters = owned(OSSL_PARAM_BLD_to_param(builder), OSSL_PARAM_free);
  const auto context = owned(EVP_PKEY_CTX_new_from_name(nullptr, type, nullptr), EVP_PKEY_CTX_free);
  EVP_PKEY* made = nullptr;
  if (!parameters || !context || EVP_PKEY_fromdata_init(context.get()) != 1 ||
      EVP_PKEY_fromdata(context.get(), &made, EVP_PKEY_PUBLIC_KEY, parameters.get()) != 1) {
    return "";
  }
  const auto key = owned(made, EVP_PKEY_free);
  const auto out = owned(BIO_new(BIO_s_mem()), BIO_vfree);
  if (!out || PEM_write_bio_PUBKEY(out.get(), key.get()) != 1) {
    return "";
  }
  std::string pem(BIO_ctrl_pending(out.get()), '\0');
  return BIO_read(out.get(), pem.data(), static_cast<int>(pem.size())) > 0 ? pem : "";
}

std::string rsa_pem(const nlohmann::json& key) {
  const auto modulus = number_member(key, "n");
  const auto exponent = number_member(key, "e");
  const auto builder = owned(OSSL_PARAM_BLD_new(), OSSL_PARAM_BLD_free);
  const bool is_fit =
      modulus && exponent && builder && BN_num_bits(modulus.get()) >= rsa_bits_min &&
      BN_num_bits(exponent.get()) > 1 &&
      OSSL_PARAM_BLD_push_BN(builder.get(), OSSL_PKEY_PARAM_RSA_N, modulus.get()) == 1 &&
      OSSL_PARAM_BLD_push_BN(builder.get(), OSSL_PKEY_PARAM_RSA_E, exponent.get()) == 1;
  return is_fit ? pem_of("RSA", builder.get()) : "";
}

std::string curve_pem(const nlohmann::json& key, const std::string& curve) {
  constexpr char uncompressed = 4;
  const std::string point = uncompressed + decoded_member(key, "x") + decoded_member(key, "y");
  const auto builder = owned(OSSL_PARAM_BLD_new(), OSSL_PARAM_BLD_free);
  const bool is_fit = builder &&
                      OSSL_PARAM_BLD_push_utf8_string(builder.get(), OSSL_PKEY_PARAM_GROUP_NAME,
                                                      curve.c_str(), curve.size()) == 1 &&
                      OSSL_PARAM_BLD_push_octet_string(builder.get(), OSSL_PKEY_PARAM_PUB_KEY,
                                                       point.data(), point.size()) == 1;
  return is_fit ? pem_of("EC", builder.get()) : "";
}

// Returns the key's thumbprint `name`. If it is missing, hashes the first certificate of "x5c".
std::string thumbprint(const nlohmann::json& key, const char* name, const EVP_MD* algorithm) {
  const auto chain = key.find("x5c");
  if (key.contains(name) || chain == key.end() || chain->empty() || !chain->front().is_string()) {
    return member(key, name);
  }
  const std::string der = from_base64(chain->front().get<std::string>()).value_or("");
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
  unsigned size = 0;
  EVP_Digest(der.data(), der.size(), digest.data(), &size, algorithm, nullptr);
  return to_base64url(std::string(digest.begin(), digest.begin() + size));
}

std::optional<JsonWebKey> usable_key(const nlohmann::json& entry) {
  const std::string type = member(entry, "kty");
  const std::string use = member(entry, "use");
  const std::string curve = type == "EC" ? member(entry, "crv") : "";
  const auto operations = entry.find("key_ops");
  if ((type != "RSA" && curve.empty()) || (entry.contains("use") && use != "sig") ||
      (operations != entry.end() &&
       std::count(operations->begin(), operations->end(), "verify") == 0)) {
    return std::nullopt;
  }
  JsonWebKey key{.id = member(entry, "kid"),
                 .sha1_thumbprint = thumbprint(entry, "x5t", EVP_sha1()),
                 .sha256_thumbprint = thumbprint(entry, "x5t#S256", EVP_sha256())};
  const std::string only = member(entry, "alg");
  for (const Algorithm& algorithm : algorithms) {
    if (algorithm.curve == curve && (only.empty() || only == algorithm.name)) {
      key.algorithms.emplace_back(algorithm.name);
    }
  }
  if (!key.algorithms.empty()) {
    key.pem = curve.empty() ? rsa_pem(entry) : curve_pem(entry, curve);
    ERR_clear_error();  // Otherwise TLS code on this thread would see these errors as its own.
  }
  return key.pem.empty() ? std::nullopt : std::optional(std::move(key));
}

}  // namespace web_keys
}  // namespace

Result<std::vector<JsonWebKey>> parse_json_web_keys(std::string_view text) {
  const auto set = nlohmann::json::parse(text, nullptr, false);
  const auto entries = set.find("keys");
  if (entries == set.end() || !entries->is_array()) {
    return fail(ErrorCode::InvalidConfig, R"(expected a JSON Web Key Set: {"keys": [...]})");
  }
  std::vector<JsonWebKey> keys;
  for (const nlohmann::json& entry : *entries) {
    if (auto key = web_keys::usable_key(entry)) {
      keys.push_back(std::move(*key));
    }
  }
  return keys;
}

bool has_signed(const JsonWebKey& key, std::string_view algorithm, std::string_view text,
                std::string_view signature) {
  // cpp-jwt does not validate base64, so the signature is decoded and encoded again here.
  const auto bytes = from_base64url(signature);
  if (!bytes || std::ranges::count(key.algorithms, algorithm) == 0) {
    return false;
  }
  const auto* known =
      std::ranges::find(web_keys::algorithms, algorithm, &web_keys::Algorithm::name);
  const auto [is_valid, error] =
      known->verify(key.pem, {text.data(), text.size()}, to_base64url(*bytes));
  ERR_clear_error();
  return is_valid && !error;
}

std::string to_base64url(std::string_view bytes) {
  std::string text = to_base64(kafka::bytes_of(bytes));
  std::erase(text, '=');
  std::ranges::replace(text, '+', '-');
  std::ranges::replace(text, '/', '_');
  return text;
}

std::optional<std::string> from_base64url(std::string_view text) {
  std::string padded(text);
  std::ranges::replace(padded, '-', '+');
  std::ranges::replace(padded, '_', '/');
  padded.append((4 - padded.size() % 4) % 4, '=');
  return from_base64(padded);
}

}  // namespace kafka
