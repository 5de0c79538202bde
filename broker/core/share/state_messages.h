// The five requests to a share coordinator. All of them name a group, its topics and their partitions,
// and all responses have one result for each partition.
#pragma once

#include <utility>
#include <variant>

#include "broker/core/share/state.h"
#include "protocol/api/83_initialize_share_group_state.h"
#include "protocol/api/84_read_share_group_state.h"
#include "protocol/api/85_write_share_group_state.h"
#include "protocol/api/86_delete_share_group_state.h"
#include "protocol/api/87_read_share_group_state_summary.h"

namespace kafka {

template <class RequestType, class ResponseType>
struct ShareStateApi {
  using Request = RequestType;
  using Response = ResponseType;
  using Question = typename Request::PartitionData;
  using Answer = typename Response::PartitionResult;

  // The messages for a single share partition.
  static Request request_of(const ShareKey& key, Question question) {
    question.partition = key.partition.partition;
    return {key.group_id, {{key.partition.topic_id, {std::move(question)}}}};
  }
  static Response response_of(const ShareKey& key, Answer answer = {}) {
    answer.partition = key.partition.partition;
    return {{{key.partition.topic_id, {std::move(answer)}}}};
  }
};

using InitializeShareState =
    ShareStateApi<InitializeShareGroupStateRequest, InitializeShareGroupStateResponse>;
using ReadShareState = ShareStateApi<ReadShareGroupStateRequest, ReadShareGroupStateResponse>;
using WriteShareState = ShareStateApi<WriteShareGroupStateRequest, WriteShareGroupStateResponse>;
using DeleteShareState = ShareStateApi<DeleteShareGroupStateRequest, DeleteShareGroupStateResponse>;
using SummarizeShareState =
    ShareStateApi<ReadShareGroupStateSummaryRequest, ReadShareGroupStateSummaryResponse>;

using ShareStateResponse = std::variant<InitializeShareState::Response, ReadShareState::Response,
                                        WriteShareState::Response, DeleteShareState::Response,
                                        SummarizeShareState::Response>;

}  // namespace kafka
