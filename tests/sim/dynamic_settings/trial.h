// Trial: one run of a row of the table of dynamic settings (dynamic_settings_test.cc).
//
// A row's scenario starts a cluster, makes something depend on the setting's old value, calls
// change(), and returns whether it saw the effect of the new value. The trial knows where the setting
// is changed: on the topic, on each broker, and so on. In a control run, change() changes nothing.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "broker/core/replica/partition.h"
#include "protocol/api/00_produce.h"
#include "protocol/api/01_fetch.h"
#include "protocol/record_batch.h"
#include "tests/sim/dynamic_settings/socket.h"

namespace kafka::sim::dynamic {

inline constexpr const char* topic_name = "t";
inline constexpr const char* group_name = "g";
inline constexpr const char* day_ms = "86400000";

enum class Level : uint8_t { Topic, Group, Broker, Cluster, Quota };

class Trial;

struct Row {
  Level level;  // the table adds the cluster's default, and the broker's synonym
  std::string name;
  std::string before;  // empty: not set
  std::string after;
  bool (*scenario)(Trial&);
  ConfigMap topic = {};    // other settings of the topic
  ConfigMap cluster = {};  // other dynamic settings of all brokers
  bool per_broker = true;  // false: the controller decides by it, so a broker's own does not count
};

std::vector<Row> rows_of_logs();
std::vector<Row> rows_of_cleaner();
std::vector<Row> rows_of_replication();
std::vector<Row> rows_of_clients();
std::vector<Row> rows_of_groups();
std::vector<Row> rows_of_security();

struct Target {
  Level level;
  std::string name;
};

struct Setup {
  int brokers = 1;  // more than one have a separate controller
  int partitions = 1;
  ConfigMap properties = {};
  std::function<void(SimMachine&)> prepare = [](SimMachine&) {};  // before its node starts
};

// Throws, so that a scenario whose setup has failed proves nothing, not even in a control run.
void require(bool holds, const std::string& what);

class Trial {
 public:
  Trial(const Row& row, Target target, bool is_control)
      : row_(row), target_(std::move(target)), is_control_(is_control) {}

  // The topic has a replica on each broker, broker 1 leads, and the setting has its old value.
  void start(Setup setup = {});
  void set(const std::string& value) { alter({{target_.name, value}}); }  // in a control run, too
  void change() { change({{target_.name, row_.after}}); }
  // For a value that only the scenario knows, or a setting that cannot change alone.
  void change(const ConfigMap& settings);
  bool has_changed() const { return has_changed_; }

  const Row& row() const { return row_; }
  Script& script() { return script_.value(); }
  Socket& socket() { return socket_.value(); }  // open from the start
  Node& node(int32_t id = 1) { return *script().cluster.machine(id).node; }
  Partition& replica(int32_t broker = 1);
  Log& log() { return replica().log(); }
  int64_t wall_ms() { return SimClocks::epoch_ms + script().now_ms(); }
  void run_for(int64_t ms) { script().run_for(ms); }
  bool within(int64_t ms, const std::function<bool()>& is) { return script().run_until(is, ms); }

  // All records have the same key.
  struct Batch {
    int records = 1;
    size_t value_bytes = 10;
    int64_t ahead_ms = 0;
    BatchFields fields = {};
  };
  Bytes batch_of(const Batch& batch);
  ProduceRequest produce_request(const Bytes& batch, int16_t acks = 1, int32_t partition = 0);
  ProduceResponse::PartitionProduceResponse produce(const Bytes& batch, int16_t acks = 1);
  void append(const Batch& batch);  // requires success
  // With Produce v11, whose broker does not add the partition to a transaction.
  ErrorCode produce_in_unknown_transaction();
  FetchRequest fetch_request(int32_t max_wait_ms);
  void roll() { log().roll(node().now_ms()).value(); }

 private:
  void create_topic(const Setup& setup);
  void alter(const ConfigMap& settings);
  void alter_quota(const std::string& key, double value);

  const Row& row_;
  Target target_;
  bool is_control_;
  bool has_changed_ = false;
  std::optional<Script> script_;
  std::optional<Socket> socket_;
};

}  // namespace kafka::sim::dynamic
