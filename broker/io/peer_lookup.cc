#include "broker/io/peer_lookup.h"

#include <utility>

namespace kafka {

void PeerLookup::look_up(evidence::ConnectionEnds ends, Done done) {
  next_.connections.push_back(std::move(ends));
  next_.done.push_back(std::move(done));
  begin_next();
}

void PeerLookup::begin_next() {
  if (running_ || next_.done.empty()) {
    return;
  }
  running_ = std::make_shared<Search>(std::exchange(next_, {}));
  const auto run = [&search = *running_] {
    search.found = evidence::processes_of_peers(search.connections);
  };
  thread_.run(run, [this, weak = std::weak_ptr(running_)] {
    if (const auto search = weak.lock()) {
      running_.reset();
      begin_next();
      for (size_t i = 0; i < search->done.size(); ++i) {
        search->done[i](search->found[i]);
      }
    }
  });
}

}  // namespace kafka
