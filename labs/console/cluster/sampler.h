// Sampler: reads the cluster's offsets every five seconds, so that a chart has a past when its page
// opens. A reading is four small requests to each broker. A large cluster is read less often.
//
// Thread: any. The readings have a thread of their own.
#pragma once

#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "labs/console/cluster/charts.h"
#include "labs/console/cluster/metadata_survey.h"

namespace kraftlab::console {

class Sampler {
 public:
  Sampler(KafkaCalls& client, std::vector<HostPort> bootstrap)
      : client_(client), survey_(client, std::move(bootstrap)) {}

  // Starts the readings, unless they have already started.
  void start();

  // Returns what `choose` takes from the charts, with "now_ms" added. It also starts the readings.
  json chart(const std::function<json(const Charts&)>& choose);

 private:
  void run(const std::stop_token& stop);
  Reading read();
  void read_brokers(Reading& reading, Moment began);

  KafkaCalls& client_;
  MetadataSurvey survey_;
  Inquiries<Offsets> ends_;
  Inquiries<std::map<std::string, GroupProgress>> groups_;
  std::mutex mutex_;  // Guards charts_ and thread_.
  Charts charts_;
  // The thread is the last member, so that it ends before the members that it uses.
  std::jthread thread_;
};

}  // namespace kraftlab::console
