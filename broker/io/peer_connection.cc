#include "broker/io/peer_connection.h"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <utility>

#include "broker/base/check.h"
#include "broker/base/loggers.h"
#include "broker/io/log_format.h"
#include "broker/io/network.h"
#include "broker/io/peers.h"
#include "protocol/saturating.h"

namespace kafka {

namespace {

constexpr int32_t answers_per_turn = 8;  // then the others get their turn
constexpr int64_t backoff_min_ms = 20;
constexpr int64_t backoff_max_ms = 1000;
constexpr int64_t backoff_share = 8;  // of the time since the address was last reached

}  // namespace

PeerConnection::PeerConnection(Peers& peers, const PeerAddress& address, std::string client_id)
    : peers_(peers), address_(address), client_id_(std::move(client_id)) {}

PeerConnection::~PeerConnection() {
  *alive_ = false;
  peers_.timers_.cancel(retry_timer_);
  peers_.timers_.cancel(setup_timer_);
  for (const std::deque<PeerCall>* calls : {&waiting_, &in_flight_}) {
    for (const PeerCall& call : *calls) {
      peers_.timers_.cancel(call.timer);
    }
  }
}

std::string PeerConnection::shown() const {
  return fmt::format("{}:{} ({})", address_.host, address_.port, address_.channel);
}

// --- calls

void PeerConnection::send(PeerCall call, int64_t timeout_ms) {
  if (waiting_.size() + in_flight_.size() >= calls_max) {
    fail_later(std::move(call), {ErrorCode::NetworkException,
                                 fmt::format("{} calls wait for {} already", calls_max, shown())});
    return;
  }
  call.timer = peers_.timers_.run_at(peers_.now_ms_ + timeout_ms, peers_.now_ms_,
                                     [this, id = call.id] { on_timeout(id); });
  if (state_ == State::Ready && peers_.now_ms_ >= login_due_ms_) {
    log_in();
  }
  if (state_ == State::Ready) {
    transmit(std::move(call));
    return;
  }
  waiting_.push_back(std::move(call));
  if (state_ == State::Idle) {
    dial();
  }
}

// The version is known now: the highest that both sides speak.
void PeerConnection::transmit(PeerCall call) {
  const auto offered = offered_.find(static_cast<int16_t>(call.key));
  VersionRange common;
  if (offered != offered_.end()) {
    common = {std::max(call.versions.min, offered->second.min),
              std::min(call.versions.max, offered->second.max)};
  }
  if (common.empty()) {
    peers_.timers_.cancel(call.timer);
    fail_later(std::move(call),
               {ErrorCode::UnsupportedVersion,
                fmt::format("{} is not offered by {} in a version that this node speaks",
                            api_info(call.key).name, shown())});
    return;
  }
  enqueue(std::move(call), common.max);
}

void PeerConnection::enqueue(PeerCall call, int16_t version) {
  call.version = version;
  call.correlation_id =
      static_cast<int32_t>(call.id & INT32_MAX);  // several connections share a client id
  Writer writer = outbox_.take_writer();
  const size_t begin = begin_frame(writer);
  encode_request_header({static_cast<int16_t>(call.key), version, call.correlation_id, client_id_},
                        writer);
  const Result<> encoded = call.encode(version, writer);
  end_frame(writer, begin);
  if (!encoded || !writer.ok()) {
    peers_.timers_.cancel(call.timer);
    fail_later(std::move(call),
               encoded ? Error{ErrorCode::InvalidRequest, writer.error()} : encoded.error());
    return;
  }
  outbox_.fill(outbox_.open_slot(), std::move(writer));
  in_flight_.push_back(std::move(call));
  if (!unsent_) {
    unsent_ = true;
    peers_.unsent_.push_back(this);
  }
}

void PeerConnection::fail_later(PeerCall call, const Error& why) {
  peers_.loop_.post([done = std::move(call.done), why] { done(std::unexpected(why)); });
}

void PeerConnection::on_timeout(uint64_t call_id) {
  const auto by_id = [call_id](const PeerCall& call) { return call.id == call_id; };
  const auto sent = std::ranges::find_if(in_flight_, by_id);
  if (sent != in_flight_.end()) {
    PeerCall call = std::move(*sent);
    in_flight_.erase(sent);
    note_unanswered(call);
    const std::string why =
        fmt::format("{} did not answer {} in time", shown(), api_info(call.key).name);
    if (state_ != State::Ready) {
      peers_.note_unreachable(address_, why);
    }
    fail_later(std::move(call), {ErrorCode::RequestTimedOut, why});
    close({ErrorCode::NetworkException, why});
    return;
  }
  const auto unsent = std::ranges::find_if(waiting_, by_id);
  CHECK(unsent != waiting_.end(), "call {} timed out and is not there", call_id);
  PeerCall call = std::move(*unsent);
  waiting_.erase(unsent);
  std::string why = fmt::format("{} could not be reached in time", shown());
  if (state_ != State::Backoff) {  // in a backoff, the last attempt has given the reason
    why += state_ == State::Resolving    ? ": the lookup of its name has not finished"
           : state_ == State::Connecting ? ": the host does not respond"
                                         : ": the port is open, but nothing responds";
    peers_.note_unreachable(address_, why);
  }
  fail_later(std::move(call), {ErrorCode::RequestTimedOut, why});
}

// --- connecting

void PeerConnection::dial() {
  if (peers_.now_ms_ < retry_at_ms_) {
    state_ = State::Backoff;
    retry_timer_ = peers_.timers_.run_at(retry_at_ms_, peers_.now_ms_, [this] {
      retry_timer_ = 0;
      state_ = State::Idle;
      dial();
    });
    return;
  }
  if (waiting_.empty()) {  // they timed out meanwhile
    state_ = State::Idle;
    return;
  }
  next_candidate_ = 0;
  if (const std::optional<NetAddress> numeric = Resolver::numeric(address_.host, address_.port)) {
    candidates_ = {*numeric};
    connect_next({});
    return;
  }
  state_ = State::Resolving;
  peers_.resolver_->resolve(address_.host, address_.port,
                            [this, attempt = ++attempts_,
                             alive = alive_](const Result<std::vector<NetAddress>>& addresses) {
                              if (!*alive || attempt != attempts_ || state_ != State::Resolving) {
                                return;
                              }
                              if (!addresses) {
                                lose(fmt::format("{} cannot be reached: {}", shown(),
                                                 addresses.error().message));
                                return;
                              }
                              candidates_ = *addresses;
                              connect_next({});
                            });
}

void PeerConnection::connect_next(std::string_view why_not) {
  std::string why(why_not);
  watch_.reset();
  peers_.timers_.cancel(setup_timer_);
  const int32_t buffer_bytes =
      address_.is_of_fetcher() ? peers_.settings_.fetcher_receive_buffer_bytes : -1;
  while (next_candidate_ < candidates_.size()) {
    const std::expected<int, int> fd =
        peers_.loop_.network().start_connect(candidates_[next_candidate_++]);
    if (fd) {
      state_ = State::Connecting;
      if (buffer_bytes > 0) {
        peers_.loop_.network().set_receive_buffer(*fd, buffer_bytes);
      }
      limit_setup_time();
      Transport transport = open_transport(peers_.loop_, *fd, *this,
                                           {.context = security().tls,
                                            .handshakes = peers_.handshakes_,
                                            .host = address_.host,
                                            .checks_host = security().checks_host});
      watch_ = std::move(transport.watch);
      stream_ = std::move(transport.stream);
      watch_->await_writable();
      return;
    }
    why = std::strerror(fd.error());
  }
  lose(fmt::format("{} cannot be reached: {}", shown(), why));
}

// A host that drops packets would keep the attempt waiting for minutes.
void PeerConnection::limit_setup_time() {
  const PeerSettings& settings = peers_.settings_;
  const int64_t timeout_ms = std::min(std::max(settings.setup_timeout_ms, setup_timeout_ms_),
                                      settings.setup_timeout_max_ms);
  if (timeout_ms < 1) {
    return;
  }
  const int64_t end_ms = add_sat(peers_.now_ms_, timeout_ms);
  setup_timer_ = peers_.timers_.run_at(end_ms, peers_.now_ms_, [this, timeout_ms] {
    setup_timeout_ms_ = mul_sat(timeout_ms, 2);
    connect_next(
        fmt::format("no answer within {} ms (socket.connection.setup.timeout.ms)", timeout_ms));
  });
}

// --- the socket

void PeerConnection::on_writable() {
  if (state_ == State::Connecting) {
    const int error = peers_.loop_.network().connect_outcome(watch_->fd());
    if (error != 0) {
      connect_next(std::strerror(error));
    } else {
      on_connected();
    }
    return;
  }
  blocked_ = false;
  flush();
}

void PeerConnection::flush() {
  unsent_ = false;
  if (watch_ == nullptr || blocked_ || state_ < State::Handshake) {
    return;
  }
  switch (outbox_.flush(*stream_)) {
    case Outbox::Status::Done:
      break;
    case Outbox::Status::Blocked:
      blocked_ = true;
      watch_->await_writable();
      break;
    case Outbox::Status::Failed:
      lose_stream("sending to");
      break;
  }
}

void PeerConnection::on_readable() {
  for (int32_t turn = 0; turn < answers_per_turn && watch_ != nullptr; ++turn) {
    const FrameReader::Status status = reader_.read(*stream_);
    if (status == FrameReader::Status::Closed) {
      return lose(fmt::format("{} closed the connection", shown()));
    }
    if (status == FrameReader::Status::Failed) {
      return lose_stream("receiving from");
    }
    while (watch_ != nullptr) {
      const std::optional<std::span<uint8_t>> frame = reader_.next();
      if (!frame) {
        break;
      }
      on_frame(*frame);
    }
    if (watch_ != nullptr && reader_.refused_length()) {
      lose(fmt::format("{} announced an answer of {} bytes", shown(), *reader_.refused_length()));
      return;
    }
    if (status != FrameReader::Status::Full) {
      break;
    }
  }
  if (watch_ != nullptr) {
    watch_->await_readable();
  }
}

void PeerConnection::on_frame(std::span<const uint8_t> frame) {
  if (in_flight_.empty()) {
    lose(fmt::format("{} sent a response without a request", shown()));
    return;
  }
  PeerCall call = std::move(in_flight_.front());
  in_flight_.pop_front();
  peers_.timers_.cancel(call.timer);
  const Result<ResponseFrame> parsed = decode_response_frame(frame, call.key, call.version);
  bool readable = parsed && parsed->correlation_id == call.correlation_id;
  if (readable) {
    readable = call.done(PeerAnswer{parsed->body, call.version});
  } else {
    fail_later(std::move(call),
               {ErrorCode::CorruptMessage,
                fmt::format("a response from {} does not match the request", shown())});
  }
  if (!readable && watch_ != nullptr) {
    lose(fmt::format("an answer of {} to {} v{} cannot be read", shown(), api_info(call.key).name,
                     call.version));
  }
}

// --- the end

// The connection broke, or never came to be.
void PeerConnection::lose(const std::string& why) {
  const bool was_open = state_ == State::Handshake || state_ == State::Ready;
  log_debug(client_logger, "{}", why);
  if (state_ != State::Ready) {
    peers_.note_unreachable(address_, why, why == last_refusal_);
  }
  close({ErrorCode::NetworkException, why});
  if (failing_since_ms_ < 0) {
    failing_since_ms_ = peers_.now_ms_;
  }
  const int64_t share = (peers_.now_ms_ - failing_since_ms_) / backoff_share;
  retry_at_ms_ = peers_.now_ms_ + std::clamp(share, backoff_min_ms, backoff_max_ms);
  if (was_open) {
    peers_.loop_.post([&peers = peers_, alive = alive_, address = address_] {
      if (*alive) {
        for (const auto& callback : peers.on_disconnect_) {
          callback(address);
        }
      }
    });
  }
}

void PeerConnection::note_unanswered(const PeerCall& call) const {
  if (peers_.on_unanswered_ && call.id != 0) {
    peers_.on_unanswered_(client_id_, call.correlation_id);
  }
}

void PeerConnection::close(const Error& why) {
  std::ranges::for_each(in_flight_, [this](const PeerCall& call) { note_unanswered(call); });
  watch_.reset();
  peers_.timers_.cancel(std::exchange(retry_timer_, 0));
  peers_.timers_.cancel(setup_timer_);
  ++attempts_;
  state_ = State::Idle;
  for (std::deque<PeerCall>* calls : {&in_flight_, &waiting_}) {
    std::deque<PeerCall> ended;
    ended.swap(*calls);
    for (PeerCall& call : ended) {
      peers_.timers_.cancel(call.timer);
      if (call.id != 0) {  // 0 is a call of the handshake
        fail_later(std::move(call), why);
      }
    }
  }
}

}  // namespace kafka
