#include "labs/10_groups/packing.h"

#include <algorithm>
#include <charconv>
#include <set>
#include <string_view>
#include <utility>

#include "labs/grader/model/murmur2.h"
#include "labs/grader/model/topic_view.h"
#include "protocol/api/01_fetch.h"
#include "protocol/record_batch.h"

namespace kraftlab {
namespace {

struct Place {
  int32_t partition = 0;
  int64_t offset = 0;

  auto operator<=>(const Place&) const = default;
};

// Where each parcel is in the topic, by its value.
std::map<std::string, Place> places_of(const RunData& run) {
  std::map<std::string, Place> places;
  std::map<int32_t, int64_t> next;
  for (const std::string& line : run.list("parcels")) {
    const size_t colon = line.find(':');
    const int32_t partition = partition_of(line.substr(0, colon), partition_count);
    places[line.substr(colon + 1)] = {partition, next[partition]++};
  }
  return places;
}

// When the broker sent the record at a place, and to which packer.
using Receipts = std::multimap<int64_t, std::string>;
using Received = std::map<Place, Receipts>;

// A packer drops what it has fetched ahead when it loses the partition. So its time begins again if it
// gets the parcel back from another packer.
std::optional<int64_t> in_hands_since(const Receipts& receipts, const std::string& packer,
                                      int64_t until_us) {
  std::optional<int64_t> since_us;
  bool was_last = false;
  for (const auto& [time_us, receiver] : receipts) {
    if (time_us <= until_us && receiver == packer && !was_last) {
      since_us = time_us;
    }
    was_last = receiver == packer;
  }
  return since_us;
}

Received received_by(const Model& model) {
  const auto ids = topic_ids(model, parcels_topic);
  Received received;
  for_each<kafka::FetchRequest, kafka::FetchResponse>(
      model, [&](const Exchange& exchange, const auto&, const kafka::FetchResponse* response) {
        for (size_t t = 0; response != nullptr && t < response->responses.size(); ++t) {
          const auto& topic = response->responses[t];
          if (topic.topic != parcels_topic && !ids.contains(topic.topic_id)) {
            continue;
          }
          for (const auto& part : topic.partitions) {
            (void)kafka::for_each_batch(part.records.bytes, [&](const kafka::BatchView& batch) {
              for (int64_t at = batch.base_offset(); at <= batch.last_offset(); ++at) {
                received[{part.partition_index, at}].emplace(
                    exchange.response_time_us, exchange.header.client_id.value_or(""));
              }
            });
          }
        }
      });
  return received;
}

}  // namespace

int64_t takes_ms(const std::string& parcel) {
  constexpr std::string_view word = " takes ";
  const size_t at = parcel.find(word);
  int64_t time_ms = 0;
  if (at != parcel.npos) {
    std::from_chars(parcel.data() + at + word.size(), parcel.data() + parcel.size(), time_ms);
  }
  return time_ms;
}

std::optional<Hasty> first_hasty(const Model& model) {
  const auto places = places_of(model.run);
  Received received = received_by(model);
  for (const SentRecord& record : sent_records(model, packed_topic)) {
    const std::string parcel = record.value.value_or("");
    const auto place = places.find(parcel);
    if (place == places.end()) {
      continue;
    }
    const std::string packer = model.exchanges.at(record.frame - 1).header.client_id.value_or("");
    const auto since_us = in_hands_since(received[place->second], packer, record.arrived_us);
    if (!since_us) {
      return Hasty{record.frame, packer, parcel, std::nullopt};
    }
    // Five percent less is accepted: the system may adjust its clock in between.
    const int64_t after_us = record.arrived_us - *since_us;
    if (after_us < takes_ms(parcel) * 950) {
      return Hasty{record.frame, packer, parcel, after_us / 1000};
    }
  }
  return std::nullopt;
}

std::map<std::string, size_t> packed_times(const Model& model) {
  std::map<std::string, size_t> times;
  std::set<std::pair<int32_t, int64_t>> places;
  for (const SentRecord& record : sent_records(model, packed_topic)) {
    const bool muted = model.exchanges.at(record.frame - 1).fault.starts_with("mute");
    const bool again =
        record.is_stored() && !places.insert({record.partition, record.offset}).second;
    if ((record.is_stored() || muted) && !again) {
      ++times[record.value.value_or("")];
    }
  }
  return times;
}

}  // namespace kraftlab
