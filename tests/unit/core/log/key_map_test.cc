#include "broker/core/log/key_map.h"

#include <gtest/gtest.h>

#include <string>

#include "protocol/record_batch.h"

namespace kafka {
namespace {

TEST(KeyMapTest, TheHashIsSipHash24With128Bits) {
  // The seed is 00 01 .. 0f, as in the test vectors of its authors.
  const HashSeed seed{0x0706050403020100, 0x0f0e0d0c0b0a0908};
  EXPECT_EQ(hash_of_key({}, seed), (KeyHash{0xe6a825ba047f81a3, 0x930255c71472f66d}));
}

TEST(KeyMapTest, KeysOfEveryLengthHaveHashesOfTheirOwn) {
  KeyMap map(1'000, 1 << 20, 0.9, {3, 4});
  const std::string text(300, 'a');
  for (size_t length = 0; length < text.size(); ++length) {
    ASSERT_TRUE(map.put(bytes_of(text).first(length), static_cast<int64_t>(length)));
  }
  for (size_t length = 0; length < text.size(); ++length) {
    ASSERT_EQ(map.find(bytes_of(text).first(length)), static_cast<int64_t>(length));
  }
  EXPECT_FALSE(map.find(bytes_of("b")).has_value());
}

TEST(KeyMapTest, ItsMemoryFollowsTheKeysAndNotTheRecords) {
  constexpr int64_t records = 100'000;
  constexpr int64_t keys = 1'000;
  KeyMap map(records, 128 << 20, 0.9, {3, 4});
  for (int64_t offset = 0; offset < records; ++offset) {
    ASSERT_TRUE(map.put(bytes_of(std::to_string(offset % keys)), offset));
  }
  EXPECT_LE(map.bytes(), 8 * keys * KeyMap::slot_bytes);
  for (int64_t key = 0; key < keys; ++key) {
    ASSERT_EQ(map.find(bytes_of(std::to_string(key))), records - keys + key);
  }
}

TEST(KeyMapTest, AFullMapTakesOnlyKeysThatItHas) {
  KeyMap map(1'000'000, 100 * static_cast<int64_t>(KeyMap::slot_bytes), 0.9, {5, 6});
  EXPECT_EQ(map.keys_max(), 90u);
  int64_t offset = 0;
  for (; offset < 90; ++offset) {
    ASSERT_TRUE(map.put(bytes_of(std::to_string(offset)), offset));
  }
  EXPECT_FALSE(map.put(bytes_of("another"), offset));
  EXPECT_TRUE(map.put(bytes_of("7"), offset));
  EXPECT_EQ(map.find(bytes_of("7")), 90);
  EXPECT_EQ(map.size(), 90u);
}

}  // namespace
}  // namespace kafka
