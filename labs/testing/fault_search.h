// Which faults `./lab run --every-fault` injects, chosen from a run without faults. Pure.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "labs/grader/model/model.h"

namespace kraftlab {

struct SearchScope {
  // The process groups that are restarted. If there are any, the other clients are the test's own.
  std::set<int> supervised;
  // The client ids that get faults. If this is empty, all clients do.
  std::vector<std::string> clients;
  int nodes = 1;
  int outage_s = 0;
  std::set<int> jobs = {};  // The supervised process groups that exit by themselves.
};

struct FaultToTry {
  std::string fault;  // The fault in the syntax of broker/evidence/faults.h.
  std::string story;  // One sentence that tells the user what the fault did.
  bool is_handover = false;
};

struct SearchPlan {
  std::vector<FaultToTry> faults;
  std::set<std::string> notes;  // Sentences that say which faults are left out, and why.
  // Why a service gets no handover, in words that can follow "because".
  std::set<std::string> handover_obstacles;
};

SearchPlan plan_search(const Model& model, const SearchScope& scope);

}  // namespace kraftlab
