// A fetch limit withholds a topic's records from consumers, from one offset on in each partition.
// A test's cluster uses it to divide the input between two copies of a service
// (labs/testing/handover.h).
//
// A consumer sees what a slow broker could show it: the true high watermark, and fewer records. A
// batch that spans the limit ends there, as if its producer had sent two batches.
//
// The limit is the line "TOPIC OFFSET" in a file beside kraftlab.faults.path. A Fetch reads that file
// each time it finds records, so a new limit also applies to the requests that are already waiting.
#pragma once

#include <string>

namespace kafka {

inline std::string fetch_limit_path(const std::string& faults_path) {
  return faults_path + ".limit";
}

}  // namespace kafka
