// The cluster as a browser sees it: brokers, what they lead, and the quorum of the controllers. Of
// the nodes of ./lab cluster also whether they run, and the network between them; and what the page's
// buttons do to them.
#pragma once

#include <filesystem>
#include <string>

#include "labs/console/cluster/kafka_calls.h"
#include "labs/console/cluster/replication.h"
#include "labs/console/server/http.h"

namespace kraftlab::console {

// `program`: kraftlab, which knows the nodes of ./lab cluster; empty: they are not that.
// With ?nodes, the response says only which nodes run, and causes no traffic between them.
json describe_cluster(KafkaCalls& client, Replication& replication, const std::filesystem::path& program, const Request& request);

// kill, pause, resume, revive, cut or heal, with {"node", "other"}. Returns the command that does the
// same and what it said.
json order_cluster(std::filesystem::path program, const std::string& order, json wanted);

// Where a controller of ./lab cluster listens; a Refusal if `node` is none.
HostPort controller_address_of(const std::filesystem::path& program, int64_t node);

// Runs ./lab switch. Then a new console takes over this one's address and token.
json change_layout(const std::filesystem::path& program, const json& wanted);

}  // namespace kraftlab::console
