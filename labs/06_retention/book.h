// Lab 06, the address book: what a reader of the compacted topic has to make of it.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "labs/grader/language/message.h"
#include "labs/grader/model/model.h"
#include "labs/grader/verdict/verdict.h"

namespace kraftlab::book {

// By name: the last record in `addresses` of each customer who has not left.
std::map<std::string, Record> current_addresses(const Model& model);

// Tells null from empty.
Message words_for(const std::optional<std::string>& value);

Finding check(const Model& model);

}  // namespace kraftlab::book
