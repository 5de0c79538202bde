#include <gtest/gtest.h>

#include <random>

#include "broker/base/env.h"
#include "broker/core/controller/uuids.h"
#include "broker/core/security/standard_authorizer.h"

namespace kafka {
namespace {

using StoredAcl = AclTable::Acl;

StoredAcl topic_acl(AclPermission permission, AclOperation operation, std::string name,
                    PatternType pattern = PatternType::Literal) {
  static SeededRandom ids(1);
  return {.id = random_uuid(ids),
          .resource_type = static_cast<int8_t>(ResourceType::Topic),
          .resource_name = std::move(name),
          .pattern_type = static_cast<int8_t>(pattern),
          .principal = "User:anna",
          .host = "*",
          .operation = static_cast<int8_t>(operation),
          .permission_type = static_cast<int8_t>(permission)};
}

class Authorizing : public testing::Test {
 protected:
  Authorizing() { authorizer.note_metadata_loaded(); }

  bool may(AclOperation operation, std::string_view topic) const {
    return authorizer.decide(acls, anna, {operation, ResourceType::Topic, topic}).is_allowed;
  }
  bool may_write_somewhere() const {
    return authorizer.allows_some(acls, anna, AclOperation::Write, ResourceType::Topic);
  }

  const Subject anna{"User:anna", "10.0.0.1"};
  AclTable acls;
  StandardAuthorizer authorizer;
};

TEST_F(Authorizing, ReadImpliesDescribeButItsDenialImpliesNothing) {
  EXPECT_FALSE(may(AclOperation::Describe, "orders"));
  acls.add(topic_acl(AclPermission::Allow, AclOperation::Read, "orders"));
  acls.add(topic_acl(AclPermission::Deny, AclOperation::Read, "ord", PatternType::Prefixed));
  EXPECT_TRUE(may(AclOperation::Describe, "orders"));
  EXPECT_FALSE(may(AclOperation::Read, "orders"));
  EXPECT_FALSE(may(AclOperation::DescribeConfigs, "orders"));
}

TEST_F(Authorizing, NobodyPassesBeforeTheMetadataIsLoaded) {
  acls.add(topic_acl(AclPermission::Allow, AclOperation::All, "*"));
  EXPECT_TRUE(may(AclOperation::Read, "orders"));
  authorizer = {};
  EXPECT_FALSE(may(AclOperation::Read, "orders"));
  EXPECT_FALSE(may_write_somewhere());
}

TEST_F(Authorizing, SomeTopicMustBeLeftByTheDenials) {
  acls.add(topic_acl(AclPermission::Allow, AclOperation::Write, "shop.a", PatternType::Prefixed));
  acls.add(topic_acl(AclPermission::Deny, AclOperation::Write, "shop.a"));
  EXPECT_TRUE(may_write_somewhere());
  acls.add(topic_acl(AclPermission::Deny, AclOperation::All, "shop.", PatternType::Prefixed));
  EXPECT_FALSE(may_write_somewhere());
}

bool reading_all_allows(const AclTable& acls, const Subject& who, std::string_view topic) {
  bool is_allowed = false;
  for (const auto& [id, acl] : acls.by_id()) {
    const bool covers = PatternType{acl.pattern_type} == PatternType::Prefixed
                            ? topic.starts_with(acl.resource_name)
                            : acl.resource_name == topic || acl.resource_name == "*";
    if (covers && (acl.principal == who.principal || acl.principal == "User:*") &&
        (acl.host == who.host || acl.host == "*")) {
      if (AclPermission{acl.permission_type} == AclPermission::Deny) {
        return false;
      }
      is_allowed = true;
    }
  }
  return is_allowed;
}

TEST_F(Authorizing, TheIndexAgreesWithReadingEveryAcl) {
  constexpr std::array names = {"a", "ab", "abc", "b", "*", "*a"};
  std::seed_seq seed{1};
  std::mt19937 random(seed);
  const auto any_of = [&](const auto& choices) { return choices.at(random() % choices.size()); };
  for (int step = 0; step < 5000; ++step) {
    StoredAcl acl = topic_acl(
        any_of(std::array{AclPermission::Allow, AclPermission::Allow, AclPermission::Deny}),
        AclOperation::Read, any_of(names),
        any_of(std::array{PatternType::Literal, PatternType::Prefixed}));
    acl.principal = any_of(std::array{"User:anna", "User:boris", "User:*"});
    acl.host = any_of(std::array{"*", "10.0.0.1", "10.0.0.2"});
    acls.add(acl);
    if (acls.by_id().size() > 6) {
      acls.remove(Uuid(std::next(acls.by_id().begin(), step % 7)->first));
    }
    if (step % 5 == 0) {
      acls = acls.clone();
    }
    for (const char* name : names) {
      ASSERT_EQ(may(AclOperation::Read, name), reading_all_allows(acls, anna, name))
          << "step " << step << ", topic " << name;
    }
  }
}

}  // namespace
}  // namespace kafka
