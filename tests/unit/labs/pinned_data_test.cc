// A seed gives the same data with every compiler and processor, or honest runs would look forged.
// To change a lab's data, raise its lab_version, and then pin the new checksum.
#include <gtest/gtest.h>

#include <map>

#include "labs/grader/verdict/rule.h"

namespace kraftlab {
namespace {

// FNV-1a, because std::hash differs between libraries.
uint32_t checksum_of_data(const LabCode& lab) {
  uint32_t sum = 2166136261U;
  for (const uint64_t seed : {1, 42, 987654}) {
    for (const char c : to_json(lab.make_data(seed))) {
      sum = (sum ^ static_cast<uint8_t>(c)) * 16777619U;
    }
  }
  return sum;
}

TEST(RunDataOfEveryLab, IsTheSameOnEveryMachine) {
  std::map<std::string_view, uint32_t> pinned = {
      {"01", 0xfbc2e7ae}, {"02", 0x8989e4b8}, {"03", 0x2ed6a398}, {"04", 0x13cf154b},
      {"05", 0x763f6ccc}, {"06", 0x020d8a30}, {"07", 0x11709293}, {"08", 0xcd5ef314},
      {"09", 0x91c83adb}, {"10", 0x5a2ea8a2}, {"11", 0x142818a3}, {"12", 0xb2dad76d},
      {"13", 0x8e6162a5}, {"14", 0x54a03462}, {"15", 0x1268631f}, {"16", 0xb693dcc6},
      {"17", 0x9e574ebb}, {"18", 0xccc83974}, {"19", 0xc84d3777}, {"20", 0x4be7b5b4},
      {"21", 0x7bfb7f61}, {"22", 0xe731faaf}, {"23", 0x0e236b05}, {"24", 0x11838b2d},
      {"25", 0x6c0d6b9b}, {"26", 0xf624ea73}};
  for (const LabCode& lab : all_labs()) {
    EXPECT_EQ(checksum_of_data(lab), pinned[lab.id]) << "lab " << lab.id;
  }
}

}  // namespace
}  // namespace kraftlab
