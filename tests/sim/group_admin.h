// SimGroupAdmin: administrators of groups, who send their requests at the same time, each on a connection
// of its own.
//
// They set and delete the start offsets of a share group without members. They commit offsets of a
// temporary topic for several groups, by the topic's name or id. They delete offsets and groups, and they
// delete the topic and create it again. Any error may come back, but some response must (wire.h).
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "tests/sim/client.h"

namespace kafka::sim {

// The only topic that has committed offsets and is deleted.
inline constexpr std::string_view temporary_topic = "temporary";

class SimGroupAdmin final : public SimClient {
 public:
  // The ids of the groups that have offsets are `id_bytes` long, or a few bytes if that is 0.
  SimGroupAdmin(World& world, Wire& wire, Machine machine, const std::vector<int32_t>& brokers,
                std::string shared_topic, size_t id_bytes);

  void start();
  void stop() { is_stopped_ = true; }

 private:
  void send_several();
  void change_share_group(const std::string& channel);
  void change_offsets(const std::string& channel);
  void commit(const std::string& group, const std::string& channel);
  void delete_groups(const std::vector<std::string>& groups, const std::string& channel);
  void create_topic();
  void delete_topic();

  std::string shared_topic_;  // of the share group
  int16_t replication_factor_;
  std::vector<std::string> groups_;
  bool has_topic_ = false;  // as far as it knows
  int share_changes_under_way_ = 0;
  bool is_stopped_ = false;
};

}  // namespace kafka::sim
