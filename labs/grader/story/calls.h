// Calls: what a run's clients asked the brokers for, and what they got, in the words that the
// console's page uses, too: "Produce payments[0]", "already stored at 40–49". Routine is left out:
// look-ups, heartbeats, fetches that brought nothing, and what brokers say to each other.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "labs/grader/model/history.h"

namespace kraftlab {

struct Call {
  enum class Tone { Ordinary, Recognized, Wrong };  // Recognized: a retry whose records were stored

  const Exchange* exchange = nullptr;
  size_t client = 0;  // its place in Calls::clients
  std::string ask;    // "Produce payments[0]"
  int64_t records = 0;
  std::string answer;  // "stored at"; what it says of offsets goes on with these:
  int64_t first = -1;  // -1: none
  int64_t next = -1;   // the offset behind the last one
  Tone tone = Tone::Ordinary;
  bool is_shared = false;   // of a share group: the client's next call may have any other offsets
  bool is_notable = false;  // no error, but worth a row: a release, a second delivery
};

struct Calls {
  std::vector<Call> calls;           // they point into the history
  std::vector<std::string> clients;  // "shop, librdkafka 2.0.2", in the order in which they came
};

// What the grader did before the program began is left out as well.
Calls calls_of(const History& history);

}  // namespace kraftlab
