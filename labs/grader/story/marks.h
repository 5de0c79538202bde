// Marks: what happened in a run without a client's request. A node was killed, a partition got a new
// leader, a log was truncated. The console's page says it in the same words.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "labs/grader/model/history.h"

namespace kraftlab {

struct Mark {
  int64_t time_us = 0;
  std::string text;  // "Node 1 is killed"
  std::string more;  // "epoch 3 · in sync: 2"
  bool is_bad = false;
};

// Reads a history in pieces, as it grows, and remembers what it has seen.
class MarkReader {
 public:
  // `acts` name the programs of a run.
  explicit MarkReader(bool is_cluster, std::vector<Environment> acts = {});
  ~MarkReader();

  // The marks of the next piece, in the order of time.
  std::vector<Mark> take(const kafka::evidence::History& piece);

  // Who leads what now, a line for each partition.
  std::vector<std::string> leaders() const;

 private:
  struct Known;
  std::unique_ptr<Known> known_;
};

// Of a whole run, in the order of time.
std::vector<Mark> marks_of(const History& history);

}  // namespace kraftlab
