// kraftlab-links: the network between the nodes of a local cluster, see links.h. `./lab cluster` and the
// labs start it (labs/local/cluster/cluster.h).
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <cstdio>
#include <string>
#include <vector>

#include "labs/local/cluster/links/links.h"

int main(int argc, char** argv) {
  CLI::App app{"Relays the connections between local nodes, and can cut them."};
  std::string control;
  std::vector<std::string> ports;
  std::string order;
  app.add_option("--control", control, "the Unix socket for commands")->required();
  app.add_option("--link", ports,
                 "NODE:LISTEN:TARGET, a node and a port to relay for it; repeatable");
  app.add_option("--order", order,
                 "send a command instead: 'cut 1 2', 'heal', 'list', 'node 1 PID'");
  CLI11_PARSE(app, argc, argv);
  if (!order.empty()) {
    return kraftlab::send_order(control, order);
  }
  std::vector<kraftlab::Link> links;
  for (const std::string& text : ports) {
    const auto link = kraftlab::parse_link(text);
    if (!link) {
      fmt::print(stderr, "kraftlab-links: {} is not of the form NODE:LISTEN:TARGET\n", text);
      return 1;
    }
    links.push_back(*link);
  }
  return kraftlab::serve_links(control, links);
}
