// TestCluster: the supervised services, and what a test asks repeatedly while it waits for them.
// Those questions read only what is new, so they do not get slower as the recording grows.
#include <fmt/format.h>

#include <ranges>
#include <variant>

#include "broker/evidence/quorum_events.h"
#include "labs/grader/model/json_text.h"
#include "labs/grader/run/run_kit.h"
#include "labs/grader/run/session_expiry.h"
#include "labs/grader/story/traffic_model.h"
#include "labs/local/os/words.h"
#include "labs/local/services/service_command.h"
#include "labs/testing/recorded_json.h"
#include "labs/testing/test_cluster.h"

namespace kraftlab {

Result<> TestCluster::read_new_entries() {
  namespace evidence = kafka::evidence;
  TRY(flush_recordings());
  TRY(watch().follow());
  for (; entries_read_ < watch().entries().size(); ++entries_read_) {
    const evidence::Entry& entry = watch().entries()[entries_read_];
    const int node = evidence::node_of(entry.connection);
    leaders_.full = leaders_.full || entry.type == evidence::Type::Full;
    if (entry.type == evidence::Type::Event && !evidence::is_quorum_event(entry.text)) {
      auto state = TRY(evidence::decode_state(entry.text));
      if (std::holds_alternative<evidence::LeaderState>(state)) {
        const auto later =
            std::ranges::upper_bound(leaders_.events, entry.time_us, {}, &Event::time_us);
        leaders_.events.insert(later, {entry.time_us, node, std::move(state)});
      }
    }
    for (PlannedFault& planned : faults_) {
      if (entry.type == evidence::Type::Fault && planned.fault.for_ms > 0 &&
          entry.text == planned.fault.text && entry.time_us >= planned.added_us) {
        planned.outages_us.try_emplace(node, entry.time_us);
      }
    }
  }
  return {};
}

Result<std::string> TestCluster::stored_offset(const std::string& group, const std::string& topic,
                                               const std::string& partition) {
  TRY(read_new_entries());
  const auto log = TRY(offsets_log_of(leaders_, group, topic, partition));
  if (!log) {
    return "-1\n";
  }
  const std::filesystem::path directory = folder_->path() / log->directory;
  StoredOffsets& offsets = offsets_[{directory, log->leader_epoch}];
  TRY(offsets.read_new(directory));
  return fmt::format("{}\n",
                     offsets.find(group, topic, number_in(partition, 0, INT32_MAX).value_or(0)));
}

Result<std::string> TestCluster::supervision() {
  if (std::ranges::any_of(faults_, [](const auto& one) { return one.fault.for_ms > 0; })) {
    TRY(read_new_entries());
  }
  bool has_outage = handover_ && handover_->delays_input();
  for (const PlannedFault& planned : faults_) {
    for (const int64_t began_us : std::views::values(planned.outages_us)) {
      has_outage = has_outage || (realtime_us() - began_us) / 1000 < planned.fault.for_ms;
    }
  }
  return json_line(nlohmann::json{{"outage", has_outage},
                                  {"starts", supervised_.size()},
                                  {"gave_up", gave_up_},
                                  {"finished", finished_}}) +
         "\n";
}

std::set<int> TestCluster::finished_programs() const {
  std::set<int> programs;
  for (const auto& [program, supervisor] : supervised_) {
    if (finished_.contains(supervisor)) {
      programs.insert(program);
    }
  }
  return programs;
}

Result<> TestCluster::expire(int process_group, bool has_exited) {
  const std::vector<int> awake = awake_nodes();
  if (awake.empty()) {
    return refusal("no node is running that could expire the program's sessions");
  }
  const std::string file = TRY(recording());
  auto history = TRY(whole_history(file));
  const Model model = model_of_traffic(std::move(history));
  TRY(tell_nodes(0, fmt::format("spare {}", grader_client_id)));
  const auto is_own = [&](const Fact& fact) {
    return model.exchanges.at(fact.frame - 1).process.group == process_group;
  };
  auto members = expire_sessions(model, {.bootstrap = cluster_->address(awake.front()),
                                         .login = topic_maker_.login,
                                         .is_own = is_own,
                                         .aborts_transactions = has_exited,
                                         .keeps_static_members = has_exited});
  TRY(tell_nodes(0, "spare "));
  const size_t count = TRY(std::move(members));
  if (count == 0 && !has_exited) {
    return refusal("the program that sent this request is in no group",
                   "plan the fault for a request of the consumer's process");
  }
  return {};
}

// Serves the commands about supervisors. Returns nothing for any other command.
std::optional<Result<std::string>> TestCluster::answer_supervisor(
    const std::vector<std::string>& words) {
  const auto process = [&](size_t index) {
    return index < words.size() ? number_in(words[index], 2, INT32_MAX).value_or(0) : 0;
  };
  if (words[0] == "supervision") {
    return supervision();
  }
  if (words[0] == "supervised" && process(1) != 0 && process(2) != 0) {
    supervised_[process(1)] = process(2);
  } else if (words[0] == "gave-up" && process(1) != 0) {
    gave_up_.insert(process(1));
  } else if (words[0] == "finished" && process(1) != 0) {
    finished_.insert(process(1));
  } else if (words[0] != "exited" || process(1) == 0) {
    return std::nullopt;
  } else {
    exited_.insert(process(1));
    return expire(process(1), true).transform([] { return std::string(); });
  }
  return Result<std::string>("");
}

}  // namespace kraftlab
