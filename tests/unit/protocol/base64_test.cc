#include "protocol/base64.h"

#include <gtest/gtest.h>

#include "protocol/record_batch.h"

namespace kafka {
namespace {

TEST(Base64, PadsToFourCharacters) {
  EXPECT_EQ(to_base64(bytes_of("\xff")), "/w==");
  EXPECT_EQ(to_base64(bytes_of("\xff\x01")), "/wE=");
  EXPECT_EQ(to_base64(bytes_of("\xff\x01\x02")), "/wEC");
}

TEST(Base64, ReadsWhatItWrites) {
  const std::string all("\x00\xff\x10\x80 text", 9);
  for (size_t size = 0; size <= all.size(); ++size) {
    const std::string bytes = all.substr(0, size);
    EXPECT_EQ(from_base64(to_base64(bytes_of(bytes))), bytes) << size;
  }
  for (const char* text : {"a", "ab=", "a=b=", "====", "ab c", "ab\n="}) {
    EXPECT_EQ(from_base64(text), std::nullopt) << text;
  }
}

}  // namespace
}  // namespace kafka
