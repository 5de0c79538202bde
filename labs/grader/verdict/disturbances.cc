#include "labs/grader/verdict/disturbances.h"

#include <algorithm>
#include <map>
#include <utility>

#include "labs/grader/model/action.h"

namespace kraftlab {
namespace {

bool was_disturbed_on_purpose(const Model& model, int node, int64_t until_us) {
  using namespace action;
  const std::vector<Action> direct = {KillNode{node}, PauseNode{node}, CutNode{node},
                                      StopNode{node}, RestartNode{node}};
  return deed_time_us<CutLink>(model) <= until_us || std::ranges::any_of(direct, [&](auto& one) {
           return deed_time_us(model, one) <= until_us;
         });
}

}  // namespace

Message unplanned_failover(const Model& model) {
  if (!model.end || model.run.nodes.empty() ||
      std::ranges::count(model.changes, kafka::ApiKey::AlterPartitionReassignments,
                         &AdminChange::api) > 0) {
    return {};
  }
  const int64_t end_us = model.end->began_us + (model.end->duration_ms * 1000);
  std::map<kafka::TopicPartition, kafka::evidence::LeaderState> latest;
  for (const Event& event : model.events) {
    const auto* now = std::get_if<kafka::evidence::LeaderState>(&event.state);
    if (now == nullptr || now->leader_epoch <= latest[now->partition].leader_epoch) {
      continue;
    }
    const int old = std::exchange(latest[now->partition], *now).leader;
    if (old >= 0 && event.time_us < end_us && std::ranges::count(now->isr, old) == 0 &&
        !was_disturbed_on_purpose(model, old, event.time_us)) {
      return msg(
          "node {} lost its partitions, and the grader did not cause that. This machine may be too "
          "busy",
          old);
    }
  }
  return {};
}

Message restart_after_hang(const Model& model) {
  using enum kafka::ApiKey;
  constexpr std::array writes = {
      Produce,         OffsetCommit,    InitProducerId, AddPartitionsToTxn,
      AddOffsetsToTxn, TxnOffsetCommit, EndTxn};
  const Deed* restart = find_deed<action::RestartSilent>(model);
  Message found;
  for (const Exchange& exchange : model.exchanges) {
    const auto api = static_cast<kafka::ApiKey>(exchange.header.api_key);
    if (restart != nullptr && exchange.time_us < restart->time_us &&
        model.fact_of(exchange).by_program() && std::ranges::count(writes, api) > 0) {
      found =
          msg("it hung after {} in frame {}, when a node had died. The grader restarted it, as a "
              "liveness probe would",
              kafka::name(api), Frame{exchange.frame});
    }
  }
  return found;
}

}  // namespace kraftlab
