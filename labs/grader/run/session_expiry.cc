#include "labs/grader/run/session_expiry.h"

#include <algorithm>
#include <map>
#include <ranges>
#include <set>
#include <utility>

#include "broker/client/admin/admin_client.h"
#include "broker/client/config_file.h"
#include "labs/grader/model/group_view.h"
#include "labs/grader/run/evidence_watch.h"
#include "labs/grader/run/topic_setup.h"
#include "labs/local/services/service_command.h"
#include "protocol/api/all.h"

namespace kraftlab {
namespace {

using kafka::ErrorCode;

constexpr const char* expiry_ms_max = "60000";

template <class Response>
kafka::ToolResult<> tell_coordinator(kafka::AdminClient& client, const std::string& key,
                                     const auto& request,
                                     kafka::CoordinatorType type = kafka::CoordinatorType::Group) {
  const auto ask = [&]() -> kafka::ToolResult<ErrorCode> {
    const auto coordinator = TRY(client.coordinator(key, type));
    const auto response = TRY(client.ask_once<Response>(coordinator.id, request));
    return static_cast<ErrorCode>(response.error_code);
  };
  const auto is_moving = [](ErrorCode code) {
    return code == ErrorCode::NotCoordinator || code == ErrorCode::CoordinatorNotAvailable ||
           code == ErrorCode::CoordinatorLoadInProgress;
  };
  const ErrorCode error = TRY(client.with_rerouting(ask, is_moving));
  const bool has_left = error == ErrorCode::UnknownMemberId || error == ErrorCode::GroupIdNotFound;
  const bool is_aborting = error == ErrorCode::ConcurrentTransactions;
  const bool is_fenced = error == ErrorCode::ProducerFenced ||
                         error == ErrorCode::InvalidProducerEpoch ||
                         error == ErrorCode::InvalidTxnState;
  if (error == ErrorCode::None || has_left || is_aborting || is_fenced) {
    return {};
  }
  return std::unexpected(kafka::server_error(std::to_underlying(error)));
}

// Removes a member with a heartbeat whose epoch is -1, or -2 for a static member that will return.
template <class Request, class Response>
kafka::ToolResult<> leave_by_heartbeat(kafka::AdminClient& client, const Join& join,
                                       const Exchange& joined, bool keeps_static) {
  Request leave{.group_id = join.group, .member_id = join.member, .member_epoch = -1};
  if constexpr (requires { leave.instance_id; }) {
    leave.instance_id = request_in<Request>(joined).value_or(Request{}).instance_id;
    leave.member_epoch = leave.instance_id && keeps_static ? -2 : -1;
  }
  return tell_coordinator<Response>(client, join.group, leave);
}

kafka::ToolResult<> remove_member(kafka::AdminClient& client, const Join& join,
                                  const Exchange& joined, bool keeps_static) {
  switch (join.protocol) {
    case GroupProtocol::Consumer:
      return leave_by_heartbeat<kafka::ConsumerGroupHeartbeatRequest,
                                kafka::ConsumerGroupHeartbeatResponse>(client, join, joined,
                                                                       keeps_static);
    case GroupProtocol::Share:
      return leave_by_heartbeat<kafka::ShareGroupHeartbeatRequest,
                                kafka::ShareGroupHeartbeatResponse>(client, join, joined,
                                                                    keeps_static);
    case GroupProtocol::Streams:
      return leave_by_heartbeat<kafka::StreamsGroupHeartbeatRequest,
                                kafka::StreamsGroupHeartbeatResponse>(client, join, joined,
                                                                      keeps_static);
    case GroupProtocol::Classic:
      break;
  }
  const auto request = request_in<kafka::JoinGroupRequest>(joined);
  if (keeps_static && request && !request->group_instance_id.value_or("").empty()) {
    return {};
  }
  const kafka::LeaveGroupRequest leave{
      .group_id = join.group,
      .members = {{.member_id = join.member, .reason = "its session expired"}}};
  return tell_coordinator<kafka::LeaveGroupResponse>(client, join.group, leave);
}

kafka::ToolResult<> fence(kafka::AdminClient& client, const std::string& id, int32_t timeout_ms) {
  const kafka::InitProducerIdRequest init{.transactional_id = id,
                                          .transaction_timeout_ms = timeout_ms};
  return tell_coordinator<kafka::InitProducerIdResponse>(client, id, init,
                                                         kafka::CoordinatorType::Transaction);
}

kafka::ToolResult<> fence_producers(kafka::AdminClient& client, const Model& model,
                                    const Expiry& expiry) {
  // The last InitProducerId for each transactional id, because another program may have taken an id
  // over.
  std::map<std::string, const ProducerInit*> owners;
  for (const ProducerInit& init : model.producer_inits | std::views::filter(&Fact::took_effect)) {
    owners[init.transactional_id] = &init;
  }
  for (const auto& [id, init] : owners) {
    if (expiry.is_own(*init)) {
      TRY(fence(client, id, init->timeout_ms));
    }
  }
  return {};
}

Result<> with_client(const std::string& bootstrap, const std::string& login, const char* failure,
                     const std::function<kafka::ToolResult<>(kafka::AdminClient&)>& work) {
  const auto done = [&]() -> kafka::ToolResult<> {
    auto client = TRY(grader_client(
        bootstrap, login,
        {{"default.api.timeout.ms", expiry_ms_max}, {"request.timeout.ms", expiry_ms_max}}));
    return work(client);
  }();
  return done ? Result<>{} : refusal(failure + done.error().message);
}

}  // namespace

Result<size_t> expire_sessions(const Model& model, const Expiry& expiry) {
  std::set<std::pair<std::string, std::string>> members;
  const auto expire = [&](kafka::AdminClient& client) -> kafka::ToolResult<> {
    if (expiry.aborts_transactions) {
      TRY(fence_producers(client, model, expiry));
    }
    for (const Join& join : joins_of(model)) {
      if (expiry.is_own(join) && !join.member.empty() &&
          members.emplace(join.group, join.member).second) {
        TRY(remove_member(client, join, model.exchanges.at(join.frame - 1),
                          expiry.keeps_static_members));
      }
    }
    return {};
  };
  TRY(with_client(expiry.bootstrap, expiry.login,
                  "cannot expire the program's sessions: ", expire));
  return members.size();
}

Result<> expire_latest_start(const std::filesystem::path& evidence, const std::string& bootstrap,
                             size_t act) {
  const std::string file = TRY(EvidenceWatch(evidence).read());
  auto history = TRY(read_history(file));
  const Model model = model_of(std::move(history));
  int latest = -1;
  for (int at = 0; const Incarnation& start : model.incarnations) {
    latest = std::cmp_equal(start.program, act + 1) ? at : latest;
    ++at;
  }
  // A request whose process the broker did not find may be this program's.
  const auto is_own = [&](const Fact& fact) {
    return fact.by_program() && (fact.incarnation == latest || fact.incarnation < 0);
  };
  const auto commit = stalled_commit(model);
  TRY(expire_sessions(model, {.bootstrap = bootstrap,
                              .is_own = is_own,
                              .aborts_transactions = !commit || commit->incarnation != latest}));
  return {};
}

Result<> abort_transaction(const std::string& bootstrap, const std::string& transactional_id) {
  return with_client(bootstrap, "",
                     "cannot abort an abandoned transaction: ", [&](kafka::AdminClient& client) {
                       return fence(client, transactional_id, 1000);
                     });
}

Result<> deliver_commit(const std::string& bootstrap, const action::DeliverCommit& commit) {
  const kafka::EndTxnRequest end{.transactional_id = commit.transactional_id,
                                 .producer_id = std::stoll(commit.producer_id),
                                 .producer_epoch = static_cast<int16_t>(std::stoi(commit.epoch)),
                                 .committed = true};
  return with_client(bootstrap, "", "cannot deliver a commit: ", [&](kafka::AdminClient& client) {
    return tell_coordinator<kafka::EndTxnResponse>(client, end.transactional_id, end,
                                                   kafka::CoordinatorType::Transaction);
  });
}

}  // namespace kraftlab
