// kafka-verifiable-consumer.sh: reads a topic as a member of a group, and reports in JSON what it
// is assigned, reads and commits.
#include <fmt/core.h>

#include <algorithm>

#include "broker/tools/common/console.h"
#include "broker/tools/common/subcommands.h"
#include "broker/tools/console/stop_signal.h"
#include "broker/tools/perf/consumer_client.h"
#include "broker/tools/perf/events.h"
#include "broker/tools/perf/perf_options.h"
#include "broker/tools/tools.h"

namespace kafka {

namespace {

constexpr size_t records_reported = 500;  // in one event

ArgumentSpec verifiable_flag(std::string name, std::string doc) {
  ArgumentSpec spec = value_option(std::move(name), std::move(doc));
  spec.takes_value = false;
  return spec;
}

CommandParser verifiable_consumer_parser() {
  return CommandParser(
      "verifiable-consumer", "Consumes a topic, and reports what happens.",
      {value_option("--topic", "Consume this topic.", true),
       value_option("--bootstrap-server", "host:port,... of brokers.", true),
       value_option("--group-id", "The consumer group.", true),
       value_option("--group-instance-id", "Be a static member, with this id."),
       value_option("--group-protocol", "classic (the default); no other protocol is supported."),
       value_option("--group-remote-assignor", "Only for --group-protocol consumer."),
       value_option("--max-messages", "How many records; -1: until the tool is stopped (-1)."),
       value_option("--session-timeout", "The session timeout in milliseconds (30000)."),
       verifiable_flag("--verbose", "Report each record."),
       verifiable_flag("--enable-autocommit", "Commit offsets automatically."),
       value_option("--reset-policy", "earliest (the default), latest or none."),
       value_option("--assignment-strategy", "A Java class; RangeAssignor if left out."),
       value_option("--command-config", "Properties of the consumer."),
       value_option("--consumer.config", "Deprecated: --command-config.")},
      {}, {}, 1);
}

ToolResult<ClientProperties> member_properties(const ParsedCommand& command) {
  auto properties = TRY(perf_client_properties(command, "consumer"));
  const auto set = [&](std::string_view name, const std::string& option, std::string_view other) {
    properties[std::string(name)] = command.text(option).value_or(std::string(other));
  };
  set("group.id", "--group-id", "");
  set("auto.offset.reset", "--reset-policy", "earliest");
  set("session.timeout.ms", "--session-timeout", "30000");
  set("group.protocol", "--group-protocol", "classic");
  set("partition.assignment.strategy", "--assignment-strategy",
      "org.apache.kafka.clients.consumer.RangeAssignor");
  if (command.has("--group-instance-id")) {
    set("group.instance.id", "--group-instance-id", "");
  }
  properties["enable.auto.commit"] = command.has("--enable-autocommit") ? "true" : "false";
  return properties;
}

EventFields fields_of(const TopicPartition& partition) {
  return {{"topic", partition.topic}, {"partition", partition.partition}};
}

void report_rebalance(bool assigned, const std::vector<TopicPartition>& partitions) {
  EventFields list = EventFields::array();
  for (const TopicPartition& partition : partitions) {
    list.push_back(fields_of(partition));
  }
  print_event(assigned ? "partitions_assigned" : "partitions_revoked", {{"partitions", list}});
}

void report_record(const rd_kafka_message_t& record) {
  const auto text = [](const void* bytes, size_t size) {
    return bytes == nullptr ? EventFields(nullptr)
                            : EventFields(std::string_view(static_cast<const char*>(bytes), size));
  };
  print_event("record_data", {{"key", text(record.key, record.key_len)},
                              {"value", text(record.payload, record.len)},
                              {"topic", rd_kafka_topic_name(record.rkt)},
                              {"partition", record.partition},
                              {"offset", record.offset}});
}

struct ReadRange {
  int64_t count = 0;
  int64_t first = 0;
  int64_t last = 0;
};
using ReadRanges = std::map<TopicPartition, ReadRange>;

void report_consumed(size_t count, const ReadRanges& ranges) {
  EventFields list = EventFields::array();
  for (const auto& [partition, range] : ranges) {
    EventFields& item = list.emplace_back(fields_of(partition));
    item.update({{"count", range.count}, {"minOffset", range.first}, {"maxOffset", range.last}});
  }
  print_event("records_consumed", {{"count", count}, {"partitions", list}});
}

void commit_and_report(ConsumerClient& client, const ReadRanges& ranges) {
  std::map<TopicPartition, int64_t> offsets;
  EventFields list = EventFields::array();
  for (const auto& [partition, range] : ranges) {
    offsets[partition] = range.last + 1;
    list.emplace_back(fields_of(partition)).push_back({"offset", range.last + 1});
  }
  const auto done = client.commit(offsets);
  EventFields event = {{"offsets", list}};
  if (!done) {
    event["error"] = done.error().message;
  }
  event["success"] = done.has_value();
  print_event("offsets_committed", event);
}

ToolResult<> consume_verifiably(const ParsedCommand& command) {
  const auto limit = TRY(perf_number(command, "--max-messages", -1));
  const auto properties = TRY(member_properties(command));
  auto client =
      TRY(ConsumerClient::make(properties, command.text("--topic").value_or(""), report_rebalance));
  print_event("startup_complete");
  auto left = limit.value_or(-1) < 0 ? INT64_MAX : *limit;
  while (left > 0 && stop_signal() == 0) {
    const auto most = std::min<int64_t>(left, records_reported);
    const auto records = TRY(client.poll(static_cast<size_t>(most)));
    if (records.empty()) {
      continue;
    }
    ReadRanges ranges;
    for (const auto& record : records) {
      ReadRange& range = ranges[{rd_kafka_topic_name(record->rkt), record->partition}];
      range = {range.count + 1, range.count == 0 ? record->offset : range.first, record->offset};
      if (command.has("--verbose")) {
        report_record(*record);
      }
    }
    left -= static_cast<int64_t>(records.size());
    report_consumed(records.size(), ranges);
    if (!command.has("--enable-autocommit")) {
      commit_and_report(client, ranges);
    }
  }
  client.close();
  return {};
}

}  // namespace

int run_verifiable_consumer(const Words& words) {
  int exit_code = 0;
  const auto command = verifiable_consumer_parser().parse(words, exit_code);
  if (!command) {
    return exit_code;
  }
  heed_stop_signals();
  if (const auto done = consume_verifiably(*command); !done) {
    return print_perf_error("verifiable-consumer", done.error());
  }
  print_event("shutdown_complete");
  return stop_signal() == 0 ? 0 : 128 + stop_signal();
}

}  // namespace kafka
