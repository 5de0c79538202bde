#include "tests/bench/socket.h"

#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <openssl/ssl.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <fstream>

namespace kafka::bench {
namespace {

constexpr size_t frame_bytes_max = 256 * 1024 * 1024;
constexpr int64_t retry_pause_ns = 200'000;
constexpr int tls_buffer_bytes = 128 * 1024;  // one system call sends many records

void pause() {
  const timespec time{0, retry_pause_ns};
  nanosleep(&time, nullptr);
}

int64_t as_ns(const timespec& time) {
  return time.tv_sec * 1'000'000'000LL + time.tv_nsec;
}

}  // namespace

void die(const std::string& sentence) {
  std::fprintf(stderr, "bench: %s\n", sentence.c_str());
  std::exit(1);
}

int64_t monotonic_ns() {
  timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return as_ns(now);
}

ssl_ctx_st& new_tls_context(const std::string& key_file) {
  std::signal(SIGPIPE, SIG_IGN);  // OpenSSL writes without MSG_NOSIGNAL
  SSL_CTX* context = SSL_CTX_new(TLS_method());
  SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION);
  SSL_CTX_set_ciphersuites(context, "TLS_AES_256_GCM_SHA384");
  SSL_CTX_set1_groups_list(context, "X25519");
  SSL_CTX_set_num_tickets(context, 0);
  SSL_CTX_set_read_ahead(context, 1);
  if (!key_file.empty() &&
      (SSL_CTX_use_certificate_chain_file(context, key_file.c_str()) != 1 ||
       SSL_CTX_use_PrivateKey_file(context, key_file.c_str(), SSL_FILETYPE_PEM) != 1)) {
    die(key_file + " does not hold a key and its certificate");
  }
  return *context;
}

Socket::~Socket() {
  if (fd_ >= 0) {
    close(fd_);
  }
}

Socket Socket::connect_once(uint16_t port) {
  Socket connected(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(port);
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  if (connect(connected.fd(), reinterpret_cast<sockaddr*>(&address), sizeof address) != 0) {
    return Socket();
  }
  const int on = 1;
  setsockopt(connected.fd(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  return connected;
}

Socket Socket::connect_within(uint16_t port, int64_t timeout_ms) {
  const int64_t deadline = monotonic_ns() + timeout_ms * 1'000'000;
  while (monotonic_ns() < deadline) {
    if (Socket socket = connect_once(port); socket.open()) {
      return socket;
    }
    pause();
  }
  die("nobody listens on port " + std::to_string(port));
}

bool Socket::start_tls(ssl_ctx_st& context) {
  tls_.reset(SSL_new(&context), SSL_free);
  BIO* gathered = BIO_new(BIO_f_buffer());
  BIO_set_write_buffer_size(gathered, tls_buffer_bytes);
  SSL_set_bio(tls_.get(), BIO_new_socket(fd_, BIO_NOCLOSE),
              BIO_push(gathered, BIO_new_socket(fd_, BIO_NOCLOSE)));
  const bool is_server = SSL_CTX_get0_certificate(&context) != nullptr;
  return (is_server ? SSL_accept(tls_.get()) : SSL_connect(tls_.get())) == 1;
}

bool Socket::encrypt(BytesView bytes) {
  return SSL_write(tls_.get(), bytes.data(), static_cast<int>(bytes.size())) > 0;
}

size_t Socket::receive_some(std::span<uint8_t> to) {
  const ssize_t got = has_tls() ? SSL_read(tls_.get(), to.data(), static_cast<int>(to.size()))
                                : recv(fd_, to.data(), to.size(), 0);
  return got > 0 ? static_cast<size_t>(got) : 0;
}

bool Socket::try_send(BytesView bytes) {
  if (has_tls()) {
    return encrypt(bytes) && BIO_flush(SSL_get_wbio(tls_.get())) == 1;
  }
  while (!bytes.empty()) {
    const ssize_t sent = send(fd_, bytes.data(), bytes.size(), MSG_NOSIGNAL);
    if (sent <= 0) {
      return false;
    }
    bytes = bytes.subspan(static_cast<size_t>(sent));
  }
  return true;
}

void Socket::send_all(BytesView bytes) {
  if (!try_send(bytes)) {
    die("the server closed the connection while a request was sent");
  }
}

bool Socket::receive_exactly(uint8_t* to, size_t size) {
  while (size > 0) {
    const ssize_t got = has_tls() ? static_cast<ssize_t>(receive_some({to, size}))
                                  : recv(fd_, to, size, MSG_WAITALL);
    if (got <= 0) {
      return false;
    }
    to += got;
    size -= static_cast<size_t>(got);
  }
  return true;
}

BytesView Socket::receive_frame(Bytes& buffer) {
  uint8_t prefix[4];
  if (!receive_exactly(prefix, sizeof prefix)) {
    return {};
  }
  const auto size = static_cast<size_t>(Reader(prefix).int32());
  if (size > frame_bytes_max) {
    die("an answer claims to have " + std::to_string(size) + " bytes");
  }
  if (buffer.size() < size) {
    buffer.resize(size);
  }
  return receive_exactly(buffer.data(), size) ? BytesView(buffer).first(size) : BytesView{};
}

int64_t cpu_ns(int pid) {
  clockid_t clock;
  timespec used;
  if (clock_getcpuclockid(pid, &clock) != 0 || clock_gettime(clock, &used) != 0) {
    die("there is no process " + std::to_string(pid));
  }
  return as_ns(used);
}

int64_t resident_kb(int pid) {
  std::ifstream status("/proc/" + std::to_string(pid) + "/status");
  for (std::string line; std::getline(status, line);) {
    if (line.starts_with("VmRSS:")) {
      return std::stoll(line.substr(6));
    }
  }
  die("there is no process " + std::to_string(pid));
}

}  // namespace kafka::bench
