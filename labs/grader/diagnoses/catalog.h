// The catalog of diagnoses: why a client does not do what its user expects. Each is a pure function
// of the traffic, and knows no lab. notes/manual/diagnoses.md lists them.
//
// A text says what happened, why, and what to change. If the evidence allows two causes, it names
// both. The latest evidence about a subject decides, so a diagnosis goes away once it is fixed.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "labs/grader/diagnoses/traffic.h"

namespace kraftlab::diagnoses {

struct Diagnosis {
  std::string_view code;
  bool is_problem = true;  // something failed, is stuck or was lost; otherwise it may be intended
  std::string topic;
  std::string group;
  std::vector<Fact> proof;  // never empty; the last one is of the client that it is about
  std::string title;        // one sentence. Names are in backticks, here and in `text`
  std::string text;
  std::string_view note;  // in notes/
  std::string command;    // that would fix it, with HOST:PORT for the broker
  bool is_past = false;   // it only explains an earlier request
};
using Diagnoses = std::vector<Diagnosis>;

// Problems come first, and then the newest.
Diagnoses diagnose(const Traffic& traffic);

void diagnose_offsets(const Traffic& traffic, Diagnoses& found);      // offsets.cc
void diagnose_groups(const Traffic& traffic, Diagnoses& found);       // groups.cc
void diagnose_topics(const Traffic& traffic, Diagnoses& found);       // topics.cc
void diagnose_writes(const Traffic& traffic, Diagnoses& found);       // writes.cc
void diagnose_rejections(const Traffic& traffic, Diagnoses& found);   // rejections.cc
void diagnose_connections(const Traffic& traffic, Diagnoses& found);  // connections.cc

// A name that a client chose, in backticks: shortened, and without control characters.
std::string in_backticks(std::string_view name);
// In backticks, as the library that sent this request spells it.
std::string spelled(const Traffic& traffic, const Fact& request, const Term& term);
std::string amount(int64_t count, const std::string& noun);  // "1 record", "3 records"

}  // namespace kraftlab::diagnoses
