#include "labs/grader/story/live_watch.h"

#include <sys/inotify.h>
#include <unistd.h>

#include <algorithm>
#include <iterator>
#include <ranges>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

#include "labs/local/os/text_file.h"

namespace kraftlab {

namespace fs = std::filesystem;
namespace evidence = kafka::evidence;

LiveWatch::LiveWatch(fs::path folder, size_t history_bytes)
    : folder_(std::move(folder)),
      history_bytes_(history_bytes),
      fd_(inotify_init1(IN_CLOEXEC | IN_NONBLOCK)) {
  std::error_code error;  // then there is nothing to watch
  fs::create_directories(folder_, error);
  inotify_add_watch(fd_, folder_.c_str(), IN_MODIFY | IN_CREATE);
}

LiveWatch::~LiveWatch() {
  close(fd_);
}

std::map<int, LiveWatch::Parts> LiveWatch::parts() const {
  std::map<int, Parts> parts;
  std::error_code error;
  for (const auto& entry : fs::directory_iterator(folder_, error)) {
    if (const auto name = evidence::parse_part_name(entry.path().filename().string())) {
      parts[name->node].push_back(*name);
    }
  }
  for (Parts& of_node : parts | std::views::values) {
    std::ranges::sort(of_node);
  }
  return parts;
}

LiveWatch::Place LiveWatch::beginning(const Parts& parts) const {
  size_t first = parts.size() - 1;
  std::error_code error;
  size_t bytes = fs::file_size(folder_ / to_string(parts[first]), error);
  while (first > 0 && !error) {
    bytes += fs::file_size(folder_ / to_string(parts[first - 1]), error);
    if (error || bytes > history_bytes_) {
      break;
    }
    --first;
  }
  return {.part = parts[first], .offset = 0};
}

// What was written to the part since the last time. A part that was deleted meanwhile has nothing.
void LiveWatch::read(Place& place, std::vector<evidence::Entry>& into) const {
  const std::string bytes = read_file_from(folder_ / to_string(place.part), place.offset);
  std::string_view unread = bytes;
  if (place.offset == 0) {
    if (!unread.starts_with(evidence::magic)) {
      return;  // made a moment ago, its head not written yet
    }
    unread.remove_prefix(evidence::magic.size());
  }
  const size_t known = into.size();
  const auto taken = evidence::read_some(unread, into);
  place.offset += bytes.size() - unread.size() + taken.value_or(unread.size());
  for (evidence::Entry& entry : into | std::views::drop(known)) {
    if (entry.type != evidence::Type::Deed) {  // written by `./lab cluster`: it names its node
      entry.connection =
          evidence::node_connection(place.part.node, place.part.start, entry.connection);
    }
  }
}

std::vector<evidence::Entry> LiveWatch::take() {
  char events[4096];
  while (::read(fd_, events, sizeof events) > 0) {
  }
  std::vector<evidence::Entry> entries = std::exchange(held_, {});
  int64_t complete_until_us = INT64_MAX;
  has_more_ = false;
  for (const auto& [node, of_node] : parts()) {
    Place& place = places_.try_emplace(node, beginning(of_node)).first->second;
    const size_t known = entries.size();
    read(place, entries);
    // The recorder has finished a part before it begins the next one.
    const auto next = std::ranges::upper_bound(of_node, place.part);
    if (next != of_node.end()) {
      place = {.part = *next, .offset = 0};
      has_more_ = true;
      complete_until_us =
          std::min(complete_until_us, entries.size() > known ? entries.back().time_us : 0);
    }
  }
  std::ranges::stable_sort(entries, {}, &evidence::Entry::time_us);
  const auto later =
      std::ranges::upper_bound(entries, complete_until_us, {}, &evidence::Entry::time_us);
  std::move(later, entries.end(), std::back_inserter(held_));
  entries.erase(later, entries.end());
  return entries;
}

}  // namespace kraftlab
