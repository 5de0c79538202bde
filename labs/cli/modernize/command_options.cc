#include "labs/cli/modernize/command_options.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "broker/base/text.h"
#include "broker/tools/common/old_names.h"
#include "labs/cli/modernize/modernize.h"
#include "labs/cli/modernize/rejected_settings.h"

namespace kraftlab {
namespace {

// One option with its value, if it has one.
struct TypedOption {
  size_t first_word = 0;
  size_t last_word = 0;
  std::string flag;   // For example, "--topic".
  std::string value;  // The value as the tool receives it from the shell.
  // The value's place in the text, inside its quotes.
  size_t value_begin = 0;
  size_t value_end = 0;
};

class OptionsChange {
 public:
  OptionsChange(const OldOptions& old, TextChanges& changes) : old_(old), changes_(changes) {}

  std::vector<std::string> make() {
    for (size_t i = 1; i < old_.words.size(); ++i) {
      if (old_.words[i].text.starts_with("--")) {
        change(option_at(i));
      }
    }
    return std::move(why_);
  }

 private:
  [[nodiscard]] bool is_value(size_t i) const {
    if (i == old_.words.size()) {
      return false;
    }
    const ShellWord& word = old_.words[i];
    const bool redirects = word.quote == 0 && word.text.find_first_of("<>") < 2;
    return !word.text.starts_with("--") && !redirects;
  }

  [[nodiscard]] TypedOption option_at(size_t i) const {
    const ShellWord& word = old_.words[i];
    const size_t equals = word.text.find('=');
    TypedOption option{
        .first_word = i, .last_word = i, .flag = word.text.substr(0, equals), .value = {}};
    option.value_begin = option.value_end = word.end;
    if (equals != std::string::npos) {
      option.value = word.text.substr(equals + 1);
      option.value_begin = old_.text.find('=', word.begin) + 1;
      option.value_end -= word.quote == 0 ? 0 : 1;
    } else if (is_value(i + 1)) {
      const ShellWord& value = old_.words[++option.last_word];
      option.value = value.text;
      option.value_begin = value.begin;
      option.value_end = value.end;
    }
    const std::string_view typed = typed_value(option);
    if (typed.size() >= 2 && typed.front() == typed.back() &&
        (typed.front() == '"' || typed.front() == '\'')) {
      ++option.value_begin;
      --option.value_end;
    }
    return option;
  }

  [[nodiscard]] std::string_view typed_value(const TypedOption& option) const {
    return old_.text.substr(option.value_begin, option.value_end - option.value_begin);
  }

  void rename(const TypedOption& option, std::string flag) {
    const ShellWord& word = old_.words[option.first_word];
    const size_t begin = word.begin + (word.quote == 0 ? 0 : 1);
    changes_.replace(begin, begin + option.flag.size(), std::move(flag));
  }
  void set_value(const TypedOption& option, std::string value) {
    changes_.replace(option.value_begin, option.value_end, std::move(value));
  }
  // Also removes the blank before the words.
  void remove_words(size_t first, size_t last) {
    changes_.replace(old_.words[first - 1].end, old_.words[last].end, "");
  }
  void remove(const TypedOption& option) { remove_words(option.first_word, option.last_word); }
  void mark(std::string_view what) { why_.push_back(fmt::format("{}: {}", not_translated, what)); }

  void change(const TypedOption& option) {
    const std::string& flag = option.flag;
    if (const auto* removed = kafka::find_removed_option(old_.tool, flag.substr(2))) {
      replace_removed(option, *removed);
    } else if (flag == "--zookeeper" || flag == "--authorizer-properties") {
      ask_broker(option);
    } else if (const auto* moved = kafka::find_moved_class(option.value)) {
      set_value(option, std::string(moved->name));
      why_.push_back(fmt::format("the class of {} has moved", flag));
    } else if (old_.tool == "kafka-simple-consumer-shell" && flag == "--offset" &&
               option.value.starts_with('-')) {
      set_value(option, option.value == "-1" ? "latest" : "earliest");
    } else if (const auto owner = owner_of_settings(flag)) {
      keep_valid_settings(option, *owner);
    } else if (old_.needs_kafka_configs()) {
      adapt_to_kafka_configs(option);
    }
  }

  void replace_removed(const TypedOption& option, const kafka::RemovedOption& removed) {
    using enum kafka::RemovedOption::Fate;
    const std::string successor = fmt::format("--{}", removed.instead);
    if (removed.fate == Renamed && !old_.has(successor)) {
      rename(option, successor);
      why_.push_back(fmt::format("{} is now called {}", option.flag, successor));
    } else if (removed.fate == Refused) {
      remove(option);
      mark(fmt::format("{}{}{} is left out; {}", option.flag, option.value.empty() ? "" : " ",
                       option.value, removed.instead));
    } else {
      remove_words(option.first_word,
                   removed.fate == IgnoredFlag ? option.first_word : option.last_word);
      why_.push_back(fmt::format("{} no longer exists", option.flag));
    }
  }

  void ask_broker(const TypedOption& option) {
    const bool lists_addresses = old_.has("--broker-list") &&
                                 kafka::find_removed_option(old_.tool, "broker-list") != nullptr;
    if (std::exchange(has_asked_broker_, true) || old_.has("--bootstrap-server") ||
        lists_addresses) {
      remove(option);
    } else {
      changes_.replace(old_.words[option.first_word].begin, old_.words[option.last_word].end,
                       fmt::format("--bootstrap-server {}", old_.broker));
    }
    why_.push_back(fmt::format(
        "the tools connect to a broker, not to ZooKeeper; change {} if yours is elsewhere",
        old_.broker));
  }

  [[nodiscard]] bool has_entity(std::string_view type, std::string_view shortcut) const {
    for (size_t i = 1; i < old_.words.size(); ++i) {
      if (old_.words[i].text.starts_with("--entity-type") && option_at(i).value == type) {
        return true;
      }
    }
    return old_.has(shortcut);
  }

  // Returns nothing for an option that has no settings of a topic or a broker.
  [[nodiscard]] std::optional<SettingsOf> owner_of_settings(std::string_view flag) const {
    const bool adds = old_.tool == "kafka-configs" && flag == "--add-config";
    if ((old_.tool == "kafka-topics" && flag == "--config") ||
        (adds && has_entity("topics", "--topic"))) {
      return SettingsOf::Topic;
    }
    if ((old_.tool == "kafka-server-start" && flag == "--override") ||
        (adds && (has_entity("brokers", "--broker") || old_.has("--broker-defaults")))) {
      return SettingsOf::Broker;
    }
    return std::nullopt;
  }

  // As in a properties file, a rejected setting moves into the comment.
  void keep_valid_settings(const TypedOption& option, SettingsOf owner) {
    const std::string typed(typed_value(option));
    std::vector<std::string> settings =
        option.flag == "--add-config" ? settings_in_list(typed) : std::vector{typed};
    const size_t left_out = std::erase_if(settings, [&](const std::string& setting) {
      const auto why = why_rejected(owner, setting);
      if (why) {
        mark(fmt::format("{} is left out. {}", setting, *why));
      }
      return why.has_value();
    });
    if (settings.empty()) {
      remove(option);
    } else if (left_out > 0) {
      set_value(option, kafka::join_with(",", settings));
    } else if (old_.needs_kafka_configs()) {
      turn_into_add_config(option);
    }
  }

  void turn_into_add_config(const TypedOption& option) {
    rename(option, "--add-config");
    const std::string_view typed = typed_value(option);
    if (const size_t equals = typed.find('='); typed.contains(',') && equals < typed.find(',')) {
      const std::string_view quote = old_.text[option.value_begin - 1] == ' ' ? "\"" : "";
      set_value(option, fmt::format("{0}{1}=[{2}]{0}", quote, typed.substr(0, equals),
                                    typed.substr(equals + 1)));
    }
    if (std::exchange(has_added_config_, true)) {
      mark("kafka-configs takes --add-config once; join the settings with commas");
    }
  }

  void adapt_to_kafka_configs(const TypedOption& option) {
    if (option.flag == "--topic") {
      rename(option, "--entity-type topics --entity-name");
    } else if (option.flag == "--partitions" || option.flag == "--replica-assignment") {
      mark("add partitions with a second command: kafka-topics --alter --partitions");
    } else if (option.flag == "--if-exists") {
      remove_words(option.first_word, option.first_word);
      mark("kafka-configs has no --if-exists, and fails if the topic does not exist");
    }
  }

  const OldOptions& old_;
  TextChanges& changes_;
  std::vector<std::string> why_;
  bool has_asked_broker_ = false;
  bool has_added_config_ = false;
};

}  // namespace

bool OldOptions::has(std::string_view flag) const {
  return std::ranges::any_of(words, [&](const ShellWord& each) {
    return std::string_view(each.text).substr(0, each.text.find('=')) == flag;
  });
}

bool OldOptions::needs_kafka_configs() const {
  return tool == "kafka-topics" && has("--alter") && (has("--config") || has("--delete-config"));
}

std::vector<std::string> change_options(const OldOptions& old, TextChanges& changes) {
  return OptionsChange(old, changes).make();
}

}  // namespace kraftlab
