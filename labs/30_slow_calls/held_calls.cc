#include "labs/30_slow_calls/held_calls.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <tuple>
#include <utility>

#include "labs/grader/model/durations.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/error_probe.h"

namespace kraftlab {
namespace {

// How long the program must be quiet before the bank answers an ordinary call, and the held call
// after SIGTERM.
constexpr int64_t answer_after_us = 400'000;
constexpr int64_t answer_after_stop_us = 2'000'000;
// The most that one gap between the program's requests adds to its quiet time. It is the usual
// interval of heartbeats.
constexpr int64_t gap_us_max = 3'000'000;

// Returns for how long the program has been running since the last new record or SIGTERM. Its own
// requests are the clock, so the time in which it is suspended hardly counts.
int64_t quiet_us(const Model& model) {
  using Text = std::optional<std::string>;
  const Deed* stop = find_deed<action::StopProgram>(model);
  int64_t last_us = stop != nullptr ? stop->time_us : 0;
  std::set<std::tuple<int, Text, Text>> known;  // A call that is made again is no news.
  for (const Record& record : model.records) {
    if (record.offset >= 0 && known.emplace(record.incarnation, record.key, record.value).second) {
      last_us = std::max(last_us, record.arrived_us);
    }
  }
  int64_t sum_us = 0;
  for (const Fact& request : model.requests) {
    if (request.by_program() && request.arrived_us > last_us) {
      sum_us += std::min(request.arrived_us - last_us, gap_us_max);
      last_us = request.arrived_us;
    }
  }
  return sum_us;
}

// Returns the round whose held call is open, and still has its caller, or null.
const CallRound* open_round(const Model& model, const std::vector<BankOrder>& orders) {
  for (const CallRound* round : {&kill_round, &stop_round}) {
    const BankCall* call = held_call(orders, *round);
    if (call != nullptr && call->answer == nullptr &&
        call->charge->arrived_us > model.incarnations.back().started_us) {
      return round;
    }
  }
  return nullptr;
}

// Returns the answers to the open calls, except those for the order `held`.
std::vector<Action> open_answers(const Model& model, const std::vector<BankOrder>& orders,
                                 const BankOrder* held) {
  std::vector<Action> answers;
  for (const BankOrder& order : orders) {
    for (const BankCall& call : order.calls) {
      // The offset of an unconfirmed charge, which is its answer's key, is only a guess.
      if (&order != held && call.answer == nullptr && call.charge->error == 0) {
        answers.push_back(bank_answer(*call.charge, receipt_for(model.run, *order.input)));
      }
    }
  }
  return answers;
}

// Returns the actions that end a hold in which no other call is open. A client's timers fire
// before the kill, so that an automatic commit shows.
std::vector<Action> end_of_hold(const Model& model, const std::vector<BankOrder>& orders,
                                const CallRound& round, int64_t quiet) {
  const bool is_overtaken = !overtaking_receipts(orders, round).empty();
  const bool is_kill = &round == &kill_round;
  std::vector<Action> due;
  const bool has_settled = quiet >= (is_kill || !is_overtaken ? timer_pause_us : answer_after_us);
  if (has_settled && !is_kill) {
    due.emplace_back(action::StopProgram{1});
  } else if (has_settled && is_overtaken) {
    due.emplace_back(action::CrashProgram{.program = 1, .why = "the bank holds a call"});
  }
  if (quiet >= (stopped_start(model) >= 0 ? answer_after_stop_us : timer_pause_us)) {
    due.append_range(open_answers(model, orders, nullptr));
  }
  return due;
}

}  // namespace

RunData make_slow_calls_data(uint64_t seed) {
  RunData data{.lab = "30", .seed = seed};
  WordMaker make(seed);
  const auto order_of = [&](const std::string& customer) {
    const std::string name = make.word(6);
    data.lists[".receipts"].push_back(
        fmt::format("paid: {}, receipt {}", name, make.number(100'000, 999'999)));
    return fmt::format("{}:{}: {} EUR", customer, name, make.number(2, 900));
  };
  const auto add_customer = [&](const char* list, size_t orders) {
    const std::string customer = make.word(5);
    for (size_t i = 0; i < orders; ++i) {
      data.lists[list].push_back(order_of(customer));
    }
  };
  for (const CallRound& round : {kill_round, stop_round}) {
    data.lists[held_orders_list].push_back(std::to_string(round.held));
    add_customer(round.held_list, 2);
    add_customer(round.later_list, 2);
    while (round.first_later() + data.list(round.later_list).size() < round.end) {
      add_customer(round.later_list, 1);
    }
  }
  add_customer(".last", 1);
  for (int i = 0; i < 2; ++i) {
    std::string line = order_of(make.word(5));
    add_probe_input(data, std::move(line), data.list(".receipts").back());
  }
  data.topics = {{.name = "orders", .fill = kill_round.held_list, .keyed = true, .secret = true},
                 {.name = "paid"},
                 {.name = "charges"},
                 {.name = "answers", .keyed = true}};
  data.together = true;
  data.services = {1};
  data.acts = {
      {{"GROUP", "checkout"}, {"CLIENT_ID", "worker"}, {"CALLS", std::to_string(calls_max)}}};
  data.broker["offsets.topic.num.partitions"] = "1";
  return data;
}

const std::string& receipt_for(const RunData& run, const Record& order) {
  return run.list(".receipts").at(static_cast<size_t>(order.offset));
}

const BankCall* held_call(const std::vector<BankOrder>& orders, const CallRound& round) {
  return round.held < orders.size() && !orders[round.held].calls.empty()
             ? orders[round.held].calls.data()
             : nullptr;
}

std::vector<Fact> overtaking_receipts(const std::vector<BankOrder>& orders,
                                      const CallRound& round) {
  std::vector<Fact> receipts;
  for (size_t at = round.first_later(); at < std::min(round.end, orders.size()); ++at) {
    const Fact* paid = orders[at].paid;
    if (paid != nullptr && !orders[round.held].is_answered_before(paid->frame)) {
      receipts.push_back(*paid);
    }
  }
  return receipts;
}

const Commit* commit_up_to(const Model& model, size_t offset) {
  const auto found = std::ranges::find_if(model.commits, [&](const Commit& commit) {
    return commit.topic == "orders" && commit.effective != 0 &&
           std::cmp_greater_equal(commit.offset, offset);
  });
  return found != model.commits.end() ? &*found : nullptr;
}

int stopped_start(const Model& model) {
  const Deed* stop = find_deed<action::StopProgram>(model);
  const auto is_earlier = [&](const Incarnation& start) {
    return stop != nullptr && start.started_us < stop->time_us;
  };
  return static_cast<int>(std::ranges::count_if(model.incarnations, is_earlier)) - 1;
}

std::vector<Action> slow_calls_cue(const Model& model) {
  const std::vector<BankOrder> orders = bank_orders(model);
  const CallRound* round = open_round(model, orders);
  const int64_t quiet = quiet_us(model);
  std::vector<Action> due;
  if (quiet >= answer_after_us) {
    due = open_answers(model, orders, round != nullptr ? &orders[round->held] : nullptr);
  }
  if (round != nullptr && orders.size() < round->end) {
    due.emplace_back(action::SendList{.list = round->later_list, .topic = "orders"});
  } else if (round != nullptr && due.empty()) {
    due = end_of_hold(model, orders, *round, quiet);
  }
  if (commit_up_to(model, kill_round.end) != nullptr &&
      orders.at(kill_round.held).paid != nullptr) {
    due.emplace_back(action::SendList{.list = stop_round.held_list, .topic = "orders"});
  }
  if (const int stopped = stopped_start(model);
      stopped >= 0 &&
      model.incarnations[static_cast<size_t>(stopped)].is == ProgramState::Is::Ended) {
    due.emplace_back(action::SendList{.list = ".last", .topic = "orders"});
    due.emplace_back(action::RestartProgram{1});
  }
  return due;
}

}  // namespace kraftlab
