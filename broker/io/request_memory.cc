#include "broker/io/request_memory.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>
#include <vector>

namespace kafka {

size_t RequestMemory::needed_by(size_t frame_bytes, bool is_produce) {
  if (frame_bytes <= (is_produce ? free_produce_bytes : free_list_bytes)) {
    return 0;
  }
  return is_produce ? frame_bytes
                    : frame_bytes + std::min(frame_bytes * list_factor, list_bytes_max);
}

bool RequestMemory::ask(RequestHolder& holder, size_t bytes, int64_t now_ms) {
  Holding& holding = holdings_[holder.id()];
  holding.holder = &holder;
  if (has_room(holding, bytes) || make_room(holding, bytes, now_ms)) {
    grant(holding, bytes);
    return true;
  }
  holding.wanted_bytes = bytes;
  ++waiting_;
  return false;
}

void RequestMemory::grant(Holding& holding, size_t bytes) {
  held_bytes_ += bytes - holding.bytes;
  waiting_ -= holding.wanted_bytes != 0 ? 1 : 0;
  holding.bytes = bytes;
  holding.wanted_bytes = 0;
}

void RequestMemory::give_back(RequestHolder& holder, size_t bytes_left) {
  const auto found = holdings_.find(holder.id());
  if (found == holdings_.end() || found->second.bytes <= bytes_left) {
    return;
  }
  held_bytes_ -= found->second.bytes - bytes_left;
  found->second.bytes = bytes_left;
  freed_ = true;
  if (bytes_left == 0 && found->second.wanted_bytes == 0) {
    holdings_.erase(found);
  }
}

void RequestMemory::forget(RequestHolder& holder) {
  if (const auto found = holdings_.find(holder.id()); found != holdings_.end()) {
    held_bytes_ -= found->second.bytes;
    waiting_ -= found->second.wanted_bytes != 0 ? 1 : 0;
    freed_ = true;
    holdings_.erase(found);
  }
}

// What the newcomer has already is part of what it asks for. When all others wait as well, one of
// them must go on, or nobody ever would.
bool RequestMemory::has_room(const Holding& newcomer, size_t bytes) const {
  const size_t max = bytes <= modest_bytes ? max_bytes_ + max_bytes_ / 4 : max_bytes_;
  return held_bytes_ - newcomer.bytes + bytes <= max ||
         std::ranges::all_of(holdings_, [&](const auto& one) {
           return &one.second == &newcomer || one.second.wanted_bytes != 0;
         });
}

// Unused buffers go first, some more than needed so that the next newcomer finds room at once. Then
// the frame that made no progress for the longest time.
bool RequestMemory::make_room(const Holding& newcomer, size_t bytes, int64_t now_ms) {
  const int64_t patience =
      std::max(patience_min_ms, patience_ms / std::max(int64_t{1}, static_cast<int64_t>(waiting_)));
  std::vector<std::tuple<bool, int64_t, uint64_t>> givers;
  for (const auto& [id, holding] : holdings_) {
    const bool receiving = holding.holder->is_receiving();
    const int64_t since_ms = holding.holder->last_progress_ms();
    if (&holding != &newcomer && holding.wanted_bytes == 0 && holding.bytes != 0 &&
        (!receiving || now_ms - since_ms >= patience)) {
      givers.emplace_back(receiving, since_ms, id);
    }
  }
  std::ranges::sort(givers);
  for (const auto& [receiving, since_ms, id] : givers) {
    const bool enough = has_room(newcomer, bytes);
    if (enough && (receiving || held_bytes_ + bytes <= max_bytes_ - max_bytes_ / 8)) {
      return true;
    }
    const Holding giver = holdings_.at(id);
    if (receiving) {
      giver.holder->close_for_memory(
          fmt::format("a request of {} bytes stopped halfway for {} ms, and other requests need "
                      "its memory (queued.max.request.bytes)",
                      giver.bytes, now_ms - since_ms));
    } else {
      giver.holder->release_request_buffer();
    }
  }
  return has_room(newcomer, bytes);
}

void RequestMemory::serve(int64_t now_ms) {
  std::map<std::string, size_t, std::less<>> held_by_host;
  for (const auto& [id, holding] : holdings_) {
    held_by_host[holding.holder->host()] += holding.bytes;
  }
  std::vector<std::tuple<size_t, size_t, uint64_t>> order;
  for (const auto& [id, holding] : holdings_) {
    if (holding.wanted_bytes != 0) {
      order.emplace_back(held_by_host[holding.holder->host()], holding.wanted_bytes, id);
    }
  }
  std::ranges::sort(order);
  for (const auto& [held, bytes, id] : order) {
    Holding& holding = holdings_.at(id);
    if (!has_room(holding, bytes) && !make_room(holding, bytes, now_ms)) {
      continue;
    }
    grant(holding, bytes);
    holding.holder->read_on();
  }
}

}  // namespace kafka
