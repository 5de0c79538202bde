#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "labs/local/os/words.h"
#include "tests/unit/labs/loop/simulated_run.h"

namespace kraftlab {

void SimulatedRun::begin(RunData data, const std::function<LoopPlan(const RunData&)>& plan_of) {
  history_ = {};
  history_.run = std::move(data);
  processes_.clear();
  exits_.clear();
  fired_.clear();
  log_ends_.clear();
  run_ms_ = 0;
  now_us_ = 1;
  for (const TopicPlan& topic : history_.run.topics) {
    send_input(topic.name, history_.run.list(topic.fill));
  }
  loop_ = std::make_unique<RunLoop>(plan_of(history_.run));
  execute(loop_->begin());
}

void SimulatedRun::turn(int64_t ms) {
  if (loop_->stop_reason()) {
    return;
  }
  run_ms_ += ms;
  now_us_ = std::max(now_us_, run_ms_ * 1000);
  const LoopTime now{.run_ms = run_ms_, .wall_us = now_us_};
  if (loop_->is_look_due(now)) {
    const Model model = model_of(history_);
    const Standing standing = standing_(model);
    execute(loop_->on_look({.model = model,
                            .standing = standing,
                            .began_ms = run_ms_,
                            .has_nodes = !model.run.nodes.empty()},
                           now));
  }
  if (!loop_->stop_reason()) {
    for (const auto& [start, status] : std::exchange(exits_, {})) {
      if (std::exchange(processes_.at(start).is_alive, false)) {
        note(start, ProgramState::Is::Ended, status);
        loop_->on_exit(start, status);
      }
    }
    for (const Fired& fired : std::exchange(fired_, {})) {
      execute(loop_->on_fault(fired));
    }
    execute(loop_->on_tick(now));
  }
  if (const auto reason = loop_->stop_reason()) {
    constexpr std::array reasons = {"decided", "idle", "time limit"};
    log(fmt::format("the run ends: {}", reasons.at(std::to_underlying(*reason))));
  }
}

void SimulatedRun::exit(int process, int status) {
  exits_.emplace_back(process - first_process, status);
}

void SimulatedRun::sent_by(int process, const std::string& fault) {
  Exchange& exchange = history_.exchanges.back();
  exchange.connection = static_cast<uint64_t>(process);
  exchange.process = {process, process};
  if (!fault.empty()) {
    exchange.fault = FiredFault(fault);
    EXPECT_FALSE(exchange.fault.is(FaultAction::Unknown)) << fault;
    fired_.push_back({.fault = exchange.fault, .process_group = process});
  }
}

// With process 0, the grader writes. A line is KEY:VALUE, or only a value.
void SimulatedRun::write(int process, const std::string& topic, const std::string& line,
                         const std::string& fault,
                         const std::optional<std::string>& transactional_id) {
  const size_t colon = line.find(':');
  const std::string_view text = line;
  kafka::BatchBuilder builder;
  builder.fields().transactional = transactional_id.has_value();
  builder.add(
      1000,
      colon == text.npos ? std::nullopt : std::optional(kafka::bytes_of(text.substr(0, colon))),
      kafka::bytes_of(text.substr(colon + 1)));
  log_end_ = log_ends_[topic];
  Exchange& exchange =
      produce(process == 0 ? grader_client_id : "program", topic, builder, transactional_id);
  sent_by(process, fault);
  if (exchange.fault.plan().traits().request != kafka::RequestHandling::Answer) {
    log_ends_[topic] = log_end_;
    return;
  }
  auto response = response_in<kafka::ProduceResponse>(exchange).value();
  response.responses[0].partition_responses[0].error_code =
      std::to_underlying(kafka::rejection_error);
  exchange.response = body(response, exchange.header.api_version);
}

void SimulatedRun::execute(const LoopCommands& commands) {
  for (const LoopCommand& command : commands) {
    if (const std::string line = execute(command); !line.empty()) {
      log(line);
    }
  }
}

std::string SimulatedRun::execute(const LoopCommand& command) {
  using enum LoopCommand::Kind;
  const int process = first_process + static_cast<int>(command.start);
  switch (command.kind) {
    case PrepareAct:
      return fmt::format("prepare program {}", command.act + 1);
    case PrepareRestart:
      return fmt::format("clean up after program {}", command.act + 1);
    case Launch:
      has_started_twice_ = has_started_twice_ || std::ranges::any_of(processes_, [&](auto& one) {
                             return one.is_alive && one.act == command.act;
                           });
      processes_.push_back({.act = command.act});
      note(command.start, ProgramState::Is::Started);
      loop_->on_launched(command.start, process);
      return fmt::format("start program {} as {}", command.act + 1, process);
    case Kill:
      EXPECT_TRUE(std::exchange(processes_.at(command.start).is_alive, false));
      note(command.start, ProgramState::Is::Killed);
      return fmt::format("kill {}", process);
    case KillLeftovers:
      exit(process, 137);
      return fmt::format("kill what {} has left", process);
    case Terminate:
      return fmt::format("send SIGTERM to {}", process);
    case Suspend:
      note(command.start, ProgramState::Is::Suspended);
      return fmt::format("suspend {}", process);
    case Resume:
      note(command.start, ProgramState::Is::Resumed);
      return fmt::format("resume {}", process);
    case Sleep:
      return fmt::format("sleep {} ms", command.sleep_ms);
    case Record:
      deed(to_text(command.action));
      return "record: " + to_text(command.action);
    case CarryOut:
      if (const auto* list = std::get_if<action::SendList>(&command.action)) {
        send_input(list->topic, history_.run.list(list->list));
      } else if (const auto* lines = std::get_if<action::SendLines>(&command.action)) {
        send_input(lines->topic, split_at('\n', lines->lines));
        return "send lines to " + lines->topic;
      } else if (is_one_of<action::CutNode, action::KillNode>(command.action)) {
        deed(to_text(command.action));
      }
      return to_text(command.action);
    case Announce:
      break;
  }
  return "";
}

void SimulatedRun::note(size_t start, ProgramState::Is is, int status) {
  history_.events.push_back({now_us_++, 0,
                             ProgramState{.program = static_cast<int>(processes_.at(start).act) + 1,
                                          .process = first_process + static_cast<int>(start),
                                          .is = is,
                                          .status = status},
                             history_.exchanges.size()});
}

void SimulatedRun::send_input(const std::string& topic, const std::vector<std::string>& lines) {
  for (const std::string& line : lines) {
    write(0, topic, line, "");
  }
}

void SimulatedRun::log(const std::string& line) {
  log_.push_back(fmt::format("{:.1f} s  {}", static_cast<double>(run_ms_) / 1000, line));
}

}  // namespace kraftlab
