#include "broker/tools/share/share_reader.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <poll.h>

#include <algorithm>

#include "broker/client/admin/ask_coordinator.h"
#include "broker/client/common/console.h"
#include "broker/client/common/stop_signal.h"
#include "broker/client/common/text.h"
#include "protocol/api/03_metadata.h"

namespace kafka {

namespace {

constexpr int32_t leaving_epoch = -1;
constexpr int retry_pause_ms = 50;

// A share group has these as configurations of the group, or not at all.
ToolResult<> refuse_consumer_properties(const ClientProperties& properties) {
  std::vector<std::string_view> names = {"auto.offset.reset",
                                         "enable.auto.commit",
                                         "group.instance.id",
                                         "isolation.level",
                                         "partition.assignment.strategy",
                                         "interceptor.classes",
                                         "session.timeout.ms",
                                         "heartbeat.interval.ms",
                                         "group.protocol",
                                         "group.remote.assignor"};
  std::erase_if(names, [&](std::string_view name) { return !properties.contains(name); });
  if (names.empty()) {
    return {};
  }
  return tool_failure(config_exception, fmt::format("{} cannot be set when using a share group.",
                                                    fmt::join(names, ", ")));
}

ToolResult<ShareFetchRequest> fetch_request_of(const ClientConfig& config) {
  constexpr int32_t wait_ms_max = 200;  // heartbeats and signals wait for a fetch
  const std::string mode = lower_case(config.text("share.acquire.mode"));
  if (mode != "batch_optimized" && mode != "record_limit") {
    return config.invalid("share.acquire.mode", "Value must be batch_optimized or record_limit");
  }
  ShareFetchRequest request;
  request.group_id = config.text("group.id");
  request.member_id = new_random_id();
  request.max_wait_ms = std::min(config.int32("fetch.max.wait.ms"), wait_ms_max);
  request.min_bytes = config.int32("fetch.min.bytes");
  request.max_bytes = config.int32("fetch.max.bytes");
  request.max_records = config.int32("max.poll.records");
  request.batch_size = request.max_records;
  request.share_acquire_mode = mode == "record_limit" ? 1 : 0;
  return request;
}

bool is_worth_a_retry(ErrorCode code) {
  return is_retriable(code) || code == ErrorCode::UnknownMemberId ||
         code == ErrorCode::FencedMemberEpoch;
}

void pause_unless_stopped() {
  pollfd stop{.fd = stop_descriptor(), .events = POLLIN, .revents = 0};
  ::poll(&stop, 1, retry_pause_ms);
}

bool is_assigned(const ShareGroupHeartbeatResponse::Assignment& assignment, const Uuid& topic,
                 int32_t partition) {
  return std::ranges::any_of(assignment.topic_partitions, [&](const auto& assigned) {
    return assigned.topic_id == topic && std::ranges::count(assigned.partitions, partition) > 0;
  });
}

}  // namespace

ToolResult<ShareReader> ShareReader::make(std::string topic, const ClientProperties& properties) {
  TRY(refuse_consumer_properties(properties));
  const auto config = TRY(ClientConfig::make(ClientKind::Consumer, properties));
  auto network = TRY(NetworkConfig::make(config, config.text("bootstrap.servers")));
  AdminClient client(std::move(network), config.number("default.api.timeout.ms"));
  client.leave_retries_to_caller();
  ShareReader reader(std::move(client));
  reader.topic_ = std::move(topic);
  reader.may_create_topic_ = config.flag("allow.auto.create.topics");
  if (!config.text("client.rack").empty()) {
    reader.rack_ = config.text("client.rack");
  }
  reader.fetch_ = TRY(fetch_request_of(config));
  return reader;
}

ToolResult<> ShareReader::poll(const RecordTaker& take) {
  const auto done = step(take);
  if (done || !done.error().code || !is_worth_a_retry(*done.error().code)) {
    return done;
  }
  if (!is_moving(std::to_underlying(*done.error().code))) {
    warn("Retrying", done.error());
  }
  knows_leaders_ = false;
  pause_unless_stopped();
  return {};
}

ToolResult<> ShareReader::step(const RecordTaker& take) {
  if (steady_clock_ms() >= next_heartbeat_ms_) {
    TRY(keep_membership());
  }
  if (!knows_leaders_) {
    TRY(find_partitions());
  }
  if (sessions_.empty()) {
    pause_unless_stopped();
    return {};
  }
  return sessions_[turn_++ % sessions_.size()].fetch(client_, take);
}

ToolResult<ShareGroupHeartbeatResponse> ShareReader::send_heartbeat() {
  ShareGroupHeartbeatRequest request{*fetch_.group_id, *fetch_.member_id, member_epoch_, rack_, {}};
  if (member_epoch_ == 0) {
    request.subscribed_topic_names = std::vector{topic_};
  }
  std::optional<int32_t> node = std::exchange(coordinator_, std::nullopt);  // until it has answered
  if (!node) {
    const ClusterNode found = TRY(client_.coordinator(request.group_id));
    node = found.id;
  }
  auto response = TRY(client_.ask<ShareGroupHeartbeatResponse>(*node, request));
  if (response.error_code != 0) {
    return std::unexpected(server_error(response.error_code, response.error_message));
  }
  coordinator_ = node;
  return response;
}

ToolResult<> ShareReader::keep_membership() {
  auto response = send_heartbeat();
  if (!response) {
    member_epoch_ = 0;  // a lost answer may have had an assignment, and joining again returns it
    return std::unexpected(response.error());
  }
  member_epoch_ = response->member_epoch;
  if (response->assignment) {
    assignment_ = std::move(*response->assignment);
    knows_leaders_ = false;
  }
  // A new group has no partitions until their state is initialized, which takes milliseconds.
  int64_t pause_ms = response->heartbeat_interval_ms;
  if (assignment_.topic_partitions.empty()) {
    unassigned_pause_ms_ = std::min(pause_ms, unassigned_pause_ms_ + retry_pause_ms);
    pause_ms = unassigned_pause_ms_;
  }
  next_heartbeat_ms_ = steady_clock_ms() + pause_ms;
  return {};
}

ToolResult<> ShareReader::find_partitions() {
  MetadataRequest request;
  request.topics->push_back({{}, topic_});
  request.allow_auto_topic_creation = may_create_topic_;
  const auto response = TRY(client_.ask<MetadataResponse>(any_node, request));
  std::vector<LedPartitions> wanted;
  size_t found = 0;
  for (auto topic : response.topics) {
    if (topic.error_code != 0) {
      return std::unexpected(server_error(topic.error_code));
    }
    std::ranges::sort(topic.partitions, {}, [](const auto& partition) {
      return std::pair(partition.leader_id, partition.partition_index);
    });
    for (const auto& partition : topic.partitions) {
      if (partition.leader_id < 0 ||
          !is_assigned(assignment_, topic.topic_id, partition.partition_index)) {
        continue;
      }
      if (wanted.empty() || wanted.back().leader != partition.leader_id) {
        wanted.push_back({partition.leader_id, topic_, topic.topic_id, {}});
      }
      wanted.back().partitions.push_back(partition.partition_index);
      ++found;
    }
  }
  const auto& assigned = assignment_.topic_partitions;
  knows_leaders_ = assigned.empty() || found == assigned.front().partitions.size();
  open_sessions(wanted);
  return {};
}

// Between two polls no record is acquired, so closing a session releases none.
void ShareReader::open_sessions(const std::vector<LedPartitions>& wanted) {
  if (std::ranges::equal(sessions_, wanted, {}, &ShareSession::led)) {
    return;
  }
  for (ShareSession& session : std::exchange(sessions_, {})) {
    if (const auto closed = session.close(client_); !closed) {
      warn("Could not close a share session", closed.error());
    }
  }
  for (const LedPartitions& led : wanted) {
    ShareFetchRequest request = fetch_;
    request.max_wait_ms /= static_cast<int32_t>(wanted.size());  // the leaders take turns
    sessions_.emplace_back(led, std::move(request));
  }
}

void ShareReader::acknowledge() {
  for (ShareSession& session : sessions_) {
    if (const auto done = session.acknowledge(client_); !done) {
      warn("Could not acknowledge records, so the broker may deliver them again", done.error());
    }
  }
}

void ShareReader::leave() {
  open_sessions({});
  if (std::exchange(member_epoch_, leaving_epoch) == 0) {
    return;
  }
  if (const auto left = send_heartbeat(); !left) {
    warn("Could not leave the group", left.error());
  }
}

void ShareReader::warn(std::string_view action, const ToolError& error) {
  const std::string text = fmt::format("{}: {}", action, error.message);
  if (std::exchange(last_warning_, text) != text) {
    tool_log(Severity::Warning, text, "org.apache.kafka.clients.consumer.KafkaShareConsumer");
  }
}

}  // namespace kafka
