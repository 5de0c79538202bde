// Lab 15: the rules about the runbook's reports.
#pragma once

#include <vector>

#include "labs/15_quorum/schedule.h"
#include "labs/grader/language/message.h"
#include "labs/grader/model/model.h"
#include "labs/grader/verdict/verdict.h"

namespace kraftlab::quorum_runbook {

// Lists what the grader has done to the controllers, for a finding.
Message trouble_line(const Model& model);

// Returns nothing until each step has its report.
std::vector<Record> all_reports(const Model& model);

// Whether the quorum had no leader at some time in the step. The grader causes no election during a
// step, so if there is one, the machine was too busy.
bool lacked_quorum(const Model& model, const Step& step);

// These two rules are about the steps before two_dead.
Finding quorum_is_asked(const Model& model);
Finding leader_is_named(const Model& model);

// This rule is about two_dead and the step after it.
Finding outage_is_reported(const Model& model);

}  // namespace kraftlab::quorum_runbook
