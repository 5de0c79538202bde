// ./lab run: a broker or a cluster around any command (run/test_cluster.h).
//
// The command finds the nodes in BOOTSTRAP. KRAFTLAB_RUN names an abstract Unix socket, which takes
// one order for each connection: `./lab cluster` and the Python module send theirs there.
//
//   order   a line
//   answer  "ok\n" or "error\n", then the output or the reason, up to the end of the stream
#pragma once

#include <string>
#include <vector>

#include "labs/grader/run/test_cluster.h"
#include "labs/local/os/places.h"

namespace kraftlab {

struct RunOptions {
  TestClusterPlan cluster;
  std::string record;  // a file for the recording; empty: it is kept only if the command fails
  std::vector<std::string> command;
  bool tries_every_fault = false;  // every_fault.h; the rest is for that
  std::vector<std::string> clients = {};
  int runs_max = 50;
  bool is_json = false;
};

// The command's exit status. As with env(1): 125 if the nodes fail, 126 or 127 if it does not start.
int run_with_nodes(const Places& places, const RunOptions& options);

// The output of one order to the nodes that KRAFTLAB_RUN names.
Result<std::string> ask_nodes_of_run(const std::string& run, const std::string& order);

// `./lab cluster WORDS` inside that command.
int order_nodes_of_run(const std::string& run, const std::string& order);

}  // namespace kraftlab
