#include "broker/handlers/controller_answers.h"

#include "broker/node/node.h"
#include "broker/node/rpc/envelope.h"
#include "protocol/api/19_create_topics.h"
#include "protocol/api/20_delete_topics.h"
#include "protocol/api/30_create_acls.h"
#include "protocol/api/31_delete_acls.h"
#include "protocol/api/33_alter_configs.h"
#include "protocol/api/37_create_partitions.h"
#include "protocol/api/38_create_delegation_token.h"
#include "protocol/api/39_renew_delegation_token.h"
#include "protocol/api/40_expire_delegation_token.h"
#include "protocol/api/43_elect_leaders.h"
#include "protocol/api/44_incremental_alter_configs.h"
#include "protocol/api/45_alter_partition_reassignments.h"
#include "protocol/api/46_list_partition_reassignments.h"
#include "protocol/api/49_alter_client_quotas.h"
#include "protocol/api/51_alter_user_scram_credentials.h"
#include "protocol/api/55_describe_quorum.h"
#include "protocol/api/57_update_features.h"
#include "protocol/api/64_unregister_broker.h"
#include "protocol/api/80_add_raft_voter.h"
#include "protocol/api/81_remove_raft_voter.h"
#include "protocol/api/94_unregister_controller.h"
#include "protocol/errors_in.h"

namespace kafka {
namespace {

// Raft has another name for it.
template <class Response>
bool says_so(int16_t api_version, std::span<const uint8_t> answer) {
  const auto response = decode_answer<Response>(api_version, answer);
  return response && (holds_error(*response, ErrorCode::NotController) ||
                      holds_error(*response, ErrorCode::NotLeaderOrFollower));
}

template <class Response>
bool reply_as(Node& node, const ReplyTo& to, std::span<const uint8_t> answer) {
  auto response = decode_answer<Response>(to.api_version, answer);
  if (response) {
    node.reply(to, *response);
  }
  return response.has_value();
}

template <class... Responses>
struct Answers {
  static bool any(int16_t api_key, auto&& is_true) {
    return ((api_key == static_cast<int16_t>(Responses::key) &&
             is_true.template operator()<Responses>()) ||
            ...);
  }
};

using ControllerAnswers =
    Answers<CreateTopicsResponse, DeleteTopicsResponse, CreateAclsResponse, DeleteAclsResponse,
            AlterConfigsResponse, CreatePartitionsResponse, CreateDelegationTokenResponse,
            RenewDelegationTokenResponse, ExpireDelegationTokenResponse, ElectLeadersResponse,
            IncrementalAlterConfigsResponse, AlterPartitionReassignmentsResponse,
            ListPartitionReassignmentsResponse, AlterClientQuotasResponse,
            AlterUserScramCredentialsResponse, DescribeQuorumResponse, UpdateFeaturesResponse,
            UnregisterBrokerResponse, AddRaftVoterResponse, RemoveRaftVoterResponse,
            UnregisterControllerResponse>;

}  // namespace

bool says_not_controller(const RequestHeader& asked, std::span<const uint8_t> answer) {
  return ControllerAnswers::any(
      asked.api_key, [&]<class Response> { return says_so<Response>(asked.api_version, answer); });
}

bool reply_decoded(Node& node, const ReplyTo& to, std::span<const uint8_t> answer) {
  return ControllerAnswers::any(
      to.api_key, [&]<class Response> { return reply_as<Response>(node, to, answer); });
}

}  // namespace kafka
