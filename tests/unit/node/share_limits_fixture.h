// The limits of share groups, for the walk through the table in limits_test.cc.
#pragma once

#include "broker/core/group/limits.h"
#include "broker/core/group/share/share_heartbeat.h"
#include "broker/core/share/limits.h"
#include "broker/core/share/sessions.h"
#include "broker/core/share/state_shard.h"
#include "protocol/api/10_find_coordinator.h"
#include "protocol/api/78_share_fetch.h"
#include "tests/unit/node/node_fixture.h"

namespace kafka {

class ShareLimits : public NodeTest {
 public:
  void share_group_id() {
    ShareGroupHeartbeatRequest request{std::string(share_group_id_bytes_max, 'g'), "m", 1};
    EXPECT_TRUE(check_heartbeat(request));
    request.group_id += 'g';
    EXPECT_FALSE(check_heartbeat(request));
  }
  void share_topics() {
    ShareGroupHeartbeatRequest request{"g", "m"};
    request.subscribed_topic_names.emplace(share_topics_per_member_max, "t");
    EXPECT_TRUE(check_heartbeat(request));
    request.subscribed_topic_names->push_back("t");
    EXPECT_FALSE(check_heartbeat(request));
  }
  void share_sessions() {
    stop();
    start({{"group.share.max.share.sessions", "1"}, {"group.share.max.size", "1"}});
    TestClient client = connect();
    EXPECT_EQ(client.ask<ShareFetchResponse>(ShareFetchRequest{"g", "a"}, 2).error_code, 0);
    EXPECT_EQ(ErrorCode{client.ask<ShareFetchResponse>(ShareFetchRequest{"g", "b"}, 2).error_code},
              ErrorCode::ShareSessionLimitReached);
  }
  void partitions_of_a_share_session() {
    ShareSessions sessions(100);
    EXPECT_TRUE(open_with(sessions, "a", share_session_partitions_max, 1));
    EXPECT_FALSE(open_with(sessions, "b", share_session_partitions_max + 1, 1));
  }
  void partitions_of_share_sessions() {
    ShareSessions sessions(100);
    for (size_t i = 0; i < share_sessions_partitions_max / share_session_partitions_max; ++i) {
      ASSERT_TRUE(open_with(sessions, std::to_string(i), share_session_partitions_max, 1));
    }
    EXPECT_FALSE(open_with(sessions, "more", 1, 1));
    EXPECT_TRUE(open_with(sessions, "honest", 1, 2));
  }
  void records_in_flight() {
    EXPECT_EQ(acquired_of("many", 1, {.records = share_records_in_flight_max + 1}),
              share_records_in_flight_max);
  }
  void share_fetch_bytes() {
    EXPECT_EQ(acquired_of("large", 10, {.value_bytes = 1'000'000}),
              share_fetch_bytes_max / 1'000'000);
  }
  void share_state_bytes() {
    States states;
    states.runtime.finish_loading(0, 0);
    StateCharge others{{.connection_id = 1}};
    states.runtime.limit().resize(others, share_state_bytes_max, false);
    EXPECT_EQ(states.ask<InitializeShareState>("new"), ErrorCode::None);
    states.runtime.limit().resize(others, 2 * share_state_bytes_max, false);
    EXPECT_EQ(states.ask<InitializeShareState>("new"), ErrorCode::CoordinatorNotAvailable);
    EXPECT_EQ(states.ask<WriteShareState>("g"), ErrorCode::None);
  }
  void share_state_ranges() {
    States states;
    WriteShareState::Question write;
    write.state_batches.resize(share_state_batches_max);
    EXPECT_EQ(states.ask<WriteShareState>("g", write), ErrorCode::None);
    write.state_batches.emplace_back();
    EXPECT_EQ(states.ask<WriteShareState>("g", write), ErrorCode::CoordinatorNotAvailable);
  }
  void share_writes() {
    States states;
    for (size_t i = 0; i < share_writes_under_way_max; ++i) {
      ASSERT_EQ(states.ask<SummarizeShareState>("g"), ErrorCode::None);
      states.shard.append({{ShareUpdateRecord()}}, states.out);
    }
    EXPECT_EQ(states.ask<WriteShareState>("g"), ErrorCode::CoordinatorLoadInProgress);
  }

 private:
  // A share coordinator with state for one partition of the group g.
  struct States {
    States() { shard.apply(ShareSnapshotRecord{{"g"}, ShareState()}, {}, {}); }

    template <class Api>
    ErrorCode ask(const std::string& group, const typename Api::Question& question = {}) {
      const auto ruling = shard.decide({group, {Uuid(), 0}}, question, {});
      return ruling ? ErrorCode::None : ruling.error().code;
    }

    ShareStateContext context{.exists = [](const TopicIdPartition&) { return true; }};
    CoordinatorRuntime<ShareStateShard> runtime{
        share_state_bytes_max, [this] { return std::make_unique<ShareStateShard>(context); }};
    ShareStateOutput out;
    ShareStateShard& shard = runtime.begin_loading(0, 0, out);
  };

  static bool open_with(ShareSessions& sessions, const std::string& member, size_t count,
                        uint64_t connection) {
    std::vector<TopicIdPartition> partitions;
    while (partitions.size() < count) {
      partitions.push_back({Uuid(), static_cast<int32_t>(partitions.size())});
    }
    return sessions.open({"g", member}, {"host", connection}) &&
           sessions.change({"g", member}, partitions, {});
  }

  // How many records a fetch without limits of its own acquires from a new topic.
  int64_t acquired_of(const std::string& topic, int batches, const TestBatch& batch) {
    stop();
    start({{"share.coordinator.state.topic.replication.factor", "1"},
           {"share.coordinator.state.topic.num.partitions", "1"}});
    const ShareKey key{"g", {create_topic("shared-" + topic), 0}};
    TestClient client = connect();
    const Bytes bytes = make_batch(batch);
    for (int i = 0; i < batches; ++i) {
      client.ask<ProduceResponse>(produce_request("shared-" + topic, bytes), 9);
    }
    client.ask<FindCoordinatorResponse>(
        FindCoordinatorRequest{.key_type = 2, .coordinator_keys = {key.text()}}, 6);
    client.ask<InitializeShareState::Response>(InitializeShareState::request_of(key, {}), 0);
    ShareFetchRequest fetch{"g", "a", 0, 5'000, 1, INT32_MAX, INT32_MAX, INT32_MAX};
    fetch.topics.push_back({key.partition.topic_id, {{0}}});
    const auto response = client.ask<ShareFetchResponse>(fetch, 2);
    return response.responses.at(0).partitions.at(0).acquired_records.at(0).last_offset + 1;
  }
};

}  // namespace kafka
