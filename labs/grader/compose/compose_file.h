// A compose file as far as a lab looks at it: one service's environment and published ports.
//
//   services:
//     broker:
//       ports:
//         - "9094:9092"
//       environment:
//         KAFKA_NODE_ID: 1          (or a list: - KAFKA_NODE_ID=1)
//
// yaml-cpp reads the YAML; the meaning is Docker Compose's: anchors and merge keys (<<), variables
// (compose_variables.h), ports in all their forms (compose_ports.h), x- extensions. What names
// other files or services (extends, include, env_file) is refused: `docker compose config` prints
// the file with all of that in its place. Pure: text in.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "labs/grader/compose/compose_ports.h"
#include "labs/grader/compose/compose_variables.h"
#include "protocol/result.h"

namespace kraftlab {

struct ComposeService {
  std::map<std::string, std::string> environment;
  std::vector<PublishedPort> ports;
  std::vector<std::string> remarks;  // a valid file may still not mean what its author thinks
};

// Fails with the line, the column and what is wrong there.
Result<ComposeService> read_compose(std::string_view text, std::string_view service,
                                    const Variables& variables = {});

}  // namespace kraftlab
