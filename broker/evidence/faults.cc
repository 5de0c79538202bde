#include "broker/evidence/faults.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/evidence/named_topics.h"
#include "protocol/api/00_produce.h"
#include "protocol/api/01_fetch.h"
#include "protocol/api/03_metadata.h"
#include "protocol/api/08_offset_commit.h"
#include "protocol/api/19_create_topics.h"
#include "protocol/api/26_end_txn.h"
#include "protocol/api/28_txn_offset_commit.h"
#include "protocol/record_batch.h"

namespace kafka {
namespace {

template <class M>
std::optional<M> body_of(const RequestFrame& request) {
  if (request.header.api_key != static_cast<int16_t>(M::key)) {
    return std::nullopt;
  }
  auto message = decode<M>(request.body, request.header.api_version);
  return message ? std::optional(std::move(*message)) : std::nullopt;
}

template <class M>
Result<Bytes> frame_of(const RequestHeader& header, const M& answer) {
  Writer out;
  TRY(encode_response_frame(header.api_version, header.correlation_id, answer, out));
  return out.take();
}

}  // namespace

const FaultTraits& Fault::traits() const {
  return *std::ranges::find(fault_table, action, &FaultTraits::action);
}

int64_t record_count(std::span<const uint8_t> records) {
  int64_t count = 0;
  // What cannot be read is counted as far as it can: the handler refuses it.
  (void)for_each_batch(records, [&](const BatchView& batch) { count += batch.count(); });
  return count;
}

std::string FaultPlan::topic_named(const std::string& name, const Uuid& id) const {
  const auto found = topics_.find(id);
  return found != topics_.end() ? found->second : name;
}

std::map<std::string, int64_t> FaultPlan::records_in(const RequestFrame& request) const {
  std::map<std::string, int64_t> records;
  for (const auto& topic : request_as<ProduceRequest>(request).topic_data) {
    for (const auto& partition : topic.partition_data) {
      records[topic_named(topic.name, topic.topic_id)] += record_count(partition.records.bytes);
    }
  }
  return records;
}

// How far this request brings the fault; 0 if it has nothing to do with it.
int64_t FaultPlan::weight(const Fault& fault, const Progress& progress,
                          const RequestFrame& request) const {
  if (fault.is_removed || fault.traits().is_at_boundaries || fault.action == FaultAction::Hold ||
      fault.is_in_one_partition() || request.header.api_key != static_cast<int16_t>(fault.api)) {
    return 0;
  }
  const auto is_meant = [&](const std::string& name, const Uuid& id = {}) {
    return fault.topic.empty() || topic_named(name, id) == fault.topic;
  };
  if (fault.count == FaultCount::Requests) {
    // A Fetch of a session may name no partition that could have the error.
    const bool needs_topic = !fault.topic.empty() || (fault.action == FaultAction::Error && fault.api == ApiKey::Fetch);
    const auto is_named = [&](const NamedTopic& topic) { return is_meant(topic.name, topic.id); };
    return !needs_topic || std::ranges::any_of(topics_named_in(request), is_named) ? 1 : 0;
  }
  if (fault.count == FaultCount::Records) {
    int64_t records = 0;
    for (const auto& [topic, count] : records_in(request)) {
      records += is_meant(topic) ? count : 0;
    }
    return records;
  }
  if (fault.api == ApiKey::Fetch) {
    const auto message = request_as<FetchRequest>(request);
    const auto is_due = [&](const auto& topic) {
      return is_meant(topic.topic, topic.topic_id) &&
             std::ranges::any_of(topic.partitions, [&](const auto& one) { return one.fetch_offset >= fault.nth; });
    };
    const bool is_consumer = message.replica_id < 0 && message.replica_state.replica_id < 0;
    return is_consumer && std::ranges::any_of(message.topics, is_due) ? std::max<int64_t>(fault.nth - progress.seen, 1) : 0;
  }
  int64_t offset = 0;
  const auto take_offsets = [&](const auto& topic, const Uuid& id) {
    for (const auto& partition : topic.partitions) {
      offset = std::max(offset, is_meant(topic.name, id) ? partition.committed_offset : 0);
    }
  };
  for (const auto& topic : request_as<TxnOffsetCommitRequest>(request).topics) {
    take_offsets(topic, topic.topic_id);
  }
  for (const auto& topic : request_as<OffsetCommitRequest>(request).topics) {
    take_offsets(topic, topic.topic_id);
  }
  if (progress.fired > 0) {
    return offset >= fault.nth ? 1 : 0;  // a retry of the same offset, too
  }
  return offset - progress.seen;  // `seen` becomes the highest offset so far
}

void FaultPlan::add(Fault fault) {
  progress_.emplace_back();
  faults_.push_back(std::move(fault));
}

void FaultPlan::remove(std::string_view text) {
  for (Fault& fault : faults_) {
    fault.is_removed = fault.is_removed || fault.text == text;
  }
}

const Fault* FaultPlan::on_request(const RequestFrame& request) {
  const Fault* fired = nullptr;
  for (size_t i = 0; i < faults_.size(); ++i) {
    Progress& progress = progress_[i];
    const bool is_over = progress.fired == faults_[i].times;
    const int64_t more = is_over ? 0 : weight(faults_[i], progress, request);
    if (more <= 0) {
      continue;
    }
    progress.seen += more;
    if (fired == nullptr && progress.seen >= faults_[i].nth) {
      ++progress.fired;
      fired = &faults_[i];
    }
  }
  return fired;
}

void FaultPlan::on_response(ApiKey key, int16_t api_version, std::span<const uint8_t> frame) {
  if (key != ApiKey::Metadata && key != ApiKey::CreateTopics) {
    return;
  }
  const auto answer = decode_response_frame(frame, key, api_version);
  if (!answer) {
    return;
  }
  const auto learn = [&](const auto& message) {
    for (size_t i = 0; message && i < message->topics.size(); ++i) {
      const std::string name = std::optional(message->topics[i].name).value_or("");
      if (!name.empty() && message->topics[i].topic_id != Uuid{}) {
        topics_[message->topics[i].topic_id] = name;
      }
    }
  };
  if (key == ApiKey::Metadata) {
    learn(decode<MetadataResponse>(answer->body, api_version));
  } else {
    learn(decode<CreateTopicsResponse>(answer->body, api_version));
  }
}

bool has_error_answer(ApiKey api) {
  return api == ApiKey::Produce || api == ApiKey::Fetch || api == ApiKey::OffsetCommit ||
         api == ApiKey::TxnOffsetCommit || api == ApiKey::EndTxn;
}

Result<Bytes> error_answer(const RequestFrame& request, ErrorCode error) {
  const auto code = static_cast<int16_t>(error);
  if (auto produce = body_of<ProduceRequest>(request);
      produce && produce->acks != 0) {  // who asked for no answer would take one for another's
    ProduceResponse answer;
    for (const auto& topic : produce->topic_data) {
      auto& answered = answer.responses.emplace_back();
      answered.name = topic.name;
      answered.topic_id = topic.topic_id;
      for (const auto& partition : topic.partition_data) {
        auto& result = answered.partition_responses.emplace_back();
        result.index = partition.index;
        result.error_code = code;
        result.base_offset = -1;
      }
    }
    return frame_of(request.header, answer);
  }
  const auto refuse_commit = [&](const auto& commit, auto answer) {
    for (const auto& topic : commit.topics) {
      auto& answered = answer.topics.emplace_back();
      answered.name = topic.name;
      if constexpr (requires { topic.topic_id; }) {
        answered.topic_id = topic.topic_id;
      }
      for (const auto& partition : topic.partitions) {
        answered.partitions.push_back({partition.partition_index, code});
      }
    }
    return frame_of(request.header, answer);
  };
  if (auto commit = body_of<OffsetCommitRequest>(request)) {
    return refuse_commit(*commit, OffsetCommitResponse());
  }
  if (auto commit = body_of<TxnOffsetCommitRequest>(request)) {
    return refuse_commit(*commit, TxnOffsetCommitResponse());
  }
  if (auto fetch = body_of<FetchRequest>(request)) {
    FetchResponse answer;
    for (const auto& topic : fetch->topics) {
      answer.responses.push_back({topic.topic, topic.topic_id});
      for (const auto& partition : topic.partitions) {
        answer.responses.back().partitions.push_back({.partition_index = partition.partition, .error_code = code, .high_watermark = -1, .records = Records::of(Bytes())});
      }
    }
    return frame_of(request.header, answer);
  }
  if (request.header.api_key == static_cast<int16_t>(ApiKey::EndTxn)) {
    return frame_of(request.header, EndTxnResponse{.error_code = code});
  }
  return fail(ErrorCode::InvalidRequest,
              fmt::format("no error can be injected for API {}", request.header.api_key));
}

}  // namespace kafka
