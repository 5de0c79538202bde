// A shortcut for ordinary gzip: ISA-L unpacks it more than twice as fast as zlib.
//
//   | 1f 8b 08, flags 0, 6 bytes | block | block | ... | last block | CRC-32 | unpacked size |
//     block: 1 bit "last", 2 bits type, its Huffman codes, data; it may start at any bit
//
// Apache Kafka and most consumers read gzip with zlib, so a batch that zlib refuses must not reach
// a log. ISA-L alone would let some pass: it accepts incomplete Huffman codes. (libdeflate accepts
// other defects.) So zlib checks the codes of each block before ISA-L unpacks that block.
//
// Invariant: the shortcut accepts only what zlib accepts, and yields the same bytes. It never
// reports an error: several members, header fields, large output and all invalid input are left to
// zlib.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>

#include "protocol/wire.h"

namespace kafka {

// Returns the unpacked bytes, at the front of `buffer`, which grows to at most `max_output`.
// Returns nullopt if zlib has to read `input` instead.
[[nodiscard]] std::optional<std::span<const uint8_t>> gunzip_by_shortcut(
    std::span<const uint8_t> input, size_t max_output, Bytes& buffer);

}  // namespace kafka
