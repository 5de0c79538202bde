#include "labs/grader/model/share_view.h"

#include <array>
#include <utility>

#include "protocol/api/78_share_fetch.h"
#include "protocol/api/79_share_acknowledge.h"

namespace kraftlab {
namespace {

using kafka::ShareFetchRequest;
using kafka::ShareFetchResponse;

int16_t acknowledge_error_in(const auto& response, const kafka::Uuid& topic_id, int32_t index) {
  for (const auto& topic : response.responses) {
    for (const auto& partition : topic.partitions) {
      if (topic.topic_id != topic_id || partition.partition_index != index) {
        continue;
      }
      if constexpr (requires { partition.acknowledge_error_code; }) {
        return partition.acknowledge_error_code;
      } else {
        return partition.error_code;
      }
    }
  }
  return response.error_code;
}

// A batch has one type for all of its offsets, or one for each. The broker refuses any other.
void add_batch(std::vector<AcknowledgedRange>& all, AcknowledgedRange one, const auto& batch) {
  one.first = batch.first_offset;
  one.last = batch.last_offset;
  const std::vector<int8_t>& types = batch.acknowledge_types;
  if (one.first < 0 || one.first > one.last || one.last == INT64_MAX ||
      (types.size() != 1 && std::cmp_not_equal(types.size(), one.size()))) {
    return;
  }
  for (size_t i = 0; i < types.size(); ++i) {
    const bool is_last = i + 1 == types.size();
    if (is_last || types[i] != types[i + 1]) {
      one.type = static_cast<AcknowledgeType>(types[i]);
      one.last = is_last ? batch.last_offset : batch.first_offset + static_cast<int64_t>(i);
      all.push_back(one);
      one.first = one.last + 1;
    }
  }
}

ShareFact share_fact(const Model& model, const Exchange& exchange, const auto& request) {
  return {model.fact_of(exchange), request.group_id.value_or(""), request.member_id.value_or("")};
}

// Calls `visit` with each partition of each answer to a ShareFetch, and once for one that failed whole.
void for_share_fetches(const Model& model, const auto& visit) {
  for_each<ShareFetchRequest, ShareFetchResponse>(
      model, [&](const Exchange& exchange, const auto& request, const ShareFetchResponse* answer) {
        if (answer == nullptr) {
          return;
        }
        ShareFact fact = share_fact(model, exchange, request);
        if (answer->error_code != 0) {
          fact.error = answer->error_code;
          visit(fact, request, *answer, ShareFetchResponse::PartitionData{});
        }
        for (const auto& topic : answer->responses) {
          fact.topic = model.topic_named("", topic.topic_id);
          for (const auto& partition : topic.partitions) {
            fact.partition = partition.partition_index;
            fact.error = partition.error_code;
            visit(fact, request, *answer, partition);
          }
        }
      });
}

template <class Request, class Response>
void read_acknowledgements(const Model& model, const Exchange& exchange,
                           std::vector<AcknowledgedRange>& all) {
  const auto request = request_in<Request>(exchange);
  if (!request) {
    return;
  }
  const auto response = response_in<Response>(exchange);
  AcknowledgedRange range{{share_fact(model, exchange, *request)}};
  for (const auto& topic : request->topics) {
    range.topic = model.topic_named("", topic.topic_id);
    for (const auto& partition : topic.partitions) {
      range.partition = partition.partition_index;
      range.error =
          response ? acknowledge_error_in(*response, topic.topic_id, range.partition) : no_answer;
      for (const auto& batch : partition.acknowledgement_batches) {
        add_batch(all, range, batch);
      }
    }
  }
}

}  // namespace

const char* verb_of(AcknowledgeType type) {
  constexpr std::array verbs = {"Skip", "Accept", "Release", "Reject", "Renew"};
  const auto index = static_cast<size_t>(type);
  return index < verbs.size() ? verbs[index] : "Acknowledge";
}

std::vector<AcquiredRange> acquisitions_of(const Model& model) {
  std::vector<AcquiredRange> all;
  for_share_fetches(model, [&](const ShareFact& fact, const auto& request, const auto& answer,
                               const auto& partition) {
    for (const auto& range : partition.acquired_records) {
      all.push_back({{fact, range.first_offset, range.last_offset},
                     range.delivery_count,
                     answer.acquisition_lock_timeout_ms,
                     request.max_records});
    }
  });
  return all;
}

std::vector<AcknowledgedRange> acknowledgements_of(const Model& model) {
  std::vector<AcknowledgedRange> all;
  for (const Exchange& exchange : model.exchanges) {
    read_acknowledgements<ShareFetchRequest, ShareFetchResponse>(model, exchange, all);
    read_acknowledgements<kafka::ShareAcknowledgeRequest, kafka::ShareAcknowledgeResponse>(
        model, exchange, all);
  }
  return all;
}

}  // namespace kraftlab
