#include "labs/grader/run/node_keeper.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <string>

#include "labs/grader/run/replica_survey.h"
#include "labs/grader/run/run_kit.h"
#include "labs/grader/run/session_expiry.h"
#include "labs/grader/run/topic_setup.h"
#include "labs/local/os/text_file.h"

namespace kraftlab {

Result<action::Replicas> NodeKeeper::survey() {
  std::vector<int> brokers;
  std::vector<std::string> addresses;
  for (int node = 1; node <= cluster_.size(); ++node) {
    if (cluster_.pid(node) != 0 && data_.nodes.at(node - 1).contains("broker")) {
      brokers.push_back(node);
      addresses.push_back(cluster_.address(node));
    }
  }
  return survey_replicas(fmt::format("{}", fmt::join(addresses, ",")), brokers);
}

Result<> NodeKeeper::record_survey() {
  const action::Replicas replicas = TRY(survey());
  return add_deed(folder_, replicas);
}

// Stops or restarts a node at a program's request, unless the node is already in that state. The
// final survey() waits until every broker knows of the change, before the program can ask one.
Result<> NodeKeeper::serve(const action::ServeOrder& order) {
  const Action due = parse_action(order.action);
  const auto* stop = std::get_if<action::StopNode>(&due);
  const auto* start = std::get_if<action::RestartNode>(&due);
  if (stop != nullptr && cluster_.pid(stop->node) != 0) {
    TRY(record_survey());
    TRY(add_deed(folder_, due));
    TRY(cluster_.obey(order.action));
  } else if (start != nullptr && cluster_.pid(start->node) == 0) {
    TRY(cluster_.obey(order.action));
    TRY(cluster_.await_node(start->node));
    TRY(add_deed(folder_, due));
  }
  TRY(survey());
  return write_run_file(folder_ / "lab-data" / fmt::format("order-{}", order.number), "");
}

Result<> NodeKeeper::tell_faults(const Action& due) {
  TRY(survey());
  for (int node = 1; node <= cluster_.size(); ++node) {
    TRY(write_run_file(cluster_.faults_file(node), to_text(due) + "\n", true));
  }
  return {};
}

Result<> NodeKeeper::carry_out(const Action& due) {
  if (const auto* groups = std::get_if<action::KeepGroupsOn>(&due)) {
    return keep_groups_on(cluster_.bootstrap(), groups->node);
  }
  if (const auto* order = std::get_if<action::ServeOrder>(&due)) {
    return serve(*order);
  }
  if (is_one_of<action::SurveyReplicas>(due)) {
    return record_survey();
  }
  if (is_one_of<action::AddFault, action::RemoveFault>(due)) {
    return tell_faults(due);
  }
  if (const auto* commit = std::get_if<action::DeliverCommit>(&due)) {
    TRY(deliver_commit(cluster_.bootstrap(), *commit));
    return add_deed(folder_, due);
  }
  is_whole_ = is_whole_ && !is_one_of<action::KillNode, action::CutNode>(due);
  // A kill is recorded first, because the other nodes may elect a leader before obey() returns.
  if (is_one_of<action::KillNode>(due)) {
    TRY(add_deed(folder_, due));
    return cluster_.obey(to_text(due));
  }
  if (is_one_of<action::PauseNode, action::CutLink, action::CutNode, action::HealNode,
                action::HealAll, action::RestartNode>(due)) {
    TRY(cluster_.obey(to_text(due)));
    return add_deed(folder_, due);
  }
  return send_input(cluster_.bootstrap(), data_, due);
}

}  // namespace kraftlab
