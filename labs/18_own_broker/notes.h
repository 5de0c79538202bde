// What the grader writes into the evidence besides frames: deeds, each a sentence with a first word
// of its own. The harness writes them, and the referee reads them back.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace kraftlab::own_broker {

inline constexpr int stage_count = 15;

// Why the recorder has no whole answer.
enum class Breakdown : uint8_t { Refused, Closed, Late, BadSize, Surplus };

struct Note {
  enum class Kind : uint8_t {
    Port,   // number: the advertised port
    Stage,  // number: the stage that begins
    Done,   // after the last stage
    NoListener,
    NoAnswer,   // number: the frame; name: the breakdown; bytes: what came instead
    File,       // number: its size, or -1 if it is missing; name: its partition; bytes
    TornBatch,  // number: how many bytes the grader added; name: the partition
    Stuck,      // name: what the grader waited for in vain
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
