// The picture `calls`: which orders have an open call or a receipt, and how far the group has committed.
//
//   topic, partition
//   records   record_json with:
//     calls   [{time_us, frame, answered_us, abandoned_us}]. abandoned_us is when the caller's process
//             ended. It and answered_us are null if that has not happened
//     paid    {time_us, frame} of the order's first receipt, or null
//   commits   [{time_us, frame, offset}]
//   signals   [{time_us, name}]: "SIGKILL" or "SIGTERM"
#include "labs/grader/model/bank_view.h"
#include "labs/grader/story/pictures/kinds.h"

namespace kraftlab::pictures {
namespace {

Json moment_json(const Fact& request) {
  return {{"time_us", request.arrived_us}, {"frame", request.frame.number}};
}

Json order_json(const Model& model, const BankOrder& order) {
  Json calls = Json::array();
  for (const BankCall& call : order.calls) {
    const int caller = call.charge->incarnation;
    const int64_t ended_us =
        caller < 0 ? INT64_MAX : model.incarnations.at(static_cast<size_t>(caller)).ended_us;
    Json& drawn = calls.emplace_back(moment_json(*call.charge));
    drawn["answered_us"] = call.answer != nullptr ? Json(call.answer->arrived_us) : Json();
    drawn["abandoned_us"] = ended_us == INT64_MAX ? Json() : Json(ended_us);
  }
  Json record = record_json(*order.input);
  record["calls"] = std::move(calls);
  record["paid"] = order.paid != nullptr ? moment_json(*order.paid) : Json();
  return record;
}

Json signals_json(const Model& model) {
  Json signals = Json::array();
  for (const Incarnation& start : model.incarnations) {
    if (start.is == ProgramState::Is::Killed) {
      signals.push_back({{"time_us", start.ended_us}, {"name", "SIGKILL"}});
    }
  }
  if (const Deed* stop = find_deed<action::StopProgram>(model)) {
    signals.push_back({{"time_us", stop->time_us}, {"name", "SIGTERM"}});
  }
  return signals;
}

}  // namespace

void add_calls(Json& pictures, const Model& model) {
  if (model.run.list(held_orders_list).empty()) {
    return;
  }
  Json records = Json::array();
  const int64_t probe_us = deed_time_us<action::BeginProbe>(model);
  for (const BankOrder& order : bank_orders(model)) {
    if (order.input->arrived_us < probe_us) {
      records.push_back(order_json(model, order));
    }
  }
  Json commits = Json::array();
  for (const Commit& commit : model.commits_for("orders")) {
    if (commit.effective != 0 && commit.arrived_us < probe_us) {
      commits.emplace_back(moment_json(commit))["offset"] = commit.offset;
    }
  }
  pictures.push_back({{"kind", "calls"},
                      {"topic", "orders"},
                      {"partition", 0},
                      {"records", std::move(records)},
                      {"commits", std::move(commits)},
                      {"signals", signals_json(model)}});
}

}  // namespace kraftlab::pictures
