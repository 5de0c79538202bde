// The mistakes of a first producer or consumer, in a run without faults. As in diagnosis.h, each is
// named only if the model has its evidence.
#pragma once

#include <optional>
#include <string_view>

#include "labs/grader/verdict/outcome.h"

namespace kraftlab {

// Returns advice for a surplus record without a known cause. It names the most similar missing
// record, and the field that differs.
Message nearest_expected(const Model& model, const ExpectedTopic& wanted, const Record& record);

// Returns advice for a missing record, based on the last attempt to send it, or on what a stuck
// program did last. The advice is empty if nothing shows why the record is missing.
Message advice_for_missing(const Model& model, const ExpectedTopic& wanted,
                           const ExpectedRecord& missing);

// Returns a failure if the broker rejected the record for an invalid acks value, such as acks=2.
std::optional<Finding> invalid_acks(const Record& record, const Message& expected);

// Sets the finding's advice for any difference in an output topic whose values the program only
// passes on.
void diagnose_producer(const Model& model, const ExpectedTopic& wanted,
                       const Difference& difference, Finding& finding);

// Returns whether the program has sent nothing because it never finished reading the topic `input`.
bool is_still_reading(const Model& model, std::string_view input);

// These check that the program fetched from the topic, and that it received every record. The topic
// must have one partition, which the grader has filled from the run's list with the same name.
Finding check_fetched(const Model& model, const std::string& topic, const Message& expected);
Finding check_all_delivered(const Model& model, const std::string& topic, const Message& expected);

// How many records a program has taken from an input topic that it did not finish. A client fetches
// more than one poll returns, so only the program's output and commits show that number.
struct PartialRead {
  int64_t count = 0;
  // The evidence that the program took no more records. It is empty if the program may have.
  Message proof = {};
};
// Returns nullopt unless the program's output and commits stop before the topic's end.
std::optional<PartialRead> partial_read(const Model& model, const std::string& topic);

}  // namespace kraftlab
