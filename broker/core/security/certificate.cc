#include "broker/core/security/certificate.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <openssl/err.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <array>
#include <utility>

#include "protocol/record_batch.h"

namespace kafka {
namespace {

std::string escaped_in_name(std::string_view value) {
  std::string text;
  for (size_t at = 0; at < value.size(); ++at) {
    const bool is_outer_blank =
        at < value.find_first_not_of(" \r") || at > value.find_last_not_of(" \r");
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

// The names are written in reverse order, but the attributes within one name keep their order.
std::string subject_of(const x509_st& certificate) {
  const X509_NAME* name = X509_get_subject_name(&certificate);
  int set_before = -1;
  std::vector<std::string> names;
  for (int at = 0; at < X509_NAME_entry_count(name); ++at) {
    const X509_NAME_ENTRY* entry = X509_NAME_get_entry(name, at);
    if (std::exchange(set_before, X509_NAME_ENTRY_set(entry)) == X509_NAME_ENTRY_set(entry)) {
      names.back() += '+' + attribute_in_name(entry);
    } else {
      names.push_back(attribute_in_name(entry));
    }
  }
  return fmt::format("{}", fmt::join(names.rbegin(), names.rend(), ","));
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

std::optional<std::string> weakness_of(x509_st& certificate) {
  constexpr int strong_bits = 112;  // This is the security strength of a 2048-bit RSA key.
  int hash = NID_undef;
  int hash_bits = strong_bits;
  X509_get_signature_info(&certificate, &hash, nullptr, &hash_bits, nullptr);
  const EVP_PKEY* key = X509_get0_pubkey(&certificate);
  std::optional<std::string> weakness;
  if (X509_cmp_current_time(X509_get0_notAfter(&certificate)) < 0) {
    weakness = "has expired";
  } else if (key != nullptr && EVP_PKEY_get_security_bits(key) < strong_bits) {
    weakness = fmt::format("has a key of only {} bits", EVP_PKEY_get_bits(key));
  } else if (hash_bits < strong_bits && X509_self_signed(&certificate, 1) != 1) {
    weakness = fmt::format("is signed with {}", OBJ_nid2sn(hash));
  }
  ERR_clear_error();
  return weakness;
}

std::string openssl_reason() {
  const char* reason = ERR_reason_error_string(ERR_peek_error());
  ERR_clear_error();
  return reason == nullptr ? "unknown reason" : reason;
}

}  // namespace kafka
