// A seed gives the same data in one version of a lab forever, with every compiler and processor.
// Otherwise honest runs would look forged. To change a lab's data, raise its lab_version, and then
// replace its row here.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <map>
#include <string_view>
#include <utility>

#include "labs/grader/verdict/rule.h"

namespace kraftlab {
namespace {

// Each lab's version, and the checksum of its data.
const std::map<std::string_view, std::pair<int, uint32_t>> pinned_checksums = {
    {"01", {1, 0xc61b0628}}, {"02", {2, 0x0e88075d}}, {"03", {1, 0xd5720526}},
    {"04", {2, 0xe91cda24}}, {"05", {5, 0xc862676e}}, {"06", {3, 0xd8ff12a8}},
    {"07", {3, 0x81b9d509}}, {"08", {3, 0x1b24109b}}, {"09", {2, 0x1fb6dd7b}},
    {"10", {6, 0x48b4822b}}, {"11", {4, 0xf0e6531a}}, {"12", {6, 0x701270b8}},
    {"13", {3, 0x3c1283b9}}, {"14", {2, 0x0dd95532}}, {"15", {2, 0xb9104c92}},
    {"16", {8, 0xe690b09c}}, {"17", {7, 0x01eaf637}}, {"18", {2, 0xf4844490}},
    {"19", {6, 0x7c40fa62}}, {"20", {4, 0xc93c2f68}}, {"21", {5, 0x867f9813}},
    {"22", {5, 0x5c67dce6}}, {"23", {5, 0x8a4ed936}}, {"24", {1, 0xf6df207d}},
    {"25", {1, 0x45dd2faf}}, {"26", {4, 0x2ba8f064}}, {"30", {1, 0x58033d35}},
};

// FNV-1a, because std::hash differs between libraries.
uint32_t checksum_of_data(const LabCode& lab) {
  constexpr uint64_t seeds = 100;
  uint32_t sum = 2166136261U;
  for (uint64_t seed = 1; seed <= seeds; ++seed) {
    for (const char c : to_json(lab.make_data(seed))) {
      sum = (sum ^ static_cast<uint8_t>(c)) * 16777619U;
    }
  }
  return sum;
}

TEST(LabVersions, KeepTheirData) {
  for (const LabCode& lab : all_labs()) {
    const std::pair today(lab.make_data(1).lab_version, checksum_of_data(lab));
    const auto pinned = pinned_checksums.find(lab.id);
    EXPECT_TRUE(pinned != pinned_checksums.end() && pinned->second == today)
        << fmt::format("lab {} has {{{}, {:#010x}}}", lab.id, today.first, today.second);
  }
}

}  // namespace
}  // namespace kraftlab
