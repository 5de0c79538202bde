// Helpers for the rules of several labs.
#pragma once

#include <map>
#include <random>
#include <set>
#include <string>
#include <vector>

#include "labs/grader/model/model.h"
#include "labs/grader/verdict/verdict.h"

namespace kraftlab {

// What shows that a rule was kept: a fact, the first and last of several, or a deed or event.
struct Witness {
  Witness() = default;
  Witness(Frame frame) : frames{frame}, exists(frame != 0) {}
  Witness(const Fact& fact) : Witness(fact.frame) {}
  Witness(const Deed&) : exists(true) {}
  Witness(const Event&) : exists(true) {}
  template <class T>
  Witness(const std::vector<T>& facts) : exists(!facts.empty()) {
    if (exists) {
      frames = {facts.front().frame, facts.back().frame};
    }
  }

  std::vector<uint64_t> frames;
  bool exists = false;
};

// No rule passes because nothing happened: without a witness this is not_reached().
Finding pass_with(Message expected, Message saw, const Witness& witness);

// The run did not get to the step that the rule is about. If another rule fails, that one decides;
// otherwise the fault is the grader's, and the verdict is INCONCLUSIVE.
Finding not_reached(Message expected, Message saw = {});

struct Failure {
  Message expected;
  Message saw;
  Message advice;
  Message fault;
  std::vector<FoundRecord> records = {};
  bool is_diagnosed = false;  // see Finding
};

// `final`: see Finding.
inline Finding fail_with(Failure failure, bool final = false) {
  Finding finding;
  finding.outcome = Outcome::Fail;
  finding.is_diagnosed = failure.is_diagnosed;
  finding.expected = std::move(failure.expected);
  finding.saw = std::move(failure.saw);
  finding.advice = std::move(failure.advice);
  finding.fault = std::move(failure.fault);
  finding.records = std::move(failure.records);
  finding.final = final;
  return finding;
}

// For Failure::records.
FoundRecord as_found(const Record& record);

// A value as a sentence can hold it: in quotes, with what nobody can see as \n, \t or \x07.
std::string shown(const std::string& value);
// "it is a line of the file with a newline at its end", when the value differs from one of the wanted
// ones only in what nobody can see; else empty.
Message unseen_difference(const std::string& value, const std::vector<std::string>& wanted);
// What somebody else said, whole, on one line.
std::string told(std::string text);

// "3 records", "1 record", for text that is only English. A finding uses plural().
std::string counted(size_t count, const std::string& noun);

// Different lower-case words of so many letters, for names that nobody has in a file already.
class WordMaker {
 public:
  explicit WordMaker(uint64_t seed) : random_(seed) {}

  uint64_t number(uint64_t low, uint64_t high);
  std::string word(size_t letters);  // one not given before

 private:
  std::mt19937_64 random_;
  std::set<std::string> given_;
};

}  // namespace kraftlab
