// PeerLookup: finds the processes at the other ends of connections (evidence/peer_process.h) on a
// thread of its own. Connections that arrive during one search share the next search. Callbacks run
// in the order of the calls, and never after the destructor.
//
// Thread: the core thread.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "broker/evidence/peer_process.h"
#include "broker/io/disk_thread.h"
#include "broker/io/event_loop.h"

namespace kafka {

class PeerLookup {
 public:
  using Done = std::function<void(const evidence::PeerProcess&)>;

  explicit PeerLookup(EventLoop& loop) : thread_(loop) {}

  void look_up(evidence::ConnectionEnds ends, Done done);

 private:
  struct Search {
    std::vector<evidence::ConnectionEnds> connections;
    std::vector<Done> done;
    std::vector<evidence::PeerProcess> found;
  };

  void begin_next();

  Search next_;
  std::shared_ptr<Search> running_;  // Null while no search runs.
  PosixDiskThread thread_;  // Declared last, so that the thread stops before running_ is destroyed.
};

}  // namespace kafka
