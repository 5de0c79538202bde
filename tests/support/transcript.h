// Runs transcripts: *.txt files that hold commands and, under each, what it must print.
//
//   # a remark, indented or not
//   > fence 1                                 a command
//     BrokerRegistrationChange 1 fenced       its output, indented by two spaces
//
// A subject brings only the interpreter of its commands. With KRAFTLAB_REWRITE=1, a transcript that
// differs still fails, but gets the actual output written into it, for `git diff` to judge.
// Folders are relative to source_folder().
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

namespace kafka::test {

// Runs a command (without its "> ") and returns the lines of its output (without indentation).
using TranscriptInterpreter = std::function<std::vector<std::string>(const std::string&)>;

// Sorted names, without ".txt". Never empty: if there is none, the one name fails when played.
std::vector<std::string> transcripts_in(const std::string& folder, const std::string& prefix = "");

// Fails the current test unless the transcript has a command and plays as it is written.
void play_transcript(const std::string& folder, const std::string& name,
                     const TranscriptInterpreter& interpreter);

// For interpreters whose commands read "verb word word key=value", with options anywhere.
struct TranscriptCommand {
  explicit TranscriptCommand(const std::string& line);

  std::string option(const std::string& key, const std::string& otherwise) const;
  int64_t number(const std::string& key, int64_t otherwise) const;
  const std::string& word(size_t index) const { return words.at(index); }

  std::string verb;
  std::vector<std::string> words;  // without options
  std::map<std::string, std::string> options;
};

}  // namespace kafka::test
