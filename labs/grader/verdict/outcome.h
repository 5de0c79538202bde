// Checks of a run's complete result: a lab states the whole correct content of each output, and all
// that a program may change. A difference decides a failure; a diagnosis (diagnosis.h) only
// explains it.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "labs/grader/model/model.h"
#include "labs/grader/verdict/verdict.h"

namespace kraftlab {

struct ExpectedRecord {
  std::optional<std::string> value;     // Without a value, the record must be a tombstone.
  std::optional<std::string> key = {};  // Without a key, any key matches.
  // The required headers. The record may have others, too.
  std::map<std::string, std::string> headers = {};
};

std::vector<ExpectedRecord> with_values(const std::vector<std::string>& values);

// How often each expected record may occur. OnceConfirmed means once, apart from copies that the
// broker stored but did not acknowledge.
enum class Times : uint8_t { ExactlyOnce, OnceConfirmed, AtLeastOnce, AtMostOnce };
// The required order within a partition. Repeats of a record are not checked for their order.
enum class Ordering : uint8_t { Any, ByKey, AsListed };

// All records that the programs must write to a topic. A record may be listed several times.
struct ExpectedTopic {
  std::string topic;
  std::vector<ExpectedRecord> records;
  Times times = Times::ExactlyOnce;
  // By default, the records of each key must keep their order.
  Ordering ordering = Ordering::ByKey;
  // If set, values are compared after this function, so that their formatting may differ.
  std::string (*normalized)(const std::string& value) = nullptr;
  // Other topics to which a program may rightly write the same records.
  std::vector<std::string> also_in = {};

  std::optional<std::string> compared(const std::optional<std::string>& value) const;
};

struct Difference {
  // A Surplus record is not among the expected ones. A wrong record is both a Surplus and a Missing
  // difference.
  enum class Kind : uint8_t { Surplus, Repeated, Missing, Misordered };

  Kind kind = Kind::Missing;
  size_t index = 0;  // An index into ExpectedTopic::records. It is unused for Surplus.
  Record record;     // The record in the topic. It is unused for Missing.
  // For Repeated, the first copy. For Misordered, the record that should have come later.
  Record earlier;
};

// Returns how the topic differs from what is expected, sorted by Difference::Kind.
std::vector<Difference> differences(const Model& model, const ExpectedTopic& expected);

Message advice_for_misorder();

// Fills the finding's `advice` and `fault`, or adds to its `saw`, if the model shows the
// difference's cause.
using Diagnose = std::function<void(const Difference& difference, Finding& finding)>;

// Compares a topic with `wanted`, and fails with the first difference. A diagnosis that holds in
// every lab is tried before the lab's own `diagnose`. `kinds` selects the kinds of difference that
// this rule checks; if it is empty, all are checked.
Finding check_topic(const Model& model, const ExpectedTopic& wanted, Message expected,
                    const Diagnose& diagnose = nullptr,
                    const std::vector<Difference::Kind>& kinds = {});

// All changes that a lab's task allows. A service may also do anything to topics of its own.
struct Scope {
  std::vector<std::string> writes;        // The topics to which a program may write.
  std::vector<std::string> manages = {};  // topics that a program may create and configure
  std::vector<std::string> commits = {};  // The topics whose offsets a program may commit.
  // The groups for which a program may commit. If it is empty, any group is allowed.
  std::vector<std::string> groups = {};
  // Other administrative requests that a program may send.
  std::vector<kafka::ApiKey> requests = {};
  // The groups whose settings a program may change.
  std::vector<std::string> configured_groups = {};
};

// Fails with the first change outside the scope. Every lab ends with this rule.
Finding check_scope(const Model& model, const Scope& scope);

inline constexpr const char* scope_sentence = msgid("nothing else is changed");
inline constexpr const char* scope_failure =
    msgid("the program changed something that the task does not name");
inline constexpr const char* scope_explanation = msgid(
    "The task names the topics that your program writes, and the offsets that it\n"
    "commits. Other programs depend on the rest of a cluster. So this rule fails for\n"
    "any other change: records in another topic, a commit for another group, deleted\n"
    "records, or a changed setting. Reading is always allowed.");

}  // namespace kraftlab
