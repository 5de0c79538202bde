// Translates the options of one command line of a Kafka tool. commands.cc finds the command, and
// translates the tool's name. Pure.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "labs/cli/modernize/shell_words.h"
#include "labs/cli/modernize/text_changes.h"

namespace kraftlab {

struct OldOptions {
  std::string_view text;             // the text that the words point into
  std::span<const ShellWord> words;  // the word before the options, and then the options
  std::string_view tool;             // the old name, such as kafka-simple-consumer-shell
  std::string_view broker;           // the address that replaces ZooKeeper's

  // Whether the command has this option, as FLAG or as FLAG=VALUE.
  [[nodiscard]] bool has(std::string_view flag) const;
  // Today, kafka-configs does what kafka-topics --alter --config did.
  [[nodiscard]] bool needs_kafka_configs() const;
};

// Adds the translation of the options to `changes`. Returns a sentence for each change.
std::vector<std::string> change_options(const OldOptions& old, TextChanges& changes);

}  // namespace kraftlab
