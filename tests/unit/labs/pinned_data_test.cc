// A seed gives the same data in each version of a lab forever, with every compiler and processor.
// Otherwise honest runs would look forged. To change a lab's data, raise its lab_version, undo the
// change in its earlier_versions.cc, and add a checksum. Never change an existing checksum.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <map>
#include <string_view>

#include "labs/grader/verdict/rule.h"

namespace kraftlab {
namespace {

// The checksums by lab and version, from the oldest version that the lab's rules can judge.
const std::map<std::string_view, std::map<int, uint32_t>> pinned_checksums = {
    {"01", {{1, 0xc61b0628}}},
    {"02", {{1, 0xdafc6e19}, {2, 0x0e88075d}}},
    {"03", {{1, 0xd5720526}}},
    {"04", {{1, 0x39ec7432}, {2, 0xe91cda24}}},
    {"05", {{3, 0x73c3c8da}, {4, 0xa5a35ccc}, {5, 0xc862676e}}},
    {"06", {{2, 0xfda90b3f}, {3, 0xd8ff12a8}}},
    {"07", {{1, 0xc858c43b}, {2, 0x8222a75d}, {3, 0x81b9d509}}},
    {"08", {{1, 0x511b97d8}, {2, 0xcf39f948}, {3, 0x1b24109b}}},
    {"09", {{1, 0xfd35650d}, {2, 0x1fb6dd7b}}},
    {"10",
     {{1, 0x21468467},
      {2, 0xc3691bdd},
      {3, 0x3354a322},
      {4, 0x824d917b},
      {5, 0xcbe42d5f},
      {6, 0x48b4822b}}},
    {"11", {{2, 0x66b9ea99}, {3, 0x76d63a98}, {4, 0xf0e6531a}}},
    {"12", {{3, 0xbabb2968}, {4, 0x467310d9}, {5, 0xd4001938}, {6, 0x701270b8}}},
    {"13", {{1, 0x5a9183ed}, {2, 0x04e63449}, {3, 0x3c1283b9}}},
    {"14", {{1, 0x27aa9034}}},
    {"15", {{1, 0x0d25f454}}},
    {"16", {{4, 0xcf1546fc}, {5, 0x574aadc0}, {6, 0x13a8ca58}, {7, 0x7856d168}, {8, 0xe690b09c}}},
    {"17",
     {{1, 0x69fce17c},
      {2, 0x43efa0cf},
      {3, 0x15f0f8e7},
      {4, 0xe9dcbbea},
      {5, 0x5104ef74},
      {6, 0x27902445},
      {7, 0x01eaf637}}},
    {"18", {{1, 0xd3646685}, {2, 0xf4844490}}},
    {"19", {{2, 0xfd8b00b2}, {3, 0x253292a0}, {4, 0x54488b68}, {5, 0x243ba5e6}}},
    {"20", {{1, 0xdda6872c}, {2, 0xaf7c6a58}, {3, 0x7618cd5a}, {4, 0xc93c2f68}}},
    {"21", {{1, 0x9b4cc4fd}, {2, 0xfd55cf4d}, {3, 0x2060eb6b}, {4, 0x973a99f7}}},
    {"22", {{1, 0x1b1709d5}, {2, 0x76e14d22}, {3, 0x0d065c9c}, {4, 0x0d8156a8}, {5, 0x5c67dce6}}},
    {"23", {{1, 0x7654df70}, {2, 0x7a07e965}, {3, 0x52883a5d}, {4, 0xb45fd0b0}, {5, 0x8a4ed936}}},
    {"24", {{1, 0xf6df207d}}},
    {"25", {{1, 0x45dd2faf}}},
    {"26", {{1, 0x2622a907}, {2, 0x8411c46d}, {3, 0x8dccf9b0}, {4, 0x2ba8f064}}},
};

// FNV-1a, because std::hash differs between libraries.
uint32_t checksum_of_version(const LabCode& lab, int version) {
  constexpr uint64_t seeds = 100;
  const bool is_current = version == lab.make_data(1).lab_version;
  uint32_t sum = 2166136261U;
  for (uint64_t seed = 1; seed <= seeds; ++seed) {
    const RunData data = is_current ? lab.make_data(seed) : lab.make_earlier_data(seed, version);
    for (const char c : to_json(data)) {
      sum = (sum ^ static_cast<uint8_t>(c)) * 16777619U;
    }
  }
  return sum;
}

TEST(LabVersions, KeepTheirData) {
  for (const LabCode& lab : all_labs()) {
    std::map<int, uint32_t> pinned =
        pinned_checksums.contains(lab.id) ? pinned_checksums.at(lab.id) : std::map<int, uint32_t>();
    const int current = lab.make_data(1).lab_version;
    const int oldest = lab.make_earlier_data ? lab.make_earlier_data(1, 0).lab_version : current;
    for (int version = oldest; version <= current; ++version) {
      const uint32_t sum = checksum_of_version(lab, version);
      EXPECT_EQ(sum, pinned[version])
          << fmt::format("lab {} has {{{}, {:#010x}}}", lab.id, version, sum);
    }
    EXPECT_EQ(pinned.begin()->first, oldest) << "lab " << lab.id << " has lost an earlier version";
  }
}

}  // namespace
}  // namespace kraftlab
