// Whoever passes a request on must see that another controller is to be asked: for every API that
// the active controller decides, wherever in the answer the error is.
#include "broker/handlers/controller_answers.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "broker/handlers/registry.h"
#include "protocol/api/all.h"
#include "protocol/errors_in.h"

namespace kafka {
namespace {

// Sets the first error code that the walk comes to, with what leads there.
struct ErrorPlanter {
  int16_t code;
  bool planted = false;

  template <class F, class... Rest>
  void operator()(const char* name, F& field, const Rest&...) {
    plant(name, field);
  }
  template <class F, class... Rest>
  void tagged(int, const char* name, F& field, const Rest&...) {
    plant(name, field);
  }

 private:
  template <class F>
  void plant(const char* name, F& field) {
    if constexpr (std::is_same_v<F, int16_t>) {
      if (!planted && std::string_view(name) == "error_code") {
        field = code;
        planted = true;
      }
    } else if constexpr (IsVector<F>::value) {
      if constexpr (Struct<typename F::value_type>) {
        if (!planted) {
          plant(name, field.emplace_back());
        }
      }
    } else if constexpr (Struct<F>) {
      F::wire(field, *this);
    }
  }
};

template <class Response>
void check(ErrorCode code) {
  Response response;
  ErrorPlanter planter{static_cast<int16_t>(code)};
  Response::wire(response, planter);
  ASSERT_TRUE(planter.planted);
  EXPECT_TRUE(holds_error(response, code));
  EXPECT_FALSE(holds_error(response, ErrorCode::StaleBrokerEpoch));
  const int16_t version = Response::max_version;
  Writer writer;
  encode_response_header(Response::key, version, 7, writer);
  ASSERT_TRUE(encode(response, version, writer)) << name(Response::key);
  RequestHeader asked;
  asked.api_key = static_cast<int16_t>(Response::key);
  asked.api_version = version;
  EXPECT_TRUE(says_not_controller(asked, writer.bytes())) << name(Response::key);
  EXPECT_FALSE(says_not_controller(asked, {})) << name(Response::key);
}

template <class... Responses>
size_t check_all() {
  (check<Responses>(ErrorCode::NotController), ...);
  return sizeof...(Responses);
}

TEST(ControllerAnswers, NotControllerIsSeenInEveryAnswerThatIsPassedOn) {
  const size_t checked =
      check_all<CreateTopicsResponse, DeleteTopicsResponse, CreateAclsResponse, DeleteAclsResponse,
                AlterConfigsResponse, CreatePartitionsResponse, CreateDelegationTokenResponse,
                RenewDelegationTokenResponse, ExpireDelegationTokenResponse, ElectLeadersResponse,
                IncrementalAlterConfigsResponse, AlterPartitionReassignmentsResponse,
                ListPartitionReassignmentsResponse, AlterClientQuotasResponse,
                AlterUserScramCredentialsResponse, UpdateFeaturesResponse, UnregisterBrokerResponse,
                UnregisterControllerResponse>();
  // Raft's answers have its own word for it.
  check<DescribeQuorumResponse>(ErrorCode::NotLeaderOrFollower);
  check<AddRaftVoterResponse>(ErrorCode::NotLeaderOrFollower);
  check<RemoveRaftVoterResponse>(ErrorCode::NotLeaderOrFollower);
  const auto passed_on = std::ranges::count_if(
      registry(), [](const RegistryRow& row) { return row.decided_by != DecidedBy::ThisNode; });
  EXPECT_EQ(static_cast<size_t>(passed_on), checked + 3) << "an API is missing here";
}

}  // namespace
}  // namespace kafka
