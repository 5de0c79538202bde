// ProgramFaults: the faults `reject` and `in one partition`. Each finds its target in a request, a
// step or a batch, and Tries::reject decides whether that target fails.
#include <fmt/format.h>

#include <algorithm>
#include <tuple>
#include <utility>

#include "broker/evidence/crashes.h"
#include "protocol/api/00_produce.h"
#include "protocol/api/11_join_group.h"
#include "protocol/api/22_init_producer_id.h"
#include "protocol/api/68_consumer_group_heartbeat.h"
#include "protocol/api/88_streams_group_heartbeat.h"
#include "protocol/record_batch.h"

namespace kafka {
namespace {

bool is_join_of_new_member(const RequestFrame& request) {
  switch (static_cast<ApiKey>(request.header.api_key)) {
    case ApiKey::JoinGroup:
      return request_as<JoinGroupRequest>(request).member_id.empty();
    case ApiKey::ConsumerGroupHeartbeat:
      return request_as<ConsumerGroupHeartbeatRequest>(request).member_epoch == 0;
    case ApiKey::StreamsGroupHeartbeat:
      return request_as<StreamsGroupHeartbeatRequest>(request).member_epoch == 0;
    default:
      return false;
  }
}

}  // namespace

std::optional<Rejection> ProgramFaults::Tries::reject(const Fault& fault, int64_t sender) {
  program = count == 0 ? sender : program;
  if (program != sender || count == fault.times) {
    return std::nullopt;
  }
  return Rejection{.fault = &fault, .is_retry = count++ > 0};
}

// Returns a Produce request's batches. An unreadable batch has no values, and the handler refuses
// it.
std::vector<ProgramFaults::Batch> ProgramFaults::batches_in(const RequestFrame& request) const {
  const auto produce = request_as<ProduceRequest>(request);
  std::vector<Batch> batches;
  for (size_t t = 0; t < produce.topic_data.size(); ++t) {
    const auto& [name, id, partitions] = produce.topic_data[t];
    for (size_t p = 0; p < partitions.size(); ++p) {
      Batch batch{.place = {.topic_index = t, .partition_index = p},
                  .topic = plan_.topic_named(name, id),
                  .partition = partitions[p].index,
                  .records = record_count(partitions[p].records.bytes),
                  .is_transactional = produce.transactional_id.has_value()};
      std::ignore = for_each_record(partitions[p].records.bytes, [&](const RecordView& record) {
        const auto value = record.value.value_or(std::span<const uint8_t>());
        batch.values.emplace(std::string(value.begin(), value.end()), !record.value);
      });
      batches.push_back(std::move(batch));
    }
  }
  return batches;
}

ProgramFaults::Values ProgramFaults::values_in(const RequestFrame& request) const {
  const bool rejects = std::ranges::count(plan_.faults(), FaultAction::Reject, &Fault::action) > 0;
  Values values;
  for (const Batch& batch : rejects ? batches_in(request) : std::vector<Batch>()) {
    for (const auto& [value, is_null] : batch.values) {
      if (!batch.is_transactional && !is_null) {
        values.emplace(batch.topic, value);
      }
    }
  }
  return values;
}

std::optional<Rejection> ProgramFaults::reject_batch(const Fault& fault, int64_t program,
                                                     const RequestFrame& request) {
  int64_t& seen = progress_[&fault].seen;
  Batch& first = progress_[&fault].first_rejected;
  Tries& tries = progress_[&fault].tries[""];
  const auto batches = tries.count < fault.times ? batches_in(request) : std::vector<Batch>();
  std::multimap<ptrdiff_t, const Batch*> in_listed_order;
  for (const Batch& batch : batches) {
    const auto listed = std::ranges::find(fault.topics, batch.topic);
    if ((fault.topics.empty() || listed != fault.topics.end()) &&
        fault.except != fmt::format("{}-{}", batch.topic, batch.partition)) {
      in_listed_order.emplace(listed - fault.topics.begin(), &batch);
    }
  }
  for (int64_t requests = 1; const auto& [rank, batch] : in_listed_order) {
    if (tries.count == 0) {
      // Skip a batch whose values are all stored already, because its loss would be invisible. Only
      // a plan with `reject` tracks the stored values.
      const auto is_handled = [&, &topic = batch->topic](const auto& value) {
        return !value.second && handled_.contains({topic, value.first});
      };
      if (!batch->values.empty() && std::ranges::all_of(batch->values, is_handled)) {
        continue;
      }
      seen += fault.count == FaultCount::Records ? batch->records : std::exchange(requests, 0);
      first = *batch;
    }
    const bool is_due = tries.count == 0
                            ? seen >= fault.nth
                            : batch->topic == first.topic && !batch->is_transactional &&
                                  std::ranges::includes(first.values, batch->values);
    if (auto rejection = is_due ? tries.reject(fault, program) : std::nullopt) {
      rejection->batch = batch->place;
      rejection->batch.error = batches.size() > 1 ? fault.error : ErrorCode::None;
      return rejection;
    }
  }
  return std::nullopt;
}

std::optional<Rejection> ProgramFaults::reject_step(const Fault& fault, int64_t program,
                                                    const RequestFrame& request) {
  for (const std::string& step : steps_in(request, fault)) {
    Tries& tries = progress_[&fault].tries[step];
    tries = crashed_.contains(tries.program) ? Tries() : tries;
    if (auto rejection = has_begun(fault) ? tries.reject(fault, program) : std::nullopt) {
      rejection->step = step;
      return rejection;
    }
  }
  return std::nullopt;
}

void ProgramFaults::end_tries_at_rejoin(int64_t program, const RequestFrame& request) {
  if (!request_as<InitProducerIdRequest>(request).transactional_id.value_or("").empty()) {
    transactional_.insert(program);
  }
  if (!transactional_.contains(program) || !is_join_of_new_member(request)) {
    return;
  }
  for (auto& [fault, progress] : progress_) {
    for (auto& [step, tries] : progress.tries) {
      tries.count = tries.program == program && tries.count > 0 ? fault->times : tries.count;
    }
  }
}

std::optional<Rejection> ProgramFaults::rejection_of(uint64_t connection,
                                                     const RequestFrame& request) {
  const auto key = static_cast<ApiKey>(request.header.api_key);
  if (has_crashed(connection) || key == ApiKey::ShareFetch || key == ApiKey::ShareAcknowledge) {
    return std::nullopt;
  }
  end_tries_at_rejoin(program_of(connection), request);
  std::optional<Rejection> rejection;
  for (const Fault& fault : plan_.faults()) {
    if (!rejection && fault.is_in_one_partition() && !fault.is_removed) {
      rejection = reject_batch(fault, program_of(connection), request);
    }
  }
  Values values = values_in(request);
  const bool is_copy = !values.empty() && std::ranges::includes(handled_, values) &&
                       !std::ranges::includes(rejected_[program_of(connection)], values);
  for (const Fault& fault : plan_.faults()) {
    if (!rejection && fault.action == FaultAction::Reject && !is_copy) {
      rejection = reject_step(fault, program_of(connection), request);
    }
  }
  (rejection ? rejected_[program_of(connection)] : handled_).merge(values);
  return rejection;
}

}  // namespace kafka
