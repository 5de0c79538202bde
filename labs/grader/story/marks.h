// Marks: what happened in a run without a client's request. A node was killed, a partition got a new
// leader, a log was truncated.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "labs/grader/model/model.h"
#include "labs/grader/story/rows.h"

namespace kraftlab {

// Reads a history in pieces, as it grows, and remembers what it has seen.
class MarkReader {
 public:
  // `acts` name the programs of a run.
  explicit MarkReader(bool is_cluster, std::vector<Environment> acts = {});
  ~MarkReader();

  // The marks of the next piece, in the order of time. `speakers`: one for each exchange.
  std::vector<Mark> take(const Model& piece, std::span<const std::string> speakers);

  // Who leads what now, a line for each partition.
  std::vector<std::string> leaders() const;

 private:
  struct Known;
  std::unique_ptr<Known> known_;
};

}  // namespace kraftlab
