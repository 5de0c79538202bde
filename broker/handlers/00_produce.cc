// Produce: appends one record batch to each named partition.
//
// First it checks that this broker leads the partition; that there is exactly one v2 batch, with a
// correct checksum, sizes, offsets and times (protocol/record_batch.h); and that the sequence of an
// idempotent producer continues (core/log). Then it writes base offset and leader epoch into the
// batch and appends it unchanged, unless compression.type asks for another codec.
//
// acks=0 gets no answer. After an error the broker closes the connection, so that the producer asks
// for new metadata. acks=1 is answered after the append. acks=-1 is answered when all in-sync
// replicas have the batch; until then the request waits in the purgatory. Other values get
// INVALID_REQUIRED_ACKS. A retry of one of the last five batches gets its original offsets.
//
//   v3   the oldest; ApiVersions lists v0-2 because librdkafka looks for them, but they are refused
//   v5   log_start_offset          v7   zstd (UNSUPPORTED_COMPRESSION_TYPE before, KIP-110)
//   v8   record_errors, error_message (KIP-467)
//   v10  current_leader, node_endpoints (KIP-951)
//   v12  the coordinator adds partitions to transactions (KIP-890)    v13  topic ids (KIP-516)
//
// The first batch of a transaction waits for the transaction's coordinator: produced_transaction.h.
// Small batches are checked and appended at once. A worker thread compresses and decompresses
// large ones, and requests with many partitions take turns (node/scheduling/turns.h). Meanwhile the
// connection's next request waits, so its batches are appended in the order of arrival. If a
// request names a partition twice, both batches are appended. (Apache Kafka keeps the last one and
// drops the other.)
#include "protocol/api/00_produce.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "broker/core/quota/quotas.h"
#include "broker/handlers/access.h"
#include "broker/handlers/first_sequence.h"
#include "broker/handlers/park.h"
#include "broker/handlers/partition_lookup.h"
#include "broker/handlers/produced_batch.h"
#include "broker/handlers/produced_transaction.h"
#include "broker/io/log_format.h"
#include "broker/node/clients/client_throttle.h"
#include "broker/node/metrics/metrics.h"
#include "broker/node/node.h"
#include "broker/node/scheduling/turns.h"
#include "protocol/record_batch.h"

namespace kafka {

namespace {

using PartitionProduce = ProduceRequest::PartitionProduceData;
using PartitionProduceResponse = ProduceResponse::PartitionProduceResponse;

constexpr int16_t current_leader_in_produce_since = 10;
constexpr int16_t topic_ids_in_produce_since = 13;
constexpr std::string_view admin_client_id = "__admin_client";

// Partitions that are written to before others have their turn.
constexpr size_t produced_at_once_max = 8;

// An append that acks=-1 waits for.
struct Uncommitted {
  TopicIdPartition partition;
  int64_t end_offset;
  size_t topic_index;  // the place of its answer
  size_t partition_index;
};

// A request and its progress.
struct Production {
  const ProduceRequest* message;
  Result<ProducedTransaction> transaction = ProducedTransaction();  // or why all is refused
  size_t topic_index = 0;                                           // the next one to write to
  size_t partition_index = 0;
  size_t request_bytes = 0;
  ReplyTo reply_to = {};
  Access access = {};
  ProduceResponse response;
  std::vector<Uncommitted> waits;
  bool any_error = false;
  bool next_takes_long = false;
};

void set_error(PartitionProduceResponse& answer, ErrorCode error) {
  answer.error_code = static_cast<int16_t>(error);
  answer.base_offset = -1;
}

// Records are spans of the request's frame, which may be changed.
std::span<uint8_t> mutable_records(const Request& request, const PartitionProduce& data) {
  if (data.records.bytes.empty()) {
    return {};
  }
  const auto position = data.records.bytes.data() - request.body.data();
  return request.body.subspan(static_cast<size_t>(position), data.records.bytes.size());
}

Result<Partition*> partition_to_write(Node& node, const Request& request,
                                      const ProduceRequest::TopicProduceData& topic,
                                      int32_t index) {
  const Result<Partition*> found = request.version() >= topic_ids_in_produce_since
                                       ? find_partition(node, topic.topic_id, index)
                                       : find_partition(node, topic.name, index);
  if (found && is_internal_topic((*found)->topic().name) &&
      request.header.client_id != std::string(admin_client_id)) {
    return fail(ErrorCode::InvalidTopicException,
                fmt::format("only the broker may write to {}", (*found)->topic().name));
  }
  return found;
}

// For these errors Kafka's answer includes the log start: the batch itself is well-formed.
bool is_about_contents(ErrorCode error, const Request& request, const PartitionProduce& data) {
  switch (error) {
    case ErrorCode::OutOfOrderSequenceNumber:
    case ErrorCode::DuplicateSequenceNumber:
    case ErrorCode::InvalidProducerEpoch:
    case ErrorCode::InvalidTimestamp:
    case ErrorCode::InvalidTxnState:
    case ErrorCode::NotEnoughReplicas:
      return true;
    case ErrorCode::InvalidRecord: {
      const auto records = mutable_records(request, data);
      const auto batch = BatchView::at_front_of(records);
      return batch && batch->size() == records.size();
    }
    default:
      return false;
  }
}

bool is_about_transaction(ErrorCode error) {
  return error == ErrorCode::NotEnoughReplicas || error == ErrorCode::InvalidTxnState ||
         error == ErrorCode::InvalidProducerIdMapping;
}

void fill_error(const Request& request, const PartitionProduce& data,
                const Error& error, const BatchValidator& validator, Partition* partition,
                PartitionProduceResponse& answer) {
  set_error(answer, error.code);
  if (partition == nullptr) {
    if (is_about_transaction(error.code) && !error.message.empty()) {
      answer.error_message = error.message;
    }
    return;
  }
  if (error.code == ErrorCode::KafkaStorageError) {
    log_error("kafka.server.ReplicaManager", "Cannot append to {}: {}",
              to_string(partition->name()), error.message);
  }
  if (is_about_contents(error.code, request, data)) {
    answer.log_start_offset = partition->log().log_start_offset();
    add_record_errors(error, validator, partition->name(), answer);
  }
}

// Also if this broker has no replica, or lost the leadership while the request waited.
void name_leader(Node& node, Production& production, size_t topic_index,
                 PartitionProduceResponse& answer) {
  const int16_t version = production.reply_to.api_version;
  if (ErrorCode{answer.error_code} != ErrorCode::NotLeaderOrFollower ||
      version < current_leader_in_produce_since) {
    return;
  }
  const auto& topic = production.response.responses[topic_index];
  const PartitionImage* image = version >= topic_ids_in_produce_since
                                    ? node.image().partition(topic.topic_id, answer.index)
                                    : node.image().partition(topic.name, answer.index);
  add_current_leader(node, production.reply_to, current_leader_in_produce_since, image, answer,
                     production.response);
}

// --- one partition after the other

bool is_finished(const Production& production) {
  return production.topic_index == production.message->topic_data.size();
}

// Skips topics without partitions; they are in the answer, too.
void begin_topics(Production& production) {
  const auto& topics = production.message->topic_data;
  while (production.topic_index < topics.size()) {
    const auto& topic = topics[production.topic_index];
    if (production.partition_index == 0) {
      auto& answer = production.response.responses.emplace_back();
      answer.name = topic.name;
      answer.topic_id = topic.topic_id;
      answer.partition_responses.reserve(topic.partition_data.size());
    }
    if (production.partition_index < topic.partition_data.size()) {
      return;
    }
    ++production.topic_index;
    production.partition_index = 0;
  }
}

Result<AppendTerms> terms_of_next(const Production& production) {
  const auto transaction = TRY(production.transaction);
  return transaction.terms(production.topic_index, production.partition_index);
}

AppendTerms terms_for(Node& node, const Production& production, Partition& partition,
                      const PartitionProduce& data) {
  AppendTerms terms = *terms_of_next(production);
  terms.must_start_at_zero = must_start_at_zero(node, partition, data);
  return terms;
}

void count_append(Metrics& metrics, const Partition& partition, const PartitionProduce& data,
                  const Result<AppendInfo>& appended) {
  const std::string& topic = partition.topic().name;
  if (appended) {
    metrics.topics().count_produce(topic, data.records.size(),
                                   appended->last_offset - appended->first_offset + 1);
  } else {
    metrics.topics().count_refused_produce(topic, data.records.size(), appended.error().code);
  }
}

// Appends the prepared batch or sets its error, then moves on to the next partition.
void finish_partition(Node& node, const Request& request, Production& production,
                      const Result<Partition*>& partition, Result<PreparedBatch> prepared,
                      const BatchValidator& validator) {
  auto& answers = production.response.responses.back().partition_responses;
  const auto& topic = production.message->topic_data[production.topic_index];
  const PartitionProduce& data = topic.partition_data[production.partition_index];
  PartitionProduceResponse& answer = answers.emplace_back();
  answer.index = data.index;
  const Result<AppendInfo> appended =
      prepared ? (*partition)
                     ->append_as_leader(prepared->bytes(), production.message->acks, node.now_ms(),
                                        terms_for(node, production, **partition, data))
               : std::unexpected(prepared.error());
  if (Metrics* metrics = node.metrics(); metrics != nullptr && partition) {
    count_append(*metrics, **partition, data, appended);
  }
  if (!appended) {
    production.any_error = true;
    note_refused_batch(node, topic, appended.error().code);
    fill_error(request, data, appended.error(), validator, partition ? *partition : nullptr, answer);
    if (appended.error().code != request.planned_error.error) {  // a fault moves no leadership
      name_leader(node, production, production.topic_index, answer);
    }
  } else {
    answer.base_offset = appended->first_offset;
    answer.log_append_time_ms = appended->log_append_time_ms;
    answer.log_start_offset = appended->log_start_offset;
    if (production.message->acks == acks_all &&
        (*partition)->high_watermark() <= appended->last_offset) {
      production.waits.push_back({(*partition)->key(), appended->last_offset + 1,
                                  production.response.responses.size() - 1, answers.size() - 1});
    }
  }
  ++production.partition_index;
  begin_topics(production);
}

Result<Partition*> next_partition(Node& node, const Request& request,
                                  const Production& production) {
  const auto& topic = production.message->topic_data[production.topic_index];
  if (const BatchError& planned = request.planned_error;
      planned.error != ErrorCode::None && planned.topic_index == production.topic_index &&
      planned.partition_index == production.partition_index) {
    return fail(planned.error, "");
  }
  if (production.transaction) {  // its error is that of every partition
    TRY(request.version() >= topic_ids_in_produce_since
            ? production.access.check_topic(topic.topic_id)
            : production.access.check(ResourceType::Topic, topic.name));
  }
  const int16_t acks = production.message->acks;
  if (acks < -1 || acks > 1) {
    return fail(ErrorCode::InvalidRequiredAcks, fmt::format("acks is {}, not -1, 0 or 1", acks));
  }
  TRY(terms_of_next(production));
  Partition* partition = TRY(partition_to_write(
      node, request, topic, topic.partition_data[production.partition_index].index));
  if (partition->is_leader() &&
      production.transaction->came_early(production.topic_index, production.partition_index)) {
    return fail(ErrorCode::NotLeaderOrFollower, "");
  }
  return partition;
}

// Handles the next partition if that is quick enough for this turn. False: nothing was done.
bool produce_here(Node& node, const Request& request, Production& production) {
  const Result<Partition*> partition = next_partition(node, request, production);
  BatchValidator& validator = node.batch_validator();
  if (!partition) {
    finish_partition(node, request, production, partition, std::unexpected(partition.error()),
                     validator);
    return true;
  }
  const TopicConfig& config = *(*partition)->topic().config;
  const std::span<uint8_t> records =
      mutable_records(request, production.message->topic_data[production.topic_index]
                                   .partition_data[production.partition_index]);
  if (takes_long(records, config)) {
    production.next_takes_long = true;
    return false;
  }
  if (codec_of(records) != Codec::None) {
    node.free_batch_buffers_later();
  }
  BatchRules rules = batch_rules(config, request.version(), node.now_ms().wall);
  rules.unpacked_max = unpacked_here_max;
  Result<PreparedBatch> prepared = prepare_batch(validator, records, config, rules);
  if (!prepared && prepared.error().code == ErrorCode::CorruptMessage) {
    production.next_takes_long = true;  // it is damaged, or unpacks to more
    return false;
  }
  finish_partition(node, request, production, partition, std::move(prepared), validator);
  return true;
}

// What the worker thread gets of a batch, and what it returns.
struct Preparation {
  Bytes records;
  std::shared_ptr<const TopicConfig> config;
  BatchRules rules;
  BatchValidator validator;  // the node's own, on loan: its buffers are already in memory
  Result<PreparedBatch> prepared = PreparedBatch{};
};

std::shared_ptr<Preparation> preparation_of(Node& node, const Request& request,
                                            const Production& production,
                                            const Partition& partition) {
  const std::span<uint8_t> records =
      mutable_records(request, production.message->topic_data[production.topic_index]
                                   .partition_data[production.partition_index]);
  const auto& config = partition.topic().config;
  return std::make_shared<Preparation>(
      Preparation{{records.begin(), records.end()},
                  config,
                  batch_rules(*config, request.version(), node.now_ms().wall),
                  std::exchange(node.batch_validator(), BatchValidator())});
}

bool has_null_records(const ProduceRequest& message) {
  return std::ranges::any_of(message.topic_data, [](const auto& topic) {
    return std::ranges::any_of(topic.partition_data,
                               [](const PartitionProduce& data) { return data.records.null; });
  });
}

// Whether an append is committed, or can no longer be.
bool settle(Node& node, Production& production, const Uncommitted& wait, bool expired) {
  PartitionProduceResponse& answer =
      production.response.responses[wait.topic_index].partition_responses[wait.partition_index];
  const Result<Partition*> partition =
      find_partition(node, wait.partition.topic_id, wait.partition.partition);
  if (!partition) {
    set_error(answer, partition.error().code);
    name_leader(node, production, wait.topic_index, answer);
    return true;
  }
  const Result<bool> committed = (*partition)->is_committed(wait.end_offset);
  if (!committed) {
    set_error(answer, committed.error().code);
    name_leader(node, production, wait.topic_index, answer);
  } else if (!*committed && expired) {
    set_error(answer, ErrorCode::RequestTimedOut);
  }
  return expired || !committed || *committed;
}

// The quota counts all bytes sent, accepted or not. A response pauses the connection. If none
// leaves now, the connection is paused here, because the next requests may have arrived already.
void charge_producer(Node& node, const ReplyTo& to, Production& production) {
  const Caller* client = node.quotas().has(QuotaType::Produce) ? node.connection(to) : nullptr;
  if (client != nullptr) {
    production.response.throttle_time_ms =
        node.quotas().charge(QuotaType::Produce, quota_client(*client),
                             static_cast<double>(production.request_bytes), node.now_ms());
  }
  if (production.message->acks == 0 || !production.waits.empty()) {
    node.throttle(to, production.response.throttle_time_ms);
  }
}

void answer_produce(Node& node, const ReplyTo& to, Production& production) {
  charge_producer(node, to, production);
  if (production.message->acks == 0) {
    if (production.any_error) {
      node.close_connection(to, "a produce with acks=0 failed");
    } else {
      node.reply_nothing(to);
    }
  } else if (production.waits.empty()) {
    node.reply(to, production.response);
  } else {
    const int32_t timeout_ms = production.message->timeout_ms;
    production.message = nullptr;  // its records end with the frame
    park_until_settled(node, to, timeout_ms, std::move(production), &settle);
  }
}

Task produce_in_turns(Node& node, Request request, ProduceRequest message, Production production) {
  production.message = &message;
  if (production.transaction && production.transaction->has_question()) {
    const Turns::Begin begin = [&node, transaction = *production.transaction](Turns::Wake wake) {
      transaction.ask(node, std::move(wake));
    };
    co_await node.turns().until(begin);
  }
  while (!is_finished(production)) {
    co_await node.turns().pause();
    if (!production.next_takes_long && produce_here(node, request, production)) {
      continue;
    }
    production.next_takes_long = false;
    Result<Partition*> partition = next_partition(node, request, production);
    if (!partition) {
      finish_partition(node, request, production, partition, std::unexpected(partition.error()),
                       node.batch_validator());
      continue;
    }
    const auto work = preparation_of(node, request, production, **partition);
    const Turns::Begin begin = [&node, &request, work](Turns::Wake wake) {
      node.elsewhere(
          request.reply_to,
          [work] {
            work->prepared =
                prepare_batch(work->validator, work->records, *work->config, work->rules);
          },
          std::move(wake));
    };
    co_await node.turns().until(begin);
    partition = next_partition(node, request, production);  // may be deleted by now
    if (!partition) {
      work->prepared = std::unexpected(partition.error());
    }
    finish_partition(node, request, production, partition, std::move(work->prepared),
                     work->validator);
    node.batch_validator() = std::move(work->validator);
    node.free_batch_buffers_later();
  }
  // Some may have been committed while the others were being appended.
  std::erase_if(production.waits,
                [&](const Uncommitted& wait) { return settle(node, production, wait, false); });
  answer_produce(node, request.reply_to, production);
}

}  // namespace

void handle_produce(Node& node, Request& request) {
  std::optional<ProduceRequest> message = node.decode_or_close<ProduceRequest>(request);
  if (!message) {
    return;
  }
  if (has_null_records(*message)) {
    node.close_connection(request.reply_to, "a partition without record set");
    return;
  }
  Access access(node, request);
  Production production{&*message, ProducedTransaction::in(node, access, request, *message)};
  production.reply_to = request.reply_to;
  production.access = std::move(access);
  production.request_bytes = request.frame.size();
  const bool asks = production.transaction && production.transaction->has_question();
  production.response.responses.reserve(production.message->topic_data.size());
  begin_topics(production);
  for (size_t done = 0; done < produced_at_once_max && !asks && !is_finished(production); ++done) {
    if (!produce_here(node, request, production)) {
      break;
    }
  }
  if (is_finished(production)) {
    answer_produce(node, request.reply_to, production);
  } else {
    node.in_turns(request.reply_to,
                  produce_in_turns(node, request, std::move(*message), std::move(production)));
  }
}

}  // namespace kafka
