#include "labs/cli/quiz.h"

#include <fmt/format.h>

#include <cstdio>
#include <iostream>
#include <nlohmann/json.hpp>

#include "labs/cli/command_kit.h"
#include "labs/grader/model/json_text.h"
#include "labs/local/os/installation.h"
#include "labs/local/os/text_columns.h"
#include "labs/local/os/words.h"
#include "labs/local/services/service_command.h"

namespace kraftlab {
namespace {

void print_hanging(const std::string& prefix, const std::string& text) {
  fmt::print("{}{}\n", prefix, folded(text, columns_of_output(), columns_in(prefix)));
}

Message result_of_answer(const AskedQuestion& question) {
  if (!question.is_revealed()) {
    return msg("Your prediction is noted. The run will show the answer.");
  }
  if (question.is_prediction()) {
    return question.is_wrong() ? msg("Your prediction was not correct.")
                               : msg("Your prediction was correct.");
  }
  return question.is_wrong() ? msg("That is not correct.") : msg("That is correct.");
}

void print_replay_command(const AskedQuestion& question) {
  fmt::print(
      "  {}{}\n", adapted("./lab replay {}", question.run),
      question.rows.empty() ? "" : fmt::format(" --rows \"{}\"", in_double_quotes(question.rows)));
}

void explain_answer(const AskedQuestion& question, const Translation& words) {
  fmt::print("{}\n", styled("1", words(result_of_answer(question))));
  for (size_t i = 0; question.is_revealed() && i < question.choices.size(); ++i) {
    if (const QuestionChoice& choice = question.choices[i];
        choice.is_correct || i == question.chosen) {
      print_hanging(choice.is_correct ? "  ✓ " : "  ✕ ", choice.text);
      print_hanging("    ", choice.why);
    }
  }
  if (!question.run.empty() && !question.rows.empty()) {
    print_replay_command(question);
  }
  fmt::print("\n");
}

// Asks the question, and returns the index of the choice. Returns nothing if the learner skips it,
// or the input ends.
std::optional<size_t> ask_for_choice(const AskedQuestion& question, const Translation& words) {
  const Message kind = question.is_prediction() ? msg("What do you predict?") : msg("Question");
  fmt::print("{}\n", styled("1", words(msg("Step {} · {}", question.step, kind))));
  if (question.kind == QuestionKind::Look && !question.run.empty()) {
    print_hanging("", words(msg("This command shows the run that the question is about:")));
    print_replay_command(question);
  }
  print_hanging("", question.text);
  int count = 0;
  for (const QuestionChoice& choice : question.choices) {
    print_hanging(fmt::format("  {}) ", ++count), choice.text);
  }
  while (true) {
    fmt::print("{} ", words(msg("Type a number from 1 to {}, or press Enter to skip:", count)));
    std::fflush(stdout);
    std::string line;
    std::getline(std::cin, line);
    fmt::print("\n");
    if (kafka::trim(line).empty()) {
      return std::nullopt;
    }
    if (const auto number = number_in(kafka::trim(line), 1, count)) {
      return *number - 1;
    }
  }
}

// A prediction is not repeated, because its run has shown the answer.
bool may_repeat(const AskedQuestion& question) {
  return question.is_wrong() && !question.is_prediction();
}

void print_quiz_summary(const Checklist& list, const std::string& lab, const Translation& words) {
  int answered = 0;
  bool has_wrong = false;
  for (const AskedQuestion& question : list.questions) {
    answered += question.chosen ? 1 : 0;
    has_wrong = has_wrong || may_repeat(question);
  }
  print_hanging("", words(msg("Questions answered: {} of {}.", answered, list.question_count)));
  if (has_wrong) {
    print_hanging("", words(msg("To repeat those that you got wrong: ./lab quiz {}", lab)));
  }
  if (list.done < std::ssize(list.steps)) {
    print_hanging(
        "", words(msg("Continue with step {}: {}", list.done + 1, list.texts[list.done].text)));
  }
}

}  // namespace

int run_quiz(const Places& places, const std::string& wanted, bool json) {
  const auto lab = find(places, wanted);
  if (!lab) {
    return refuse(lab.error().message, json);
  }
  Checklist list = checklist_of(places, *lab);
  const Translation words = translation_of(places);
  if (const std::string error = error_in_checklist(*lab, list); !error.empty()) {
    return refuse(error, json);
  }
  if (json) {
    fmt::print("{}\n", json_line({{"version", 1},
                                  {"count", list.question_count},
                                  {"questions", questions_json(list)}}));
    return 0;
  }
  if (list.question_count == 0) {
    print_hanging("", words(msg("This lab has no questions.")));
    return 0;
  }
  bool has_answered = false;
  for (const bool repeats : {false, true}) {
    for (AskedQuestion& question : list.questions) {
      const bool is_asked = repeats ? may_repeat(question) : !question.chosen;
      if (const auto chosen = is_asked ? ask_for_choice(question, words) : std::nullopt) {
        if (!progress_of(places).note_answer(lab->id, question, *chosen)) {
          return refuse(fmt::format("cannot write to {}", places.state.string()));
        }
        question.chosen = chosen;
        has_answered = true;
        explain_answer(question, words);
      }
    }
    if (has_answered) {
      break;  // a question is not repeated directly below its explanation
    }
  }
  print_quiz_summary(list, lab->id, words);
  return 0;
}

void print_predictions(const Checklist& list, const Checklist& before, const Translation& words) {
  for (const AskedQuestion& question : list.questions) {
    if (question.is_prediction() && question.chosen && !before.is_done(question.step) &&
        list.is_done(question.step)) {
      print_hanging("", question.text);
      explain_answer(question, words);
    }
  }
}

Message quiz_invitation(const Checklist& list, const std::string& lab) {
  Message invitation;
  for (const AskedQuestion& question : list.questions) {
    if (!question.chosen) {
      invitation =
          question.is_decided
              ? msg("./lab quiz {} has a question about step {}", lab, question.step)
              : msg("./lab quiz {}: predict step {} before you grade it", lab, question.step);
    }
  }
  return invitation;
}

nlohmann::json questions_json(const Checklist& list) {
  nlohmann::json questions = nlohmann::json::array();
  for (const AskedQuestion& question : list.questions) {
    nlohmann::json choices = nlohmann::json::array();
    for (const QuestionChoice& choice : question.choices) {
      choices.push_back({{"text", choice.text}});
      if (question.is_revealed()) {
        choices.back().update({{"why", choice.why}, {"correct", choice.is_correct}});
      }
    }
    questions.push_back({{"id", question.id},
                         {"step", question.step},
                         {"kind", name(question.kind)},
                         {"text", question.text},
                         {"choices", choices},
                         {"chosen", question.chosen ? nlohmann::json(*question.chosen) : nullptr},
                         {"revealed", question.is_revealed()},
                         {"run", question.run},
                         {"rows", question.rows}});
  }
  return questions;
}

}  // namespace kraftlab
