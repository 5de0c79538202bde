#include "labs/grader/story/live_story.h"

#include <algorithm>

#include "labs/grader/story/traffic_model.h"

namespace kraftlab {

void LiveStory::add(const kafka::evidence::Entry& entry, uint64_t frame) {
  using kafka::evidence::Type;
  builder_.note(entry);
  const auto asked = open_.find({entry.connection, entry.sequence});
  switch (entry.type) {
    case Type::Connection:
      connections_[entry.connection] = entry;
      break;
    case Type::Disconnection:
      connections_.erase(entry.connection);
      open_.erase(open_.lower_bound({entry.connection, 0}),
                  open_.upper_bound({entry.connection, UINT64_MAX}));
      break;
    case Type::Request:
    case Type::CutRequest:
      open(entry, frame);
      break;
    case Type::Response:
      if (asked != open_.end()) {
        put_into_piece(asked->second);
        piece_.push_back(entry);
        open_.erase(asked);
      }
      break;
    case Type::Fault:
      if (asked != open_.end()) {
        asked->second.entries.push_back(entry);
      }
      piece_.push_back(entry);
      break;
    default:
      piece_.push_back(entry);
  }
}

void LiveStory::open(const kafka::evidence::Entry& request, uint64_t frame) {
  if (frame == 0) {
    return;
  }
  if (open_.size() >= open_max) {
    std::erase_if(open_, [&](const auto& old) { return old.second.frame + open_max / 2 < frame; });
  }
  OpenRequest& opened = open_[{request.connection, request.sequence}] = {.frame = frame};
  if (const auto known = connections_.find(request.connection); known != connections_.end()) {
    opened.entries.push_back(known->second);
  }
  opened.entries.push_back(request);
  put_into_piece(opened);
}

void LiveStory::put_into_piece(OpenRequest& request) {
  if (std::exchange(request.piece, pieces_) != pieces_) {
    piece_.insert(piece_.end(), request.entries.begin(), request.entries.end());
    frames_.push_back(request.frame);
  }
}

Result<std::vector<StoryRow>> LiveStory::take() {
  ++pieces_;
  const std::vector<uint64_t> frames = std::exchange(frames_, {});
  const std::vector<kafka::evidence::Entry> entries = std::exchange(piece_, {});
  auto seen = TRY(kafka::evidence::history_of(entries));
  builder_.tell(model_of_traffic(std::move(seen)), frames, {}, [&](Moment moment) {
    if (const Call* call = std::get_if<Call>(&moment); call != nullptr && call->is_unanswered) {
      folder_.add_aside(std::move(moment));
    } else {
      folder_.add(std::move(moment));
    }
  });
  return folder_.take();
}

}  // namespace kraftlab
