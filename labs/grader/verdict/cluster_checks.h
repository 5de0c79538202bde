// Checks for the labs on a cluster. There the grader starts a program once for each STEP, and only
// after the step before has done its work. A step that has not begun is never held against a program.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "labs/grader/language/message.h"
#include "labs/grader/model/action.h"
#include "labs/grader/model/model.h"
#include "labs/grader/verdict/outcome.h"
#include "labs/grader/verdict/verdict.h"

namespace kraftlab {

// Returns a failure if no cluster was started because of a line in cluster.properties.
std::optional<Finding> refused_settings(const Model& model, const Message& expected);

// Returns whether that time is so long ago that every node's evidence file has reached it. Each
// node writes a file of its own.
bool is_recorded_by_all(const Model& model, int64_t time_us);

// Returns when program `act` started, or INT64_MAX if the evidence has no such start.
int64_t act_started_us(const Model& model, int act);
// Returns whether program `act` has exited by itself, and nothing that it left in the background
// still sends requests.
bool act_is_over(const Model& model, int act);

// Returns the actions that start each program when the one before has ended, for a run without
// faults. The program with the number `service` never ends, so nothing waits for it.
std::vector<Action> acts_in_turn(const Model& model, int service = 0);

// A step of a lab in which one program sends the lines of one of the run's lists.
struct SendingStep {
  int act = 0;  // The program's number, from 1.
  std::string list;
  int64_t began_us = 0;  // When the step began, or INT64_MAX if it has not begun.
};

struct SteppedTopic {
  std::string topic;
  std::vector<SendingStep> steps;
  // Whether records may be lost: a new leader may lack them, and acks=0 is enough.
  bool may_lose = false;
};

// Returns whether the leader has acknowledged a record for each line of the list.
bool is_written(const Model& model, const SteppedTopic& wanted, const std::string& list);

// Fails with a record that is not listed, or that repeats an acknowledged one. A repeat after an error
// is a retry: these labs do not ask for an idempotent producer.
Finding check_no_surplus(const Model& model, const ExpectedTopic& wanted, const Message& expected,
                         const Message& advice);

// Checks the topic's whole content: each line is sent in its step, acknowledged and kept in order,
// and there is no other record.
Finding check_steps(const Model& model, const SteppedTopic& wanted, const Message& expected);

// Works as check_scope(), but also allows a program to change `setting` for the brokers.
Finding check_cluster_scope(const Model& model, Scope scope, std::string_view setting);

}  // namespace kraftlab
