// The catalog of diagnoses: why a client does not do what its user expects. Each is a pure function
// of the traffic, and knows no lab. notes/manual/diagnoses.md lists them.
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
  std::string_view note;  // A file name in notes/.
  // The requests that prove the diagnosis. There is at least one, and the last one is from the
  // client that the diagnosis is about.
  std::vector<Fact> proof;
  std::string topic;
  std::string group;
  // The title is one sentence. Names are in backticks, here and in `text`.
  std::string title;
  std::string text;
  // diagnose() appends the remedy to `text`, in the terms of the client's library.
  Remedy remedy = Remedy::None;
  ToolCommand command;   // A command that fixes the problem, or shows more.
  bool is_past = false;  // The diagnosis only explains an earlier request.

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

// Each diagnose_NAME() is defined in NAME.cc.
void diagnose_assignments(const Traffic& traffic, Diagnoses& found);
void diagnose_connections(const Traffic& traffic, Diagnoses& found);
void diagnose_deliveries(const Traffic& traffic, Diagnoses& found);
void diagnose_durability(const Traffic& traffic, Diagnoses& found);
void diagnose_groups(const Traffic& traffic, Diagnoses& found);
void diagnose_keys(const Traffic& traffic, Diagnoses& found);
void diagnose_offsets(const Traffic& traffic, Diagnoses& found);
void diagnose_progress(const Traffic& traffic, Diagnoses& found);
void diagnose_rejections(const Traffic& traffic, Diagnoses& found);
void diagnose_share_groups(const Traffic& traffic, Diagnoses& found);
void diagnose_topics(const Traffic& traffic, Diagnoses& found);
void diagnose_writes(const Traffic& traffic, Diagnoses& found);

}  // namespace kraftlab::diagnoses
