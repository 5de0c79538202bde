// ./lab run and kraftlab supervise. They are defined in labs/testing, which the first build
// compiles after lab 01.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "labs/local/os/places.h"

namespace kraftlab {

// As the command line has them.
struct TestClusterPlan {
  int nodes = 1;
  std::vector<std::string> topics;    // NAME[:PARTITIONS[:REPLICAS]][:SETTING=VALUE]...
  std::vector<std::string> settings;  // NAME=VALUE
  std::vector<std::string> faults;    // broker/evidence/faults.h; `node N:` may come first
  uint16_t port = 0;                  // of node 1; 0: any
  bool is_secure = false;
  bool has_registry = false;
};

struct RunOptions {
  TestClusterPlan cluster;
  std::string record;  // a file for the recording; empty: it is kept only if the command fails
  std::vector<std::string> command;
  bool tries_every_fault = false;  // every_fault.h; the rest is for that
  std::vector<std::string> clients = {};
  std::vector<std::string> only = {};  // a fault must contain one of these texts
  int outage_s = 12;
  int runs_max = 50;
  int jobs = 1;
  bool is_json = false;
};

// The command's exit status. As with env(1): 125 if the nodes fail, 126 or 127 if it does not start.
int run_with_nodes(const Places& places, const RunOptions& options);

// Starts a service inside ./lab run, and again whenever it fails, as a container's restart policy
// does. Returns the status of its last start. SIGINT, SIGTERM and SIGHUP stop the service for good.
int supervise(const std::vector<std::string>& command);

}  // namespace kraftlab
