#include <fmt/format.h>

#include "tests/unit/zookeeper/harness.h"

namespace kafka::zookeeper {
namespace {

std::string assignment_of(uint64_t partitions) {
  std::string json;
  for (uint64_t index = 0; index < partitions; ++index) {
    json += fmt::format(R"({}"{}":[{},{}])", index == 0 ? "" : ",", index, 1 + (index % 2),
                        2 - (index % 2));
  }
  return R"({"version":1,"partitions":{)" + json + "}}";
}

void change_at_random(Harness& cluster) {
  Random& random = cluster.random;
  const std::string topic = fmt::format("t{}", random.below(3));
  const auto config = [&](const char* key) {
    return random.below(3) == 0 ? config_json({})
                                : config_json({{key, std::to_string(1000 + random.below(3))}});
  };
  const std::vector<std::string> quotas = {"users/a", "users/a/clients/b%20c", "clients/<default>",
                                           "users/<default>/clients/<default>"};
  const auto id = static_cast<int32_t>(1 + random.below(2));
  switch (random.below(6)) {
    case 0:
    case 1:
      cluster.set_or_create("/brokers/topics/" + topic, assignment_of(1 + random.below(4)));
      break;
    case 2:
      cluster.create("/admin/delete_topics/" + topic);
      break;
    case 3:
      if (cluster.image.topic(topic) != nullptr) {
        EXPECT_EQ(cluster.set_or_create("/config/topics/" + topic, config("retention.ms")),
                  Code::Ok);
      }
      break;
    case 4:
      EXPECT_EQ(cluster.set_or_create("/config/" + quotas[random.below(quotas.size())],
                                      config("producer_byte_rate")),
                Code::Ok);
      break;
    default:
      cluster.image.broker(id)->fenced ? cluster.start_broker(id) : cluster.fence(id);
  }
}

// The watches that must fire between two readings of the whole tree.
std::set<std::pair<std::string, EventType>> events_between(
    const std::map<std::string, Data>& before, const std::map<std::string, Data>& after) {
  std::set<std::pair<std::string, EventType>> events;
  for (const auto& [path, old] : before) {
    const auto now = after.find(path);
    if (now == after.end() || now->second.stat.czxid != old.stat.czxid) {
      events.emplace(path, EventType::Deleted);
      continue;
    }
    if (now->second.data != old.data) {
      EXPECT_GT(now->second.stat.version, old.stat.version) << path;
      events.emplace(path, EventType::DataChanged);
    }
    if (now->second.stat.cversion != old.stat.cversion) {
      events.emplace(path, EventType::ChildrenChanged);
    }
  }
  return events;
}

TEST(Service, AfterRandomChangesTheTreeIsTheImagesAndEachChangeFiredItsWatch) {
  size_t fired = 0;
  for (uint64_t seed = 1; seed <= 10; ++seed) {
    SCOPED_TRACE(fmt::format("seed {}", seed));
    Harness cluster(seed);
    cluster.connect(1);
    for (uint64_t watcher = 2; watcher < 40; ++watcher) {
      cluster.connect(watcher);
      std::map<std::string, Data> before;
      cluster.walk(watcher, "/", true, before);
      change_at_random(cluster);
      std::set<std::pair<std::string, EventType>> events;
      for (const Change& event : cluster.take_events(watcher)) {
        events.emplace(event.path, event.type);
      }
      cluster.service->on_disconnect(watcher);
      std::map<std::string, Data> after;
      cluster.walk(1, "/", false, after);
      for (const auto& event : events_between(before, after)) {
        ASSERT_TRUE(events.contains(event)) << event.first << " " << static_cast<int>(event.second);
        ++fired;
      }
      for (const auto& [path, type] : events) {
        ASSERT_TRUE(!after.contains(path) || frame_of(after[path]) != frame_of(before[path]))
            << path;
      }
      Tree fresh;
      fresh.set_position(0, cluster.now_ms.wall);
      View(cluster.image, fresh).show_settings({});
      fresh.put("/controller_epoch", after["/controller_epoch"].data);
      ASSERT_EQ(fresh.znodes().size(), after.size());
      for (const auto& [path, znode] : fresh.znodes()) {
        ASSERT_EQ(after[path].data, znode.data) << path;
      }
    }
  }
  EXPECT_GT(fired, 500U);
}

TEST(Service, TheSettingsOfATopicWaitForItsCreation) {
  Harness cluster;
  cluster.connect(1);
  const std::string config =
      config_json({{"retention.ms", "5"}, {"message.format.version", "2.8"}});
  EXPECT_EQ(cluster.create("/config/topics/t", config), Code::Ok);
  EXPECT_EQ(cluster.create("/brokers/topics/t", assignment_of(1)), Code::Ok);
  EXPECT_EQ(cluster.image.topic_configs("t"), (ConfigMap{{"retention.ms", "5"}}));
  EXPECT_TRUE(cluster.warnings.at(0).contains("message.format.version is left out"));
}

TEST(Service, OfTwoWritesToOneVersionTheSecondFails) {
  Harness cluster;
  cluster.connect(1);
  cluster.connect(2);
  cluster.create("/brokers/topics/t", assignment_of(1));
  cluster.send(1, Op::SetData, SetDataRequest{"/brokers/topics/t", assignment_of(2), 0});
  cluster.send(2, Op::SetData, SetDataRequest{"/brokers/topics/t", assignment_of(3), 0});
  EXPECT_TRUE(cluster.received[1].empty()) << "answered before the commit";
  cluster.run_operations();
  EXPECT_EQ(cluster.received[1].at(0).header.code, Code::Ok);
  EXPECT_EQ(cluster.received[2].at(0).header.code, Code::BadVersion);
  EXPECT_EQ(cluster.image.topic("t")->partitions.size(), 2U);
}

TEST(Service, AClientThatConnectsAgainHearsWhatItMissed) {
  Harness cluster;
  cluster.connect(1);
  const ConnectResponse first = cluster.connect(2);
  const int64_t seen = cluster.ask(2, Op::Ping).header.zxid;
  cluster.service->on_disconnect(2);
  cluster.fence(1);
  cluster.create("/brokers/topics/t", assignment_of(1));
  EXPECT_EQ(cluster.connect(3, {.session_id = first.session_id, .password = "wrong"}).timeout_ms,
            0);
  EXPECT_EQ(
      cluster.connect(4, {.session_id = first.session_id, .password = first.password}).session_id,
      first.session_id);
  cluster.ask(4, Op::SetWatches,
              SetWatchesRequest{seen,
                                {"/brokers/ids/1", "/controller", "/brokers/ids/2"},
                                {"/brokers/topics/t"},
                                {"/brokers/ids"}});
  EXPECT_EQ(cluster.take_events(4),
            (std::vector<Change>{{EventType::Deleted, "/brokers/ids/1"},
                                 {EventType::DataChanged, "/controller"},
                                 {EventType::Created, "/brokers/topics/t"},
                                 {EventType::ChildrenChanged, "/brokers/ids"}}));
  cluster.fence(2);
  EXPECT_EQ(cluster.take_events(4), (std::vector<Change>{{EventType::Deleted, "/brokers/ids/2"}}));
}

TEST(Service, ASilentSessionExpires) {
  Harness cluster;
  const ConnectResponse silent = cluster.connect(1, {.timeout_ms = 1});
  cluster.connect(2, {.timeout_ms = 1});
  EXPECT_EQ(silent.timeout_ms, 4000);
  cluster.now_ms += 3999;
  cluster.ask(2, Op::Ping);
  cluster.now_ms = cluster.service->next_deadline_ms();
  cluster.service->expire_sessions(cluster.now_ms);
  cluster.collect();
  EXPECT_EQ(cluster.closed, std::set<uint64_t>{1});
  EXPECT_EQ(
      cluster.connect(3, {.session_id = silent.session_id, .password = silent.password}).timeout_ms,
      0);
}

TEST(Service, APasswordIsNotShownAndSurvivesAWrite) {
  Harness cluster;
  cluster.connect(1);
  const std::string key = "listener.name.a.ssl.key.password";
  EXPECT_EQ(cluster.create("/config/brokers/1", config_json({{key, "hunter2"}})), Code::Ok);
  EXPECT_EQ(cluster.ask(1, Op::GetData, ReadRequest{"/config/brokers/1"}).as<Data>().data,
            config_json({}));
  cluster.set_or_create("/config/brokers/1", config_json({{"log.retention.ms", "5"}}));
  EXPECT_EQ(cluster.image.configs({ConfigResourceType::Broker, "1"}),
            (ConfigMap{{key, "hunter2"}, {"log.retention.ms", "5"}}));
}

}  // namespace
}  // namespace kafka::zookeeper
