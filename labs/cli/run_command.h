// ./lab run and kraftlab supervise. They are defined in labs/testing, which the first build
// compiles after lab 01.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "labs/local/os/places.h"

namespace kraftlab {

// The options for the nodes of ./lab run, as the command line gives them.
struct TestClusterPlan {
  int nodes = 1;
  // Each has the form NAME[:PARTITIONS[:REPLICAS]][:SETTING=VALUE]...
  std::vector<std::string> topics;
  std::vector<std::string> settings;  // Broker settings, each as NAME=VALUE.
  // Faults in the syntax of broker/evidence/faults.h. Each may begin with `node N:`.
  std::vector<std::string> faults;
  uint16_t port = 0;  // The port of node 1, or 0 for any free port.
  bool is_secure = false;
  bool has_registry = false;
};

struct RunOptions {
  TestClusterPlan cluster;
  // The file for the recording. Without one, the recording is kept only if the command fails.
  std::string record;
  std::vector<std::string> command;
  // --every-fault (every_fault.h). The fields below apply only to that search.
  bool tries_every_fault = false;
  std::vector<std::string> clients = {};
  // If this is not empty, a fault must contain one of these texts.
  std::vector<std::string> only = {};
  int outage_s = 12;
  int runs_max = 50;
  int jobs = 1;
  bool is_json = false;
};

// Runs the command with its own nodes, and returns its exit status. As with env(1): 125 if the
// nodes fail, 126 or 127 if it does not start.
int run_with_nodes(const Places& places, const RunOptions& options);

// Starts a service inside ./lab run, and again whenever it fails, as a container's restart policy
// does. Returns the status of its last start. SIGINT, SIGTERM and SIGHUP stop the service for good.
int supervise(const std::vector<std::string>& command);

}  // namespace kraftlab
