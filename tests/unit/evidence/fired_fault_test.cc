// A rule cannot search a FiredFault as if it were a string, whatever the compiler's warnings are.
#include "broker/evidence/fired_fault.h"

#include <gtest/gtest.h>

#include <string>
#include <string_view>
#include <type_traits>

namespace kafka {
namespace {

template <class Text>
constexpr bool can_search_as_text =
    std::is_convertible_v<Text, std::string_view> || std::is_convertible_v<Text, std::string> ||
    requires(const Text& text) { text.starts_with("lose"); } ||
    requires(const Text& text) { text.ends_with("lose"); } ||
    requires(const Text& text) { text.contains("lose"); } ||
    requires(const Text& text) { text.find("lose"); } ||
    requires(const Text& text) { text.substr(1); };

TEST(FiredFaultType, CannotBeSearchedAsText) {
  EXPECT_TRUE(can_search_as_text<std::string>);
  EXPECT_FALSE(can_search_as_text<FiredFault>);
}

}  // namespace
}  // namespace kafka
