// What the runtime does for every coordinator, shown with a small one.
#include "broker/core/coordinator/runtime.h"

#include <gtest/gtest.h>

#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "broker/core/coordinator/loader.h"
#include "protocol/record_batch.h"

namespace kafka::test {
namespace {

// A whole coordinator: it gives each name to one client only. A record is a name that was given.
struct NameShard : CoordinatorShard<CoordinatorOutput<std::string, ErrorCode>> {
  std::set<std::string> given;

  Decision ask_for(const std::string& name, const ReplyTo& to) const {
    if (!under_way().empty()) {  // perhaps for this name: the client retries
      return {.reply = Reply{to, ErrorCode::ConcurrentTransactions}};
    }
    if (given.contains(name)) {
      return {.reply = Reply{to, ErrorCode::DuplicateResource}};
    }
    return {.records = {name}, .reply = Reply{to, ErrorCode::None}};
  }
  void apply(const std::string& name, TimeMs, const Purpose&) override { given.insert(name); }

  static void set_error(ErrorCode& response, ErrorCode error) { response = error; }
  static KeyAndValue encode(const std::string& name) {
    return {.key = Bytes(name.begin(), name.end()), .value = Bytes()};
  }
  static Result<std::optional<std::string>> decode(BytesView key, std::optional<BytesView>) {
    return std::string(key.begin(), key.end());
  }
};

class UniqueNames : public testing::Test {
 protected:
  using Output = NameShard::Output;

  UniqueNames() {
    coordinator.set_partition_count(1);
    load(3);
    coordinator.finish_loading(0, 0);
  }
  // A new leader epoch begins: the partition is loaded again.
  Output load(int32_t leader_epoch) {
    Output out;
    coordinator.begin_loading(0, leader_epoch, out);
    return out;
  }
  Output ask_for(const std::string& name) {
    const ReplyTo to{.connection_id = 7};
    return coordinator.decide(coordinator.shard_for(name), {to, ErrorCode::None},
                              [&](const NameShard& shard) { return shard.ask_for(name, to); });
  }
  Output appended(const Output& decided, ErrorCode error = ErrorCode::None) {
    Output out;
    coordinator.appended(decided.appends.at(0), error, TimeMs{}, out);
    return out;
  }
  bool is_given(const std::string& name) { return coordinator.shard(0)->given.contains(name); }
  // The only reply, if there is one.
  static std::optional<ErrorCode> reply(const Output& out) {
    EXPECT_LE(out.replies.size(), 1U);
    return out.replies.empty() ? std::nullopt : std::optional(out.replies[0].response);
  }

  CoordinatorRuntime<NameShard> coordinator{SIZE_MAX};
};

TEST_F(UniqueNames, AReplyWaitsForItsRecords) {
  const Output decided = ask_for("ada");
  ASSERT_EQ(decided.appends.size(), 1U);
  EXPECT_EQ(decided.appends[0].leader_epoch, 3);
  EXPECT_EQ(reply(decided), std::nullopt);
  EXPECT_FALSE(is_given("ada"));
  EXPECT_EQ(reply(appended(decided)), ErrorCode::None);
  EXPECT_TRUE(is_given("ada"));
}

TEST_F(UniqueNames, AReplyWithoutRecordsLeavesAtOnce) {
  appended(ask_for("ada"));
  EXPECT_EQ(reply(ask_for("ada")), ErrorCode::DuplicateResource);
}

TEST_F(UniqueNames, ARuleSeesWhichRecordsAreUnderWay) {
  const Output first = ask_for("ada");
  EXPECT_EQ(reply(ask_for("ada")), ErrorCode::ConcurrentTransactions);
  appended(first);
  EXPECT_EQ(reply(ask_for("ada")), ErrorCode::DuplicateResource);
}

TEST_F(UniqueNames, RecordsThatCannotBeStoredChangeNothing) {
  const Output decided = ask_for("ada");
  EXPECT_EQ(reply(appended(decided, ErrorCode::NotEnoughReplicas)),
            ErrorCode::CoordinatorNotAvailable);
  EXPECT_FALSE(is_given("ada"));
  EXPECT_EQ(reply(appended(ask_for("ada"))), ErrorCode::None);
}

TEST_F(UniqueNames, WithoutALoadedPartitionTheReplyIsAnError) {
  load(4);
  EXPECT_EQ(reply(ask_for("ada")), ErrorCode::CoordinatorLoadInProgress);
  Output none;
  coordinator.unload(0, none);
  EXPECT_EQ(reply(ask_for("ada")), ErrorCode::NotCoordinator);
}

TEST_F(UniqueNames, WhenTheLeadershipMovesWaitingClientsAreToldAndLateAppendsAreIgnored) {
  const Output decided = ask_for("ada");
  EXPECT_EQ(reply(load(4)), ErrorCode::NotCoordinator);
  EXPECT_EQ(reply(appended(decided)), std::nullopt);
  EXPECT_FALSE(is_given("ada"));
}

TEST_F(UniqueNames, ANewLeaderKnowsWhatIsInTheLog) {
  BatchBuilder log;
  for (const std::string name : {"ada", "grace"}) {
    const KeyAndValue record = NameShard::encode(name);
    log.add(0, record.key, *record.value);
  }
  Output none;
  CoordinatorLoader loader(coordinator.begin_loading(0, 4, none), TimeMs{});
  ASSERT_TRUE(loader.load(log.build()).has_value());
  coordinator.finish_loading(0, 0);
  EXPECT_EQ(reply(ask_for("ada")), ErrorCode::DuplicateResource);
  EXPECT_EQ(reply(appended(ask_for("edsger"))), ErrorCode::None);
}

}  // namespace
}  // namespace kafka::test
