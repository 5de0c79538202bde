#include "broker/core/group/share/simple_assignor.h"

#include <gtest/gtest.h>

#include <algorithm>

namespace kafka::test {
namespace {

TEST(SimpleAssignor, AsMembersJoinEverybodyHasWorkAndEveryPartitionHasAMember) {
  const Uuid topic{0, 1};
  PartitionSet assignable;
  for (int32_t partitions = 1; partitions <= 9; ++partitions) {
    assignable[topic].insert(partitions - 1);
    std::vector<PartitionSet> targets;
    const auto assign = [&] {
      std::vector<ShareSubscriber> members;
      for (const PartitionSet& target : targets) {
        members.push_back({{topic}, &target});
      }
      return assign_shares(members, assignable);
    };
    while (targets.size() < 25) {
      targets.emplace_back();
      SCOPED_TRACE(testing::Message() << targets.size() << " members, " << partitions);
      targets = assign();
      std::set<int32_t> covered;
      std::set<size_t> sizes;
      for (const PartitionSet& target : targets) {
        covered.insert(target.at(topic).begin(), target.at(topic).end());
        sizes.insert(count_of(target));
      }
      EXPECT_EQ(covered, assignable[topic]);
      EXPECT_GE(*sizes.begin(), 1u);
      EXPECT_LE(*sizes.rbegin(), *sizes.begin() + 1);
      for (size_t member = 0; const PartitionSet& again : assign()) {
        EXPECT_TRUE(std::ranges::includes(again.at(topic), targets[member++].at(topic)));
      }
    }
  }
}

TEST(SimpleAssignor, MembersGetOnlyTheirOwnTopics) {
  const Uuid a{0, 1}, b{0, 2}, nobodys{0, 3};
  EXPECT_EQ(assign_shares({{{a}}, {{a, b}}}, {{a, {0}}, {b, {0, 1}}, {nobodys, {0}}}),
            (std::vector<PartitionSet>{{{a, {0}}}, {{a, {0}}, {b, {0, 1}}}}));
}

}  // namespace
}  // namespace kafka::test
