// The rows of a story (story_builder.h). The terminal and the console's page draw them, and add no facts.
#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "broker/evidence/state.h"
#include "labs/grader/story/message_json.h"
#include "protocol/api_keys.h"

namespace kraftlab {

// What a request asked for one partition, topic or group, and what it got. Several requests, once
// they are folded (row_merger.h).
//
//   verb    object        facts                  answer    offsets  remark
//   Produce payments[0] · 10 records · seq 40    stored at 40–49,   answer lost
struct Call {
  enum class Tone : uint8_t {
    Ok,
    // The response comes later, or is an error that only makes a client retry or create a topic.
    Wait,
    Known,   // The broker recognized the request as a retry.
    Error,   // Error and the tones after it mean that something went wrong.
    Lost,    // The response did not arrive.
    Silent,  // There was no response, or the program crashed.
    Twice,   // The broker stored a retry as a duplicate.
  };

  std::vector<uint64_t> frames;
  int64_t time_us = 0;
  int64_t last_us = 0;  // The time of the row's last request.
  int64_t end_us = 0;   // The time of the row's last response.
  std::string who;      // The sender, as participants.h names it.
  int node = 0;         // The node that received the request.
  kafka::ApiKey api = kafka::ApiKey::Produce;
  // What else must be equal for calls to be merged: the process, the group and the producer id.
  std::string scope;

  std::string verb;
  std::string object;
  int64_t records = 0;  // The number of records in a Produce request.
  // The first record's sequence number, or -1 if the producer is not idempotent.
  int64_t sequence = -1;
  std::vector<std::string> facts;
  std::string answer;
  int64_t first = -1;  // The call's offsets are [first, next). Both are -1 if it has none.
  int64_t next = -1;
  bool asks_offsets = false;  // Whether the offsets come from the request instead of the response.
  // Whether `next` is only an upper bound, because the evidence has only the message's beginning.
  bool is_open_ended = false;
  std::string remark;
  int16_t error = 0;
  Tone tone = Tone::Ok;

  std::string fault;               // The planned fault that the request triggered, in a few words.
  std::vector<std::string> rules;  // The ids of the rules whose findings cite this request.
  uint64_t retry_of = 0;           // The frame of the request that this one retries, or 0.
  bool is_retried = false;
  bool is_routine = false;  // A routine call is hidden until the reader asks for it.
  bool is_notable = false;  // A notable call is never merged with others.
  // Whether this row has only a late response, whose request is in an earlier row.
  bool is_late = false;
  // Whether the request has no response. A live recording replaces the row if one comes.
  bool is_unanswered = false;

  bool is_by_node() const { return who.starts_with('n'); }
  bool went_wrong() const { return tone >= Tone::Error; }
  bool stands_alone() const {
    return is_notable || !fault.empty() || !rules.empty() || retry_of != 0 || is_retried;
  }
  // Makes the error the call's result, and sets its tone. Does nothing for code 0.
  void set_error(int16_t code);
  std::vector<std::string> shown_facts() const;
  std::string shown_answer() const;
};

// A row for an event that is not a client's request, such as a killed node.
struct Mark {
  int64_t time_us = 0;
  std::string text;           // "Node 1 is killed"
  std::string more;           // Details, such as "epoch 3 · in sync: node 2".
  std::string icon = "note";  // One of: note, dead, cut, start, lead, vote, sync, group and denied.
  bool is_bad = false;
  bool is_minor = false;
  bool is_planned = false;  // Whether a lab caused the event on purpose.
  std::string command;      // For a denial, the command that would grant the access.
  std::vector<std::string> list;
  std::vector<std::string> killed;  // The names under which a killed program had sent requests.
  std::string group;
  // The next three fields describe a group's new generation.
  int32_t generation = 0;
  std::string word;  // "generation 4", "epoch 4"
  std::vector<kafka::evidence::GroupMember> members;
};

using Moment = std::variant<Call, Mark>;

struct StoryRow {
  uint64_t id = 0;
  // The group of rows that the page's cursor passes in one step (row_merger.h). Rows may be out of
  // time order only within a beat.
  uint64_t beat = 0;
  Moment moment;

  const Call* call() const { return std::get_if<Call>(&moment); }
  const Mark* mark() const { return std::get_if<Mark>(&moment); }
};

int64_t time_of_moment(const Moment& moment);

// Formats a partition as in "orders[0]".
std::string shown_place(const std::string& topic, int32_t partition);
// Formats the offsets [first, next) as in "40–49".
std::string shown_offsets(int64_t first, int64_t next);

// Returns the row as JSON. notes/manual/http_api.md lists the fields.
Json row_json(const StoryRow& row);

}  // namespace kraftlab
