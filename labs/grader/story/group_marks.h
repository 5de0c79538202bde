// GroupMarks: a group's new generations, and the partitions that move between its members.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "labs/grader/model/history.h"
#include "labs/grader/story/rows.h"

namespace kraftlab {

class GroupMarks {
 public:
  // Appends the marks for the next piece of a recording. `speakers` names the sender of each
  // exchange (participants.h).
  void take(const History& piece, std::span<const std::string> speakers, std::vector<Mark>& marks);

 private:
  using GroupState = kafka::evidence::GroupState;

  void note_members(const History& piece, std::span<const std::string> speakers);
  std::string name_of(const std::string& member_id) const;
  std::optional<Mark> changed(const GroupState& group);
  std::optional<Mark> moved(const GroupState& before, const GroupState& now) const;

  std::map<std::string, GroupState> groups_;  // Each group's state as the broker last reported it.
  std::map<std::string, std::string> members_;  // The client's name for each member id.
};

}  // namespace kraftlab
