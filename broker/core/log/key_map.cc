#include "broker/core/log/key_map.h"

#include <algorithm>
#include <bit>
#include <cstring>
#include <utility>

namespace kafka {

namespace {

constexpr int64_t slots_min = 16;
constexpr size_t key_map_growth = 4;
constexpr double load_factor_min = 0.1;
constexpr double load_factor_max = 0.95;  // a search ends at an empty slot

// Four words, mixed by additions, rotations and xor (Aumasson, Bernstein: SipHash).
struct SipState {
  uint64_t a, b, c, d;

  void round() {
    a += b;
    c += d;
    b = std::rotl(b, 13) ^ a;
    d = std::rotl(d, 16) ^ c;
    a = std::rotl(a, 32);
    c += b;
    a += d;
    b = std::rotl(b, 17) ^ c;
    d = std::rotl(d, 21) ^ a;
    c = std::rotl(c, 32);
  }
  void take(uint64_t word) {
    d ^= word;
    round();
    round();
    a ^= word;
  }
  uint64_t finish() {
    for (int i = 0; i < 4; ++i) {
      round();
    }
    return a ^ b ^ c ^ d;
  }
};

uint64_t little_endian_word(const uint8_t* bytes, size_t count) {
  static_assert(std::endian::native == std::endian::little);
  uint64_t word = 0;
  std::memcpy(&word, bytes, count);
  return word;
}

}  // namespace

KeyHash hash_of_key(std::span<const uint8_t> key, const HashSeed& seed) {
  SipState state{.a = seed[0] ^ 0x736f6d6570736575,
                 .b = seed[1] ^ 0x646f72616e646f6d ^ 0xee,  // 0xee: 128 bits are wanted
                 .c = seed[0] ^ 0x6c7967656e657261,
                 .d = seed[1] ^ 0x7465646279746573};
  const size_t whole = key.size() / 8 * 8;
  for (size_t at = 0; at < whole; at += 8) {
    state.take(little_endian_word(key.data() + at, 8));
  }
  state.take(uint64_t{key.size()} << 56 |
             (key.size() > whole ? little_endian_word(key.data() + whole, key.size() - whole) : 0));
  state.c ^= 0xee;
  const uint64_t low = state.finish();
  state.b ^= 0xdd;
  return {low, state.finish()};
}

KeyMap::KeyMap(int64_t keys, int64_t bytes_max, double load_factor, const HashSeed& seed)
    : seed_(seed) {
  load_factor = std::clamp(load_factor, load_factor_min, load_factor_max);
  const int64_t allowed = std::max(slots_min, bytes_max / static_cast<int64_t>(slot_bytes));
  const double wanted = static_cast<double>(keys) / load_factor + 1;
  slots_max_ = static_cast<size_t>(
      std::clamp(wanted, static_cast<double>(slots_min), static_cast<double>(allowed)));
  keys_max_ = static_cast<size_t>(static_cast<double>(slots_max_) * load_factor);
}

size_t KeyMap::slot_of(const KeyHash& hash) const {
  size_t slot = hash[0] % slots_.size();
  while (slots_[slot].offset_plus_one != 0 && slots_[slot].hash != hash) {
    slot = slot + 1 == slots_.size() ? 0 : slot + 1;
  }
  return slot;
}

// The sizes are slots_max_, a quarter of it, a sixteenth, and so on. So the last step needs only a
// quarter more memory than the limit, and only for a moment.
void KeyMap::grow() {
  size_t count = slots_max_;
  while (count / key_map_growth > std::max<size_t>(slots_.size(), slots_min)) {
    count /= key_map_growth;
  }
  for (const Slot& slot : std::exchange(slots_, std::vector<Slot>(count))) {
    if (slot.offset_plus_one != 0) {
      slots_[slot_of(slot.hash)] = slot;
    }
  }
}

bool KeyMap::put(std::span<const uint8_t> key, int64_t offset) {
  if (slots_.size() < slots_max_ && size_ >= slots_.size() / 2) {
    grow();
  }
  const KeyHash hash = hash_of_key(key, seed_);
  Slot& slot = slots_[slot_of(hash)];
  if (slot.offset_plus_one == 0) {
    if (size_ == keys_max_) {
      return false;
    }
    ++size_;
    slot.hash = hash;
  }
  slot.offset_plus_one = offset + 1;
  return true;
}

std::optional<int64_t> KeyMap::find(std::span<const uint8_t> key) const {
  if (slots_.empty()) {
    return std::nullopt;
  }
  const Slot& slot = slots_[slot_of(hash_of_key(key, seed_))];
  return slot.offset_plus_one == 0 ? std::nullopt : std::optional(slot.offset_plus_one - 1);
}

}  // namespace kafka
