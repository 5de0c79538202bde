// LiveStory: turns a growing recording into rows. The entries between two calls of take() are a
// piece. Each piece gets a model of its own, so the work for an entry does not grow with the
// recording.
//
// A row may come again with the same id, when more calls have been merged into it. A request whose
// response has not come yet gets rows that are `is_unanswered`; later rows with its frame replace
// them.
#pragma once

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "broker/evidence/format.h"
#include "labs/grader/story/story_builder.h"

namespace kraftlab {

class LiveStory {
 public:
  // Adds the recording's next entry. `frame` is the number of a request that can be decoded
  // (run_entries.h), and 0 for any other entry.
  void add(const kafka::evidence::Entry& entry, uint64_t frame);

  // Returns the rows that are new or have grown since the last call.
  Result<std::vector<StoryRow>> take();

 private:
  // Limits the calls that are merged into a row, because a row that grows is sent whole each time.
  static constexpr size_t beat_calls_max = 1000;
  // Limits the requests that await a response. With acks=0 or a killed node, none ever comes.
  static constexpr size_t open_max = 1000;

  using Place = std::pair<uint64_t, uint64_t>;  // A request's connection id and sequence number.
  struct OpenRequest {
    uint64_t frame = 0;
    uint64_t piece = 0;  // The number of the last piece that contains this request.
    // The entries for the request's connection, the request itself, and its fault.
    std::vector<kafka::evidence::Entry> entries;
  };

  void open(const kafka::evidence::Entry& request, uint64_t frame);
  void put_into_piece(OpenRequest& request);

  StoryBuilder builder_{RunData{}};
  RowMerger folder_{beat_calls_max};
  std::map<uint64_t, kafka::evidence::Entry> connections_;
  std::map<Place, OpenRequest> open_;
  uint64_t pieces_ = 1;
  std::vector<kafka::evidence::Entry> piece_;
  std::vector<uint64_t> frames_;  // The frame number of each request in `piece_`.
};

}  // namespace kraftlab
