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
  int node = 0;  // The node that received the request, or 0 in a run with a single broker.
  Sender sender = Sender::Program;
  // The sending program's number, from 1, or 0 if no program is known to have sent the request.
  int program = 0;
  // The index of the sender in Model::incarnations, or -1 if no program is known to be the sender.
  int incarnation = -1;
  std::string client_id;
  int64_t arrived_us = 0;
  int64_t handled_us = 0;   // When the broker had its response ready, or 0 if it never had.
  int64_t answered_us = 0;  // When the broker sent the response, or 0 if it never did.
  // The response's error code for this fact's partition, topic or group.
  int16_t error = no_answer;
  bool is_dropped = false;  // Whether a planned fault kept the broker from handling the request.
  // Whether the request met the fault `reject` (broker/evidence/crashes.h).
  bool is_rejected = false;

  bool by_program() const { return sender == Sender::Program; }
  // Returns whether the broker has told the client that the request succeeded.
  bool is_acknowledged() const { return error == 0 && answered_us != 0; }
  // Returns whether the request succeeded. One without a response counts unless a fault dropped it,
  // because a broker also handles a request whose client has gone.
  bool took_effect() const { return error == 0 || (error == no_answer && !is_dropped); }
};

}  // namespace kraftlab
