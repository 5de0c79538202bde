// Feature levels and who must support them (broker/core/controller/update_features.cc).
#include "broker/core/controller/features.h"
#include "tests/unit/core/controller/controller_fixture.h"

namespace kafka {
namespace {

constexpr int8_t upgrade = 1, safe_downgrade = 2, unsafe_downgrade = 3;

class FeatureUpdates : public ControllerTest {
 protected:
  FeatureUpdates() {
    RegisterControllerRecord self;
    self.controller_id = 1;
    apply({self});
  }
  Decision<UpdateFeaturesResponse> update(const std::string& feature, int16_t level,
                                          int8_t type = upgrade, bool validate_only = false) {
    UpdateFeaturesRequest request;
    auto& asked = request.feature_updates.emplace_back();
    asked.feature = feature;
    asked.max_version_level = level;
    asked.upgrade_type = type;
    request.validate_only = validate_only;
    return controller_.decide_update_features(request, 2);
  }
  ErrorCode error_of(const Decision<UpdateFeaturesResponse>& decision) {
    return static_cast<ErrorCode>(decision.reply.error_code);
  }
};

TEST_F(FeatureUpdates, ALevelThatEverybodySupportsIsWritten) {
  add_broker(1);
  const auto decision = update("group.version", 1);
  EXPECT_EQ(error_of(decision), ErrorCode::None);
  EXPECT_EQ(texts_of(decision.records), Lines{"FeatureLevel group.version=1"});
}

TEST_F(FeatureUpdates, ALevelThatOneBrokerDoesNotSupportIsRefused) {
  BrokerRegistration old = registration(2);
  std::erase_if(old.features, [](const auto& f) { return f.name == "group.version"; });
  apply(must(controller_.decide_register_broker(old, next_offset_, now_ms_)).batches);
  const auto decision = update("group.version", 1);
  EXPECT_EQ(error_of(decision), ErrorCode::InvalidUpdateVersion);
  EXPECT_TRUE(decision.records.empty());
}

TEST_F(FeatureUpdates, UnknownFeaturesAndLevelsAreRefused) {
  EXPECT_EQ(error_of(update("no.such.feature", 1)), ErrorCode::InvalidUpdateVersion);
  EXPECT_EQ(error_of(update("group.version", 9)), ErrorCode::InvalidUpdateVersion);
  EXPECT_EQ(error_of(update("group.version", -1)), ErrorCode::InvalidUpdateVersion);
  EXPECT_EQ(error_of(update("group.version", 1, 7)), ErrorCode::InvalidUpdateVersion);
}

TEST_F(FeatureUpdates, ADowngradeMustBeMeant) {
  set_feature("group.version", 1);
  EXPECT_EQ(error_of(update("group.version", 0)), ErrorCode::InvalidUpdateVersion);
  EXPECT_EQ(texts_of(update("group.version", 0, safe_downgrade).records),
            Lines{"FeatureLevel group.version=0"});
  EXPECT_EQ(error_of(update("group.version", 1, unsafe_downgrade)), ErrorCode::None);
}

TEST_F(FeatureUpdates, MetadataVersionDoesNotGoDownWhereRecordsChanged) {
  EXPECT_EQ(error_of(update("metadata.version", 29, safe_downgrade)),
            ErrorCode::InvalidUpdateVersion);
  set_feature(metadata_version_feature, 29);
  EXPECT_EQ(texts_of(update("metadata.version", 28, safe_downgrade).records),
            Lines{"FeatureLevel metadata.version=28"});
}

TEST_F(FeatureUpdates, EnablingElrLeavesOneMinIsrForAllBrokers) {
  const auto set_min_isr = [this](const std::string& broker, const std::string& value) {
    ConfigRecord record;
    record.resource_type = static_cast<int8_t>(ConfigResourceType::Broker);
    record.resource_name = broker;
    record.name = "min.insync.replicas";
    record.value = value;
    apply({record});
  };
  const auto changes = [this] {
    Lines lines;
    for (const MetadataRecord& record : update(std::string(elr_feature), 1).records) {
      if (const auto* config = std::get_if<ConfigRecord>(&record)) {
        lines.push_back(config->resource_name + "=" + config->value.value_or("removed"));
      }
    }
    return lines;
  };
  set_feature(elr_feature, 0);
  set_min_isr("7", "3");
  EXPECT_EQ(changes(), (Lines{"=1", "7=removed"}));
  set_min_isr("", "2");
  EXPECT_EQ(changes(), Lines{"7=removed"});
}

TEST_F(FeatureUpdates, OneRefusalRefusesAll) {
  UpdateFeaturesRequest request;
  request.feature_updates.push_back({"group.version", 1, false, upgrade});
  request.feature_updates.push_back({"share.version", 9, false, upgrade});
  const auto decision = controller_.decide_update_features(request, 2);
  EXPECT_EQ(error_of(decision), ErrorCode::InvalidUpdateVersion);
  EXPECT_TRUE(decision.records.empty());
}

TEST_F(FeatureUpdates, ValidationWritesNothing) {
  const auto decision = update("group.version", 1, upgrade, true);
  EXPECT_EQ(error_of(decision), ErrorCode::None);
  EXPECT_TRUE(decision.records.empty());
}

TEST_F(FeatureUpdates, AnUnregisteredControllerBlocksNoUpgrade) {
  RegisterControllerRecord gone;
  gone.controller_id = 2;
  apply({gone});
  EXPECT_EQ(error_of(update("share.version", 2)), ErrorCode::InvalidUpdateVersion);
  apply(must(controller_.decide_unregister_controller(2)));
  EXPECT_EQ(error_of(update("share.version", 2)), ErrorCode::None);
}

TEST_F(FeatureUpdates, OnlyAnotherRegisteredControllerIsUnregistered) {
  const auto refusal = [&](int32_t id) {
    const auto decision = controller_.decide_unregister_controller(id);
    return decision ? ErrorCode::None : decision.error().code;
  };
  EXPECT_EQ(refusal(1), ErrorCode::InvalidRequest);
  EXPECT_EQ(refusal(2), ErrorCode::ControllerIdNotRegistered);
  set_feature(metadata_version_feature, metadata_version::cidr_acls);
  EXPECT_EQ(refusal(2), ErrorCode::UnsupportedVersion);
}

}  // namespace
}  // namespace kafka
