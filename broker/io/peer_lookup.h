// PeerLookup: finds the processes at the other ends of connections (evidence/peer_process.h) on a
// thread of its own. Connections that come during one search share the next. Answers come in the
// order of the questions, and none after the destructor.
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
  std::shared_ptr<Search> running_;  // null: none
  PosixDiskThread thread_;           // ends before the search that it uses
};

}  // namespace kafka
