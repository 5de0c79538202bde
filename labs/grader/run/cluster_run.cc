#include "labs/grader/run/cluster_run.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <sstream>

#include "broker/config/config_table.h"
#include "labs/grader/language/recorded_text.h"
#include "labs/grader/run/crew.h"
#include "labs/grader/run/run_kit.h"
#include "labs/grader/run/topic_setup.h"
#include "labs/local/cluster/cluster.h"
#include "labs/local/os/learner_file.h"
#include "labs/local/os/text_file.h"
#include "labs/local/os/words.h"
#include "labs/local/services/broker_process.h"

namespace kraftlab {
namespace {

namespace fs = std::filesystem;

constexpr std::chrono::seconds patience{3};  // no verdict depends on how a broker ends
constexpr std::string_view send_deed = "send to ";
constexpr std::string_view groups_deed = "keep groups on ";
constexpr std::array allowed_settings = {
    "default.replication.factor",
    "min.insync.replicas",
    "num.partitions",
    "auto.create.topics.enable",
    "unclean.leader.election.enable",
};

std::string without_blanks(const std::string& text) {
  const size_t begin = std::min(text.find_first_not_of(" \t\r"), text.size());
  const size_t end = text.find_last_not_of(" \t\r") + 1;
  return text.substr(begin, end > begin ? end - begin : 0);
}

struct Setting {
  size_t line = 0;
  std::string name;
  std::string value;
};

// NAME=VALUE lines; one without a mark has an empty value and its whole text as name.
std::vector<Setting> settings_in(const std::string& text) {
  std::vector<Setting> settings;
  std::istringstream lines(text);
  size_t number = 0;
  for (std::string line; std::getline(lines, line);) {
    ++number;
    line = without_blanks(line.substr(0, line.find('#')));
    if (!line.empty()) {
      const size_t mark = std::min(line.find('='), line.size());
      settings.push_back({number, without_blanks(line.substr(0, mark)),
                          mark < line.size() ? without_blanks(line.substr(mark + 1)) : ""});
    }
  }
  return settings;
}

Result<std::vector<Setting>> cluster_settings(const fs::path& file) {
  const std::string text = TRY(learner_text(file));
  std::vector<Setting> settings = settings_in(text);
  for (const Setting& setting : settings) {
    if (setting.value.empty()) {
      return kafka::fail(kafka::ErrorCode::InvalidConfig,
                         fmt::format(setting_without_value, setting.line));
    }
    if (std::ranges::find(allowed_settings, setting.name) == allowed_settings.end()) {
      return kafka::fail(kafka::ErrorCode::InvalidConfig,
                         fmt::format(setting_not_allowed, setting.line, setting.name));
    }
    const auto good = kafka::check_value(*kafka::find_broker_config(setting.name), setting.value);
    if (!good) {
      return kafka::fail(kafka::ErrorCode::InvalidConfig,
                         fmt::format(setting_invalid, setting.line, good.error().message));
    }
  }
  return settings;
}

// Each stands in the evidence: "answer NAME=VALUE".
Result<> note(const fs::path& folder, const char* word, const std::vector<Setting>& settings) {
  for (const auto& [line, name, value] : settings) {
    TRY(add_deed(folder, fmt::format("{} {}={}", word, name, value)));
  }
  return {};
}

std::string lower(std::string text) {
  std::ranges::transform(text, text.begin(), [](unsigned char c) { return std::tolower(c); });
  return text;
}

// "send to TOPIC:", and then one value a line.
Result<> send_values(const std::string& bootstrap, const std::string& deed) {
  const std::string topic = deed.substr(send_deed.size(), deed.find(':') - send_deed.size());
  return produce_lines(bootstrap, {.name = topic},
                       split_at('\n', deed.substr(deed.find('\n') + 1)));
}

// Reads what note() wrote.
std::map<std::string, std::string> noted_values(const History& history, std::string_view word) {
  std::map<std::string, std::string> values;
  for (const Deed& deed : history.deeds) {
    const size_t mark = deed.text.find('=');
    if (deed.text.starts_with(word) && mark != std::string::npos) {
      values[lower(deed.text.substr(word.size(), mark - word.size()))] =
          lower(deed.text.substr(mark + 1));
    }
  }
  return values;
}

}  // namespace

std::map<std::string, std::string> answers_of(const History& history) {
  return noted_values(history, "answer ");
}

std::string cluster_setting(const History& history, const std::string& name) {
  return noted_values(history, "setting ")[name];
}

Result<RunEnd> run_beside_cluster(const RunPlan& plan, const LabCode& lab, const RunData& data,
                                  const fs::path& folder) {
  auto settings = cluster_settings(plan.solution / "cluster.properties");
  if (!settings) {
    const auto noted = add_deed(folder, fmt::format(settings_refused, settings.error().message));
    return noted ? Result<RunEnd>{RunEnd{}} : std::unexpected(noted.error());
  }
  const std::string answers = TRY(learner_text(plan.solution / "answers.txt"));
  auto noted = note(folder, "setting", *settings);
  if (noted) {
    noted = note(folder, "answer", settings_in(answers));
  }
  if (!noted) {
    return std::unexpected(noted.error());
  }
  std::string all;
  for (const auto& [name, value] : data.broker) {
    all += fmt::format("{}={}\n", name, value);
  }
  for (const auto& [line, name, value] : *settings) {
    all += fmt::format("{}={}\n", name, value);
  }
  auto cluster = TRY(Cluster::start(plan.dist, folder,
                                    {.roles = data.nodes,
                                     .settings = all,
                                     .cluster_id = std::string(run_cluster_id),
                                     .recording = true}));
  const auto do_deed = [&](const std::string& deed) -> Result<> {
    if (deed.starts_with(send_deed)) {
      return send_values(cluster->bootstrap(), deed);
    }
    if (deed.starts_with(groups_deed)) {
      return keep_groups_on(cluster->bootstrap(), std::stoi(deed.substr(groups_deed.size())));
    }
    if (deed.starts_with("kill ")) {  // the others may elect a new leader before obey() returns
      TRY(add_deed(folder, deed));
      TRY(cluster->obey(deed));
      return {};
    }
    TRY(cluster->obey(deed));
    return add_deed(folder, deed);
  };
  TRY(prepare_topics(data, cluster->bootstrap()));
  const int64_t began_us = realtime_us();
  const ProgramPlan program = program_plan(plan, folder, cluster->bootstrap());
  auto end = run_crew(
      {.program = program, .deed = do_deed, .cue = lab.cue, .idle_limit_s = lab.idle_limit_s}, data);
  if (end) {
    end->began_us = began_us;
  }
  cluster->stop(patience);
  return end;
}

}  // namespace kraftlab
