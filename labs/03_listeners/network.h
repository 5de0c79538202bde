// Lab 03: which addresses lead to the broker, judged by the listeners and published ports that the
// evidence records (labs/grader/compose/container.h).
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "labs/grader/model/model.h"

namespace kraftlab {

// Turns "127.0.0.1:9092" into "localhost:9092", which is how the evidence spells it.
std::string canonical_address(const std::string& address);

// Says why `address` does not lead from `place` ("inside" or "outside" the container network) to a
// listener for clients. Returns nothing if it does, or if the evidence is too old to have the
// ports.
Message why_unreachable(const Model& model, const std::string& place, const std::string& address);

// Returns the addresses to which `place` has tried to connect, in the order of their first use.
std::vector<std::string> dialled_by(const Model& model, const std::string& place);
bool has_dialled(const Model& model, const std::string& place, const std::string& address);

// Whether `place` has no address left to try: none at all leads to a listener for clients, or each
// one in its file has failed.
bool is_cut_off(const Model& model, const std::string& place);

struct ClientListener {
  std::string name;
  std::string port;        // The port in the container.
  std::string advertised;  // Empty if KAFKA_ADVERTISED_LISTENERS has no entry for the listener.
};

// Returns the listeners that accept clients from outside the broker's container.
std::vector<ClientListener> client_listeners(const Model& model);

// Returns the first of these whose advertised host exists in `place`.
std::optional<ClientListener> listener_for(const Model& model, const std::string& place);

// Says which edits still separate `place` from listener_for(). Returns nothing if there is no such
// listener, or no edit is left.
Message missing_edits(const Model& model, const std::string& place);

}  // namespace kraftlab
