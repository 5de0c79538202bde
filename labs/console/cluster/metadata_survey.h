// MetadataSurvey: the cluster's metadata, even if some nodes hang or are out of date. A broker that has
// lost the controller goes on answering with what it knew, so several brokers are asked at once.
//
// Thread: one at a time.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "labs/console/cluster/inquiries.h"
#include "labs/console/cluster/kafka_calls.h"

namespace kraftlab::console {

// Metadata responses by the id of the node that sent them. A negative id stands for a bootstrap
// address.
using MetadataViews = std::map<int32_t, std::shared_ptr<const kafka::MetadataResponse>>;

// Returns the key of the most current view: that of the node that most views list as a live broker;
// among those, the one with the highest leader epochs. `views` must not be empty.
int32_t most_current(const MetadataViews& views);

struct Survey {
  // The most current response, or null if no node responded.
  std::shared_ptr<const kafka::MetadataResponse> metadata;
  HostPort source;  // The address that `metadata` came from.
  MetadataViews views;
  // All known nodes, including those that the metadata no longer lists.
  std::map<int32_t, HostPort> nodes;
  std::optional<Refusal> refusal;  // why no metadata came
};

class MetadataSurvey {
 public:
  static constexpr size_t witnesses_max = 9;  // The most nodes that one round asks.

  struct Round {
    Moment deadline;
    Moment oldest;  // A response from before this time does not count.
    // Nodes that are not asked, because they are known to be dead or paused.
    std::set<int32_t> left_out{};
  };

  MetadataSurvey(KafkaCalls& client, std::vector<HostPort> bootstrap)
      : client_(client), bootstrap_(std::move(bootstrap)) {}

  // Remembers a node's address. Returns whether the node or its address is new.
  bool learn(int32_t node, const HostPort& address);
  Survey look(const Round& round);

 private:
  struct Known {
    HostPort address;
    Moment listed_at;
  };

  std::map<int32_t, HostPort> witnesses(const Round& round) const;
  Survey ask(const std::map<int32_t, HostPort>& witnesses, const Round& round);

  KafkaCalls& client_;
  std::vector<HostPort> bootstrap_;
  std::map<int32_t, Known> known_;
  bool needs_bootstrap_ = true;  // True if no known node responded in the last round.
  Inquiries<kafka::MetadataResponse> inquiries_;
};

}  // namespace kraftlab::console
