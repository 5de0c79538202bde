// The model's committed offsets. transactions.cc decides whether those of a transaction count.
#include "labs/grader/model/parts.h"
#include "protocol/api/08_offset_commit.h"
#include "protocol/api/28_txn_offset_commit.h"

namespace kraftlab {
namespace {

template <class Request, class Response>
void read_commit(Model& model, const Exchange& exchange) {
  using AnsweredTopic = typename decltype(Response::topics)::value_type;
  using Answer = typename decltype(AnsweredTopic::partitions)::value_type;
  const auto request = request_in<Request>(exchange);
  if (!request) {
    return;
  }
  const auto name_of = [&](const auto& topic) {
    return model.topic_named(topic.name, topic.topic_id);
  };
  const Response response = response_in<Response>(exchange).value_or(Response{});
  for (const auto& topic : request->topics) {
    for (const auto& asked : topic.partitions) {
      Commit commit{model.fact_of(exchange), request->group_id,     request->member_id,
                    name_of(topic),          asked.partition_index, asked.committed_offset};
      const Answer* answer = answer_in(response.topics, name_of, &AnsweredTopic::partitions,
                                       &Answer::partition_index, commit.topic, commit.partition);
      commit.has_metadata = !asked.committed_metadata.value_or("").empty();
      commit.error = answer != nullptr ? answer->error_code : no_answer;
      if constexpr (Request::key == kafka::ApiKey::TxnOffsetCommit) {
        commit.transactional_id = request->transactional_id;
        commit.producer_epoch = request->producer_epoch;
      } else if (commit.took_effect()) {
        commit.effective = commit.frame;
      }
      model.commits.push_back(std::move(commit));
    }
  }
}

}  // namespace

void read_commits(Model& model) {
  for (const Exchange& exchange : model.exchanges) {
    read_commit<kafka::OffsetCommitRequest, kafka::OffsetCommitResponse>(model, exchange);
    read_commit<kafka::TxnOffsetCommitRequest, kafka::TxnOffsetCommitResponse>(model, exchange);
  }
}

}  // namespace kraftlab
