// What the grader itself asks of a run's brokers, with the tools' client (broker/client).
//
// The evidence shows these requests under the client ids of the Kafka tools: adminclient-1 and
// console-producer. Each step has connections of its own, which are closed when it returns.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "broker/client/admin/admin_client.h"
#include "labs/grader/model/action.h"
#include "labs/grader/model/run_data.h"

namespace kraftlab {

// This list of a run's data names the planned topics that have cleanup.policy=compact.
inline constexpr const char* compacted_list = ".compacted";
// The list of the run's topics that accept the dead letters of share groups.
inline constexpr const char* dead_letter_list = ".dead-letter-topics";

// Returns an admin client with the client id grader_client_id. `login` is the path of a file with
// more properties, or empty.
kafka::ToolResult<kafka::AdminClient> grader_client(const std::string& bootstrap,
                                                    const std::string& login,
                                                    const kafka::ClientProperties& own);

Result<> with_reason(const auto& tool_result, std::string_view failed) {
  return tool_result ? Result<>{}
                     : kafka::fail(kafka::ErrorCode::UnknownServerError,
                                   std::string(failed) + ": " + tool_result.error().message);
}

kafka::ToolResult<> first_refusal(const auto& results) {
  for (const auto& result : results) {
    if (result.error_code != 0) {
      return std::unexpected(kafka::server_error(result.error_code, result.error_message));
    }
  }
  return {};
}

// Creates and fills the run's topics, and sets its quotas and its share groups' start.
Result<> prepare_topics(
    const RunData& data, const std::string& bootstrap,
    const std::function<void()>& after_step = [] {});

struct TopicMaker {
  std::string bootstrap;
  std::string login;  // The path of a file with client properties, or empty if no login is needed.
  // The brokers' ids. With several, replicas are assigned round-robin, and partition P begins at
  // the P-th broker. Otherwise the controller chooses.
  std::vector<int> brokers;
  int partitions = 1;  // The brokers' default numbers of partitions and replicas.
  int replicas = 1;
};

// Creates topics given as NAME[:PARTITIONS[:REPLICAS]][:SETTING=VALUE]..., with the client id
// grader_client_id. Returns once each broker knows the topics and the other brokers.
Result<> create_topics(const TopicMaker& maker, const std::vector<std::string>& topics);

// Writes each line as a record during a run, with the client id grader_client_id, and waits for the
// acknowledgments.
Result<> produce_lines(const std::string& bootstrap, const TopicPlan& topic,
                       const std::vector<std::string>& lines);
// Carries out a SendLines, SendList or DeleteRecords action. Any other action is an error.
// SendLines to TOPIC:PARTITION writes one record there. Its line is timed, keyed and in base64.
Result<> send_input(const std::string& bootstrap, const RunData& data, const Action& due);

// During a run: makes this broker the coordinator of all groups, unless a program has used one already.
Result<> keep_groups_on(const std::string& bootstrap, int broker);

// Deletes all topics but the internal ones, and all groups. A group that still has members stays,
// but its offsets are deleted with the topics.
Result<> empty_cluster(const std::string& bootstrap);

}  // namespace kraftlab
