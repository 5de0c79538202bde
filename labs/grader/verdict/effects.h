// A commit follows its effect: where a lab demands at least once, a program commits an offset only
// after the broker has confirmed what it wrote for that record. Every run shows this, without a fault.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "labs/grader/model/model.h"
#include "labs/grader/verdict/verdict.h"

namespace kraftlab {

// What the task makes of one record.
struct Effect {
  std::string topic;  // empty: nothing
  std::optional<std::string> value;
  uint64_t after = 0;  // a frame: equal records up to it do not count
};

using EffectOf = std::function<Effect(const Record& input)>;

// A final failure with the first commit of `source` that came too early; none: no commit did.
// A commit that was refused or lost counts, too: the program could not know that.
std::optional<Finding> early_commit(const Model& model, std::string_view source,
                                    const EffectOf& effect_of);

// For a record whose input was committed without it.
Message loss_headline(std::string_view topic);

}  // namespace kraftlab
