#include "labs/grader/run/cluster_run.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <sstream>

#include "broker/base/text.h"
#include "broker/config/config_table.h"
#include "labs/grader/language/recorded_text.h"
#include "labs/grader/run/crew.h"
#include "labs/grader/run/run_kit.h"
#include "labs/grader/run/topic_setup.h"
#include "labs/local/cluster/cluster.h"
#include "labs/local/os/learner_file.h"
#include "labs/local/os/text_file.h"
#include "labs/local/services/broker_process.h"

namespace kraftlab {
namespace {

namespace fs = std::filesystem;

constexpr std::chrono::seconds patience{3};  // no verdict depends on how a broker ends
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

template <class Kind>
std::map<std::string, std::string> noted_values(const History& history) {
  std::map<std::string, std::string> values;
  for (const auto& [name, value] : actions_of<Kind>(history)) {
    values[kafka::lower_case(name)] = kafka::lower_case(value);
  }
  return values;
}

}  // namespace

std::map<std::string, std::string> answers_of(const History& history) {
  return noted_values<action::Answer>(history);
}

std::string cluster_setting(const History& history, const std::string& name) {
  return noted_values<action::Setting>(history)[name];
}

Result<RunEnd> run_beside_cluster(const RunPlan& plan, const LabCode& lab, const RunData& data,
                                  const fs::path& folder) {
  auto settings = cluster_settings(plan.solution / "cluster.properties");
  if (!settings) {
    const auto noted = add_deed(folder, action::SettingsRefused{settings.error().message});
    return noted ? Result<RunEnd>{RunEnd{}} : std::unexpected(noted.error());
  }
  const std::string answers = TRY(learner_text(plan.solution / "answers.txt"));
  for (const auto& [line, name, value] : *settings) {
    TRY(add_deed(folder, action::Setting{name, value}));
  }
  for (const auto& [line, name, value] : settings_in(answers)) {
    TRY(add_deed(folder, action::Answer{name, value}));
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
  const auto carry_out = [&](const Action& due) -> Result<> {
    using namespace action;
    if (const auto* groups = std::get_if<KeepGroupsOn>(&due)) {
      return keep_groups_on(cluster->bootstrap(), groups->node);
    }
    if (is_one_of<KillNode>(due)) {  // the others may elect a new leader before obey() returns
      TRY(add_deed(folder, due));
      return cluster->obey(to_text(due));
    }
    if (is_one_of<PauseNode, CutLink, CutNode, HealNode, HealAll, RestartNode>(due)) {
      TRY(cluster->obey(to_text(due)));
      return add_deed(folder, due);
    }
    return send_input(cluster->bootstrap(), data, due);
  };
  TRY(prepare_topics(data, cluster->bootstrap()));
  const int64_t began_us = realtime_us();
  const ProgramPlan program = program_plan(plan, folder, cluster->bootstrap());
  auto end = run_crew({.program = program,
                       .carry_out = carry_out,
                       .cue = lab.cue,
                       .idle_limit_s = lab.idle_limit_s},
                      data);
  if (end) {
    end->began_us = began_us;
  }
  cluster->stop(patience);
  return end;
}

}  // namespace kraftlab
