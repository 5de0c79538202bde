// The mistakes of a first producer or consumer, in a run without faults. As in diagnosis.h, each is
// named only if the model has its evidence.
#pragma once

#include <optional>
#include <string_view>

#include "labs/grader/verdict/outcome.h"

namespace kraftlab {

// For a surplus record without a known cause: the missing record that it resembles most, and the
// field that differs.
Message nearest_expected(const Model& model, const ExpectedTopic& wanted, const Record& record);

// From what became of the last attempt to send it, or from what a stuck program did last. Empty if
// nothing shows why it is missing.
Message advice_for_missing(const Model& model, const ExpectedTopic& wanted,
                           const ExpectedRecord& missing);

// The failure of a record that the broker rejected for its acks, such as acks=2.
std::optional<Finding> invalid_acks(const Record& record, const Message& expected);

// Gives advice for any difference of an output whose values the program only passes on.
void diagnose_producer(const Model& model, const ExpectedTopic& wanted,
                       const Difference& difference, Finding& finding);

// The program has sent nothing, because it reads `input` first and has not got past that.
bool is_still_reading(const Model& model, std::string_view input);

// Both are about a topic of one partition that the grader has filled with the list of its name.
Finding check_fetched(const Model& model, const std::string& topic, const Message& expected);
Finding check_all_delivered(const Model& model, const std::string& topic, const Message& expected);

// A client fetches more than one poll returns, so only the program's copies and commits show how many
// records it has taken from such a topic.
struct PartialRead {
  int64_t count = 0;
  Message proof = {};  // that it took no more; empty: it may have
};
// None unless the copies and commits stop before the topic's end.
std::optional<PartialRead> partial_read(const Model& model, const std::string& topic);

}  // namespace kraftlab
