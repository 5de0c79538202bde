// Divides a long list of topics and partitions into portions. Between two portions other clients
// have their turns (node/scheduling/turns.h).
#pragma once

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <type_traits>
#include <utility>
#include <vector>

namespace kafka {

inline constexpr size_t portion_max = 1000;  // partitions, or topics without any

// The partitions of a topic in a request or an answer.
template <class Topic>
auto& partitions_in(Topic& topic) {
  if constexpr (requires { topic.partition_result; }) {
    return topic.partition_result;
  } else {
    return topic.partitions;
  }
}

// Whether the list is more than one portion.
template <class Topic>
bool is_long(const std::vector<Topic>& topics) {
  size_t size = topics.size();
  for (const Topic& topic : topics) {
    size += partitions_in(topic).size();
  }
  return size > portion_max;
}

template <class Topic>
class TopicPortions {
 public:
  TopicPortions() = default;
  explicit TopicPortions(std::vector<Topic> topics) : topics_(std::move(topics)) {}

  bool empty() const { return at_ == topics_.size(); }

  std::vector<Topic> take() {
    std::vector<Topic> portion;
    for (size_t room = portion_max; room > 0 && !empty();) {
      if (next_ == 0) {  // each portion gets a copy of the topic, with its part of the partitions
        partitions_ = std::exchange(partitions_in(topics_[at_]), {});
      }
      auto& some = partitions_in(portion.emplace_back(topics_[at_]));
      const size_t end = std::min(next_ + room, partitions_.size());
      std::move(partitions_.begin() + static_cast<ptrdiff_t>(next_),
                partitions_.begin() + static_cast<ptrdiff_t>(end), std::back_inserter(some));
      room -= std::min(room, std::max<size_t>(end - next_, 1));
      next_ = end == partitions_.size() ? 0 : end;
      at_ += next_ == 0 ? 1 : 0;
    }
    return portion;
  }

 private:
  std::vector<Topic> topics_;
  std::remove_reference_t<decltype(partitions_in(std::declval<Topic&>()))> partitions_;
  size_t at_ = 0;    // the current topic
  size_t next_ = 0;  // its first partition that was not taken
};

}  // namespace kafka
