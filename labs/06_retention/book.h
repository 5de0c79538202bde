// Lab 06: the rule about the address book, which the program builds from the compacted topic.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "labs/grader/language/message.h"
#include "labs/grader/model/model.h"
#include "labs/grader/verdict/verdict.h"

namespace kraftlab::book {

// Returns the last record in `addresses` of each customer who has not left, by the customer's name.
std::map<std::string, Record> current_addresses(const Model& model);

// Describes a record's value for a verdict, with different words for null and for an empty value.
Message words_for(const std::optional<std::string>& value);

Finding check(const Model& model);

}  // namespace kraftlab::book
