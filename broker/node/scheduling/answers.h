// Answers: a request's work (turns.h) asks several questions and waits for all answers.
//
//   Answers<Result<>> answers;
//   ask(..., answers.expect());
//   co_await answers.all(node.turns());
//
// An answer may arrive after the node has stopped and the work is destroyed.
// Thread: the core thread.
#pragma once

#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "broker/node/scheduling/turns.h"

namespace kafka {

template <class Answer>
class Answers {
 public:
  // The callback for one more answer; it must be called once.
  std::function<void(const Answer&)> expect() {
    state_->missing += 1;
    state_->answers.emplace_back();
    return [state = state_, place = state_->answers.size() - 1](const Answer& answer) {
      state->answers[place] = answer;
      if (--state->missing == 0 && state->wake) {
        std::exchange(state->wake, {})();
      }
    };
  }
  size_t missing() const { return state_->missing; }

  Turns::Wait all(Turns& turns) {
    return turns.until([state = state_](Turns::Wake wake) {
      if (state->missing == 0) {
        return wake();
      }
      state->wake = std::move(wake);
    });
  }

  // The answers one by one, in the order of the questions.
  Answer& next() { return state_->answers.at(taken_++); }

 private:
  struct State {
    std::vector<Answer> answers;
    size_t missing = 0;
    Turns::Wake wake;
  };

  std::shared_ptr<State> state_ = std::make_shared<State>();
  size_t taken_ = 0;
};

}  // namespace kafka
