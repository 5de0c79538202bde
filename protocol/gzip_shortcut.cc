#include "protocol/gzip_shortcut.h"

#include <isa-l/crc.h>
#include <isa-l/igzip_lib.h>
#include <zlib.h>

#include <algorithm>
#include <array>
#include <memory>
#include <new>

namespace kafka {
namespace {

constexpr std::array<uint8_t, 4> gzip_without_flags = {0x1f, 0x8b, 8, 0};
constexpr size_t gzip_header_bytes = 10;
constexpr size_t gzip_trailer_bytes = 8;
// Both libraries build tables for each block. For smaller blocks, zlib alone is faster.
constexpr size_t bytes_per_block_min = 1024;

uint32_t load_little_endian(std::span<const uint8_t> bytes) {
  return bytes[0] | uint32_t{bytes[1]} << 8U | uint32_t{bytes[2]} << 16U |
         uint32_t{bytes[3]} << 24U;
}

// The rest of a gzip member from a given bit: the last 1 to 8 bits of one byte, and the bytes after
// it.
struct BitsFrom {
  BitsFrom(std::span<const uint8_t> member, size_t bit)
      : first(member[bit / 8] >> (bit % 8)),
        first_count(static_cast<int>(8 - (bit % 8))),
        rest(const_cast<uint8_t*>(member.data()) + (bit / 8) + 1),  // Neither library writes to it.
        rest_bytes(static_cast<uint32_t>(member.size() - (bit / 8) - 1)) {}

  bool is_last_block() const { return (first & 1) != 0; }
  bool is_stored() const { return ((first | rest[0] << first_count) & 0b110) == 0; }

  int first;
  int first_count;
  uint8_t* rest;
  uint32_t rest_bytes;
};

bool zlib_accepts_header(const BitsFrom& block) {
  constexpr int at_end_of_header = 256;  // zlib sets this bit of data_type after a block's header.
  z_stream stream = {};
  if (inflateInit2(&stream, -MAX_WBITS) != Z_OK) {
    throw std::bad_alloc();
  }
  uint8_t no_output = 0;
  stream.next_in = block.rest;
  stream.avail_in = block.rest_bytes;
  stream.next_out = &no_output;
  inflatePrime(&stream, block.first_count, block.first);
  const int outcome = inflate(&stream, Z_TREES);
  const bool accepts =
      (outcome == Z_OK || outcome == Z_BUF_ERROR) && (stream.data_type & at_end_of_header) != 0;
  inflateEnd(&stream);
  return accepts;
}

// Appends one block to the `filled` bytes of `output`. Returns the number of bits after the block.
std::optional<size_t> unpack_block(const BitsFrom& block, std::span<uint8_t> output,
                                   size_t& filled) {
  const auto state = std::make_unique_for_overwrite<inflate_state>();
  isal_inflate_init(state.get());
  isal_inflate_set_dict(state.get(), output.data(), static_cast<uint32_t>(filled));
  state->read_in = block.first | 1;  // Mark the block as the last, so that ISA-L stops after it.
  state->read_in_length = block.first_count;
  state->next_in = block.rest;
  state->avail_in = block.rest_bytes;
  state->next_out = output.data() + filled;
  state->avail_out = static_cast<uint32_t>(output.size() - filled);
  if (isal_inflate(state.get()) != ISAL_DECOMP_OK || state->block_state != ISAL_BLOCK_FINISH) {
    return std::nullopt;
  }
  // From version 2.32.1 on, ISA-L discards the bits that it has read ahead. The next block's start
  // is then unknown, so zlib must take over.
  const bool ends_with_a_byte = block.is_last_block() || block.is_stored();
  if (state->read_in_length == 0 && !ends_with_a_byte) {
    return std::nullopt;
  }
  filled = output.size() - state->avail_out;
  return (size_t{state->avail_in} * 8) + static_cast<size_t>(state->read_in_length);
}

// Unpacks all blocks. Returns whether they fill `output` exactly, and only the trailer follows
// them.
bool unpack_blocks(std::span<const uint8_t> member, std::span<uint8_t> output) {
  size_t bit = gzip_header_bytes * 8;
  size_t filled = 0;
  for (size_t blocks = 0; blocks < member.size() / bytes_per_block_min; ++blocks) {
    const BitsFrom block(member, bit);
    const auto bits_left =
        zlib_accepts_header(block) ? unpack_block(block, output, filled) : std::nullopt;
    if (!bits_left || *bits_left / 8 < gzip_trailer_bytes) {
      return false;
    }
    if (block.is_last_block()) {
      return *bits_left / 8 == gzip_trailer_bytes && filled == output.size();
    }
    bit = (member.size() * 8) - *bits_left;
  }
  return false;
}

}  // namespace

std::optional<std::span<const uint8_t>> gunzip_by_shortcut(std::span<const uint8_t> input,
                                                           size_t max_output, Bytes& buffer) {
  if (input.size() < bytes_per_block_min ||
      !std::ranges::equal(input.first(gzip_without_flags.size()), gzip_without_flags)) {
    return std::nullopt;
  }
  const uint32_t crc = load_little_endian(input.last(gzip_trailer_bytes));
  const size_t size = load_little_endian(input.last(gzip_trailer_bytes / 2));
  if (size == 0 || size > max_output) {
    return std::nullopt;
  }
  buffer.resize(std::max(buffer.size(), size));
  const auto output = std::span(buffer).first(size);
  if (!unpack_blocks(input, output) || crc32_gzip_refl(0, output.data(), size) != crc) {
    return std::nullopt;
  }
  return output;
}

}  // namespace kafka
