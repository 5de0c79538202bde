#include "broker/evidence/crashes.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <ranges>

#include "protocol/api/00_produce.h"
#include "protocol/api/01_fetch.h"
#include "protocol/api/08_offset_commit.h"
#include "protocol/api/22_init_producer_id.h"
#include "protocol/api/26_end_txn.h"
#include "protocol/api/28_txn_offset_commit.h"
#include "protocol/api/78_share_fetch.h"
#include "protocol/api/79_share_acknowledge.h"

namespace kafka {
namespace {

// Returns which of Accept, Release and Reject a share request has for this topic.
std::set<std::string_view> acknowledgements_of(const auto& topic) {
  constexpr std::array<std::string_view, 3> verbs = {"Accept", "Release", "Reject"};
  std::set<std::string_view> found;
  for (const auto& partition : topic.partitions) {
    for (const auto& batch : partition.acknowledgement_batches) {
      for (const int8_t type : batch.acknowledge_types) {
        if (type >= 1 && type <= std::ssize(verbs)) {
          found.insert(verbs[static_cast<size_t>(type - 1)]);
        }
      }
    }
  }
  return found;
}

// Returns a response's bytes, with zeros in place of records that are sent directly from a file.
Bytes with_splices_as_zeros(const Writer& answer) {
  const auto bytes = answer.bytes();
  Bytes whole;
  size_t taken = frame_size_bytes;
  for (const Splice& splice : answer.splices()) {
    whole.insert(whole.end(), bytes.data() + taken, bytes.data() + splice.offset);
    whole.resize(whole.size() + static_cast<size_t>(splice.slice.length));
    taken = splice.offset;
  }
  whole.insert(whole.end(), bytes.data() + taken, bytes.data() + bytes.size());
  return whole;
}

bool is_crash_fault(const Fault& fault) {
  return fault.action == FaultAction::Crash;
}

// Whether `watched` covers the topic. `*` covers every topic that the fault does not name.
bool is_watched(const Fault& fault, const std::set<std::string>& watched,
                const std::string& topic) {
  return watched.contains(topic) ||
         (watched.contains("*") && !topic.empty() && !fault.reading.contains(topic) &&
          !fault.writing.contains(topic));
}

}  // namespace

bool is_fetch_of_client(const RequestFrame& request) {
  const auto key = static_cast<ApiKey>(request.header.api_key);
  const auto fetch = request_as<FetchRequest>(request);
  return key == ApiKey::ShareFetch ||
         (key == ApiKey::Fetch && fetch.replica_id < 0 && fetch.replica_state.replica_id < 0);
}

int32_t ProgramFaults::group_of(uint64_t connection) const {
  return groups_.contains(connection) ? groups_.at(connection) : 0;
}

int64_t ProgramFaults::program_of(uint64_t connection) const {
  return group_of(connection) > 0 ? group_of(connection) : -static_cast<int64_t>(connection);
}

bool ProgramFaults::has_begun(const Fault& fault) const {
  const auto found = records_.find(fault.topic);
  return !fault.is_removed &&
         (fault.topic.empty() || (found != records_.end() && found->second >= fault.nth));
}

std::vector<std::string> ProgramFaults::steps_in(const RequestFrame& request, const Fault& fault) {
  Progress& progress = progress_[&fault];
  std::vector<std::string> steps;
  const auto add = [&](std::string_view verb, const std::string& topic,
                       const std::set<std::string>& watched) {
    if (is_watched(fault, watched, topic)) {
      steps.push_back(fmt::format("{} {}", verb, topic));
    }
  };
  const auto add_acknowledgements = [&](const auto& message) {
    for (const auto& topic : message.topics) {
      for (const std::string_view verb : acknowledgements_of(topic)) {
        add(verb, plan_.topic_named("", topic.topic_id), fault.reading);
      }
    }
  };
  const auto produce = request_as<ProduceRequest>(request);
  for (const auto& topic : produce.topic_data) {
    add("Produce", plan_.topic_named(topic.name, topic.topic_id), fault.writing);
  }
  for (const auto& topic : request_as<OffsetCommitRequest>(request).topics) {
    add("OffsetCommit", plan_.topic_named(topic.name, topic.topic_id), fault.reading);
  }
  const auto offsets = request_as<TxnOffsetCommitRequest>(request);
  for (const auto& topic : offsets.topics) {
    add("TxnOffsetCommit", plan_.topic_named(topic.name, topic.topic_id), fault.reading);
  }
  add_acknowledgements(request_as<ShareFetchRequest>(request));
  add_acknowledgements(request_as<ShareAcknowledgeRequest>(request));

  const std::string id =
      offsets.topics.empty() ? produce.transactional_id.value_or("") : offsets.transactional_id;
  if (!id.empty() && !steps.empty()) {
    progress.transactions[id].insert(steps.begin(), steps.end());
  }
  progress.transactions.erase(
      request_as<InitProducerIdRequest>(request).transactional_id.value_or(""));
  const auto end = request_as<EndTxnRequest>(request);
  if (const auto ended = progress.transactions.extract(end.transactional_id);
      ended && end.committed) {
    steps.push_back(fmt::format("EndTxn of {}", fmt::join(ended.mapped(), " + ")));
  }
  return steps;
}

FiredFault ProgramFaults::at_request(uint64_t connection, uint64_t sequence,
                                     const RequestFrame& request) {
  if (std::ranges::none_of(plan_.faults(), &FaultTraits::is_at_boundaries, &Fault::traits)) {
    return {};
  }
  const int64_t program = program_of(connection);
  if (const auto crash = crashed_.find(program); crash != crashed_.end()) {
    const bool is_dropped =
        crash->second.moment() == CrashMoment::After || blocked_.contains(connection);
    return is_dropped ? FiredFault(crash->second.plan(), CrashMoment::Dropped, "") : FiredFault();
  }
  for (const auto& [topic, count] : plan_.records_in(request)) {
    records_[topic] += count;
  }
  for (const Fault& fault : plan_.faults() | std::views::filter(is_crash_fault)) {
    for (const std::string& step : steps_in(request, fault)) {
      int& crashes = progress_[&fault].crashes[step];
      if (!has_begun(fault) || crashes == 2) {
        continue;
      }
      if (++crashes == 1) {
        blocked_.insert(connection);
        return crashed_[program] = {fault, CrashMoment::Before, step};
      }
      crashes_at_response_[{connection, sequence}] =
          crashed_[program] = {fault, CrashMoment::After, step};
      handled_.merge(values_in(request));
      return {};
    }
  }
  if (is_fetch_of_client(request)) {
    fetches_[{connection, sequence}] = request.header;
  }
  return {};
}

std::vector<std::string> topics_delivered(const FaultPlan& plan, const RequestHeader& header,
                                          const Writer& answer) {
  const auto key = static_cast<ApiKey>(header.api_key);
  const Bytes whole = with_splices_as_zeros(answer);
  const auto frame = decode_response_frame(whole, key, header.api_version);
  std::vector<std::string> topics;
  const auto add = [&](const std::string& name, const auto& topic) {
    if (std::ranges::any_of(topic.partitions,
                            [](const auto& part) { return !part.records.bytes.empty(); })) {
      topics.push_back(plan.topic_named(name, topic.topic_id));
    }
  };
  if (frame && key == ApiKey::Fetch) {
    const auto fetched = decode<FetchResponse>(frame->body, header.api_version);
    for (size_t i = 0; fetched && i < fetched->responses.size(); ++i) {
      add(fetched->responses[i].topic, fetched->responses[i]);
    }
  } else if (frame) {
    const auto fetched = decode<ShareFetchResponse>(frame->body, header.api_version);
    for (size_t i = 0; fetched && i < fetched->responses.size(); ++i) {
      add("", fetched->responses[i]);
    }
  }
  return topics;
}

FiredFault ProgramFaults::at_response(uint64_t connection, uint64_t sequence,
                                      const Writer* response) {
  if (const auto handled = crashes_at_response_.extract({connection, sequence})) {
    return handled.mapped();
  }
  const auto fetch = fetches_.extract({connection, sequence});
  const int64_t program = program_of(connection);
  if (!fetch || response == nullptr || crashed_.contains(program)) {
    return {};
  }
  for (const std::string& topic : topics_delivered(plan_, fetch.mapped(), *response)) {
    const std::string step = std::string(delivery_words) + topic;
    for (const Fault& fault : plan_.faults() | std::views::filter(is_crash_fault)) {
      if (is_watched(fault, fault.reading, topic) && has_begun(fault) &&
          progress_[&fault].crashes[step]++ == 0) {
        return crashed_[program] = {fault, CrashMoment::After, step};
      }
    }
  }
  return {};
}

}  // namespace kafka
