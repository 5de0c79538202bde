#include "broker/core/security/api_rights.h"

#include <gtest/gtest.h>

#include "broker/handlers/registry.h"

namespace kafka {
namespace {

TEST(RightsOfApis, EveryHandlerHasARow) {
  for (const RegistryRow& row : registry()) {
    const ApiRights* rights = find_rights(row.key, 0, false);
    ASSERT_NE(rights, nullptr) << "add " << name(row.key) << " to api_rights.cc";
    EXPECT_EQ(rights->key, row.key);
  }
}

}  // namespace
}  // namespace kafka
