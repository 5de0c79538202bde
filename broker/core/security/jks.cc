#include "broker/core/security/jks.h"

#include <openssl/evp.h>
#include <openssl/x509.h>

#include <memory>

#include "broker/base/user_text.h"
#include "broker/core/security/sha2.h"
#include "protocol/record_batch.h"
#include "protocol/wire.h"

namespace kafka {
namespace {

constexpr size_t sha1_bytes = 20;
constexpr int32_t jks_key_entry = 1;

std::string jks_hash(std::string_view password, std::string_view data) {
  const std::string input =
      encode_user_text(password, {.encoding = TextEncoding::Utf16Be}) + std::string(data);
  Bytes hash(sha1_bytes);
  EVP_Digest(input.data(), input.size(), hash.data(), nullptr, EVP_sha1(), nullptr);
  return std::string(text_of(hash));
}

std::unexpected<Error> damaged_jks() {
  return fail(ErrorCode::InvalidConfig, "it is a damaged JKS file");
}

Result<std::string> jks_key(std::string_view blob, std::string_view password) {
  const uint8_t* der = kafka::bytes_of(blob).data();
  const std::unique_ptr<X509_SIG, decltype(&X509_SIG_free)> info(
      d2i_X509_SIG(nullptr, &der, static_cast<long>(blob.size())), X509_SIG_free);
  if (info == nullptr) {
    return damaged_jks();
  }
  const ASN1_OCTET_STRING* octets = nullptr;
  X509_SIG_get0(info.get(), nullptr, &octets);
  const std::string_view sealed =
      text_of({ASN1_STRING_get0_data(octets), static_cast<size_t>(ASN1_STRING_length(octets))});
  if (sealed.size() <= 2 * sha1_bytes) {
    return damaged_jks();
  }
  std::string stream(sealed.substr(0, sha1_bytes));
  std::string key(sealed.substr(sha1_bytes, sealed.size() - 2 * sha1_bytes));
  for (size_t at = 0; at < key.size(); ++at) {
    if (at % sha1_bytes == 0) {
      stream = jks_hash(password, stream);
    }
    key[at] = static_cast<char>(key[at] ^ stream[at % sha1_bytes]);
  }
  const std::string_view check = sealed.substr(sealed.size() - sha1_bytes);
  if (!same_secret(kafka::bytes_of(jks_hash(password, key)), kafka::bytes_of(check))) {
    return fail(ErrorCode::InvalidConfig, "ssl.key.password does not open its key");
  }
  return key;
}

void skip_jks_string(Reader& reader) {
  (void)reader.take(reader.number<uint16_t>());
}

std::string jks_blob(Reader& reader) {
  return std::string(text_of(reader.take(reader.number<uint32_t>())));
}

}  // namespace

bool is_jks(std::string_view bytes) {
  return bytes.starts_with("\xFE\xED\xFE\xED");
}

Result<JksContent> read_jks(std::string_view bytes, std::string_view store_password,
                            std::string_view key_password) {
  if (bytes.size() < sha1_bytes) {
    return damaged_jks();
  }
  const std::string_view entries = bytes.substr(0, bytes.size() - sha1_bytes);
  const std::string hash = jks_hash(store_password, "Mighty Aphrodite" + std::string(entries));
  if (!store_password.empty() &&
      !same_secret(kafka::bytes_of(hash), kafka::bytes_of(bytes.substr(entries.size())))) {
    return fail(ErrorCode::InvalidConfig, "the password is wrong, or the file is damaged");
  }
  Reader reader(kafka::bytes_of(entries));
  (void)reader.number<int64_t>();  // magic and version
  JksContent content;
  for (auto left = reader.number<uint32_t>(); left > 0 && reader.ok(); --left) {
    const bool has_key = reader.number<int32_t>() == jks_key_entry;
    skip_jks_string(reader);
    (void)reader.number<int64_t>();
    const std::string sealed = has_key ? jks_blob(reader) : "";
    std::vector<std::string> chain;
    for (uint32_t more = has_key ? reader.number<uint32_t>() : 1; more > 0 && reader.ok(); --more) {
      skip_jks_string(reader);
      chain.push_back(jks_blob(reader));
    }
    const bool is_own = has_key && content.key.empty() && !key_password.empty() && reader.ok();
    if (is_own) {
      content.key = TRY(jks_key(sealed, key_password));
    }
    std::vector<std::string>& all = content.certificates;
    all.insert(is_own ? all.begin() : all.end(), chain.begin(), chain.end());
  }
  if (!reader.ok()) {
    return damaged_jks();
  }
  return content;
}

}  // namespace kafka
