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

// The output record that the task requires for one input record.
struct Effect {
  std::string topic;  // Empty if the input requires no output.
  std::optional<std::string> value;
  uint64_t after = 0;  // Equal records in this frame or an earlier one do not count as the effect.
};

using EffectOf = std::function<Effect(const Record& input)>;

// Returns a final failure for the first offset commit of `source` that came before its effect was
// acknowledged, or nullopt. A commit that was refused or lost counts, too, because the program
// could not know that.
std::optional<Finding> early_commit(const Model& model, std::string_view source,
                                    const EffectOf& effect_of);

// Returns the headline for a record that never reached `topic`, although its input was committed.
Message loss_headline(std::string_view topic);

}  // namespace kraftlab
