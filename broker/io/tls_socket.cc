#include "broker/io/tls_socket.h"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <utility>

#include "broker/core/security/certificate.h"
#include "broker/core/security/tls_settings.h"
#include "broker/io/network.h"
#include "broker/io/tls_failure.h"

namespace kafka {
namespace {

class TlsSocket final : public ReadyHandler, public std::enable_shared_from_this<TlsSocket> {
 public:
  static constexpr size_t plain_bytes_max = 64U << 10U;  // The most bytes that one send() encrypts.
  static constexpr size_t record_bytes_max = SSL3_RT_MAX_PACKET_SIZE;
  // The memory that OpenSSL may use for a ClientHello.
  static constexpr size_t hello_buffer_bytes_max = 172U << 10U;
  // The largest certificate chain that a client may send, as in Java.
  static constexpr long certificates_bytes_max = 32L << 10U;
  static constexpr int key_updates_max = 8;  // The most TLS key updates that one receive() accepts.

  TlsSocket(EventLoop& loop, int fd, ReadyHandler& handler, TlsRole role)
      : loop_(loop),
        handler_(handler),
        role_(std::move(role)),
        watch_(loop.watch(fd, *this)),
        socket_(loop.network().stream(fd)),
        session_(SSL_new(role_.context.get()), SSL_free) {
    BIO* bio = BIO_new(bio_method());
    BIO_set_data(bio, this);
    BIO_set_init(bio, 1);
    SSL_set_bio(session_.get(), bio, bio);
    SSL_set_read_ahead(session_.get(), 1);
    SSL_set_mode(session_.get(), SSL_MODE_RELEASE_BUFFERS);
    SSL_set_options(session_.get(), SSL_OP_NO_RENEGOTIATION | SSL_OP_IGNORE_UNEXPECTED_EOF);
    SSL_set_msg_callback(session_.get(), count_key_update);
    SSL_set_msg_callback_arg(session_.get(), this);
    if (role_.host.empty()) {
      SSL_set_accept_state(session_.get());
      SSL_set_max_cert_list(session_.get(), certificates_bytes_max);
    } else {
      SSL_set_connect_state(session_.get());
      set_tls_host(*session_, role_.host, role_.checks_host);
      state_ = State::Connecting;
    }
  }

  int fd() const { return watch_->fd(); }
  const std::string& failure() const { return failure_; }
  bool peer_has_left() { return watch_ == nullptr || socket_->peer_has_left(); }

  void close() {
    if (state_ == State::Open) {
      SSL_shutdown(session_.get());
      ERR_clear_error();
      drain();
    }
    state_ = State::Ended;
    watch_.reset();
  }

  void await_readable() {
    wants_input_ = true;
    if (state_ == State::Ended || is_input_ended_ || has_input_) {
      notify_soon();
    } else if (!is_queued_) {
      watch_input();
    }
  }

  void await_writable() {
    wants_output_ = true;
    if (state_ == State::Ended) {
      notify_soon();
    } else if (state_ != State::Handshake) {
      watch_output();
    }
  }

  ssize_t receive(std::span<uint8_t> out) {
    size_t total = 0;
    has_input_ = false;
    key_updates_ = 0;
    readable_bytes_ = out.size() + record_bytes_max;
    while (state_ == State::Open && total < out.size()) {
      size_t count = 0;
      const int result = SSL_read_ex(session_.get(), &out[total], out.size() - total, &count);
      total += count;
      if (result != 1) {
        note_failure(result);
        break;
      }
      has_input_ = total == out.size() && SSL_has_pending(session_.get()) == 1;
    }
    if (key_updates_ > key_updates_max) {
      end_with("the peer changes its TLS keys without end");
    }
    drain();  // Reading may have produced a reply to a key update, or an alert.
    if (total > 0 || ((state_ == State::Ended || is_input_ended_) && failure_.empty())) {
      return static_cast<ssize_t>(total);
    }
    return refusal();
  }

  ssize_t send(std::span<const iovec> parts, bool more) {
    if (!can_send()) {
      return refusal(is_output_ended_);
    }
    size_t size = 0;
    for (const iovec& part : parts) {
      const size_t taken = std::min(part.iov_len, plain_bytes_max - size);
      std::memcpy(scratch().data() + size, part.iov_base, taken);
      size += taken;
    }
    const ssize_t taken = encrypt(size);
    if (taken >= 0 && !(more && size < plain_bytes_max)) {
      drain();
    }
    return taken;
  }

  ssize_t send_file(const FileSlice& slice, int32_t sent) {
    if (!can_send()) {
      return refusal(is_output_ended_);
    }
    const size_t wanted = std::min(static_cast<size_t>(slice.length - sent), plain_bytes_max);
    const ssize_t size = ::pread(slice.fd, scratch().data(), wanted, slice.position + sent);
    const ssize_t taken = size < 0 ? size : encrypt(static_cast<size_t>(size));
    if (taken >= 0) {
      // Without `more`, each part of the file would end with a tiny packet.
      drain(/*more=*/sent + taken < slice.length);
    }
    return taken;
  }

  // Runs one step of the handshake. Returns false if the socket was closed while the step was
  // queued.
  bool continue_handshake() {
    is_queued_ = false;
    if (state_ != State::Handshake) {
      return false;
    }
    readable_bytes_ = record_bytes_max;
    if (const int result = SSL_do_handshake(session_.get()); result == 1) {
      establish();
    } else {
      note_failure(result);
    }
    drain();
    if (state_ == State::Handshake && role_.reserve) {
      // OpenSSL makes room for a ClientHello as soon as it knows its length.
      const bool is_inside_hello = SSL_get_state(session_.get()) == TLS_ST_SR_CLNT_HELLO;
      role_.reserve(is_inside_hello ? hello_buffer_bytes_max : 2 * received_bytes_);
    }
    if (state_ == State::Handshake) {
      watch_input();
    } else {
      notify();
    }
    return true;
  }

  void on_readable() override {
    is_input_watched_ = false;
    if (state_ == State::Handshake) {
      queue_handshake();
    } else if (std::exchange(wants_input_, false)) {
      handler_.on_readable();
    }
  }

  void on_writable() override {
    is_output_watched_ = false;
    is_blocked_ = false;
    drain();
    if (!is_blocked_ && state_ != State::Handshake && std::exchange(wants_output_, false)) {
      handler_.on_writable();
    }
  }

 private:
  enum class State : uint8_t { Connecting, Handshake, Open, Ended };

  static std::array<uint8_t, plain_bytes_max>& scratch() {
    thread_local std::array<uint8_t, plain_bytes_max> bytes;
    return bytes;
  }

  // OpenSSL reads from the socket, and writes to unsent_.
  static const BIO_METHOD* bio_method() {
    static const BIO_METHOD* const method = [] {
      BIO_METHOD* made = BIO_meth_new(BIO_TYPE_SOURCE_SINK, "kraftlab");
      BIO_meth_set_read(made, [](BIO* bio, char* out, int size) {
        return static_cast<TlsSocket*>(BIO_get_data(bio))->read_socket(bio, out, size);
      });
      BIO_meth_set_write(made, [](BIO* bio, const char* bytes, int size) {
        static_cast<TlsSocket*>(BIO_get_data(bio))->unsent_.append(bytes, bytes + size);
        return size;
      });
      BIO_meth_set_ctrl(made, [](BIO* bio, int command, long, void*) -> long {
        const bool has_left = static_cast<TlsSocket*>(BIO_get_data(bio))->has_peer_closed_;
        return command == BIO_CTRL_FLUSH || (command == BIO_CTRL_EOF && has_left) ? 1 : 0;
      });
      return made;
    }();
    return method;
  }

  // Limits the peer's key updates, because each costs a hundred times as much as a record of its
  // size.
  static void count_key_update(int is_sent, int /*version*/, int type, const void* message,
                               size_t /*size*/, SSL* session, void* socket) {
    if (is_sent == 0 && type == SSL3_RT_HANDSHAKE &&
        *static_cast<const uint8_t*>(message) == SSL3_MT_KEY_UPDATE &&
        ++static_cast<TlsSocket*>(socket)->key_updates_ > key_updates_max) {
      SSL_set_shutdown(session, SSL_RECEIVED_SHUTDOWN);  // This stops OpenSSL from reading further.
    }
  }

  // Reads from the socket for OpenSSL. OpenSSL keeps reading until it has enough plaintext, even
  // from nearly empty records, so readable_bytes_ limits each call. A short read sets that limit to
  // 0, because another read would only waste a system call.
  int read_socket(BIO* bio, char* out, int size) {
    BIO_clear_retry_flags(bio);
    errno = EAGAIN;
    const ssize_t count =
        readable_bytes_ == 0
            ? -1
            : socket_->receive({reinterpret_cast<uint8_t*>(out), static_cast<size_t>(size)});
    const auto taken = static_cast<size_t>(std::max<ssize_t>(count, 0));
    readable_bytes_ = count < size ? 0 : readable_bytes_ - std::min(readable_bytes_, taken);
    received_bytes_ += taken;
    if (count < 0 && (errno == EAGAIN || errno == EINTR)) {
      BIO_set_retry_read(bio);
    } else if (count <= 0) {
      has_peer_closed_ = true;
    } else if (first_byte_ < 0) {
      first_byte_ = static_cast<uint8_t>(out[0]);
      // If the client has left while its ClientHello waited, skip the costly signature.
      if (role_.host.empty() && first_byte_ == SSL3_RT_HANDSHAKE && socket_->peer_has_left()) {
        has_peer_closed_ = true;
        return 0;
      }
    }
    return static_cast<int>(count);
  }

  bool can_send() {
    if (state_ == State::Connecting) {
      state_ = State::Handshake;
      queue_handshake();
    }
    return state_ == State::Open && !is_blocked_ && !is_output_ended_;
  }

  ssize_t encrypt(size_t size) {
    constexpr size_t overhead_bytes = 512;  // Room for the headers and tags of a few TLS records.
    unsent_.reserve(unsent_.size() + size + overhead_bytes);
    size_t written = 0;
    const int result =
        size == 0 ? 1 : SSL_write_ex(session_.get(), scratch().data(), size, &written);
    if (result != 1) {
      note_failure(result);
      return refusal();
    }
    return static_cast<ssize_t>(written);
  }

  void drain(bool more = false) {
    size_t done = 0;
    while (watch_ != nullptr && !is_blocked_ && done < unsent_.size()) {
      const iovec rest = {&unsent_[done], unsent_.size() - done};
      if (const ssize_t sent = socket_->send({&rest, 1}, more); sent >= 0) {
        done += static_cast<size_t>(sent);
      } else if (errno == EAGAIN) {
        is_blocked_ = true;
        watch_output();
      } else if (errno != EINTR) {
        done = unsent_.size();
        is_output_ended_ = true;  // the peer is gone; what it has sent can still be read
        state_ = state_ == State::Open ? State::Open : State::Ended;
      }
    }
    unsent_.erase(0, done);
    if (unsent_.empty()) {
      unsent_.shrink_to_fit();
      // Each key update adds a reply, so a peer that never reads could make unsent_ grow without
      // limit.
    } else if (unsent_.size() > 4 * plain_bytes_max) {
      end_with("the peer sends, and does not read");
    }
  }

  void establish() {
    const X509* certificate = SSL_get0_peer_certificate(session_.get());
    const auto subject =
        certificate != nullptr ? std::optional(subject_of(*certificate)) : std::nullopt;
    state_ = State::Open;
    has_input_ = true;  // the first request may have come with the handshake's last message
    const Result<> accepted = role_.on_established
                                  ? role_.on_established(subject, SSL_get_version(session_.get()))
                                  : Result<>();
    if (!accepted) {
      end_with(accepted.error().message);
    }
  }

  void note_failure(int result) {
    const int error = SSL_get_error(session_.get(), result);
    if (error == SSL_ERROR_WANT_READ) {
      return;
    }
    if (error == SSL_ERROR_ZERO_RETURN && state_ == State::Open) {
      is_input_ended_ = true;  // Only the input has ended. The peer may still read.
      return;
    }
    const bool was_shaking_hands = state_ == State::Handshake;
    const std::string cause =
        error == SSL_ERROR_SSL ? cause_of_tls_failure(*session_, role_.host, first_byte_) : "";
    ERR_clear_error();
    end_with(was_shaking_hands && !cause.empty() ? "SSL handshake failed: " + cause : cause);
  }

  // Ends the session. An empty `cause` means that it ended normally.
  void end_with(std::string cause) {
    state_ = State::Ended;
    failure_ = std::move(cause);
  }

  ssize_t refusal(bool has_ended = false) const {
    errno = state_ != State::Ended && !has_ended ? EAGAIN : (failure_.empty() ? EPIPE : EPROTO);
    return -1;
  }

  void queue_handshake() {
    if (!std::exchange(is_queued_, true)) {
      role_.handshakes->add(role_.address, [weak = weak_from_this()] {
        const auto alive = weak.lock();
        return alive != nullptr && alive->continue_handshake();
      });
    }
  }

  void watch_input() {
    if (!std::exchange(is_input_watched_, true)) {
      watch_->await_readable();
    }
  }

  void watch_output() {
    if (!std::exchange(is_output_watched_, true)) {
      watch_->await_writable();
    }
  }

  // Notifies the handler of what the socket cannot report: buffered plaintext, or the session's
  // end.
  void notify_soon() {
    loop_.post([weak = weak_from_this()] {
      if (const auto alive = weak.lock()) {
        alive->notify();
      }
    });
  }

  // The caller must keep this object alive, because the handler may close it.
  void notify() {
    if (watch_ != nullptr && std::exchange(wants_input_, false)) {
      handler_.on_readable();
    }
    if (watch_ != nullptr && (!is_blocked_ || state_ == State::Ended) &&
        std::exchange(wants_output_, false)) {
      handler_.on_writable();
    }
  }

  EventLoop& loop_;
  ReadyHandler& handler_;
  TlsRole role_;
  std::unique_ptr<Watch> watch_;  // Null once the socket is closed.
  std::unique_ptr<Stream> socket_;
  std::unique_ptr<SSL, decltype(&SSL_free)> session_;
  State state_ = State::Handshake;
  std::string unsent_;  // Encrypted bytes that the socket has not taken yet.
  std::string failure_;
  size_t readable_bytes_ = 0;  // How many more bytes the current call may read from the socket.
  size_t received_bytes_ = 0;
  int key_updates_ = 0;  // The key updates received in the current receive().
  int first_byte_ = -1;
  bool wants_input_ = false;  // Whether the handler waits for input.
  bool wants_output_ = false;
  bool is_input_watched_ = false;  // Whether the event loop watches the socket for input.
  bool is_output_watched_ = false;
  bool is_queued_ = false;
  bool is_blocked_ = false;  // Whether the socket's send buffer is full.
  bool has_input_ = false;   // Whether OpenSSL has buffered input that it has not returned yet.
  bool has_peer_closed_ = false;
  // The peer has ended its half of the session, but output continues.
  bool is_input_ended_ = false;
  bool is_output_ended_ = false;
};

class TlsWatch final : public Watch {
 public:
  explicit TlsWatch(std::shared_ptr<TlsSocket> socket) : socket_(std::move(socket)) {}
  ~TlsWatch() override { socket_->close(); }
  TlsWatch(const TlsWatch&) = delete;
  TlsWatch& operator=(const TlsWatch&) = delete;

  int fd() const override { return socket_->fd(); }
  void await_readable() override { socket_->await_readable(); }
  void await_writable() override { socket_->await_writable(); }

 private:
  std::shared_ptr<TlsSocket> socket_;
};

class TlsStream final : public Stream {
 public:
  explicit TlsStream(std::shared_ptr<TlsSocket> socket) : socket_(std::move(socket)) {}

  ssize_t receive(std::span<uint8_t> out) override { return socket_->receive(out); }
  bool peer_has_left() override { return socket_->peer_has_left(); }
  ssize_t send(std::span<const iovec> parts, bool more) override {
    return socket_->send(parts, more);
  }
  ssize_t send_file(const FileSlice& slice, int32_t sent) override {
    return socket_->send_file(slice, sent);
  }
  std::string failure() const override {
    return errno == EPROTO ? socket_->failure() : Stream::failure();
  }

 private:
  std::shared_ptr<TlsSocket> socket_;
};

}  // namespace

Transport open_transport(EventLoop& loop, int fd, ReadyHandler& handler, TlsRole tls) {
  if (tls.context == nullptr) {
    return {loop.watch(fd, handler), loop.network().stream(fd)};
  }
  const auto socket = std::make_shared<TlsSocket>(loop, fd, handler, std::move(tls));
  return {std::make_unique<TlsWatch>(socket), std::make_unique<TlsStream>(socket)};
}

}  // namespace kafka
