#include "labs/20_security/scenario.h"

#include <fmt/format.h>

#include <algorithm>

#include "labs/grader/model/action.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/error_probe.h"

namespace kraftlab::security {
namespace {

constexpr const char* later_orders = ".later-orders";
constexpr const char* intruder_note = "The intruder logs in";

Environment act_of(const Role& role) {
  return {{"ROLE", role.user}, {"CLIENT_ID", role.user}};
}

Action start_action(const Role& role) {
  return action::StartProgram{role.program};
}

bool are_first_orders_billed(const Model& model) {
  const std::vector<Record> invoices = model.output(invoices_topic);
  return std::ranges::all_of(model.run.list(orders_topic), [&](const std::string& order) {
    return std::ranges::count(invoices, invoice_for(order), &Record::value) > 0;
  });
}

}  // namespace

RunData make_data(uint64_t seed) {
  WordMaker make(seed);
  RunData data{.lab = "20", .seed = seed, .lab_version = 4};
  for (const char* list : {orders_topic, later_orders}) {
    for (uint64_t left = make.number(8, 12); left > 0; --left) {
      const uint64_t count = make.number(1, 40);
      data.lists[list].push_back(fmt::format("{} of {}", count, make.word(8)));
    }
  }
  data.topics = {{.name = orders_topic}, {.name = invoices_topic}};
  data.security.users = {admin.user, shop.user, billing.user};
  data.security.observers = {"monitoring"};
  data.acts = {act_of(admin), act_of(shop), act_of(billing)};
  for (const Impostor& impostor : impostors) {
    const int program = impostor.victim.program;
    data.acts.push_back(act_of(impostor.victim));
    (impostor.has_foreign_ca ? data.security.foreign_ca : data.security.wrong_host)
        .push_back(program);
    data.expected_errors.push_back(program);
  }
  data.together = true;
  data.broker = {{"allow.everyone.if.no.acl.found", "true"},
                 {"auto.create.topics.enable", "false"}};
  // This fault fires among the later orders, even though the intruder's record and a few retries
  // count as records, too.
  data.faults = {fmt::format("refuse Produce of {} at record {}", orders_topic,
                             data.list(orders_topic).size() + make.number(6, 8))};
  for (int input = 0; input < 2; ++input) {
    const std::string last = "1 of " + make.word(8);
    add_probe_input(data, last, invoice_for(last));
  }
  return data;
}

std::vector<Action> cue(const Model& model) {
  std::vector<Action> due;
  if (!has_ended(model, admin)) {
    return due;
  }
  due.emplace_back(action::Note{"Programs 4 to 7 get the addresses of impostors"});
  bool have_all_tried = true;
  for (const Impostor& impostor : impostors) {
    due.push_back(start_action(impostor.victim));
    if (has_refused(model, impostor)) {
      due.emplace_back(action::Note{fmt::format(
          "{}-{} gives up a handshake with its impostor ({})", impostor.victim.user,
          impostor.victim.program, impostor.has_foreign_ca ? "another CA" : "another host")});
    } else if (!has_ended(model, impostor.victim)) {
      have_all_tried = false;
    }
  }
  // A program that connects to the listener without TLS never meets its impostor. Start the
  // services anyway, because their run shows the learner the mistake.
  have_all_tried |= std::ranges::any_of(model.connections, [](const auto& entry) {
    return entry.second.listener == no_tls_listener && entry.second.is_closed;
  });
  if (have_all_tried) {
    due.insert(due.end(), {start_action(shop), start_action(billing)});
  }
  if (have_all_tried && are_first_orders_billed(model)) {
    due.insert(due.end(), {action::Note{intruder_note}, action::Intrude{billing_group}});
  }
  // The password changes only when the grader next reads the evidence. So a run that the intruder's
  // attempts have already failed ends before that.
  if (std::ranges::count(model.deeds, intruder_note, &Deed::text) > 0) {
    due.insert(due.end(),
               {action::ChangePassword{shop.user}, action::AppendList{later_orders, "orders.txt"}});
  }
  return due;
}

const Incarnation* start_of(const Model& model, const Role& role) {
  const auto found = std::ranges::find(model.incarnations, role.program, &Incarnation::program);
  return found != model.incarnations.end() ? &*found : nullptr;
}

bool has_ended(const Model& model, const Role& role) {
  return find_program(model, role.program, ProgramState::Is::Ended) != nullptr;
}

bool has_refused(const Model& model, const Impostor& impostor) {
  const std::string listener = impostor_listener(impostor.victim.program);
  return std::ranges::any_of(model.connections, [&](const auto& entry) {
    return entry.second.listener == listener && entry.second.is_closed &&
           std::ranges::count(model.exchanges, entry.first, &Exchange::connection) == 0;
  });
}

std::vector<std::string> orders_so_far(const Model& model) {
  std::vector<std::string> orders = model.run.list(orders_topic);
  if (find_deed<action::ChangePassword>(model) != nullptr) {
    std::ranges::copy(model.run.list(later_orders), std::back_inserter(orders));
  }
  return orders;
}

std::string invoice_for(const std::string& order) {
  return "invoice for " + order;
}

}  // namespace kraftlab::security
