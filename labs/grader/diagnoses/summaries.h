// How far each client got, and the lag of each group. A summary has only facts: no cause, no advice.
// Each is JSON with all of its numbers, and a text that may name fewer, but then counts the rest.
// tests/labs/summaries/sentences.py must know the truth of each sentence that add() gets.
#pragma once

#include <nlohmann/json.hpp>

#include "labs/grader/diagnoses/activity.h"
#include "labs/grader/diagnoses/catalog.h"

namespace kraftlab::diagnoses {

inline constexpr size_t detailed_max = 3;  // members or topics in one text

struct Summary {
  nlohmann::json facts;
  std::string text = {};

  template <class... Args>
  void add(fmt::format_string<Args...> words, Args&&... args) {
    text += (text.empty() ? "" : " ") + sentence(words, std::forward<Args>(args)...);
  }
};

inline nlohmann::json or_null(bool is_known, const auto& value) {
  return is_known ? nlohmann::json(value) : nlohmann::json();
}

inline void put_bounds(nlohmann::json& facts, const std::string& name, const Bounds& bounds) {
  facts[name] = or_null(bounds.is_exact(), bounds.low);
  facts[name + "_at_least"] = bounds.low;
}

// Returns each partition's high watermark: from the brokers, or else the latest that the recording
// shows.
std::map<Place, int64_t> partition_ends(const Traffic& traffic);

Summary client_summary(const Traffic& traffic, const Activity& one,
                       const std::map<Place, int64_t>& ends);
Summary group_summary(const Traffic& traffic, const std::string& group,
                      std::set<std::string> topics, const std::map<Place, int64_t>& ends);

// The following functions are defined in member_summaries.cc.
nlohmann::json members_json(const Activity& one);
void add_subscription(const Traffic& traffic, const Activity& one, Summary& out);
void add_member_state(const Traffic& traffic, const Activity& one, Summary& out);
std::string part_of(const Traffic& traffic, const TopicKey& key, const std::set<int32_t>& part);
bool is_missing(const Traffic& traffic, const std::string& topic);

}  // namespace kraftlab::diagnoses
