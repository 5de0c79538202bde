// RunEntries: the entries of a recording as the JSON objects that the console's page draws, one by
// one and in the order of the recording. The work for each does not grow with their number.
//
//   kind        fields besides time_us, and node (0: there is only one)
//   connect     connection (text: it has 64 bits), listener, peer, and if the peer runs on the same
//               computer: process, process_group
//   disconnect  connection
//   exchange    frame, connection, listener, peer, client_id, api, version, correlation_id, request;
//               cut: true, when only the request's beginning was kept. With its answer:
//               response_time_us, response. With a planned fault (faults.h): fault. Where the answer
//               left later, or never: sent_time_us, or is_unsent: true
//   deed        text: what the grader did, as "kill 1"
//   event       the fields of its structure: EventJson in run_entries.cc
//   full        nothing: what followed was not recorded
//
// Of each connection the latest answered_max answers are remembered, for `sent_time_us`.
//
// A request has its answer later. So an EntryJson may hold more fields for an earlier exchange.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "broker/evidence/format.h"
#include "broker/evidence/state.h"
#include "labs/grader/story/message_json.h"
#include "labs/grader/story/packer.h"

namespace kraftlab {

inline constexpr size_t answered_max = 128;  // a connection has no more unanswered requests

struct EntryJson {
  Json fields = {};      // an object; null: nothing to draw
  uint64_t frame = 0;    // of an exchange
  bool is_more = false;  // `fields` belong to the exchange of that frame, which came before
};

class RunEntries {
 public:
  RunEntries() = default;
  // Exchanges and log ends in the form of packer.h, except for the exchange with this frame.
  static RunEntries packed(uint64_t whole_frame = 0);

  // Names a topic before the recording does.
  void learn(const kafka::Uuid& id, const std::string& name) { messages_.learn(id, name); }
  EntryJson next(const kafka::evidence::Entry& entry);

 private:
  using Place = std::pair<uint64_t, uint64_t>;  // connection, sequence
  struct Asked {
    uint64_t frame = 0;
    int64_t time_us = 0;
    kafka::RequestHeader header;
  };

  EntryJson connection(const kafka::evidence::Entry& entry);
  EntryJson disconnection(const kafka::evidence::Entry& entry);
  EntryJson request(const kafka::evidence::Entry& entry);
  EntryJson response(const kafka::evidence::Entry& entry);
  EntryJson event(const kafka::evidence::Entry& entry);
  EntryJson fault(const kafka::evidence::Entry& entry) const;
  EntryJson sent(const kafka::evidence::Entry& entry) const;
  Json sender(const kafka::evidence::Entry& entry, const kafka::RequestHeader& header) const;
  bool packs(uint64_t frame) const { return packer_ && frame != whole_frame_; }

  MessageJson messages_;
  std::optional<Packer> packer_;
  uint64_t whole_frame_ = 0;
  uint64_t frames_ = 0;
  std::map<uint64_t, Json> connections_;                       // open ones: their fields
  std::map<Place, Asked> open_;                                // not answered yet
  std::map<uint64_t, std::map<uint64_t, uint64_t>> answered_;  // connection -> sequence -> frame
};

// The fields of a structure of broker/evidence/state.h.
Json state_json(const kafka::evidence::State& state);

// The whole object, for a page that follows a recording. Where is_more, its kind is "more", and the
// page adds its fields to the exchange with that frame.
std::string object_of(EntryJson entry);

}  // namespace kraftlab
