// The picture `owners`, one for each input topic of a run with a handover.
//
//   topic, partitions   its name, and its number of partitions
//   phases   [{time_us, instances, owners, outputs}]: the spans between two starts or ends of an
//            instance, if they have outputs
//     instances how many instances run
//     owners    [{time_us, frame, partition, instance}]: each ownership that lasts into the phase
//     outputs   [{time_us, frame, offset, key, value, partition, is_late}]. `partition` is that of the
//               inputs with the output's key. The grader has written an output that `is_late`
#include <algorithm>
#include <iterator>
#include <map>
#include <set>

#include "labs/grader/model/ownership_view.h"
#include "labs/grader/story/pictures/kinds.h"

namespace kraftlab::pictures {
namespace {

// Returns the records of the run's output topics whose keys occur in the input `topic`.
Json outputs_of(const Model& model, const std::string& topic) {
  std::map<std::optional<std::string>, int32_t> partitions;
  for (const Record& input : model.log(topic)) {
    partitions[input.key] = input.partition;
  }
  Json outputs = Json::array();
  for (const Record& record : model.records) {
    const auto plan = std::ranges::find(model.run.topics, record.topic, &TopicPlan::name);
    if (plan != model.run.topics.end() && plan->fill.empty() && record.is_committed() &&
        record.key && partitions.contains(record.key)) {
      outputs.push_back(record_json(record));
      outputs.back().update(
          {{"partition", partitions[record.key]}, {"is_late", !record.by_program()}});
    }
  }
  return outputs;
}

Json phases_of(const Model& model, const std::string& topic, const Json& outputs) {
  std::set<int64_t> bounds = {INT64_MAX};
  for (const Incarnation& one : model.incarnations) {
    bounds.insert({one.started_us, one.ended_us});
  }
  const std::vector<Ownership> ownerships = ownerships_of(model);
  Json phases = Json::array();
  for (auto from = bounds.begin(); *from != INT64_MAX; ++from) {
    const int64_t until_us = *std::next(from);
    const auto is_running = [&](const Incarnation& one) {
      return one.started_us <= *from && *from < one.ended_us;
    };
    Json phase = {{"time_us", *from},
                  {"instances", std::ranges::count_if(model.incarnations, is_running)},
                  {"owners", Json::array()},
                  {"outputs", Json::array()}};
    for (const Json& output : outputs) {
      if (const auto time_us = output.at("time_us").get<int64_t>();
          *from <= time_us && time_us < until_us) {
        phase["outputs"].push_back(output);
      }
    }
    for (const Ownership& owned : ownerships) {
      if (owned.topic == topic && owned.since_us < until_us && owned.until_us > *from) {
        phase["owners"].push_back({{"time_us", owned.since_us},
                                   {"frame", owned.frame.number},
                                   {"partition", owned.partition},
                                   {"instance", owned.program}});
      }
    }
    if (!phase["outputs"].empty()) {
      phases.push_back(std::move(phase));
    }
  }
  return phases;
}

}  // namespace

void add_owners(Json& pictures, const Model& model) {
  for (const std::string& topic : model.run.list(handover_list)) {
    const Json outputs = outputs_of(model, topic);
    const Topic* known = model.topic(topic);
    if (known != nullptr && !outputs.empty() && std::ssize(outputs) <= cells_max) {
      pictures.push_back({{"kind", "owners"},
                          {"topic", topic},
                          {"partitions", known->partitions},
                          {"phases", phases_of(model, topic, outputs)}});
    }
  }
}

}  // namespace kraftlab::pictures
