// Note: an event that the harness writes into the evidence as a line of text, between the frames.
// The referee reads the notes back.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace kraftlab::own_broker {

inline constexpr int stage_count = 15;

// The reason why the recorder got no complete response to a request.
enum class Breakdown : uint8_t { Refused, Closed, Late, BadSize, Surplus };

struct Note {
  enum class Kind : uint8_t {
    Port,   // `number` is the advertised port.
    Stage,  // `number` is the stage that begins.
    Done,   // The last stage is over.
    NoListener,
    NoAnswer,  // `number` is the frame, `name` is the Breakdown, and `bytes` came instead.
    File,  // `bytes` is the log of partition `name`. `number` is its size, or -1 if it is missing.
    TornBatch,  // The grader has appended `number` bytes to the log of partition `name`.
    Stuck,      // `name` says what the grader waited for in vain.
  };

  Kind kind;
  int64_t number = 0;
  std::string name = {};
  std::string bytes = {};
};

std::string_view name(Breakdown breakdown);

std::string to_text(const Note& note);
std::optional<Note> note_in(std::string_view deed);

}  // namespace kraftlab::own_broker
