// The closed outcome: a lab states the whole right content of each output, and all that a program
// may change. A difference decides a failure; a diagnosis (diagnosis.h) only explains it.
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
  std::optional<std::string> value;                 // none: null
  std::optional<std::string> key = {};              // none: any
  std::map<std::string, std::string> headers = {};  // it may have others, too
};

std::vector<ExpectedRecord> with_values(const std::vector<std::string>& values);

// OnceConfirmed: once, but for copies that the broker stored and did not confirm.
enum class Times : uint8_t { ExactlyOnce, OnceConfirmed, AtLeastOnce, AtMostOnce };
enum class Ordering : uint8_t { Any, ByKey, AsListed };  // in a partition; a repeat has no order

// All that the programs commit to a topic. A record may be listed several times.
struct ExpectedTopic {
  std::string topic;
  std::vector<ExpectedRecord> records;
  Times times = Times::ExactlyOnce;
  Ordering ordering = Ordering::ByKey;                            // a lab that allows more says so
  std::string (*normalized)(const std::string& value) = nullptr;  // if spellings may differ
  std::vector<std::string> also_in = {};  // a program's own topics that rightly have these records

  std::optional<std::string> compared(const std::optional<std::string>& value) const;
};

struct Difference {
  // Surplus: it is not listed. A wrong record is a surplus one, and the right one is missing.
  enum class Kind : uint8_t { Surplus, Repeated, Missing, Misordered };

  Kind kind = Kind::Missing;
  size_t index = 0;  // in ExpectedTopic::records; not of Surplus
  Record record;     // not of Missing
  Record earlier;    // Repeated: the first copy. Misordered: the record that should come later
};

// In the order of their kinds.
std::vector<Difference> differences(const Model& model, const ExpectedTopic& expected);

Message advice_for_misorder();

// Fills `advice` and `fault`, or adds to `saw`, if the model shows the difference's cause.
using Diagnose = std::function<void(const Difference& difference, Finding& finding)>;

// Fails with the first difference, and with a diagnosis that holds in every lab or else the lab's own.
// A lab that has one rule for each kind of difference names the `kinds` of each; empty: all.
Finding check_topic(const Model& model, const ExpectedTopic& wanted, Message expected,
                    const Diagnose& diagnose = nullptr,
                    const std::vector<Difference::Kind>& kinds = {});

// All that the task calls for. A service may also do anything to topics of its own.
struct Scope {
  std::vector<std::string> writes;           // topics
  std::vector<std::string> manages = {};     // topics that a program may create and configure
  std::vector<std::string> commits = {};     // topics whose offsets it may commit
  std::vector<std::string> groups = {};      // under which it may commit; empty: any
  std::vector<kafka::ApiKey> requests = {};  // other administrative changes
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
