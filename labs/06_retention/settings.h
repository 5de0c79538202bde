// Lab 06: finds wrong settings of the topics `visits` and `addresses`, and gives advice for each.
#pragma once

#include <optional>
#include <string>

#include "labs/grader/model/model.h"
#include "labs/grader/verdict/verdict.h"

namespace kraftlab::topic_settings {

// Fails unless the topic has one partition, keeps the settings of day 1, and the program deletes
// nothing itself.
std::optional<Finding> wrong_setup(const Model& model, const std::string& topic);

// Returns `otherwise`, unless the broker created the topic automatically. The program's settings
// then never reached the topic, and advice about their values would mislead.
Message settings_advice(const Model& model, const std::string& topic, Message otherwise);

bool keeps_a_week(const Model& model);
bool has_size_limit(const Model& model, const std::string& topic);

Message retention_advice(const Model& model, bool is_early);

// Whether retention can delete the topic's records: its policy has `delete`, and a limit of time or
// size.
bool may_delete(const Model& model, const std::string& topic);

Message compaction_advice(const Model& model);

}  // namespace kraftlab::topic_settings
