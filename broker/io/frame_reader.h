// FrameReader: splits the bytes from a socket into whole frames.
//
//   +----------------+---------------------------+
//   | int32 length n | n bytes: one request      |   repeated; bytes may come in any portions
//   +----------------+---------------------------+
//
// Each connection has one buffer for all its frames. The buffer grows with the bytes that have
// arrived, at most to twice their size, and never because of an announced length. A length below 0
// or above the limit ends the connection before any memory is allocated for it.
//
// Invariant: [begin_, end_) of the buffer holds the bytes that were received but not yet returned.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>

#include "broker/io/stream.h"

namespace kafka {

class FrameReader {
 public:
  explicit FrameReader(int32_t max_frame_bytes) : max_frame_bytes_(max_frame_bytes) {}

  void set_max_frame_bytes(int32_t bytes) { max_frame_bytes_ = bytes; }

  enum class Status {
    Full,    // as many bytes as were asked for: there may be more
    Some,    // fewer: the socket was empty
    Empty,   // nothing to read now
    Closed,  // the peer has closed its side
    Failed,  // errno says why
  };
  // Calls receive() once. Frames that were returned before become invalid.
  Status read(Stream& stream);

  // The next whole frame without its length, valid until the next read().
  // Nothing if it has not arrived completely, or if its length is invalid.
  std::optional<std::span<uint8_t>> next();

  // The invalid length, if there was one.
  std::optional<int32_t> refused_length() const { return refused_length_; }

  // Whether part of a frame has arrived.
  bool is_inside_frame() const { return begin_ != end_; }
  size_t buffered() const { return end_ - begin_; }
  // The size of the incomplete frame with its prefix; 0 while its length is unknown.
  size_t frame_bytes() const;
  // The part of its body that has arrived.
  std::span<const uint8_t> begun() const;
  size_t capacity() const { return capacity_; }

  // Frees the buffer if it is empty; the next read allocates a small one.
  void release();

 private:
  struct Free {
    void operator()(uint8_t* bytes) const;
  };

  void make_room();

  int32_t max_frame_bytes_;
  std::unique_ptr<uint8_t[], Free> buffer_;
  size_t capacity_ = 0;
  size_t begin_ = 0;
  size_t end_ = 0;
  std::optional<int32_t> refused_length_;
};

}  // namespace kafka
