// Notes on what a fault search cannot cover, because the run without faults did not do it, and on
// what the test does not notice. Pure.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "labs/grader/diagnoses/run_output.h"
#include "labs/grader/model/model.h"
#include "labs/testing/fault_search.h"

namespace kraftlab {

// Adds a note if the program that fetched these records committed nothing, or ended before
// auto-commit could run. A lookup table or a restored state gets no note.
void note_missing_commits(const Model& model, const Fetch& delivery, bool is_member,
                          std::set<std::string>& notes);

// `known` are the client ids that wrote, fetched or committed.
void note_other_clients(const Model& model, std::set<std::string> known, const SearchScope& scope,
                        std::set<std::string>& notes);

// The ids of the command's clients that write or read records.
std::set<std::string> writers_and_readers(const Model& model);

// After a fault has broken the test, adds a note if it may have hit a client with which the test
// itself writes or reads. `clients` are those of the run without faults, because this run may have
// ended early.
void note_hit_client(const Model& model, const std::set<std::string>& clients,
                     const std::set<int>& supervised, std::set<std::string>& notes);

// Adds a note about a topic in which even the run without faults stores every record several times.
void note_doubled_topics(const RunOutput& baseline, std::set<std::string>& notes);

// The runs that the test passed although topics had other records than without faults.
class AcceptedDifferences {
 public:
  void add(const std::string& fault, const RunOutput& baseline, RunOutput output);
  // Adds one note, with the run that differed most as its example.
  void note(std::set<std::string>& notes) const;

 private:
  size_t runs_ = 0;
  std::pair<int64_t, std::string> largest_;  // how many records differed, and the note's example
};

}  // namespace kraftlab
