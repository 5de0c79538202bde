// What the console's page of a lab needs to know about grading.
#pragma once

#include <nlohmann/json.hpp>

#include "labs/grader/verdict/verdict.h"
#include "labs/local/os/places.h"

namespace kraftlab {

// Prints the events of grade_event_mark.h for one grading, if they are wanted. The end comes with the
// destructor, when the progress has been written.
class GradeEvents {
 public:
  explicit GradeEvents(bool is_wanted);
  ~GradeEvents();
  GradeEvents(const GradeEvents&) = delete;
  GradeEvents& operator=(const GradeEvents&) = delete;

  // Keeps the verdict for the end event. Returns false if no events are wanted, and the caller must
  // then show the verdict.
  bool take(const Places& places, const Verdict& verdict);
  bool take_trial(const Translation& words, const Verdict& result);
  // Prints a progress event if the progress has changed.
  void report(const nlohmann::json& progress);

 private:
  bool is_wanted_;
  nlohmann::json verdict_;
  nlohmann::json trial_;
  nlohmann::json progress_;
};

}  // namespace kraftlab
