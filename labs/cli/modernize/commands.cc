#include "labs/cli/modernize/commands.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "labs/cli/modernize/shell_words.h"
#include "labs/cli/modernize/text_changes.h"
#include "labs/cli/modernize/tool_tables.h"

namespace kraftlab {
namespace {

using namespace tool_tables;

// "bin/kafka-topics.sh" -> "kafka-topics"; so for .bat and Windows' slashes.
std::string tool_name(std::string_view word) {
  std::string name(word.substr(word.find_last_of("/\\") + 1));
  for (const std::string_view ending : {".sh", ".bat"}) {
    if (name.ends_with(ending)) {
      name.resize(name.size() - ending.size());
    }
  }
  return name;
}

template <class Table, class Member>
auto* entry_of(const Table& table, Member member, std::string_view name) {
  const auto found = std::ranges::find(table, name, member);
  return found == table.end() ? nullptr : &*found;
}

bool is_tool(std::string_view name) {
  return std::ranges::find(tools, name) != tools.end() || name == "cub" ||
         entry_of(successors, &Successor::old_tool, name) != nullptr ||
         entry_of(gone, &Gone::tool, name) != nullptr;
}

// Blanks are in a path only on Windows: "C:\Program Files\kafka\bin\windows\kafka-topics.bat".
bool is_path_of_tool(std::string_view word) {
  return is_tool(tool_name(word)) && (!word.contains(' ') || word.ends_with(".bat"));
}

// docker exec, docker compose exec, kubectl exec; not the shell's own exec.
bool enters_container(std::span<const ShellWord> words) {
  const auto found = std::ranges::find(words, "exec", &ShellWord::text);
  return found != words.end() && std::any_of(words.begin(), found, [](const ShellWord& each) {
           return each.text.contains("docker") || each.text.contains("podman") ||
                  each.text.contains("kubectl");
         });
}

bool only_shows_text(std::span<const ShellWord> words) {
  const auto first = std::ranges::find_if(words, [](const ShellWord& each) {
    return each.text != "do" && each.text != "then" && each.text != "else" && each.text != "$";
  });
  return first != words.end() && std::ranges::count(programs_of_text, first->text) > 0;
}

// One command: the words between two separators.
class CommandChange {
 public:
  CommandChange(std::span<const ShellWord> words, std::string_view broker, Place place,
                TextChanges& changes, Rewritten& result)
      : words_(words), broker_(broker), place_(place), changes_(changes), result_(result) {}

  // `separator`: what ends the command; nullptr: the text does. `goes_on`: another one follows.
  void make(const ShellWord* separator, bool goes_on) {
    while (tool_ < words_.size() && !is_path_of_tool(words_[tool_].text)) {
      ++tool_;
    }
    if (tool_ == words_.size()) {
      return;
    }
    std::string name = tool_name(words_[tool_].text);
    if (name == "cub") {
      replace_cub(separator != nullptr && goes_on && tool_ == 0);
      return;
    }
    if (const Gone* found = entry_of(gone, &Gone::tool, name)) {
      drop(*found, separator, goes_on);
      return;
    }
    if (name == "kafka-run-class" && tool_ + 1 < words_.size()) {
      name = from_class(name);
    }
    const Successor* successor = entry_of(successors, &Successor::old_tool, name);
    if (name == "kafka-topics" && changes_a_config()) {
      turn_into_configs();
    } else {
      rename_tool(successor == nullptr ? name : std::string(successor->tool),
                  successor == nullptr ? "" : successor->more);
      if (successor != nullptr) {
        say(successor->why);
      }
    }
    change_flags(name);
  }

 private:
  void say(std::string_view why) {
    if (std::ranges::find(result_.why, why) == result_.why.end()) {
      result_.why.emplace_back(why);
    }
  }
  void put(const ShellWord& word, std::string text) {
    changes_.replace(word.begin, word.end, std::move(text));
  }
  // The value behind a = keeps its quotes.
  void rename_flag(const ShellWord& word, std::string_view flag, std::string name) {
    const size_t begin = word.begin + (word.quote == 0 ? 0 : 1);
    changes_.replace(begin, begin + flag.size(), std::move(name));
  }
  // With the blank before it.
  void remove(size_t i) { changes_.replace(words_[i - 1].end, words_[i].end, ""); }

  void drop(const Gone& found, const ShellWord* separator, bool goes_on) {
    std::string was;
    for (const ShellWord& word : words_.subspan(tool_)) {
      was += " " + as_shell_word(word.text);
    }
    say(found.why.starts_with("NOT") ? fmt::format("{}\n {}", found.why, was)
                                     : std::string(found.why));
    changes_.replace(words_[tool_].begin, words_.back().end,
                     found.instead.empty() ? "true" : std::string(found.instead));
    if (separator != nullptr && separator->text == "&") {  // the next command needs it done
      changes_.replace(words_.back().end, separator->end, goes_on ? " &&" : "");
    }
  }

  // cub kafka-ready -b BROKERS COUNT TIMEOUT and cub zk-ready, of Confluent's images.
  void replace_cub(bool is_in_script) {
    const auto replace = [&](std::string text) {
      changes_.replace(words_[tool_].begin, words_.back().end, std::move(text));
    };
    std::string brokers(broker_);
    std::string count;
    for (size_t i = tool_ + 2; i < words_.size(); ++i) {
      const std::string& before = words_[i - 1].text;
      brokers = before == "-b" ? words_[i].text : brokers;
      count = count.empty() && !before.starts_with('-') && !words_[i].text.starts_with('-')
                  ? words_[i].text
                  : count;
    }
    if (has("zk-ready")) {
      replace("true");
      say("cub zk-ready waited for ZooKeeper, which Kafka 4 does not have");
    } else if (has("kafka-ready") && (place_ != Place::OldImage || has("-z"))) {
      const std::string ask =
          fmt::format("{} --bootstrap-server {}",
                      place_ == Place::TodaysImage ? "/opt/kafka/bin/kafka-broker-api-versions.sh"
                                                   : "kafka-broker-api-versions",
                      brokers);
      replace(!is_in_script
                  ? ask
                  : fmt::format("until {} | grep id: | sed -n {}p | grep -q .; do sleep 1; done",
                                ask, count.empty() ? "1" : count));
      say("kafka-broker-api-versions waits for the brokers, as Confluent's cub kafka-ready did");
    }
  }

  std::string from_class(const std::string& otherwise) {
    const auto found = std::ranges::find_if(
        classes, [&](const auto& each) { return each.first == words_[tool_ + 1].text; });
    if (found == classes.end()) {
      return otherwise;
    }
    remove(tool_ + 1);
    say(fmt::format("{} now has its own script", found->first));
    first_flag_ = tool_ + 2;
    return found->second;
  }

  // The word as it was, but for another name or another place of the tools.
  void rename_tool(const std::string& name, std::string_view more) {
    const ShellWord& word = words_[tool_];
    const std::string old_name = tool_name(word.text);
    std::string text = word.text;
    text.replace(text.rfind(old_name), old_name.size(), name);
    if (place_ == Place::TodaysImage && text != "/opt/kafka/bin/" + name + ".sh") {
      text = "/opt/kafka/bin/" + name + ".sh";
      say("in the image apache/kafka, the tools are in /opt/kafka/bin");
    }
    if (text != word.text) {
      const std::string quote(word.quote == 0 ? 0 : 1, word.quote);
      put(word, quote + text + quote);
    }
    if (!more.empty()) {
      changes_.insert(word.end, " " + std::string(more));
    }
  }

  size_t first_flag() const { return first_flag_ == 0 ? tool_ + 1 : first_flag_; }
  bool has(std::string_view flag) const {
    return std::ranges::any_of(words_, [&](const ShellWord& each) {
      return each.text == flag || each.text.starts_with(std::string(flag) + "=");
    });
  }

  bool changes_a_config() const {
    return has("--alter") && (has("--config") || has("--delete-config"));
  }

  void turn_into_configs() {
    rename_tool("kafka-configs", "");
    say("kafka-configs now changes the settings of a topic");
    for (size_t i = first_flag(); i < words_.size(); ++i) {
      if (words_[i].text == "--topic") {
        put(words_[i], "--entity-type topics --entity-name");
      } else if (words_[i].text == "--config") {
        put(words_[i], "--add-config");
      }
    }
    if (std::ranges::count(words_, "--config", &ShellWord::text) > 1) {
      say("NOT TRANSLATED: kafka-configs takes --add-config once; join the settings with commas");
    }
    if (has("--partitions")) {
      say("NOT TRANSLATED: add partitions with a second command: kafka-topics --alter "
          "--partitions");
    }
  }

  void change_flags(std::string_view tool) {
    const bool has_ids = std::ranges::find(tools_with_ids, tool) != tools_with_ids.end();
    for (size_t i = first_flag(); i < words_.size(); ++i) {
      const std::string& text = words_[i].text;
      const std::string flag = text.substr(0, text.find('='));
      const bool has_value = flag == text && i + 1 < words_.size();
      if (flag == "--zookeeper" || flag == "--authorizer-properties") {
        ask_broker(i, has_value, has_ids);
      } else if (flag == "--topic" && has_value && tool == "kafka-consumer-offset-checker") {
        remove(i);
        remove(i + 1);
        say("kafka-consumer-groups shows all topics of the group");
      } else if (flag == "--broker-list" && !has_ids && !has("--bootstrap-server")) {
        rename_flag(words_[i], flag, "--bootstrap-server");
        say("--broker-list is now called --bootstrap-server");
      } else if (flag == "--whitelist") {
        rename_flag(words_[i], flag, "--include");
        say("--whitelist is now called --include");
      } else if (std::ranges::find(flags_gone, flag) != flags_gone.end()) {
        remove(i);
        say(fmt::format("{} no longer exists", flag));
      }
    }
  }

  void ask_broker(size_t i, bool has_value, bool has_ids) {
    if (has("--bootstrap-server") || (has("--broker-list") && !has_ids)) {
      remove(i);
      if (has_value) {
        remove(i + 1);
      }
    } else {
      const size_t last = has_value ? i + 1 : i;
      changes_.replace(words_[i].begin, words_[last].end,
                       fmt::format("--bootstrap-server {}", broker_));
    }
    say(fmt::format(
        "the tools connect to a broker, not to ZooKeeper; change {} if yours is elsewhere",
        broker_));
  }

  std::span<const ShellWord> words_;
  std::string_view broker_;
  Place place_;
  TextChanges& changes_;
  Rewritten& result_;
  size_t tool_ = 0;
  size_t first_flag_ = 0;
};

// A script in quotes: bash -c "kafka-topics ... && ...".
void change_inner_script(const ShellWord& word, std::string_view text, std::string_view broker,
                         Place place, TextChanges& changes, Rewritten& result) {
  const std::string_view inner = text.substr(word.begin + 1, word.end - word.begin - 2);
  Rewritten made = todays_command(inner, broker, place);
  if (made.text != inner) {
    changes.replace(word.begin + 1, word.end - 1, made.text);
  }
  std::ranges::move(made.why, std::back_inserter(result.why));
}

}  // namespace

bool is_kafka_tool(std::string_view program) {
  return program != "cub" && is_tool(tool_name(program));
}

Rewritten todays_command(std::string_view text, std::string_view broker, Place place) {
  Rewritten result;
  TextChanges changes;
  const std::vector<ShellWord> words = shell_words(text);
  for (auto begin = words.begin(); begin != words.end();) {
    const auto end =
        std::find_if(begin, words.end(), [](const auto& each) { return each.separates; });
    const std::span<const ShellWord> command(begin, end);
    begin = end == words.end() ? end : end + 1;
    if (only_shows_text(command)) {
      continue;
    }
    const Place there = enters_container(command) ? Place::TodaysImage : place;
    for (const ShellWord& word : command) {
      if (word.quote != 0 && word.text.contains(' ') && !is_path_of_tool(word.text)) {
        change_inner_script(word, text, broker, there, changes, result);
      }
    }
    const bool goes_on =
        std::any_of(begin, words.end(), [](const auto& each) { return !each.separates; });
    CommandChange(command, broker, there, changes, result)
        .make(end == words.end() ? nullptr : &*end, goes_on);
  }
  result.text = changes.apply_to(text);
  return result;
}

Rewritten todays_script(std::string_view text, std::string_view comment) {
  std::vector<size_t> ends;  // a line goes on behind a backslash, in quotes and in a here-document
  for (const ShellWord& word : shell_words(text)) {
    if (word.separates && word.text == "\n") {
      ends.push_back(word.end);
    }
  }
  ends.push_back(text.size());
  Rewritten all;
  size_t begin = 0;
  for (const size_t end : ends) {
    const std::string_view line = text.substr(begin, end - begin);
    begin = end;
    Rewritten made = todays_command(line);
    const size_t indent = std::min(line.find_first_not_of(" \t"), line.size());
    if (!made.why.empty() && line.substr(indent).starts_with("$ ")) {  // a page showed the prompt
      made.text.erase(indent, 2);
    }
    for (const std::string& why : made.why) {
      all.text += comment_lines(why, fmt::format("{}{} ", line.substr(0, indent), comment),
                                newline_of(text));
      all.why.push_back(why);
    }
    all.text += made.text;
  }
  return all;
}

}  // namespace kraftlab
