// SimAdmin: makes the topics of the run, and then changes what can be changed under traffic: topics
// come and go, replicas are reassigned and moved, leaders elected, settings altered (admin_settings.h).
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "broker/config/properties.h"
#include "protocol/api/44_incremental_alter_configs.h"
#include "tests/sim/client.h"

namespace kafka::sim {

struct TopicPlan {
  std::string name;
  int32_t partitions = 1;
  int16_t replication_factor = 1;
  int32_t min_insync = 1;
  ConfigMap configs = {};  // the others
};

class SimAdmin final : public SimClient {
 public:
  SimAdmin(World& world, Wire& wire, Machine machine, std::vector<int32_t> brokers,
           std::vector<TopicPlan> plans);

  void start();
  // Commits an offset for the group, which then never expires and keeps its epochs.
  void preserve_group(const std::string& group, const std::function<void()>& then);
  void meddle(int64_t pause_ms_max);  // from now on something is changed every so often
  void keep_moving();                 // and many times a second a replica changes its directory
  void keep_configuring();            // and about once a second a setting changes
  // The compacted topic has a short retention, which only its policy and the absent cleaner hold back.
  void expect_no_cleaner() { has_cleaner_ = false; }
  void stop();                        // lifts the throttles
  bool topics_are_there() const { return there_.size() == plans_.size(); }

 private:
  void create(const TopicPlan& plan);
  void change_something();
  void create_short_lived();
  void delete_short_lived();
  void reassign();
  void reassign_to(const std::string& name, int32_t index, const std::vector<int32_t>& replicas,
                   std::function<void(bool answered)> done);
  void elect();
  void move_leader();
  void move_directory();
  void ask_for_cleanup();
  void configure();
  void alter(int32_t broker, IncrementalAlterConfigsRequest::AlterConfigsResource resource,
             std::function<void()> on_failure);

  std::vector<int32_t> brokers_;
  std::vector<TopicPlan> plans_;
  std::set<std::string> there_;
  std::vector<std::string> short_lived_;
  int last_topic_ = 0;
  bool keeps_moving_ = false;
  bool has_cleaner_ = true;
  int changes_under_way_ = 0;  // of settings
  bool stopped_ = false;
};

}  // namespace kafka::sim
