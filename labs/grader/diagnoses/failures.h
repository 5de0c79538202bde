// Collects the errors of all responses, and whether each client has recovered from them.
#pragma once

#include "labs/grader/diagnoses/catalog.h"
#include "labs/grader/diagnoses/error_table.h"
#include "labs/grader/diagnoses/statuses.h"

namespace kraftlab::diagnoses {

// The requests of one API that got the same error for the same subject, with no recovery in between.
struct Failure {
  kafka::ApiKey api;
  ErrorInfo info;
  Status status;  // From the response to the last request.
  std::vector<Fact> requests;
  bool is_over = false;

  const Fact& last() const { return requests.back(); }
  int64_t duration_us() const { return last().arrived_us - requests.front().arrived_us; }
};

// A response that a quota delayed counts as the error THROTTLING_QUOTA_EXCEEDED.
std::vector<Failure> failures_in(const Traffic& traffic);

// Looks for the failure's cause in the other requests, and writes it into `one`, which arrives with
// the general text of the error table. It is defined in error_causes.cc.
void explain_failure(const Traffic& traffic, const Failure& failure, Diagnosis& one);
// Does the same for a group that has refused a client. It is defined in group_refusals.cc.
void explain_group_refusal(const Traffic& traffic, const Failure& failure, Diagnosis& one);

}  // namespace kraftlab::diagnoses
