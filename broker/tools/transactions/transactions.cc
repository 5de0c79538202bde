// kafka-transactions.sh: which transactions there are, how long they have been open, and in which
// partitions. It finds transactions that hang, and aborts them.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "broker/client/common/console.h"
#include "broker/client/common/text.h"
#include "broker/tools/common/open_client.h"
#include "broker/tools/common/subcommands.h"
#include "broker/tools/common/table.h"
#include "broker/tools/tools.h"
#include "broker/tools/transactions/hanging.h"
#include "broker/tools/transactions/transaction_admin.h"

namespace kafka {

namespace {

constexpr int64_t minute_ms = 60'000;
constexpr int64_t default_timeout_minutes = 15;

CommandParser transactions_parser() {
  const ArgumentSpec topic = value_option("--topic", "The topic's name.", true);
  const ArgumentSpec partition = value_option("--partition", "The partition's number.", true);
  return CommandParser(
      "kafka-transactions.sh", "Describes transactions, and aborts hanging ones.",
      {value_option("--bootstrap-server", "host:port,... of brokers.", true),
       value_option("--command-config", "Properties for the connection.")},
      {{"list",
        "Lists transactions.",
        {value_option("--duration-filter",
                      "Only transactions that have run longer than this many milliseconds."),
         value_option("--transactional-id-pattern",
                      "Only ids that match this regular expression.")}},
       {"describe",
        "Describes the transaction of a transactional id.",
        {value_option("--transactional-id", "The transactional id.", true)}},
       {"describe-producers",
        "Lists the producers that a partition remembers.",
        {value_option("--broker-id", "Ask this replica; the leader if left out."), topic,
         partition}},
       {"abort",
        "Aborts a hanging transaction in one partition.",
        {topic, partition,
         value_option("--start-offset",
                      "Where the transaction starts; this is enough since Kafka 3.0."),
         value_option("--producer-id", "The producer's id, for older brokers."),
         value_option("--producer-epoch", "The producer's epoch, for older brokers."),
         value_option("--coordinator-epoch", "The coordinator's epoch, for older brokers.")}},
       {"find-hanging",
        "Finds hanging transactions.",
        {value_option("--broker-id", "Search the replicas of this broker."),
         value_option("--max-transaction-timeout",
                      "Only transactions older than this many minutes (15)."),
         value_option("--topic", "Search this topic."),
         value_option("--partition", "Search this partition.")}},
       {"forceTerminateTransaction",
        "Aborts the open transaction of a transactional id.",
        {value_option("--transactionalId", "The transactional id.", true)}}},
      {}, 1);
}

// The way all these commands fail.
ToolError failed_to(std::string_view what, const ToolError& why) {
  return {why.exception,
          fmt::format("{}: {}. Enable debug logging for additional detail.", what, why.message),
          why.code};
}

std::unexpected<ToolError> complain(std::string message) {
  return tool_failure(illegal_argument, std::move(message));
}

ToolResult<TopicPartition> partition_of(const ParsedCommand& command) {
  const auto number = TRY(command.number("--partition"));
  return TopicPartition{command.text("--topic").value_or(""), static_cast<int32_t>(*number)};
}

std::optional<int32_t> as_id(std::optional<int64_t> number) {
  return number ? std::optional(static_cast<int32_t>(*number)) : std::nullopt;
}

ToolResult<> print_transactions(AdminClient& client, const ParsedCommand& command) {
  ListTransactionsRequest request;
  const auto duration = TRY(command.number("--duration-filter", INT64_MIN, INT64_MAX));
  request.duration_filter = duration.value_or(-1);
  request.transactional_id_pattern = command.text("--transactional-id-pattern");
  const auto listings = list_transactions(client, request);
  if (!listings) {
    return std::unexpected(failed_to("Failed to list transactions", listings.error()));
  }
  Rows rows = {{"TransactionalId", "Coordinator", "ProducerId", "TransactionState"}};
  for (const auto& [coordinator, transaction] : *listings) {
    rows.push_back({transaction.transactional_id, std::to_string(coordinator),
                    std::to_string(transaction.producer_id), transaction.transaction_state});
  }
  fmt::print("{}", tab_table(rows));
  return {};
}

ToolResult<> print_transaction(AdminClient& client, const ParsedCommand& command) {
  const std::string id = command.text("--transactional-id").value_or("");
  const auto found = describe_transaction(client, id);
  if (!found) {
    return std::unexpected(
        failed_to(fmt::format("Failed to describe transaction state of transactional-id `{}`", id),
                  found.error()));
  }
  const auto& state = found->state;
  const bool open = state.transaction_start_time_ms >= 0;
  std::vector<std::string> partitions;
  for (const TopicPartition& partition : found->partitions()) {
    partitions.push_back(kafka::to_string(partition));
  }
  const auto started = state.transaction_start_time_ms;
  fmt::print(
      "{}", tab_table({{"CoordinatorId", "TransactionalId", "ProducerId", "ProducerEpoch",
                        "TransactionState", "TransactionTimeoutMs", "CurrentTransactionStartTimeMs",
                        "TransactionDurationMs", "TopicPartitions"},
                       {std::to_string(found->coordinator), id, std::to_string(state.producer_id),
                        std::to_string(state.producer_epoch), state.transaction_state,
                        std::to_string(state.transaction_timeout_ms),
                        open ? std::to_string(started) : "None",
                        open ? std::to_string(wall_clock_ms() - started) : "None",
                        fmt::format("{}", fmt::join(partitions, ","))}}));
  return {};
}

ToolResult<> print_producers(AdminClient& client, const ParsedCommand& command) {
  const auto partition = TRY(partition_of(command));
  const auto broker = TRY(command.number("--broker-id"));
  auto producers = describe_producers(client, {partition}, as_id(broker));
  if (!producers) {
    return std::unexpected(
        failed_to(fmt::format("Failed to describe producers for partition {} on {}",
                              kafka::to_string(partition),
                              broker ? fmt::format("broker {}", *broker) : "leader"),
                  producers.error()));
  }
  Rows rows = {{"ProducerId", "ProducerEpoch", "LatestCoordinatorEpoch", "LastSequence",
                "LastTimestamp", "CurrentTransactionStartOffset"}};
  for (const ActiveProducer& producer : (*producers)[partition]) {
    rows.push_back({std::to_string(producer.producer_id), std::to_string(producer.producer_epoch),
                    std::to_string(std::max(producer.coordinator_epoch, -1)),
                    std::to_string(producer.last_sequence), std::to_string(producer.last_timestamp),
                    producer.current_txn_start_offset < 0
                        ? "None"
                        : std::to_string(producer.current_txn_start_offset)});
  }
  fmt::print("{}", tab_table(rows));
  return {};
}

// A producer that never ended a transaction has no coordinator epoch; 0 is not above any real one.
int32_t real_epoch(int64_t coordinator_epoch) {
  return static_cast<int32_t>(std::max<int64_t>(coordinator_epoch, 0));
}

ToolResult<AbortTransaction> transaction_starting_at(AdminClient& client,
                                                     const TopicPartition& partition,
                                                     int64_t start_offset) {
  auto producers = describe_producers(client, {partition}, std::nullopt);
  if (!producers) {
    return std::unexpected(
        failed_to("Failed to validate producer state for partition " + kafka::to_string(partition),
                  producers.error()));
  }
  for (const ActiveProducer& producer : (*producers)[partition]) {
    if (producer.current_txn_start_offset == start_offset) {
      return AbortTransaction{partition, producer.producer_id,
                              static_cast<int16_t>(producer.producer_epoch),
                              real_epoch(producer.coordinator_epoch)};
    }
  }
  return complain(
      fmt::format("Could not find any open transactions starting at offset {} on partition {}",
                  start_offset, kafka::to_string(partition)));
}

ToolResult<AbortTransaction> transaction_to_abort(AdminClient& client,
                                                  const ParsedCommand& command) {
  const auto partition = TRY(partition_of(command));
  const auto start_offset = TRY(command.number("--start-offset", INT64_MIN, INT64_MAX));
  if (start_offset) {
    return transaction_starting_at(client, partition, *start_offset);
  }
  const auto producer_id = TRY(command.number("--producer-id", INT64_MIN, INT64_MAX));
  if (!producer_id) {
    return complain(
        "The transaction to abort must be identified either with --start-offset (for brokers on "
        "3.0 or above) or with --producer-id, --producer-epoch, and --coordinator-epoch (for older "
        "brokers)");
  }
  const auto producer_epoch = TRY(command.number("--producer-epoch", INT16_MIN, INT16_MAX));
  const auto coordinator_epoch = TRY(command.number("--coordinator-epoch"));
  if (!producer_epoch || !coordinator_epoch) {
    return complain(fmt::format("Missing required argument --{}-epoch",
                                producer_epoch ? "coordinator" : "producer"));
  }
  return AbortTransaction{partition, *producer_id, static_cast<int16_t>(*producer_epoch),
                          real_epoch(*coordinator_epoch)};
}

ToolResult<> abort_hanging(AdminClient& client, const ParsedCommand& command) {
  const auto what = TRY(transaction_to_abort(client, command));
  const auto done = abort_transaction(client, what);
  return done ? done
              : std::unexpected(
                    failed_to("Failed to abort transaction " + what.to_string(), done.error()));
}

ToolResult<> print_hanging(AdminClient& client, const ParsedCommand& command) {
  const auto partition = TRY(command.number("--partition"));
  const auto broker = TRY(command.number("--broker-id"));
  const auto timeout = TRY(command.number("--max-transaction-timeout"));
  if (!command.has("--topic") && !broker) {
    return complain(
        "The `find-hanging` command requires either --topic or --broker-id to limit the scope of "
        "the search");
  }
  if (partition && !command.has("--topic")) {
    return complain("The --partition argument requires --topic to be provided");
  }
  const int64_t now_ms = wall_clock_ms();
  const auto hanging =
      find_hanging(client, {.topic = command.text("--topic"),
                            .partition = as_id(partition),
                            .broker = as_id(broker),
                            .older_than_ms = timeout.value_or(default_timeout_minutes) * minute_ms,
                            .now_ms = now_ms});
  if (!hanging) {
    return std::unexpected(failed_to("Failed to find hanging transactions", hanging.error()));
  }
  Rows rows = {{"Topic", "Partition", "ProducerId", "ProducerEpoch", "CoordinatorEpoch",
                "StartOffset", "LastTimestamp", "Duration(min)"}};
  for (const auto& [where, producer] : *hanging) {
    rows.push_back({where.topic, std::to_string(where.partition),
                    std::to_string(producer.producer_id), std::to_string(producer.producer_epoch),
                    std::to_string(std::max(producer.coordinator_epoch, -1)),
                    std::to_string(producer.current_txn_start_offset),
                    std::to_string(producer.last_timestamp),
                    std::to_string((now_ms - producer.last_timestamp) / minute_ms)});
  }
  fmt::print("{}", tab_table(rows));
  return {};
}

ToolResult<> force_terminate(AdminClient& client, const ParsedCommand& command) {
  const std::string id = command.text("--transactionalId").value_or("");
  const auto done = terminate_transaction(client, id);
  return done ? done
              : std::unexpected(
                    failed_to(fmt::format("Failed to force terminate transactionalId `{}`", id),
                              done.error()));
}

ToolResult<> run_transactions_command(AdminClient& client, const ParsedCommand& command) {
  struct Row {
    std::string_view name;
    ToolResult<> (*run)(AdminClient&, const ParsedCommand&);
  };
  constexpr Row commands[] = {{"list", print_transactions},
                              {"describe", print_transaction},
                              {"describe-producers", print_producers},
                              {"abort", abort_hanging},
                              {"find-hanging", print_hanging},
                              {"forceTerminateTransaction", force_terminate}};
  return std::ranges::find(commands, command.command, &Row::name)->run(client, command);
}

ToolResult<> run_transactions_tool(const ParsedCommand& command) {
  ClientProperties properties;
  if (const auto path = command.text("--command-config")) {
    auto read = read_client_properties(*path);
    if (!read) {
      return std::unexpected(failed_to("Failed to load admin client properties", read.error()));
    }
    properties = std::move(*read);
  }
  auto client = TRY(open_client(command, properties));
  return run_transactions_command(client, command);
}

}  // namespace

int run_transactions(const Words& words) {
  int exit_code = 0;
  const auto command = transactions_parser().parse(words, exit_code);
  if (!command) {
    return exit_code;
  }
  const auto done = run_transactions_tool(*command);
  if (!done) {
    std::fflush(stdout);
    print_error("{}{}\n",
                done.error().exception == usage_error ? "kafka-transactions.sh: error: " : "",
                done.error().message);
  }
  return done ? 0 : 1;
}

}  // namespace kafka
