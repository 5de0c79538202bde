#include "labs/12_exactly_once/scenario.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "labs/grader/model/action.h"
#include "labs/grader/model/durations.h"
#include "labs/grader/model/group_view.h"
#include "labs/grader/verdict/check.h"

namespace kraftlab::exactly_once {
namespace {

constexpr size_t suspend_fault = 0;
// The program that replaces the suspended one runs for so long before its first crash. That
// outlasts auto.commit.interval.ms, so a consumer that commits automatically does so in every run.
constexpr int64_t undisturbed_us = timer_pause_us;

// Returns when the program that replaced the suspended one wrote its first committed output.
std::optional<int64_t> takeover_time_us(const Model& model) {
  const Event* suspended = find_program(model, suspended_program, ProgramState::Is::Suspended);
  for (const Record& record : model.output(stages[0].sink)) {
    if (suspended != nullptr && record.arrived_us > suspended->time_us &&
        record.program != suspended_program) {
      return record.arrived_us;
    }
  }
  return std::nullopt;
}

// Whether the invoice worker has had time to send all that it sends before the delayed response
// comes.
bool waits_for_its_answer(const Model& model) {
  constexpr int64_t offsets_us_max = 300'000;
  const Exchange* delayed = model.fault(suspend_fault);
  return delayed != nullptr && model.requests.back().arrived_us > delayed->time_us + offsets_us_max;
}

// Whether only its timeout would end this transaction: its program has died, or has gone on with a
// new producer, as Spring Kafka does after a failed commit.
bool is_abandoned(const Model& model, const Transaction& open) {
  const Fact& began = open.began;
  if (open.end != Transaction::End::Open || began.incarnation < 0) {
    return false;
  }
  if (model.incarnations.at(static_cast<size_t>(began.incarnation)).ended_us != INT64_MAX) {
    return successor_with_new_id(model, open) != nullptr;
  }
  return std::ranges::any_of(model.producer_inits, [&](const ProducerInit& init) {
    return init.incarnation == began.incarnation && init.frame > began.frame &&
           init.transactional_id != open.transactional_id;
  });
}

}  // namespace

RunData make_data(uint64_t seed) {
  WordMaker make(seed);
  RunData data{.lab = "12", .seed = seed, .lab_version = 6};
  for (const char* list : {"orders", ".later"}) {
    for (uint64_t i = make.number(10, 14); i > 0; --i) {
      const std::string id = make.word(8);
      data.lists[list].push_back(fmt::format("order {} of {} EUR", id, make.number(1, 900)));
    }
  }
  data.topics = {{.name = "orders", .fill = "orders", .secret = true},
                 {.name = "invoices"},
                 {.name = "mails"}};
  data.faults = {
      fmt::format("delay Produce of invoices at record {} after 3000 ms", make.number(3, 7))};
  data.faults.push_back(
      fmt::format("crash WORKER=invoice reading orders writing invoices from record {} of orders",
                  data.list("orders").size() + 1));
  data.faults.push_back(
      fmt::format("crash WORKER=mail reading invoices writing mails from record {} of mails",
                  make.number(2, 6)));
  data.broker = with_session_timeout(2'000);
  data.faults.push_back(fmt::format(
      "reject WORKER=invoice reading orders writing invoices from record {} of orders{}",
      data.list("orders").size() + 1, rejection_options(0)));
  data.broker["transaction.abort.timed.out.transaction.cleanup.interval.ms"] = "500";
  data.lists[aborted_list_prefix] = {fmt::format("order {} of 999 EUR", make.word(8))};
  data.together = true;
  auto act = [](const Stage& stage) {
    return Environment{{"WORKER", stage.worker}, {"SOURCE", stage.source}, {"SINK", stage.sink}};
  };
  data.acts = {act(stages[0]), act(stages[0]), act(stages[1])};
  return data;
}

const ProducerInit* successor_with_new_id(const Model& model, const Transaction& transaction) {
  const Fact& began = transaction.began;
  const ProducerInit* found = nullptr;
  for (const ProducerInit& init : model.producer_inits) {
    if (began.incarnation < 0 || init.incarnation <= began.incarnation ||
        (init.program == mail_program) != (began.program == mail_program)) {
      continue;
    }
    if (init.transactional_id == transaction.transactional_id) {
      return nullptr;
    }
    found = found != nullptr ? found : &init;
  }
  return found;
}

bool has_new_ids(const Model& model) {
  return std::ranges::any_of(model.transactions, [&](const Transaction& transaction) {
    return transaction.began.program == suspended_program &&
           successor_with_new_id(model, transaction) != nullptr;
  });
}

Message SharedId::line() const {
  return msg(
      "frame {}: one worker starts its producer, and then the other (frame {}); both workers use "
      "{}",
      first->frame, second->frame, shown(second->transactional_id));
}

std::optional<SharedId> shared_id(const Model& model) {
  for (const ProducerInit& init : model.producer_inits) {
    const ProducerInit& first = *std::ranges::find(model.producer_inits, init.transactional_id,
                                                   &ProducerInit::transactional_id);
    if (init.program != 0 && first.program != 0 &&
        (init.program == mail_program) != (first.program == mail_program)) {
      return SharedId{&first, &init};
    }
  }
  return std::nullopt;
}

const ProducerInit* mail_producer(const Model& model) {
  const auto init = std::ranges::find(model.producer_inits, mail_program, &ProducerInit::program);
  return init != model.producer_inits.end() ? &*init : nullptr;
}

std::vector<Action> cue(const Model& model) {
  std::vector<Action> due = {action::StartProgram{3}};  // Program 3 is the mail worker.
  for (const Transaction& open : model.transactions) {
    if (is_abandoned(model, open)) {
      due.emplace_back(action::AbortTransaction{static_cast<int>(open.began.frame.number),
                                                open.transactional_id});
    }
  }
  if (waits_for_its_answer(model)) {
    due.insert(due.end(), {action::SuspendProgram{1}, action::StartProgram{2}});
  }
  if (const auto taken_over_us = takeover_time_us(model)) {
    due.emplace_back(action::ResumeProgram{1});
    if (model.requests.back().arrived_us < *taken_over_us + undisturbed_us) {
      return due;
    }
    if (model.incarnations.front().ended_us != INT64_MAX) {
      due.insert(due.end(), {action::SendList{aborted_list_prefix, "orders"},
                             action::SendList{".later", "orders"}});
    } else if (has_new_ids(model)) {
      // Nothing fences the resumed program, so it may stay in the group for good.
      due.emplace_back(action::KillProgram{suspended_program});
    }
  }
  return due;
}

ExpectedTopic expected_output(const Model& model, const Stage& stage) {
  ExpectedTopic wanted{.topic = stage.sink};
  for (const Record& order : model.log("orders")) {
    if (!order.by_program()) {
      wanted.records.push_back({stage.prefix + order.value.value_or("")});
    }
  }
  return wanted;
}

}  // namespace kraftlab::exactly_once
