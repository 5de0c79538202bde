#include "tests/sim/dynamic_settings/tls.h"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/pkcs12.h>
#include <unistd.h>

#include <array>
#include <filesystem>

#include "protocol/api/18_api_versions.h"
#include "tests/sim/dynamic_settings/trial.h"

namespace kafka::sim::dynamic {
namespace {

std::string drained(BIO* memory) {
  std::string text(BIO_ctrl_pending(memory), '\0');
  BIO_read(memory, text.data(), static_cast<int>(text.size()));
  return text;
}

std::string written_by(const std::function<int(BIO*)>& write) {
  const std::shared_ptr<BIO> memory(BIO_new(BIO_s_mem()), BIO_free);
  require(write(memory.get()) == 1, "OpenSSL writes a key or a certificate");
  return drained(memory.get());
}

std::string pem_of(X509* certificate) {
  return written_by([&](BIO* out) { return PEM_write_bio_X509(out, certificate); });
}

}  // namespace

TlsIdentity::TlsIdentity()
    : key(EVP_EC_gen("P-256"), EVP_PKEY_free), certificate(X509_new(), X509_free) {
  X509* made = certificate.get();
  X509_gmtime_adj(X509_getm_notBefore(made), -3600);
  X509_gmtime_adj(X509_getm_notAfter(made), 3600);
  X509_NAME_add_entry_by_txt(X509_get_subject_name(made), "CN", MBSTRING_ASC,
                             bytes_of("test").data(), 4, -1, 0);
  X509_set_issuer_name(made, X509_get_subject_name(made));
  X509_set_pubkey(made, key.get());
  require(X509_sign(made, key.get(), EVP_sha256()) > 0, "OpenSSL signs a certificate");
}

TlsIdentity::~TlsIdentity() {
  if (!store_.empty()) {
    ::unlink(store_.c_str());
  }
}

std::string TlsIdentity::certificate_pem() const {
  return pem_of(certificate.get());
}

std::string TlsIdentity::key_pem(const std::string& password) const {
  return written_by([&](BIO* out) {
    return PEM_write_bio_PKCS8PrivateKey(
        out, key.get(), password.empty() ? nullptr : EVP_aes_128_cbc(), password.data(),
        static_cast<int>(password.size()), nullptr, nullptr);
  });
}

std::string TlsIdentity::write_store(const std::string& password) {
  const std::shared_ptr<PKCS12> store(
      PKCS12_create(password.c_str(), "test", key.get(), certificate.get(), nullptr, 0, 0, 1, 1, 0),
      PKCS12_free);
  const std::string bytes = written_by([&](BIO* out) { return i2d_PKCS12_bio(out, store.get()); });
  store_ = std::filesystem::temp_directory_path() / "kafka_store_XXXXXX";
  const int fd = ::mkstemp(store_.data());
  const bool is_whole = ::write(fd, bytes.data(), bytes.size()) == std::ssize(bytes);
  ::close(fd);
  require(is_whole, "the store is written");
  return store_;
}

TlsClient::TlsClient(Script& script, uint16_t port, const TlsIdentity* identity)
    : script_(script), socket_(script, port) {
  const std::shared_ptr<SSL_CTX> context(SSL_CTX_new(TLS_client_method()), SSL_CTX_free);
  session_.reset(SSL_new(context.get()), SSL_free);
  if (identity != nullptr) {
    SSL_use_certificate(session_.get(), identity->certificate.get());
    SSL_use_PrivateKey(session_.get(), identity->key.get());
  }
  SSL_set_bio(session_.get(), BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
  SSL_set_connect_state(session_.get());
}

void TlsClient::exchange() {
  socket_.send_bytes(bytes_of(drained(SSL_get_wbio(session_.get()))));
  script_.run_for(30);
  const Bytes input = socket_.take_bytes();
  BIO_write(SSL_get_rbio(session_.get()), input.data(), static_cast<int>(input.size()));
}

std::optional<TlsSession> TlsClient::ask() {
  constexpr int flights_max = 4;
  SSL* session = session_.get();
  for (int flight = 0; flight < flights_max && SSL_do_handshake(session) != 1; ++flight) {
    exchange();
  }
  const Bytes request = frame_of(ApiVersionsRequest{}, 0);
  SSL_write(session, request.data(), static_cast<int>(request.size()));
  exchange();
  std::array<uint8_t, 4096> response;
  const bool is_answered = SSL_read(session, response.data(), response.size()) > 0;
  ERR_clear_error();  // the nodes share this thread
  if (!is_answered) {
    return std::nullopt;
  }
  return TlsSession{SSL_get_version(session), SSL_get_cipher_name(session),
                    pem_of(SSL_get0_peer_certificate(session))};
}

}  // namespace kafka::sim::dynamic
