// Subscriptions: the union of the subscriptions of a group's members.
//
// It counts the subscribers of each topic and pattern. So when a member joins or leaves, the group
// updates the union without examining the other members.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace kafka {

class Subscriptions {
 public:
  // Adds one member's subscription. `pattern` is empty if the member has none.
  void add(const std::vector<std::string>& topics, const std::string& pattern = "");
  // Removes a subscription that was added before.
  void remove(const std::vector<std::string>& topics, const std::string& pattern = "");

  // Returns the topics that members name, without those that only match a pattern.
  std::set<std::string> topics() const;
  bool has_topic(std::string_view topic) const { return topics_.contains(topic); }
  bool has_pattern(std::string_view pattern) const { return patterns_.contains(pattern); }
  size_t bytes() const { return bytes_; }

  friend bool operator==(const Subscriptions&, const Subscriptions&) = default;

 private:
  using MemberCounts = std::map<std::string, size_t, std::less<>>;

  void count_in(MemberCounts& counts, const std::string& name);
  void count_out(MemberCounts& counts, const std::string& name);

  MemberCounts topics_;
  MemberCounts patterns_;
  size_t bytes_ = 0;
};

}  // namespace kafka
