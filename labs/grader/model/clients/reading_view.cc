// A Fetch names no group, so a reading gets the group whose committed offset its client asked for
// just before.
#include "labs/grader/model/clients/reading_view.h"

#include <algorithm>

#include "labs/grader/model/offset_lookups.h"
#include "protocol/api/09_offset_fetch.h"
#include "protocol/api/10_find_coordinator.h"

namespace kraftlab {
namespace {

struct CommittedOffset : Fact {
  std::string group;
  int64_t offset = -1;
};

// What one client has done about one partition.
struct Cursor {
  // `committed` and `ends` hold the client's lookups by frame, until a Fetch uses them.
  std::map<uint64_t, CommittedOffset> committed;
  std::map<uint64_t, OffsetLookup> ends;
  std::map<uint64_t, Reading*> readings;  // by connection
  Reading* latest = nullptr;
};
using Cursors = std::map<std::pair<std::string, std::pair<std::string, int32_t>>, Cursor>;

void note_committed(const Model& model, const Connections& connections, const Fact& fact,
                    const std::string& group, const auto& topics, Cursors& cursors) {
  for (const auto& topic : topics) {
    std::string name = topic.name;
    if constexpr (requires { topic.topic_id; }) {
      name = model.topic_named(topic.name, topic.topic_id);
    }
    for (const auto& one : topic.partitions) {
      if (one.error_code == 0) {
        cursors[{connections.at(fact.connection).client, {name, one.partition_index}}]
            .committed[fact.frame] = {fact, group, one.committed_offset};
      }
    }
  }
}

// Removes and returns the newest entry of `pending` before `frame`, if `fits` accepts it.
template <class T>
std::optional<T> take_before(std::map<uint64_t, T>& pending, uint64_t frame, const auto& fits) {
  const auto later = pending.lower_bound(frame);
  if (later == pending.begin() || !fits(std::prev(later)->second)) {
    return std::nullopt;
  }
  return pending.extract(std::prev(later)).mapped();
}

bool continues(const Reading& reading, const Fetch& fetch) {
  return fetch.offset >= reading.last().offset &&
         fetch.offset <= std::max(reading.last().offset, reading.last().next);
}

Reading& reading_for(const Connections& connections, Readings& all, Cursor& cursor,
                     const Fetch& fetch) {
  Reading* own = cursor.readings[fetch.connection];
  const auto committed =
      take_before(cursor.committed, fetch.frame, [&](const CommittedOffset& one) {
        return connections.at(one.connection).closed_us > fetch.arrived_us &&
               (own == nullptr || own->group == one.group);
      });
  if (own != nullptr && (!committed || continues(*own, fetch))) {
    return *own;
  }
  const auto end = take_before(cursor.ends, fetch.frame,
                               [&](const OffsetLookup& one) { return one.offset == fetch.offset; });
  if (!committed && !end && cursor.latest != nullptr && continues(*cursor.latest, fetch)) {
    return *cursor.latest;
  }
  Reading reading{.is_from_end = end.has_value()};
  if (committed) {
    reading.group = committed->group;
    reading.committed = committed->offset;
    reading.start.push_back(*committed);
  }
  if (end) {
    reading.start.push_back(*end);
  }
  reading.start.push_back(fetch);
  const std::string reader = committed ? committed->group : '\0' + fetch.client_id;
  return all[fetch.topic][reader][fetch.partition].emplace_back(std::move(reading));
}

}  // namespace

Readings readings_of(const Model& model, const Connections& connections,
                     const std::map<std::string, int64_t>& from_us) {
  Readings all;
  Cursors cursors;
  for_each<kafka::OffsetFetchRequest, kafka::OffsetFetchResponse>(
      model, [&](const Exchange& exchange, const auto& request, const auto* response) {
        if (response == nullptr) {
          return;
        }
        const Fact fact = model.fact_of(exchange);
        note_committed(model, connections, fact, request.group_id, response->topics, cursors);
        for (const auto& group : response->groups) {
          note_committed(model, connections, fact, group.group_id, group.topics, cursors);
        }
      });
  for (const OffsetLookup& lookup : offset_lookups(model)) {
    if (lookup.is_for_end && lookup.error == 0) {
      cursors[{connections.at(lookup.connection).client, {lookup.topic, lookup.partition}}]
          .ends[lookup.frame] = lookup;
    }
  }
  for (const Fetch& fetch : model.fetches) {
    if (fetch.replica >= 0 ||
        (from_us.contains(fetch.topic) && fetch.arrived_us < from_us.at(fetch.topic))) {
      continue;
    }
    Cursor& cursor =
        cursors[{connections.at(fetch.connection).client, {fetch.topic, fetch.partition}}];
    Reading& reading = reading_for(connections, all, cursor, fetch);
    cursor.latest = cursor.readings[fetch.connection] = &reading;
    reading.fetches.push_back(&fetch);
    reading.lowest = std::min(reading.lowest, fetch.offset);
    reading.answered = fetch.error == 0 && fetch.high_watermark >= 0 ? &fetch : reading.answered;
    reading.delivery = fetch.is_delivery() ? &fetch : reading.delivery;
  }
  return all;
}

std::string group_looked_up(const Exchange& exchange) {
  const auto asked = request_in<kafka::FindCoordinatorRequest>(exchange);
  return !asked || asked->key_type != 0    ? ""
         : asked->coordinator_keys.empty() ? asked->coordinator_key
                                           : asked->coordinator_keys[0];
}

}  // namespace kraftlab
