// The abstract Unix socket of ./lab run, which KRAFTLAB_RUN names. It takes one command for each
// connection (labs/testing/test_cluster.h), from `./lab cluster`, a supervisor or the Python module.
//
//   command    a line
//   response   "ok\n" or "error\n", then the output or the reason, up to the end of the stream
#pragma once

#include <functional>
#include <string>

#include "labs/local/os/descriptor.h"
#include "protocol/result.h"

namespace kraftlab {

using kafka::Result;

// Accepts the next connection, and replies with what `handle` returns for its command.
void take_run_order(const Descriptor& listener,
                    const std::function<Result<std::string>(const std::string&)>& handle);

// Sends one command to the socket `run`, and returns its output.
Result<std::string> ask_nodes_of_run(const std::string& run, const std::string& order);

// Runs `./lab cluster WORDS` inside ./lab run, and returns the exit status.
int order_nodes_of_run(const std::string& run, const std::string& order);

}  // namespace kraftlab
