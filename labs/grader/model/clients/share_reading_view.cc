#include "labs/grader/model/clients/share_reading_view.h"

#include <set>

#include "protocol/api/78_share_fetch.h"

namespace kraftlab {
namespace {

// The partitions of a share session. A request names only those that are added or forgotten.
using SessionPartitions = std::set<std::pair<kafka::Uuid, int32_t>>;

void update_share_session(SessionPartitions& session, const kafka::ShareFetchRequest& request) {
  if (request.share_session_epoch == 0) {
    session.clear();
  }
  for (const auto& topic : request.topics) {
    for (const auto& partition : topic.partitions) {
      session.emplace(topic.topic_id, partition.partition_index);
    }
  }
  for (const auto& topic : request.forgotten_topics_data) {
    for (const int32_t partition : topic.partitions) {
      session.erase({topic.topic_id, partition});
    }
  }
}

// A response may leave out a partition that has neither records nor an error.
void read_share_response(const kafka::ShareFetchResponse& response, const kafka::Uuid& topic_id,
                         int32_t index, ShareReading& reading) {
  bool has_failed = response.error_code != 0;
  for (const auto& topic : response.responses) {
    for (const auto& partition : topic.partitions) {
      if (topic.topic_id == topic_id && partition.partition_index == index) {
        has_failed = has_failed || partition.error_code != 0;
        reading.may_have_acquired =
            reading.may_have_acquired || !partition.acquired_records.empty();
      }
    }
  }
  reading.responses += has_failed ? 0 : 1;
}

}  // namespace

ShareReadings share_readings_of(const Model& model) {
  ShareReadings readings;
  std::map<std::pair<int, std::string>, SessionPartitions> sessions;  // by node and member
  for (const Exchange& exchange : model.exchanges) {
    const auto request = request_in<kafka::ShareFetchRequest>(exchange);
    if (!request) {
      continue;
    }
    const Fact& fact = model.requests[exchange.frame - 1];
    const auto response = response_in<kafka::ShareFetchResponse>(exchange);
    SessionPartitions& session = sessions[{fact.node, request->member_id.value_or("")}];
    update_share_session(session, *request);
    for (const auto& [topic_id, index] : session) {
      auto& partitions =
          readings[{request->group_id.value_or(""), model.topic_named("", topic_id)}];
      ShareReading& reading =
          partitions.try_emplace(index, ShareReading{.first = fact}).first->second;
      reading.last = fact;
      if (response) {
        read_share_response(*response, topic_id, index, reading);
      } else if (exchange.response) {
        reading.may_have_acquired = true;
      }
    }
  }
  return readings;
}

}  // namespace kraftlab
