#include "broker/io/connection.h"

#include <fmt/format.h>

#include <cerrno>
#include <utility>

#include "broker/base/check.h"
#include "broker/evidence/recorder.h"
#include "broker/evidence/wrong_protocol.h"

namespace kafka {

namespace {

constexpr int reads_per_turn = 4;  // then the others get their turn

// Takes the answers of a client that can get none.
class DiscardingStream final : public Stream {
 public:
  ssize_t receive(std::span<uint8_t> /*out*/) override { return 0; }
  bool peer_has_left() override { return true; }
  ssize_t send(std::span<const iovec> parts, bool /*more*/) override {
    size_t bytes = 0;
    for (const iovec& part : parts) {
      bytes += part.iov_len;
    }
    return static_cast<ssize_t>(bytes);
  }
  ssize_t send_file(const FileSlice& slice, int32_t sent) override { return slice.length - sent; }
};

}  // namespace

Connection::Connection(ConnectionOwner& owner, EventLoop& loop, int fd, Caller info,
                       int32_t max_frame_bytes, TlsRole tls)
    : owner_(owner),
      info_(std::move(info)),
      reader_(max_frame_bytes),
      transport_(open_transport(loop, fd, *this, std::move(tls))),
      last_active_ms_(owner.now_ms()) {}

Connection::~Connection() = default;

void Connection::start(EvidenceRecorder* recorder) {
  recorder_ = recorder;
  await_input();
}

void Connection::on_readable() {
  if (awaits_login_) {
    owner_.on_login_input(*this);
  } else {
    read_input();
  }
}

void Connection::read_input() {
  awaiting_input_ = false;
  begin_turn();
  for (int read = 0; read < reads_per_turn && !closed_ && !is_paused(); ++read) {
    if (!has_memory_for_frame()) {
      break;
    }
    const FrameReader::Status status = reader_.read(*transport_.stream);
    note_input(status);
    handle_frames();
    note_partial_frame();
    if (status != FrameReader::Status::Full) {
      break;
    }
  }
  finish_turn();
}

void Connection::on_writable() {
  blocked_ = false;
  begin_turn();
  finish_turn();
}

void Connection::note_input(FrameReader::Status status) {
  switch (status) {
    case FrameReader::Status::Full:
    case FrameReader::Status::Some:
      last_active_ms_ = owner_.now_ms();
      break;
    case FrameReader::Status::Empty:
      break;
    case FrameReader::Status::Closed:
      outbox_.slots() == 0 || dropped_from_ ? close("") : end_input();
      break;
    case FrameReader::Status::Failed:
      close(errno == ECONNRESET ? "" : "receiving failed: " + transport_.stream->failure());
      break;
  }
}

void Connection::note_partial_frame() {
  if (!reader_.is_inside_frame()) {
    frame_began_ms_ = INT64_MAX;
  } else if (frame_began_ms_ == INT64_MAX) {
    frame_began_ms_ = progress_ms_ = owner_.now_ms();
    progress_at_ = reader_.buffered();
  } else if (reader_.buffered() >= progress_at_ + RequestMemory::progress_bytes) {
    progress_ms_ = owner_.now_ms();
    progress_at_ = reader_.buffered();
  }
}

// --- memory for large requests

// False: the connection is not read until read_on(). A buffer that has become far too large for
// what the client sends now is given back first.
bool Connection::has_memory_for_frame() {
  if (awaits_login_) {
    return owner_.reserve_login_memory(info_.id, reader_.frame_bytes());
  }
  if (granted_bytes_ > RequestMemory::modest_bytes && !reader_.is_inside_frame() &&
      last_frame_bytes_ < granted_bytes_ / 4) {
    release_request_buffer();
  }
  const std::span<const uint8_t> begun = reader_.begun();
  if (begun.size() < sizeof(int16_t)) {
    return true;
  }
  const bool is_produce = begun[0] == 0 && begun[1] == 0;  // the API key
  const size_t needed = RequestMemory::needed_by(reader_.frame_bytes(), is_produce);
  if (needed <= granted_bytes_) {
    return true;
  }
  wanted_bytes_ = needed;
  if (!owner_.request_memory().ask(*this, needed, owner_.now_ms())) {
    awaiting_memory_ = true;
    return false;
  }
  granted_bytes_ = needed;
  return true;
}

void Connection::read_on() {
  awaiting_memory_ = false;
  granted_bytes_ = wanted_bytes_;
  progress_ms_ = owner_.now_ms();
  await_input();
}

void Connection::release_request_buffer() {
  if (holds_ > 0) {
    return;  // the frame that is worked on lies there
  }
  reader_.release();
  if (granted_bytes_ > 0 && reader_.capacity() == 0) {
    granted_bytes_ = 0;
    owner_.request_memory().give_back(*this, 0);
  }
}

void Connection::begin_turn() {
  in_turn_ = true;
  turn_left_ = requests_per_turn_max;
}

// Thousands of connections with a hundred requests each must not form one queue before others.
bool Connection::had_its_turn() {
  if (turn_left_ > 0 || !reader_.is_inside_frame()) {
    --turn_left_;
    return false;
  }
  waits_for_turn_ = true;
  owner_.on_frames_left(*this);
  return true;
}

void Connection::go_on() {
  waits_for_turn_ = false;
  flush();
}

void Connection::handle_frames() {
  while (!closed_ && !is_paused() && !had_its_turn()) {
    const std::optional<std::span<uint8_t>> frame = reader_.next();
    if (!frame) {
      break;
    }
    frame_began_ms_ = INT64_MAX;
    last_frame_bytes_ = frame->size();
    const uint64_t sequence = outbox_.open_slot();
    if (recorder_ != nullptr) {
      recorder_->on_request(info_.id, sequence, *frame);
      if (recorder_->faults() != nullptr && fault_at_request(sequence, *frame)) {
        continue;
      }
    }
    owner_.on_frame(*this, sequence, *frame);
  }
  held_back_ = is_paused();
  if (!closed_ && reader_.refused_length()) {
    owner_.on_invalid_length(*this, *reader_.refused_length());
    close(why_refused(*reader_.refused_length()));
  }
}

std::string Connection::why_refused(int32_t length) const {
  constexpr int32_t tls_record_start = 0x1603;  // a handshake, in version 3.x
  if (length >> 16 == tls_record_start) {
    return "the client speaks TLS, and this listener does not. Check its security.protocol";
  }
  return fmt::format("a request of {} bytes was announced; {} allows less", length,
                     frame_limit_setting_);
}

// Sends, and goes on with frames that a pause held back.
void Connection::finish_turn() {
  send();
  while (held_back_ && !closed_ && !is_paused()) {
    handle_frames();
    send();
  }
  in_turn_ = false;
  if (input_ended_ && (outbox_.slots() == 0 || dropped_from_)) {
    close("");
  } else if (!closed_ && !is_paused() && !awaiting_memory_) {
    await_input();
  }
}

void Connection::send() {
  const size_t queued = outbox_.queued_bytes();
  if (blocked_) {
    return note_unsent(false);
  }
  if (dropped_from_) {
    DiscardingStream nowhere;
    outbox_.flush(nowhere);
    return note_unsent(true);
  }
  const uint64_t first = outbox_.first_unsent();
  const int64_t began_us = some_wait_ ? EvidenceRecorder::now_us() : 0;
  const Outbox::Status status = outbox_.flush(*transport_.stream);
  const int error = errno;
  note_sent(first, began_us);
  errno = error;
  switch (status) {
    case Outbox::Status::Done:
      break;
    case Outbox::Status::Blocked:
      blocked_ = true;
      transport_.watch->await_writable();
      break;
    case Outbox::Status::Failed:
      if (errno != EPIPE && errno != ECONNRESET) {
        return close("sending failed: " + transport_.stream->failure());
      }
      dropped_from_ = outbox_.first_unsent();
      return send();
  }
  if (outbox_.queued_bytes() != queued) {
    last_active_ms_ = owner_.now_ms();
  }
  note_unsent(outbox_.queued_bytes() != queued);
}

// The evidence says when responses left, unless they did so when they were made.
void Connection::note_sent(uint64_t first, int64_t began_us) {
  if (recorder_ == nullptr) {
    return;
  }
  for (; some_wait_ && first < outbox_.first_unsent(); ++first) {
    recorder_->on_sent(info_.id, first, began_us);
  }
  some_wait_ = outbox_.responses_sent() < recorded_;
}

// What stays behind is the owner's concern only while the client does not read.
void Connection::note_unsent(bool progress) {
  const size_t unsent = blocked_ ? outbox_.held_bytes() : 0;
  if (!closed_ && unsent != unsent_bytes_) {
    unsent_bytes_ = unsent;
    owner_.on_unsent(*this, unsent, progress);
  }
}

void Connection::await_input() {
  if (!awaiting_input_) {
    awaiting_input_ = true;
    transport_.watch->await_readable();
  }
}

void Connection::reply(uint64_t sequence, Writer&& response) {
  if (closed_ || !outbox_.is_open(sequence)) {
    CHECK(closed_, "request {} of {} was answered twice", sequence, info_.id);
    return;
  }
  if (recorder_ != nullptr) {
    recorder_->on_response(info_.id, sequence, response.bytes(), response.splices());
    ++recorded_;
    if (recorder_->faults() != nullptr && fault_at_response(sequence, response)) {
      some_wait_ = true;
      return;
    }
  }
  send_delayed(sequence, std::move(response));
}

void Connection::send_delayed(uint64_t sequence, Writer&& response) {
  if (!closed_) {
    outbox_.fill(sequence, std::move(response));
    answered();
  }
}

void Connection::push(std::span<const uint8_t> bytes) {
  Writer writer = take_writer();
  writer.raw(bytes);
  send_delayed(outbox_.open_slot(), std::move(writer));
}

void Connection::close_after_sending() {
  outbox_.flush(*transport_.stream);
  close("");
}

// Outside of its own turn the owner has to call flush().
void Connection::answered() {
  if (!in_turn_ && !answered_later_) {
    answered_later_ = true;
    owner_.on_answered_later(*this);
  }
}

void Connection::release() {
  if (--holds_ == 0) {
    closed_ ? end() : answered();  // there may be frames that waited
  }
}

void Connection::unmute() {
  if (muted_until_ms_ <= owner_.now_ms()) {  // another answer may have prolonged it
    muted_until_ms_ = 0;
    answered();
  }
}

bool Connection::client_has_left() {
  return transport_.stream->peer_has_left();
}

void Connection::reply_nothing(uint64_t sequence) {
  if (closed_) {
    return;
  }
  if (recorder_ != nullptr && recorder_->faults() != nullptr &&
      recorder_->faults()->at_no_response(info_.id, sequence)) {
    close("a planned fault");
    return;
  }
  outbox_.fill_nothing(sequence);
  answered();
}

void Connection::flush() {
  answered_later_ = false;
  if (!closed_ && !in_turn_) {
    begin_turn();
    finish_turn();
  }
}

// --- the end

void Connection::end_input() {
  if (std::exchange(input_ended_, true)) {
    return;
  }
  if (granted_bytes_ > 0 || awaiting_memory_) {
    owner_.request_memory().forget(*this);
    granted_bytes_ = 0;
  }
  if (!closed_) {
    reader_ = FrameReader(0);  // part of a frame may be left
  }
  end_recording();
  owner_.on_input_ended(*this);
}

// A client that has closed its side cannot be told from a dead one, so the evidence ends there.
void Connection::end_recording() {
  if (EvidenceRecorder* recorder = std::exchange(recorder_, nullptr)) {
    if (dropped_from_ || outbox_.responses_sent() < recorded_) {
      recorder->on_unsent(info_.id, dropped_from_.value_or(outbox_.first_unsent()));
    }
    recorder->on_close(info_.id);
  }
}

void Connection::close(std::string_view reason) {
  if (std::exchange(closed_, true)) {
    return;
  }
  close_reason_ = reason;
  if (!reason.empty() && !dropped_from_) {
    outbox_.flush(*transport_.stream);  // as far as it goes: earlier requests were answered
  }
  for (const auto& wrong : {evidence::unexpected_tls, evidence::unexpected_plaintext}) {
    if (recorder_ != nullptr && reason.contains(wrong.reason)) {
      recorder_->on_request(info_.id, 0, {&wrong.first_byte, 1});
    }
  }
  end_recording();
  if (holds_ == 0) {
    return end();
  }
  outbox_ = {};
  owner_.on_unsent(*this, 0, false);
}

void Connection::close_at_once() {
  const bool awaits_release = std::exchange(holds_, 0) > 0 && closed_;
  awaits_release ? end() : close("");
}

void Connection::end() {
  end_input();
  owner_.on_closed(*this, close_reason_);
}

void Connection::release_buffers() {
  release_request_buffer();
  outbox_.release();
}

}  // namespace kafka
