// The picture `lag`, one for each input topic of a run with a quota.
//
//   topic, records   its name, and how many records it has at the end
//   groups     [{group, partitions: [{partition, lag: [{time_us, value, committed}]}]}]. `committed`
//              is null before the first commit. If no group commits, there is one without a name
//   fetched    [{time_us, value}]: the offsets delivered so far, counted with each delivery
//   throttles  [{time_us, until_us, frame}]: spans in which some connection was throttled
#include <algorithm>
#include <map>
#include <set>

#include "labs/grader/story/pictures/kinds.h"

namespace kraftlab::pictures {
namespace {

using OffsetsByTime = std::map<int64_t, int64_t>;

Json lag_series(const OffsetsByTime& ends, const OffsetsByTime& commits) {
  OffsetsByTime changes = ends;
  changes.insert(commits.begin(), commits.end());
  Json series = Json::array();
  int64_t end = 0;
  int64_t committed = -1;
  for (const auto& [time_us, offset] : changes) {
    end = ends.contains(time_us) ? ends.at(time_us) : end;
    committed = commits.contains(time_us) ? commits.at(time_us) : committed;
    series.push_back({{"time_us", time_us},
                      {"value", end - std::clamp<int64_t>(committed, 0, end)},
                      {"committed", committed < 0 ? Json() : Json(committed)}});
  }
  return series;
}

Json lag_by_group(const Model& model, const std::string& topic, const std::vector<Record>& log) {
  std::map<int32_t, OffsetsByTime> ends;
  for (const Record& record : log) {
    ends[record.partition][record.arrived_us] = record.offset + 1;
  }
  std::map<std::string, std::map<int32_t, OffsetsByTime>> commits;
  for (const Environment& act : model.run.acts) {
    // The lab's group is always shown, because it lags even if the program commits as another
    // group.
    if (act.contains("GROUP")) {
      commits.try_emplace(act.at("GROUP"));
    }
  }
  for (const Commit& commit : model.commits) {
    if (commit.topic == topic && commit.effective != 0) {
      const int64_t time_us = model.requests.at(commit.effective - 1).arrived_us;
      commits[commit.group][commit.partition][time_us] = commit.offset;
    }
  }
  if (commits.empty()) {
    commits.try_emplace("");
  }
  Json groups = Json::array();
  for (auto& [group, committed] : commits) {
    Json partitions = Json::array();
    for (const auto& [partition, end] : ends) {
      partitions.push_back(
          {{"partition", partition}, {"lag", lag_series(end, committed[partition])}});
    }
    groups.push_back({{"group", group}, {"partitions", std::move(partitions)}});
  }
  return groups;
}

void add_fetches(Json& picture, const std::vector<Fetch>& fetches) {
  std::multimap<int64_t, const Fetch*> by_answer;
  for (const Fetch& fetch : fetches) {
    by_answer.emplace(fetch.handled_us, &fetch);
  }
  Json fetched = Json::array();
  Json throttles = Json::array();
  int64_t total = 0;
  int64_t until_us = 0;
  for (const auto& [time_us, fetch] : by_answer) {
    if (fetch->is_delivery()) {
      total += fetch->next - fetch->first;
      fetched.push_back({{"time_us", time_us}, {"value", total}});
    }
    if (fetch->throttle_ms > 0) {
      if (throttles.empty() || time_us > until_us) {
        throttles.push_back({{"time_us", time_us}, {"frame", fetch->frame.number}});
      }
      until_us = std::max(until_us, time_us + int64_t{fetch->throttle_ms} * 1000);
      throttles.back()["until_us"] = until_us;
    }
  }
  picture["fetched"] = std::move(fetched);
  picture["throttles"] = std::move(throttles);
}

}  // namespace

void add_lag(Json& pictures, const Model& model) {
  const bool has_quota = !model.run.quotas.empty();
  std::set<std::string> topics;
  for (const TopicPlan& topic : model.run.topics) {
    if (has_quota && !topic.fill.empty()) {
      topics.insert(topic.name);
    }
  }
  for (const Fetch& fetch : model.fetches) {
    if (fetch.by_program() && fetch.throttle_ms > 0) {
      topics.insert(fetch.topic);
    }
  }
  for (const std::string& topic : topics) {
    const std::vector<Record> log = model.log(topic);
    Json picture = {{"kind", "lag"},
                    {"topic", topic},
                    {"records", log.size()},
                    {"groups", lag_by_group(model, topic, log)}};
    add_fetches(picture, model.fetches_from(topic));
    pictures.push_back(std::move(picture));
  }
}

}  // namespace kraftlab::pictures
