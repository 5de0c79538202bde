#include "labs/15_quorum/quorum_view.h"

#include <algorithm>

#include "labs/grader/model/replica_view.h"
#include "labs/grader/model/topic_view.h"
#include "protocol/api/01_fetch.h"
#include "protocol/api/19_create_topics.h"
#include "protocol/api/53_begin_quorum_epoch.h"
#include "protocol/api/55_describe_quorum.h"

namespace kraftlab {
namespace {

constexpr kafka::Uuid metadata_topic_id{0, 1};

// True when the broker has had its metadata from that controller since its reign began.
bool broker_follows(const Model& model, const Reign& reign) {
  bool follows = false;
  for_each<kafka::FetchRequest, kafka::FetchResponse>(
      model, [&](const Exchange& exchange, const kafka::FetchRequest& request,
                   const kafka::FetchResponse* response) {
        const bool broker = request.replica_id == quorum_broker ||
                            request.replica_state.replica_id == quorum_broker;
        const bool metadata =
            !request.topics.empty() && request.topics[0].topic_id == metadata_topic_id;
        follows |= broker && metadata && node_of(exchange) == reign.leader &&
                   exchange.time_us > reign.time_us && response != nullptr &&
                   !response->responses.empty() && !response->responses[0].partitions.empty() &&
                   response->responses[0].partitions[0].error_code == 0;
      });
  return follows;
}

}  // namespace

bool is_real_vote(const kafka::VoteRequest& request) {
  return !request.topics.empty() && !request.topics[0].partitions.empty() &&
         !request.topics[0].partitions[0].pre_vote;
}

std::vector<Reign> reigns_of(const Model& model) {
  std::vector<Reign> reigns;
  for_each<kafka::BeginQuorumEpochRequest, kafka::BeginQuorumEpochResponse>(
      model,
      [&](const Exchange& exchange, const kafka::BeginQuorumEpochRequest& request, const auto*) {
        for (const auto& topic : request.topics) {
          for (const auto& part : topic.partitions) {
            if (reigns.empty() || part.leader_epoch > reigns.back().epoch) {
              reigns.push_back(
                  {exchange.frame, exchange.time_us, part.leader_id, part.leader_epoch});
            }
          }
        }
      });
  return reigns;
}

Reign reign_at(const Model& model, int64_t time_us) {
  Reign last;
  for (const Reign& reign : reigns_of(model)) {
    last = reign.time_us <= time_us ? reign : last;
  }
  return last;
}

bool is_succeeded(const Model& model, const Reign& before) {
  return std::ranges::any_of(reigns_of(model), [&](const Reign& reign) {
    return reign.leader != before.leader && reign.epoch > before.epoch &&
           broker_follows(model, reign);
  });
}

bool stands_again(const Model& model, const Deed* death) {
  return death != nullptr && std::ranges::any_of(reigns_of(model), [&](const Reign& reign) {
           return reign.time_us > death->time_us && broker_follows(model, reign);
         });
}

std::optional<int> leader_told(const Model& model, int64_t before_us) {
  std::optional<int> leader;
  for_each<kafka::DescribeQuorumRequest, kafka::DescribeQuorumResponse>(
      model,
      [&](const Exchange& exchange, const auto&, const kafka::DescribeQuorumResponse* response) {
        if (exchange.time_us < before_us && node_of(exchange) == quorum_broker) {
          const bool answered = response != nullptr && response->error_code == 0 &&
                                exchange.response_time_us < before_us &&
                                !response->topics.empty() &&
                                !response->topics[0].partitions.empty() &&
                                response->topics[0].partitions[0].error_code == 0;
          leader =
              answered ? std::optional(response->topics[0].partitions[0].leader_id) : std::nullopt;
        }
      });
  return leader;
}

bool has_election(const Model& model, int64_t from_us, int64_t to_us) {
  bool found = false;
  for_each<kafka::VoteRequest, kafka::VoteResponse>(
      model, [&](const Exchange& exchange, const kafka::VoteRequest& request, const auto*) {
        found |= exchange.time_us > from_us && exchange.time_us < to_us && is_real_vote(request);
      });
  return found;
}

std::optional<Creation> creation_of(const Model& model, const std::string& topic,
                                    int64_t since_us) {
  std::optional<Creation> creation;
  for_each<kafka::CreateTopicsRequest, kafka::CreateTopicsResponse>(
      model, [&](const Exchange& exchange, const kafka::CreateTopicsRequest& request,
                   const kafka::CreateTopicsResponse* response) {
        for (size_t i = 0; i < request.topics.size(); ++i) {
          if (request.topics[i].name == topic && node_of(exchange) == quorum_broker &&
              exchange.time_us >= since_us) {
            const bool done = response != nullptr && i < response->topics.size() &&
                              response->topics[i].error_code == 0;
            creation = Creation{creation ? creation->frame : exchange.frame,
                                done || (creation && creation->done)};
          }
        }
      });
  return creation;
}

}  // namespace kraftlab
