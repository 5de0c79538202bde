// KeyMap: the newest offset of each key, for compaction (cleaning.h).
//
//    slot   | 16 bytes hash of the key | int64 offset + 1, 0: empty |      24 bytes, no matter how
//                                                                          long the key is
//
// The map starts small and grows with its keys: a small map stays in the processor's cache. Its size
// has a limit, so a log may have more keys than fit into it. Then the cleaner maps as
// many records as it can, compacts up to there, and continues from that offset in the next round.
//
// The hash is SipHash-2-4 with 128 bits and a secret seed. Two keys with the same hash would cost a
// record, so nobody may be able to construct them. (Apache Kafka uses MD5.)
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

namespace kafka {

using HashSeed = std::array<uint64_t, 2>;
using KeyHash = std::array<uint64_t, 2>;

KeyHash hash_of_key(std::span<const uint8_t> key, const HashSeed& seed);

class KeyMap {
 public:
  static constexpr size_t slot_bytes = sizeof(KeyHash) + sizeof(int64_t);

  // Room for `keys` if that takes no more than `bytes_max`. A fuller map takes longer to search:
  // `load_factor` says how full it may become.
  KeyMap(int64_t keys, int64_t bytes_max, double load_factor, const HashSeed& seed);

  // False if the map is full and does not have this key yet. Offsets must grow.
  [[nodiscard]] bool put(std::span<const uint8_t> key, int64_t offset);
  std::optional<int64_t> find(std::span<const uint8_t> key) const;
  template <class Function>
  void for_each_offset(Function function) const {
    for (const Slot& slot : slots_) {
      if (slot.offset_plus_one != 0) {
        function(slot.offset_plus_one - 1);
      }
    }
  }

  size_t size() const { return size_; }
  size_t keys_max() const { return keys_max_; }
  size_t bytes() const { return slots_.size() * slot_bytes; }

 private:
  struct Slot {
    KeyHash hash{};
    int64_t offset_plus_one = 0;
  };
  // The slot of this hash, or the empty one where it belongs.
  size_t slot_of(const KeyHash& hash) const;
  void grow();

  HashSeed seed_;
  size_t slots_max_ = 0;
  size_t keys_max_ = 0;
  size_t size_ = 0;
  std::vector<Slot> slots_;  // made by the first put(), on the thread that does the work
};

}  // namespace kafka
