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

// By the node that answered. A negative number is a bootstrap address.
using MetadataViews = std::map<int32_t, std::shared_ptr<const kafka::MetadataResponse>>;

// The view of the node that most views list as a live broker; among those, the one with the highest
// leader epochs. `views` must not be empty.
int32_t most_current(const MetadataViews& views);

struct Survey {
  std::shared_ptr<const kafka::MetadataResponse> metadata;  // the most current; null: none came
  HostPort source;                                          // where that came from
  MetadataViews views;
  std::map<int32_t, HostPort> nodes;  // also those that the metadata no longer lists
  std::optional<Refusal> refusal;     // why no metadata came
};

class MetadataSurvey {
 public:
  static constexpr size_t witnesses_max = 9;  // that are asked in one round

  struct Round {
    Moment deadline;
    Moment oldest;                 // an answer from before does not count
    std::set<int32_t> left_out{};  // known to be dead or paused
  };

  MetadataSurvey(KafkaCalls& client, std::vector<HostPort> bootstrap)
      : client_(client), bootstrap_(std::move(bootstrap)) {}

  // Returns whether the node or its address is new.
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
  bool needs_bootstrap_ = true;  // no known node answered the last time
  Inquiries<kafka::MetadataResponse> inquiries_;
};

}  // namespace kraftlab::console
