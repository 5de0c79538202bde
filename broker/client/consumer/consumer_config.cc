#include "broker/client/consumer/consumer_config.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/base/text.h"
#include "broker/client/common/time_text.h"
#include "protocol/saturating.h"

namespace kafka {

namespace {

std::optional<std::string> optional_text(const ClientConfig& config, std::string_view name) {
  return config.text(name).empty() ? std::nullopt : std::optional(config.text(name));
}

ToolResult<ResetPolicy> reset_policy_of(const ClientConfig& config) {
  using enum ResetPolicy::Kind;
  constexpr std::string_view by_duration = "by_duration:";
  const std::string& text = config.text("auto.offset.reset");
  if (text == "earliest" || text == "latest" || text == "none") {
    return ResetPolicy{text == "earliest" ? Earliest : text == "latest" ? Latest : None};
  }
  if (text.starts_with(by_duration)) {
    if (const auto ms = parse_duration(text.substr(by_duration.size())); ms && *ms >= 0) {
      return ResetPolicy{ByDuration, *ms};
    }
  }
  return config.invalid("auto.offset.reset",
                        "The value must be either 'earliest', 'latest', 'none' or of the format "
                        "'by_duration:<PnDTnHnMn.nS.>'.");
}

ToolResult<std::vector<Assignor>> assignors_of(const ClientConfig& config) {
  constexpr std::string_view property = "partition.assignment.strategy";
  std::vector<Assignor> assignors;
  for (const std::string& name : config.list(property)) {
    const auto assignor = assignor_named(name);
    if (!assignor) {
      return config.invalid(property, fmt::format("Class {} could not be found.", name));
    }
    if (std::ranges::count(assignors, *assignor) == 0) {
      assignors.push_back(*assignor);
    }
  }
  if (assignors.empty()) {
    return config.invalid(property, "Must configure at least one partition assigner class name");
  }
  return assignors;
}

ToolResult<> check_group_protocol(const ClientConfig& config, bool is_classic) {
  std::vector<std::string_view> names = {"partition.assignment.strategy", "heartbeat.interval.ms",
                                         "session.timeout.ms"};
  if (is_classic) {
    names = {"group.remote.assignor"};
  }
  names.insert(names.end(), {"share.acknowledgement.mode", "share.acquire.mode"});
  std::erase_if(names,
                [&](auto name) { return !config.is_given(name) || config.text(name).empty(); });
  if (!names.empty()) {
    return tool_failure(config_exception,
                        fmt::format("{} cannot be set when group.protocol={}",
                                    join_with(", ", names), is_classic ? "CLASSIC" : "CONSUMER"));
  }
  if (config.number("heartbeat.interval.ms") >= config.number("session.timeout.ms")) {
    return tool_failure(illegal_argument,
                        "heartbeat.interval.ms must be set lower than session.timeout.ms");
  }
  return {};
}

}  // namespace

int64_t ResetPolicy::timestamp(int64_t wall_ms) const {
  if (kind == Kind::ByDuration) {
    return std::max<int64_t>(0, sub_sat(wall_ms, duration_ms));
  }
  return kind == Kind::Earliest ? earliest_offset : latest_offset;
}

ToolResult<ConsumerConfig> ConsumerConfig::make(const ClientProperties& properties) {
  const auto config = TRY(ClientConfig::make(ClientKind::Consumer, properties));
  ConsumerConfig made;
  made.network = TRY(NetworkConfig::make(config, config.text("bootstrap.servers")));
  made.group_id = config.text("group.id");
  made.instance_id = optional_text(config, "group.instance.id");
  if (made.network.client_id.empty()) {
    made.network.client_id =
        fmt::format("consumer-{}-{}", made.group_id, made.instance_id.value_or("1"));
  }
  made.rack = optional_text(config, "client.rack");
  made.is_classic = config.text("group.protocol") == "classic";
  TRY(check_group_protocol(config, made.is_classic));
  if (made.is_classic) {
    made.assignors = TRY(assignors_of(config));
  }
  made.remote_assignor = optional_text(config, "group.remote.assignor");
  made.session_timeout_ms = config.int32("session.timeout.ms");
  made.heartbeat_interval_ms = config.int32("heartbeat.interval.ms");
  made.poll_interval_max_ms = config.int32("max.poll.interval.ms");
  made.commits_automatically = config.flag("enable.auto.commit");
  made.commit_interval_ms = config.int32("auto.commit.interval.ms");
  made.api_timeout_ms = config.int32("default.api.timeout.ms");

  made.creates_topics = config.flag("allow.auto.create.topics");
  made.excludes_internal_topics = config.flag("exclude.internal.topics");
  for (const std::string& expression : config.list("topic.blacklist")) {
    auto pattern = TRY(JavaPattern::parse(".*(?:" + expression + ").*"));
    made.excluded_topics.push_back(std::move(pattern));
  }
  made.reset = TRY(reset_policy_of(config));
  made.reads_committed = config.text("isolation.level") == "read_committed";
  made.checks_crcs = config.flag("check.crcs");
  made.poll_records_max = config.int32("max.poll.records");
  made.fetch_wait_max_ms = config.int32("fetch.max.wait.ms");
  made.fetch_bytes_min = config.int32("fetch.min.bytes");
  made.fetch_bytes_max = config.int32("fetch.max.bytes");
  made.partition_bytes_max = config.int32("max.partition.fetch.bytes");
  return made;
}

}  // namespace kafka
