// kafka-verifiable-consumer.sh: reads a topic as a member of a group, and reports in JSON what it
// is assigned, reads and commits.
#include <fmt/format.h>

#include "broker/client/common/console.h"
#include "broker/client/common/stop_signal.h"
#include "broker/client/common/text.h"
#include "broker/client/consumer/consumer.h"
#include "broker/tools/common/subcommands.h"
#include "broker/tools/perf/events.h"
#include "broker/tools/perf/perf_options.h"
#include "broker/tools/tools.h"

namespace kafka {

namespace {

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
       value_option("--group-protocol", "classic (the default) or consumer."),
       value_option("--group-remote-assignor", "Only for --group-protocol consumer."),
       value_option("--max-messages", "How many records; -1: until the tool is stopped (-1)."),
       value_option("--session-timeout", "The session timeout in milliseconds (45000)."),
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
  for (const auto& [name, option] : {std::pair{"group.id", "--group-id"},
                                     {"group.instance.id", "--group-instance-id"},
                                     {"group.protocol", "--group-protocol"},
                                     {"session.timeout.ms", "--session-timeout"}}) {
    if (const auto value = command.text(option)) {
      properties[name] = *value;
    }
  }
  const bool is_classic = lower_case(text_of(properties, "group.protocol", "")) != "consumer";
  const std::string option = is_classic ? "--assignment-strategy" : "--group-remote-assignor";
  const std::string other = is_classic ? "--group-remote-assignor" : "--assignment-strategy";
  if (const auto name = command.text(option)) {
    properties[is_classic ? "partition.assignment.strategy" : "group.remote.assignor"] = *name;
  } else if (is_classic) {
    properties.try_emplace("partition.assignment.strategy", "range");
  }
  if (command.has(other)) {
    warn_about_config(other + " has no effect with this group protocol.");
  }
  properties["auto.offset.reset"] = command.text("--reset-policy").value_or("earliest");
  properties["enable.auto.commit"] = command.has("--enable-autocommit") ? "true" : "false";
  return properties;
}

EventFields fields_of(const TopicPartition& partition) {
  return {{"topic", partition.topic}, {"partition", partition.partition}};
}

void report_rebalance(bool assigned, const PartitionSet& partitions) {
  EventFields list = EventFields::array();
  for (const TopicPartition& partition : partitions) {
    list.push_back(fields_of(partition));
  }
  print_event(assigned ? "partitions_assigned" : "partitions_revoked", {{"partitions", list}});
}

void report_record(const ConsumedRecord& record) {
  print_event("record_data", {{"key", text_or_null(record.key)},
                              {"value", text_or_null(record.value)},
                              {"topic", record.topic},
                              {"partition", record.partition},
                              {"offset", record.offset}});
}

// `records` are of one partition.
void report_consumed(std::span<const ConsumedRecord> records) {
  const ConsumedRecord& last = records.back();
  EventFields range = fields_of({std::string(last.topic), last.partition});
  range.update({{"count", records.size()},
                {"minOffset", records.front().offset},
                {"maxOffset", last.offset}});
  print_event("records_consumed",
              {{"count", records.size()}, {"partitions", EventFields::array({range})}});
}

void commit_and_report(Consumer& client, const ConsumedRecord& last) {
  EventFields offset = fields_of({std::string(last.topic), last.partition});
  offset["offset"] = last.offset + 1;
  const auto done = client.commit_after(last);
  EventFields event = {{"offsets", EventFields::array({offset})}};
  if (!done) {
    event["error"] = done.error().message;
  }
  event["success"] = done.has_value();
  print_event("offsets_committed", event);
}

ToolResult<> report_records(Consumer& client, const ParsedCommand& command, int64_t left) {
  while (left > 0 && stop_signal() == 0) {
    const auto records = TRY(client.poll(left));
    if (records.empty()) {
      continue;
    }
    if (command.has("--verbose")) {
      for (const ConsumedRecord& record : records) {
        report_record(record);
      }
    }
    left -= std::ssize(records);
    report_consumed(records);
    if (!command.has("--enable-autocommit")) {
      commit_and_report(client, records.back());
    }
  }
  return {};
}

ToolResult<> consume_verifiably(const ParsedCommand& command) {
  const auto limit = TRY(perf_number(command, "--max-messages", -1));
  const auto properties = TRY(member_properties(command));
  auto config = TRY(ConsumerConfig::make(properties));
  Consumer client(std::move(config), {command.text("--topic").value_or("")}, report_rebalance);
  print_event("startup_complete");
  auto done = report_records(client, command, limit.value_or(-1) < 0 ? INT64_MAX : *limit);
  client.close();
  return done;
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
