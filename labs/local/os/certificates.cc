#include "labs/local/os/certificates.h"

#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/rand.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <memory>
#include <string_view>

#include "labs/local/os/text_file.h"

namespace kraftlab {
namespace {

template <typename T, auto Free>
using OpenSslOwner = std::unique_ptr<T, std::integral_constant<decltype(Free), Free>>;
using OwnedBio = OpenSslOwner<BIO, BIO_free>;
using OwnedKey = OpenSslOwner<EVP_PKEY, EVP_PKEY_free>;
using OwnedX509 = OpenSslOwner<X509, X509_free>;

auto openssl_failure(std::string_view step) {
  const char* reason = ERR_reason_error_string(ERR_get_error());
  ERR_clear_error();
  return kafka::fail(kafka::ErrorCode::InvalidConfig,
                     fmt::format("cannot {}: {}", step, reason ? reason : "OpenSSL refused"));
}

OwnedBio bio_reading(const std::string& text) {
  return OwnedBio(BIO_new_mem_buf(text.data(), static_cast<int>(text.size())));
}

std::string bio_text(BIO* bio) {
  char* bytes = nullptr;
  const long size = BIO_get_mem_data(bio, &bytes);
  return {bytes, static_cast<size_t>(size)};
}

// Returns a certificate without issuer, extensions and signature, or null on failure.
OwnedX509 unsigned_certificate(const CertificateRequest& request, EVP_PKEY* key) {
  OwnedX509 made(X509_new());
  uint64_t serial = 0;
  const auto* name = reinterpret_cast<const unsigned char*>(request.common_name.c_str());
  const auto last_day = static_cast<int>(request.lifetime.count());
  // Validity begins a day early, because another machine's clock may be behind.
  const int first_day = std::min(last_day, 0) - 1;
  const bool filled =
      made && key && X509_set_version(made.get(), X509_VERSION_3) == 1 &&
      RAND_bytes(reinterpret_cast<unsigned char*>(&serial), sizeof serial) == 1 &&
      ASN1_INTEGER_set_uint64(X509_get_serialNumber(made.get()), serial | 1U) == 1 &&
      X509_time_adj_ex(X509_getm_notBefore(made.get()), first_day, 0, nullptr) &&
      X509_time_adj_ex(X509_getm_notAfter(made.get()), last_day, 0, nullptr) &&
      X509_NAME_add_entry_by_txt(X509_get_subject_name(made.get()), "CN", MBSTRING_UTF8, name, -1,
                                 -1, 0) == 1 &&
      X509_set_pubkey(made.get(), key) == 1;
  return filled ? std::move(made) : nullptr;
}

bool add_x509_extension(X509* certificate, X509* issuer, int nid, const char* value) {
  X509V3_CTX context;
  X509V3_set_ctx(&context, issuer, certificate, nullptr, nullptr, 0);
  const OpenSslOwner<X509_EXTENSION, X509_EXTENSION_free> extension(
      X509V3_EXT_conf_nid(nullptr, &context, nid, value));
  return extension && X509_add_ext(certificate, extension.get(), -1) == 1;
}

// Adds the names one by one: in OpenSSL's text form of the list, a comma in a host would begin
// another name.
bool add_alternative_names(X509* certificate, const std::vector<std::string>& hosts) {
  const OpenSslOwner<GENERAL_NAMES, GENERAL_NAMES_free> names(GENERAL_NAMES_new());
  for (const std::string& host : hosts) {
    const OpenSslOwner<ASN1_OCTET_STRING, ASN1_OCTET_STRING_free> address(
        a2i_IPADDRESS(host.c_str()));
    GENERAL_NAME* name =
        a2i_GENERAL_NAME(nullptr, nullptr, nullptr, address ? GEN_IPADD : GEN_DNS, host.c_str(), 0);
    if (!name || sk_GENERAL_NAME_push(names.get(), name) <= 0) {
      GENERAL_NAME_free(name);
      return false;
    }
  }
  return hosts.empty() ||
         X509_add1_ext_i2d(certificate, NID_subject_alt_name, names.get(), 0, 0) == 1;
}

// Without an issuer the certificate is a CA's, and signs itself.
Result<KeyAndCertificate> signed_certificate(const CertificateRequest& request, X509* issuer,
                                             EVP_PKEY* issuer_key) {
  const OwnedKey key(EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256"));
  const OwnedX509 made = unsigned_certificate(request, key.get());
  const bool is_authority = issuer == nullptr;
  if (is_authority) {
    issuer = made.get();
    issuer_key = key.get();
  }
  const auto add = [&](int nid, const char* value) {
    return add_x509_extension(made.get(), issuer, nid, value);
  };
  const OwnedBio key_text(BIO_new(BIO_s_mem()));
  const OwnedBio certificate_text(BIO_new(BIO_s_mem()));
  const bool written =
      made && X509_set_issuer_name(made.get(), X509_get_subject_name(issuer)) == 1 &&
      add(NID_basic_constraints, is_authority ? "critical,CA:TRUE" : "critical,CA:FALSE") &&
      add(NID_key_usage, is_authority ? "critical,keyCertSign" : "critical,digitalSignature") &&
      (is_authority || add(NID_ext_key_usage, "serverAuth,clientAuth")) &&
      add(NID_subject_key_identifier, "hash") &&
      add(NID_authority_key_identifier, "keyid:always") &&
      add_alternative_names(made.get(), request.hosts) &&
      X509_sign(made.get(), issuer_key, EVP_sha256()) > 0 &&
      PEM_write_bio_X509(certificate_text.get(), made.get()) == 1 &&
      PEM_write_bio_PrivateKey(key_text.get(), key.get(), nullptr, nullptr, 0, nullptr, nullptr) ==
          1;
  if (!written) {
    return openssl_failure(fmt::format("make a certificate for '{}'", request.common_name));
  }
  return KeyAndCertificate{bio_text(key_text.get()), bio_text(certificate_text.get())};
}

}  // namespace

Result<KeyAndCertificate> make_certificate_authority(const std::string& common_name) {
  return signed_certificate({.common_name = common_name}, nullptr, nullptr);
}

Result<KeyAndCertificate> issue_certificate(const KeyAndCertificate& authority,
                                            const CertificateRequest& request) {
  char no_password[] = "";  // Without a password argument, OpenSSL would prompt at the terminal.
  const OwnedX509 issuer(
      PEM_read_bio_X509(bio_reading(authority.certificate).get(), nullptr, nullptr, no_password));
  const OwnedKey key(
      PEM_read_bio_PrivateKey(bio_reading(authority.key).get(), nullptr, nullptr, no_password));
  if (!issuer || !key || X509_check_private_key(issuer.get(), key.get()) != 1) {
    return openssl_failure("read the CA's key and certificate");
  }
  return signed_certificate(request, issuer.get(), key.get());
}

Result<> write_key_files(const std::filesystem::path& folder, const std::string& name,
                         const KeyAndCertificate& pair) {
  TRY(write_private_file(folder / (name + ".key"), pair.key));
  TRY(replace_file(folder / (name + ".crt"), pair.certificate));
  return write_private_file(folder / (name + ".pem"), pair.key + pair.certificate);
}

Result<std::string> random_password() {
  // There are 32 symbols, so that a random byte chooses each with equal probability.
  constexpr std::string_view symbols = "abcdefghijkmnpqrstuvwxyz23456789";
  std::string password(24, '\0');
  if (RAND_bytes(reinterpret_cast<unsigned char*>(password.data()),
                 static_cast<int>(password.size())) != 1) {
    return openssl_failure("make a password");
  }
  for (char& symbol : password) {
    symbol = symbols[static_cast<unsigned char>(symbol) % symbols.size()];
  }
  return password;
}

}  // namespace kraftlab
