// The catalog of diagnoses: why a client does not do what its user expects. Each is a pure function
// of the traffic, and knows no lab. notes/manual/diagnosis_codes.md lists them.
//
// There are three layers. Every error is reported as error_table.h says. Expectations that healthy
// programs meet are reported with their facts when they are violated. Causes explain either, and
// replace their own symptoms.
//
// A text says what happened. It names a cause and a remedy only if the evidence excludes the other
// causes. The latest evidence about a subject decides, so a diagnosis goes away once it is fixed.
// The absence of a request proves something only where Traffic::has_all_since() holds.
#pragma once

#include "labs/grader/diagnoses/remedies.h"   // IWYU pragma: export
#include "labs/grader/diagnoses/sentences.h"  // IWYU pragma: export
#include "labs/grader/diagnoses/tool_command.h"
#include "labs/grader/diagnoses/traffic.h"

namespace kraftlab::diagnoses {

// The level `problem` means that something failed, is stuck or was lost. An `info` may be intended.
inline constexpr bool problem = true;
inline constexpr bool info = false;

struct Diagnosis {
  Diagnosis(std::string_view name, bool level, std::string_view further, std::vector<Fact> facts,
            std::string its_topic = "", std::string its_group = "")
      : code(name),
        is_problem(level),
        note(further),
        proof(std::move(facts)),
        topic(std::move(its_topic)),
        group(std::move(its_group)) {}

  std::string_view code;
  bool is_problem;
  std::string_view note;    // in notes/
  std::vector<Fact> proof;  // never empty; the last one is of the client that it is about
  std::string topic;
  std::string group;
  std::string title;  // one sentence. Names are in backticks, here and in `text`
  std::string text;
  Remedy remedy = Remedy::None;  // diagnose() appends it to the text, for that client's library
  ToolCommand command;           // that would fix it, or show more
  bool is_past = false;          // it only explains an earlier request

  template <class... Args>
  Diagnosis& titled(fmt::format_string<Args...> words, Args&&... args) {
    return set(title, sentence(words, std::forward<Args>(args)...));
  }
  template <class... Args>
  Diagnosis& saying(fmt::format_string<Args...> words, Args&&... args) {
    return set(text, sentence(words, std::forward<Args>(args)...));
  }
  Diagnosis& with(Remedy value) { return set(remedy, value); }
  Diagnosis& with(const ToolCommand& value) { return set(command, value); }
  Diagnosis& past_if(bool value) { return set(is_past, value); }
  Diagnosis& set(auto& field, auto value) {
    field = std::move(value);
    return *this;
  }
};
using Diagnoses = std::vector<Diagnosis>;

// Problems come first, and then the newest.
Diagnoses diagnose(const Traffic& traffic);

// Each of these is in the file of its name.
void diagnose_assignments(const Traffic& traffic, Diagnoses& found);
void diagnose_connections(const Traffic& traffic, Diagnoses& found);
void diagnose_deliveries(const Traffic& traffic, Diagnoses& found);
void diagnose_durability(const Traffic& traffic, Diagnoses& found);
void diagnose_groups(const Traffic& traffic, Diagnoses& found);
void diagnose_keys(const Traffic& traffic, Diagnoses& found);
void diagnose_offsets(const Traffic& traffic, Diagnoses& found);
void diagnose_progress(const Traffic& traffic, Diagnoses& found);
void diagnose_rejections(const Traffic& traffic, Diagnoses& found);
void diagnose_topics(const Traffic& traffic, Diagnoses& found);
void diagnose_writes(const Traffic& traffic, Diagnoses& found);

}  // namespace kraftlab::diagnoses
