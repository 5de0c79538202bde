// TestCluster: the faults of a test's nodes, and what has to follow when they fire.
#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <csignal>

#include "broker/base/text.h"
#include "broker/evidence/planned_faults.h"
#include "labs/grader/run/run_kit.h"
#include "labs/local/os/installation.h"
#include "labs/local/os/local_time.h"
#include "labs/local/os/text_file.h"
#include "labs/local/os/words.h"
#include "labs/local/services/service_command.h"
#include "labs/testing/order_words.h"
#include "labs/testing/service_processes.h"
#include "labs/testing/test_cluster.h"

namespace kraftlab {
namespace {

using kafka::FollowUp;

// Formats the time as it begins a line of a node's log, so that the two compare as text.
std::string log_time(int64_t time_us) {
  return fmt::format("[{:%Y-%m-%d %H:%M:%S},{:03}]", local_time(time_us / 1'000'000),
                     time_us / 1000 % 1000);
}

// Whether some node has found a stable group between this firing of `rebalance` and the next one.
bool has_rebalanced(const Cluster& cluster, const std::vector<kafka::evidence::Entry>& entries,
                    int64_t fired_us) {
  const auto next = std::ranges::find_if(entries, [&](const kafka::evidence::Entry& entry) {
    return entry.type == kafka::evidence::Type::Fault && entry.time_us > fired_us &&
           FiredFault(entry.text).is(FaultAction::Rebalance);
  });
  const std::string from = log_time(fired_us);
  const std::string to = next == entries.end() ? "~" : log_time(next->time_us);
  for (int node = 1; node <= cluster.size(); ++node) {
    for (const std::string& line :
         split_at('\n', read_file(cluster.folder_of(node) / "server.log"))) {
      if (line.contains(kafka::planned_rebalance_words) && from <= line && line < to) {
        return true;
      }
    }
  }
  return false;
}

Result<> check_deed(const kafka::Fault& mark, int nodes) {
  if (mark.then == FollowUp::None || mark.then == FollowUp::Rebalance ||
      mark.then == FollowUp::Evict || mark.then == FollowUp::Terminate) {
    return {};
  }
  const std::vector<std::string> words = split_at(' ', mark.order);
  const bool has_role = names_node_by_role(words) || mark.then == FollowUp::OrderToReceiver;
  if (const auto order = Cluster::check_order(has_role ? words[0] + " 1" : mark.order, nodes);
      !order) {
    return refusal(fmt::format("the fault \"{}\": {}", mark.text, order.error().message),
                   "after `then` comes rebalance, evict, terminate, kill N, pause N, cut N [M], "
                   "heal [N] or restart N. For N, "
                   "write `leader TOPIC`, `coordinator GROUP`, or after a Produce only `leader`");
  }
  return {};
}

}  // namespace

Result<std::vector<TestCluster::PlannedFault>> TestCluster::parse_faults(const std::string& option,
                                                                         int nodes) {
  constexpr std::string_view node_word = "node ";
  std::string_view text = kafka::trim(option);
  int node = 0;
  if (text.starts_with(node_word)) {
    const size_t colon = std::min(text.find(':'), text.size());
    node = number_in(text.substr(0, colon).substr(node_word.size()), 1, nodes).value_or(0);
    if (node == 0 || colon == text.size()) {
      return refusal(fmt::format(
          "\"{}\": one node's fault begins with `node N:`, where N is 1 to {}", text, nodes));
    }
    text.remove_prefix(colon + 1);
  }
  const auto parsed = kafka::FaultPlan::parse(text);
  if (!parsed) {
    // The message begins with the name of the broker's setting, which is cut off below.
    const std::string& why = parsed.error().message;
    return refusal("the fault " + why.substr(why.find('"')),
                   adapted("notes/manual/your_tests.md has the syntax"));
  }
  std::vector<PlannedFault> faults;
  for (const kafka::Fault& fault : parsed->faults()) {
    TRY(check_deed(fault, nodes));
    faults.push_back({.node = node, .fault = fault, .added_us = realtime_us()});
  }
  return faults;
}

Result<> TestCluster::set_search_fault(const std::string& option) {
  if (handover_ && handover_->plan().text() == kafka::trim(option)) {
    return {};
  }
  search_fault_ = TRY(parse_faults(option, cluster_->size()));
  return {};
}

bool TestCluster::is_search_fault(const FiredFault& fired) const {
  return std::ranges::any_of(
      search_fault_, [&](const PlannedFault& one) { return one.fault.text == fired.plan().text; });
}

Result<> TestCluster::tell_nodes(int node, const std::string& line) {
  for (int each = 1; each <= cluster_->size(); ++each) {
    if (node == 0 || node == each) {
      TRY(write_run_file(cluster_->faults_file(each), line + "\n", true));
    }
  }
  return {};
}

Result<> TestCluster::add_faults(const std::string& option) {
  const auto handover = TRY(parse_handover(option));
  if (handover) {
    return plan_handover(*handover);
  }
  const auto added = TRY(parse_faults(option, cluster_->size()));
  for (const PlannedFault& planned : added) {
    if (planned.node != 0 && cluster_->pid(planned.node) == 0) {
      return refusal(fmt::format("node {0} is not running; restart {0} first", planned.node));
    }
    TRY(follow_marks());
    if (marks_fd() < 0) {
      // Discard earlier firings, which belong to a former fault with the same text.
      std::ignore = watch().take_fired();
    }
    watch().forget(planned.fault.text);
    TRY(tell_nodes(planned.node, "add " + planned.fault.text));
    faults_.push_back(planned);
  }
  return {};
}

Result<> TestCluster::remove_faults(const std::string& option) {
  const auto handover = TRY(parse_handover(option));
  if (handover) {
    return remove_handover(*handover);
  }
  const auto removed = TRY(parse_faults(option, cluster_->size()));
  for (const PlannedFault& one : removed) {
    const auto is_same = [&](const PlannedFault& planned) {
      return planned.node == one.node && planned.fault.text == one.fault.text;
    };
    if (std::erase_if(faults_, is_same) == 0) {
      return refusal(fmt::format("the fault \"{}\" is not planned", option),
                     "give the text with which it was added");
    }
    TRY(tell_nodes(one.node, "remove " + one.fault.text));
  }
  return {};
}

int TestCluster::marks_fd() {
  const bool has_marks = std::ranges::any_of(faults_, [](const PlannedFault& planned) {
    return planned.fault.then != FollowUp::None ||
           planned.fault.action == kafka::FaultAction::Crash ||
           planned.fault.action == kafka::FaultAction::Rebalance;
  });
  return has_marks ? watch().fd() : -1;
}

Result<> TestCluster::follow(const kafka::Fault& fault, const Fired& fired) {
  const bool crash = fault.action == FaultAction::Crash;
  if (crash ? fired.fault.is_crash() : fault.then == FollowUp::Terminate) {
    const auto start = supervised_.find(fired.process_group);
    if (start == supervised_.end()) {
      return refusal(
          fmt::format("the client '{}' is not killed, because nothing would start it again",
                      fired.client_id),
          "start it with: kraftlab supervise -- COMMAND");
    }
    if (crash) {
      signal_service(fired.process_group, SIGKILL);
    } else {
      kill(start->second, restart_signal);
    }
    return {};
  }
  if (fault.then == FollowUp::Evict) {
    return expire(fired.process_group, false);
  }
  if (fault.then == FollowUp::Rebalance) {
    return tell_nodes(0, "rebalance");
  }
  for (int node = 1; fault.action == kafka::FaultAction::Rebalance && node <= cluster_->size();
       ++node) {
    if (node != fired.node) {
      TRY(tell_nodes(node, "rebalance"));
    }
  }
  if (fault.then == FollowUp::None) {
    return {};
  }
  const std::string node =
      fault.then == FollowUp::OrderToReceiver ? fmt::format(" {}", fired.node) : "";
  const std::string order = TRY(with_node_number(fault.order + node));
  return act(order);
}

Result<> TestCluster::follow_marks() {
  if (std::chrono::steady_clock::now() >= next_handover_look_) {
    TRY(advance_handover());
  }
  if (marks_fd() < 0) {
    return {};
  }
  Result<> all;
  for (const Fired& fired : watch().take_fired()) {
    const auto planned = std::ranges::find_if(faults_, [&](const PlannedFault& one) {
      return one.fault.text == fired.fault.plan().text;
    });
    if (const auto done = planned != faults_.end() ? follow(planned->fault, fired) : Result<>();
        !done) {
      planned->has_failed = true;
      all = refusal(fmt::format("the fault \"{}\": {}", planned->fault.text, done.error().message));
    }
  }
  return all;
}

Result<std::string> TestCluster::unfired() {
  TRY(advance_handover());
  std::string lines = handover_ && !handover_->is_complete() ? handover_->plan().text() + "\n" : "";
  if (faults_.empty()) {
    return lines;
  }
  TRY(flush_recordings());
  const std::string file = TRY(watch().read());
  const auto entries = TRY(kafka::evidence::read_all(file));
  for (const auto& [node, fault, has_failed, added_us, outages_us] : faults_) {
    const bool has_fired = std::ranges::any_of(entries, [&](const kafka::evidence::Entry& entry) {
      return entry.type == kafka::evidence::Type::Fault &&
             FiredFault(entry.text).plan().text == fault.text && entry.time_us >= added_us &&
             (node == 0 || node == kafka::evidence::node_of(entry.connection)) &&
             (fault.action != kafka::FaultAction::Rebalance ||
              has_rebalanced(*cluster_, entries, entry.time_us));
    });
    if (!has_fired || has_failed) {
      lines += (node == 0 ? "" : fmt::format("node {}: ", node)) + fault.text + "\n";
    }
  }
  return lines;
}

}  // namespace kraftlab
