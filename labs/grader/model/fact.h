// Fact: what every part of the model (model.h) knows about the request that it comes from.
#pragma once

#include <cstdint>
#include <string>

#include "labs/grader/language/message.h"

namespace kraftlab {

enum class Sender : uint8_t { Program, Grader, Node };

inline constexpr int16_t no_answer = -1;

struct Fact {
  Frame frame;
  uint64_t connection = 0;
  int node = 0;  // that read the request; 0: the only one
  Sender sender = Sender::Program;
  int program = 0;       // its act, from 1; 0: none, or not known
  int incarnation = -1;  // in Model::incarnations; -1: none, or not known
  std::string client_id;
  int64_t arrived_us = 0;
  int64_t handled_us = 0;     // when the broker had its answer; 0: never
  int64_t answered_us = 0;    // when that answer left; 0: never
  int16_t error = no_answer;  // for this fact's partition, topic or group
  bool is_dropped = false;    // a planned fault kept the broker from handling it
  bool is_rejected = false;   // that fault was `reject` (broker/evidence/crashes.h)

  bool by_program() const { return sender == Sender::Program; }
  // The client has heard that it succeeded.
  bool is_acknowledged() const { return error == 0 && answered_us != 0; }
  // A broker also handles a request whose client is gone before the answer.
  bool took_effect() const { return error == 0 || (error == no_answer && !is_dropped); }
};

}  // namespace kraftlab
