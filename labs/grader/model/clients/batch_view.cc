#include "labs/grader/model/clients/batch_view.h"

#include <algorithm>

#include "labs/grader/model/parts.h"
#include "protocol/api/00_produce.h"
#include "protocol/record_batch.h"

namespace kraftlab {
namespace {

void read_requested_batches(Model& model, const Exchange& exchange, std::vector<Write>& writes) {
  const auto request = request_in<kafka::ProduceRequest>(exchange);
  for (size_t i = 0; request && i < request->topic_data.size(); ++i) {
    const auto& topic = request->topic_data[i];
    for (const auto& data : topic.partition_data) {
      const auto batch = kafka::BatchView::at_front_of(data.records.bytes);
      if (!batch) {
        continue;
      }
      Write& write = writes.emplace_back(Write{
          model.fact_of(exchange), model.topic_named(topic.name, topic.topic_id), data.index});
      write.acks = request->acks;
      write.batch = batch->bytes();
      write.count = std::max(batch->count(), 0);
      write.timestamp_ms = batch->base_timestamp();
      write.is_idempotent = batch->has_producer_id();
      write.transactional_id = request->transactional_id.value_or("");
      write.error = no_answer;
      if (!write.transactional_id.empty()) {
        // For now, this is the index of the batch's record. read_model_by_batch() replaces it with
        // the index of that record's transaction.
        write.transaction = static_cast<int>(model.records.size());
        Record& record = model.records.emplace_back(Record{write, write.topic, write.partition});
        record.producer_epoch = batch->producer_epoch();
        record.transactional_id = write.transactional_id;
      }
    }
  }
}

void read_batches(Model& model, const Exchange& exchange, std::vector<Write>& writes) {
  const auto first = std::ssize(writes);
  read_requested_batches(model, exchange, writes);
  const auto response = response_in<kafka::ProduceResponse>(exchange);
  for (size_t i = 0; response && i < response->responses.size(); ++i) {
    const auto& topic = response->responses[i];
    const std::string name = model.topic_named(topic.name, topic.topic_id);
    for (const auto& answer : topic.partition_responses) {
      auto write = std::find_if(writes.begin() + first, writes.end(), [&](const Write& one) {
        return one.partition == answer.index && one.topic == name;
      });
      if (write == writes.end()) {
        write = writes.insert(write, Write{model.fact_of(exchange), name, answer.index});
      }
      write->error = answer.error_code;
      write->throttle_ms = response->throttle_time_ms;
      write->offset = write->error == 0 ? answer.base_offset : -1;
      write->message =
          (answer.record_errors.empty() ? answer.error_message
                                        : answer.record_errors[0].batch_index_error_message)
              .value_or("");
    }
  }
}

}  // namespace

std::vector<Write> read_model_by_batch(Model& model) {
  model.requests.reserve(model.exchanges.size());
  read_programs(model);
  read_topics(model);
  read_admin_changes(model);
  std::vector<Write> writes;
  writes.reserve(model.exchanges.size());
  for (const Exchange& exchange : model.exchanges) {
    read_batches(model, exchange, writes);
  }
  read_fetches(model);
  read_commits(model);
  const auto record_of = [&](const Write& write) -> Record& {
    return model.records[static_cast<size_t>(write.transaction)];
  };
  for (const Write& write : writes) {
    if (write.transaction >= 0 && write.took_effect()) {
      record_of(write).fate = Fate::Stored;
    }
  }
  read_transactions(model);
  for (Write& write : writes) {
    write.transaction = write.transaction >= 0 ? record_of(write).transaction : -1;
  }
  return writes;
}

}  // namespace kraftlab
