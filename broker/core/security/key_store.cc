#include "broker/core/security/key_store.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/pkcs12.h>
#include <openssl/provider.h>
#include <openssl/x509v3.h>

#include <array>
#include <utility>

#include "broker/base/text.h"
#include "broker/base/user_text.h"
#include "broker/core/security/jks.h"
#include "protocol/record_batch.h"

namespace kafka {
namespace {

std::unique_ptr<BIO, decltype(&BIO_free)> bio_of(std::string_view bytes) {
  return {BIO_new_mem_buf(bytes.empty() ? "" : bytes.data(), static_cast<int>(bytes.size())),
          BIO_free};
}

// Java reads PEM without line ends, and OpenSSL does not.
std::string with_pem_lines(std::string_view text) {
  constexpr std::string_view dashes = "-----";
  std::string lines;
  bool in_label = false;
  for (size_t at = text.find(dashes); at != std::string_view::npos; at = text.find(dashes)) {
    const std::string_view part = trim(text.substr(0, at));
    lines += in_label ? fmt::format("{0}{1}{0}\n", dashes, part)
                      : fmt::format("{}{}", part, part.empty() ? "" : "\n");
    in_label = !in_label;
    text.remove_prefix(at + dashes.size());
  }
  return lines;
}

Result<KeyStore> read_pkcs12(std::string_view bytes, const std::string& password) {
  const std::unique_ptr<PKCS12, decltype(&PKCS12_free)> file(
      d2i_PKCS12_bio(bio_of(bytes).get(), nullptr), PKCS12_free);
  if (file == nullptr) {
    ERR_clear_error();
    return fail(ErrorCode::InvalidConfig, "it is not in the format PEM, PKCS12 or JKS");
  }
  EVP_PKEY* key = nullptr;
  X509* own = nullptr;
  STACK_OF(X509)* others = nullptr;
  const auto parse = [&] {
    ERR_clear_error();
    return PKCS12_parse(file.get(), password.c_str(), &key, &own, &others) == 1;
  };
  const auto has_wrong_password = [] {
    return ERR_GET_REASON(ERR_peek_last_error()) == PKCS12_R_MAC_VERIFY_FAILURE;
  };
  // Java 8 and OpenSSL 1 encrypt certificates with RC2, which only the legacy provider has.
  if (!parse() && (has_wrong_password() ||
                   OSSL_PROVIDER_try_load(nullptr, "legacy", 1) == nullptr || !parse())) {
    const bool is_password = has_wrong_password();
    const std::string reason = openssl_reason();
    return fail(ErrorCode::InvalidConfig, is_password ? "the password is wrong" : reason);
  }
  KeyStore store{.certificates = {}, .key = {key, EVP_PKEY_free}};
  if (own != nullptr) {
    store.certificates.emplace_back(own, X509_free);
  }
  while (X509* next = sk_X509_shift(others)) {
    store.certificates.emplace_back(next, X509_free);
  }
  sk_X509_free(others);
  return store;
}

Result<KeyStore> key_store_of(const JksContent& content) {
  KeyStore store;
  if (!content.key.empty()) {
    store.key = {d2i_PrivateKey_bio(bio_of(content.key).get(), nullptr), EVP_PKEY_free};
  }
  for (const std::string& der : content.certificates) {
    store.certificates.emplace_back(d2i_X509_bio(bio_of(der).get(), nullptr), X509_free);
    if (store.certificates.back() == nullptr) {
      return fail(ErrorCode::InvalidConfig, "a certificate in it is damaged: " + openssl_reason());
    }
  }
  return store;
}

std::string escaped_in_name(std::string_view value) {
  std::string text;
  for (size_t at = 0; at < value.size(); ++at) {
    const bool is_outer_blank = value[at] == ' ' && (at == 0 || at + 1 == value.size());
    if (is_outer_blank || std::string_view(",=+<>#;\"\\").contains(value[at])) {
      text += '\\';
    }
    text += value[at] == '\0' ? std::string("\\00") : std::string(1, value[at]);
  }
  return text;
}

// An attribute without a keyword in the RFC is written by its number, with its value's DER in hex.
std::string attribute_in_name(const X509_NAME_ENTRY* entry) {
  constexpr std::array<std::pair<int, std::string_view>, 9> keywords = {
      {{NID_commonName, "CN"},
       {NID_localityName, "L"},
       {NID_stateOrProvinceName, "ST"},
       {NID_organizationName, "O"},
       {NID_organizationalUnitName, "OU"},
       {NID_countryName, "C"},
       {NID_streetAddress, "STREET"},
       {NID_domainComponent, "DC"},
       {NID_userId, "UID"}}};
  const ASN1_OBJECT* type = X509_NAME_ENTRY_get_object(entry);
  const ASN1_STRING* value = X509_NAME_ENTRY_get_data(entry);
  std::array<char, 128> number{};
  OBJ_obj2txt(number.data(), number.size(), type, 1);
  std::string_view keyword;
  for (const auto& [nid, word] : keywords) {
    keyword = nid == OBJ_obj2nid(type) ? word : keyword;
  }
  uint8_t* made = nullptr;
  const int size =
      keyword.empty() ? i2d_ASN1_PRINTABLE(value, &made) : ASN1_STRING_to_UTF8(&made, value);
  const Bytes bytes(made, made + std::max(size, 0));
  OPENSSL_free(made);
  return keyword.empty() ? fmt::format("{}=#{:02x}", number.data(), fmt::join(bytes, ""))
                         : fmt::format("{}={}", keyword, escaped_in_name(text_of(bytes)));
}

}  // namespace

Result<KeyStore> read_key_store(std::string_view bytes, const std::string& store_password,
                                const std::string& key_password) {
  if (is_jks(bytes)) {
    const JksContent content = TRY(read_jks(bytes, store_password, key_password));
    return key_store_of(content);
  }
  // PEM is text, which an editor may have saved in any encoding.
  if (const auto text = decode_user_text(bytes); text && text->text.contains("-----BEGIN")) {
    return read_pem(text->text, key_password);
  }
  return read_pkcs12(bytes, store_password);
}

KeyStore read_pem(std::string_view text, std::string key_password) {
  const std::string lines = with_pem_lines(text);
  char* const password = key_password.data();
  KeyStore store;
  const auto certificates = bio_of(lines);
  while (X509* next = PEM_read_bio_X509(certificates.get(), nullptr, nullptr, password)) {
    store.certificates.emplace_back(next, X509_free);
  }
  store.key = {PEM_read_bio_PrivateKey(bio_of(lines).get(), nullptr, nullptr, password),
               EVP_PKEY_free};
  ERR_clear_error();  // the end of the text
  return store;
}

std::string subject_of(const x509_st& certificate) {
  const X509_NAME* name = X509_get_subject_name(&certificate);
  std::string text;
  int set_before = -1;
  for (int at = X509_NAME_entry_count(name) - 1; at >= 0; --at) {
    const X509_NAME_ENTRY* entry = X509_NAME_get_entry(name, at);
    const int set = X509_NAME_ENTRY_set(entry);
    if (!text.empty()) {
      text += set == set_before ? '+' : ',';
    }
    text += attribute_in_name(entry);
    set_before = set;
  }
  return text;
}

std::vector<std::string> alternative_names_of(const x509_st& certificate) {
  auto* names = static_cast<GENERAL_NAMES*>(
      X509_get_ext_d2i(&certificate, NID_subject_alt_name, nullptr, nullptr));
  std::vector<std::string> texts;
  for (int at = 0; at < sk_GENERAL_NAME_num(names); ++at) {
    const std::unique_ptr<BIO, decltype(&BIO_free)> printed(BIO_new(BIO_s_mem()), BIO_free);
    GENERAL_NAME_print(printed.get(), sk_GENERAL_NAME_value(names, at));
    std::string& text = texts.emplace_back(BIO_ctrl_pending(printed.get()), '\0');
    BIO_read(printed.get(), text.data(), static_cast<int>(text.size()));
  }
  GENERAL_NAMES_free(names);
  return texts;
}

std::string openssl_reason() {
  const char* reason = ERR_reason_error_string(ERR_peek_error());
  ERR_clear_error();
  return reason == nullptr ? "unknown reason" : reason;
}

}  // namespace kafka
