// Lab 06, the settings of the two topics: which are wrong, and the advice for each.
#pragma once

#include <optional>
#include <string>

#include "labs/grader/model/model.h"
#include "labs/grader/verdict/verdict.h"

namespace kraftlab::topic_settings {

// The topic has one partition, and forgets only by the settings that it got on day 1.
std::optional<Finding> wrong_setup(const Model& model, const std::string& topic);

// If the program's settings never reached the topic, advice about their values would mislead.
Message settings_advice(const Model& model, const std::string& topic, Message otherwise);

bool keeps_a_week(const Model& model);
bool has_size_limit(const Model& model, const std::string& topic);

Message retention_advice(const Model& model, bool is_early);

// With the policy delete, old records go unless retention has no limit.
bool may_delete(const Model& model, const std::string& topic);

Message compaction_advice(const Model& model);

}  // namespace kraftlab::topic_settings
