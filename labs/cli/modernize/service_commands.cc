#include "labs/cli/modernize/service_commands.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "broker/base/text.h"
#include "labs/cli/modernize/shell_words.h"
#include "labs/cli/modernize/vendors.h"
#include "labs/local/os/installation.h"

namespace kraftlab {
namespace {

// The programs that exist both in apache/kafka, which has Bash and BusyBox, and in kraftlab's
// image.
constexpr std::array common_programs = {
    "CMD",   "CMD-SHELL", "NONE",   "sh",    "bash", "echo", "printf", "sleep",   "true",
    "false", "exit",      "test",   "[",     "[[",   "for",  "done",   "fi",      "}",
    "set",   "unset",     "export", "read",  "cat",  "grep", "sed",    "awk",     "wc",
    "head",  "tail",      "seq",    "tr",    "cut",  "nc",   "touch",  "date",    "break",
    "wait",  "cd",        "chmod",  "mkdir", "rm",   ":",    "env",    "continue"};

constexpr std::array waiting_programs = {"nc ", "wait-for", "wait_for", "waitfor", "dockerize"};

bool holds_scripts(const Words& words) {
  return words.size() == 1 || std::ranges::any_of(words, [](const std::string& each) {
           return each == "CMD-SHELL" || (each.starts_with('-') && each.size() < 6 &&
                                          each.ends_with('c') && !each.starts_with("--"));
         });
}

// Whether all mounted scripts run in today's image as they are. Marks those that need ZooKeeper.
bool check_scripts(const Service& service, const OldCluster& cluster, const ReadFile& read_file,
                   Words& runnable, ComposeChanges& changes) {
  bool all_run = true;
  for (const auto& [file, text] : mounted_scripts(service, read_file)) {
    if (!text || for_cluster(*text, cluster, Place::OldImage).text != *text) {
      changes.mark(service.path(),
                   adapted("{} {}; run ./lab modernize on that file", file,
                           text ? "uses ZooKeeper or an old option" : "cannot be read here"));
    }
    all_run = all_run && text && runs_in_todays_image(*text) &&
              for_cluster(*text, cluster, Place::TodaysImage).text == *text;
    runnable.push_back(file.substr(file.rfind('/') + 1));
  }
  return all_run;
}

}  // namespace

bool runs_in_todays_image(std::string_view script, const Words& also) {
  const Words programs =
      programs_in(todays_command(script, "broker:9092", Place::TodaysImage).text);
  return !script.contains("/bitnami") && !script.contains("/etc/confluent") &&
         std::ranges::all_of(programs, [&](const std::string& each) {
           return is_kafka_tool(each) || std::ranges::count(common_programs, each) > 0 ||
                  std::ranges::count(also, each) > 0;
         });
}

Rewritten for_cluster(std::string_view script, const OldCluster& cluster, Place place) {
  Rewritten made = todays_command(script, cluster.address, place);
  const bool waits = std::ranges::any_of(
      waiting_programs, [&](const char* each) { return made.text.contains(each); });
  if (!waits || made.text.contains("ruok") || made.text.contains("srvr")) {
    return made;
  }
  TextChanges changes;
  for (const TextChange& found : cluster.zookeeper_in(made.text)) {
    // An address after a ZooKeeper option or an = is for the program itself, and is not a wait.
    const std::string_view before = kafka::trim(std::string_view(made.text).substr(0, found.begin));
    const std::string_view word = before.substr(before.find_last_of(" \n") + 1);
    if (word.ends_with('=') || word.contains("zk") || word.contains("zoo")) {
      continue;
    }
    changes.replace(found.begin, found.end,
                    kafka::join_with(found.text, split_at(cluster.address, ":")));
    made.why.emplace_back("it waits for a broker instead of ZooKeeper");
  }
  made.text = changes.apply_to(made.text);
  return made;
}

std::string change_command(const YamlNode& command, const YamlPath& path,
                           const std::function<Rewritten(std::string_view)>& rewrite,
                           ComposeChanges& changes) {
  Words reasons;
  const auto rewritten = [&](std::string_view text) {
    Rewritten made = rewrite(text);
    for (const std::string& why : made.why) {
      if (std::ranges::count(reasons, why) == 0) {
        reasons.push_back(why);
      }
    }
    return made.text;
  };
  Words words = command.texts();
  if (holds_scripts(words)) {
    std::ranges::transform(words, words.begin(), rewritten);
  } else if (const std::string line = rewritten(as_script(command)); line != as_script(command)) {
    words.clear();
    std::ranges::transform(shell_words(line), std::back_inserter(words), &ShellWord::text);
  }
  if (words != command.texts()) {
    changes.set(path,
                command.kind == YamlNode::Kind::List ? YamlValue(words) : YamlValue(words.at(0)),
                kafka::join_with("\n", reasons));
  }
  return kafka::join_with(" ", words);
}

void replace_image(const Service& service, ComposeChanges& changes) {
  const std::string image = service.text("image");
  if (image_name(image).ends_with("kraftlab")) {
    return;
  }
  const YamlNode* old = service.field("image");
  changes.set(service.path({"image"}), std::string(todays_image),
              old == nullptr ? "Apache Kafka's own image" : "was " + old->text);
  // The image writes its configuration into a folder of the user appuser.
  const std::string user = service.text("user");
  if (service.owns("user") && std::ranges::count(Words{"root", "0", "appuser", "1000"},
                                                 user.substr(0, user.find(':'))) == 0) {
    changes.leave_out(service.path({"user"}), "the new image runs as its own user");
  }
}

void change_tool(const Service& service, const OldCluster& cluster, const ReadFile& read_file,
                 ComposeChanges& changes) {
  Words runnable;
  const bool scripts_run = check_scripts(service, cluster, read_file, runnable, changes);
  const YamlNode* health = service.field("healthcheck");
  const YamlNode* test = health == nullptr ? nullptr : health->find("test");
  // The tools of Kafka 2.1 and later work with Kafka 4, so the old image may stay.
  const bool moves =
      scripts_run && service.field("build") == nullptr &&
      runs_in_todays_image(service.script(), runnable) &&
      (test == nullptr || runs_in_todays_image(kafka::join_with(" ", test->texts())));
  if (moves) {
    replace_image(service, changes);
  } else {
    changes.comment(service.path({"image"}),
                    "the image stays, because the command may need its programs or paths");
    if (!service.owns("image") && !service.base.empty() && service.field("image") != nullptr) {
      changes.set(service.path({"image"}), service.field("image")->text,
                  "it no longer inherits this image");
    }
  }
  const Place place = moves ? Place::TodaysImage : Place::OldImage;
  // The entrypoint may be a tool, and the command its options.
  const std::string tool =
      programs_in(service.script()).empty() ? "" : programs_in(service.script())[0];
  const auto rewrite = [&](std::string_view text) {
    const bool is_options = text.starts_with("--") && is_kafka_tool(tool);
    Rewritten made = for_cluster(is_options ? fmt::format("{} {}", tool, text) : std::string(text),
                                 cluster, place);
    made.text.erase(0, is_options ? made.text.find(' ') + 1 : 0);
    return made;
  };
  std::string script;
  for (const char* key : {"entrypoint", "command"}) {
    if (const YamlNode* command = service.field(key); command != nullptr) {
      script += change_command(*command, service.path({key}), rewrite, changes) + "\n";
    }
  }
  if (test != nullptr) {
    script += change_command(*test, service.path({"healthcheck", "test"}), rewrite, changes);
  }
  if (!cluster.zookeeper_in(script).empty()) {
    changes.mark(service.path(), "its command still names ZooKeeper, which Kafka 4 does not use");
  }
  for (const auto& [name, value] : service.variables()) {
    const bool has_port = !cluster.zookeeper_in(value).empty();
    if (script.contains(name) && (has_port || !cluster.zookeeper_in(value + ":2181").empty())) {
      changes.mark(service.path(),
                   fmt::format("its command uses {}, which names ZooKeeper; a broker is at {}",
                               name, cluster.address));
    } else if (runnable.empty() && has_port) {
      changes.unset(service, name, service.inherited.contains(name), "Kafka 4 has no ZooKeeper");
    }
  }
}

}  // namespace kraftlab
