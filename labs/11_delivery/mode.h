// Lab 11: the worker's two modes, and what the model says about each.
#pragma once

#include <array>
#include <vector>

#include "labs/grader/verdict/outcome.h"

namespace kraftlab {

struct Mode {
  int program;
  const char* source;
  const char* sink;
  Times times;

  // Returns what the sink topic must contain. A record's index is its offset in the source topic.
  ExpectedTopic output(const Model& model, Times how_often) const;
  std::vector<Commit> effective_commits(const Model& model) const;
  // Returns the first commit beyond `offset` that took effect, or null.
  const Commit* commit_past(const Model& model, size_t offset) const;

  bool has_ended(const Model& model) const;  // Whether the worker has exited by itself.
  // Whether the worker has exited, or the grader has stopped it at the time limit or the idle
  // limit.
  bool is_over(const Model& model) const;
};

inline constexpr Mode invoice_mode{1, "invoices", "sent-invoices", Times::AtLeastOnce};
inline constexpr Mode advert_mode{2, "adverts", "sent-adverts", Times::AtMostOnce};
inline constexpr std::array modes = {invoice_mode, advert_mode};

}  // namespace kraftlab
