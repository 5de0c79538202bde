#include "labs/grader/course/questions.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <set>
#include <stdexcept>
#include <utility>

#include "broker/base/text.h"
#include "labs/grader/course/toml_file.h"
#include "labs/local/os/installation.h"

namespace kraftlab {
namespace {

std::optional<QuestionKind> question_kind_named(std::string_view word) {
  for (const QuestionKind kind :
       {QuestionKind::Explain, QuestionKind::Predict, QuestionKind::Look}) {
    if (name(kind) == word) {
      return kind;
    }
  }
  return std::nullopt;
}

// One TOML table of a questions file. Its methods throw std::invalid_argument for a mistake in the
// table.
struct QuestionTable {
  const toml::table& table;
  std::string path;  // The prefix for keys in error messages, such as "questions[0]."

  void require(bool holds, std::string_view key, const std::string& what) const {
    if (!holds) {
      const toml::node* node = table.contains(key) ? table.get(key) : &table;
      throw std::invalid_argument(
          fmt::format("line {}: {}{} {}", node->source().begin.line, path, key, what));
    }
  }

  // Rejects each key that is not in the comma-separated `keys`. Also checks the translated texts,
  // so that a mistake in one is reported whatever the user's language is.
  void allow_keys(const std::string& keys) const {
    static const RE2 translation("(text|why)_[a-z]{2,3}");
    for (const auto& entry : table) {
      const std::string key(entry.first.str());
      std::string original = key;
      if (RE2::FullMatch(key, translation, &original)) {
        text(key);
      }
      require((", " + keys + ",").contains(", " + original + ","), key, "is not one of: " + keys);
    }
  }

  std::string text(const std::string& key) const {
    static const RE2 blanks(R"([ [:cntrl:]]+)");
    std::string value = table[key].value_or(std::string{});
    RE2::GlobalReplace(&value, blanks, " ");
    require(!kafka::trim(value).empty(), key, "must be a text in quotes");
    return std::string(kafka::trim(value));
  }

  std::string id() const {
    static const RE2 form(R"([\w-]{1,64})");
    require(RE2::FullMatch(text("id"), form), "id", "must be up to 64 letters, digits and '-'");
    return text("id");
  }

  std::string translated(const std::string& key, const std::string& language) const {
    const std::string english = text(key);
    const std::string own = key + "_" + language;
    return adapted_text(table.contains(own) ? text(own) : english);
  }

  size_t count(const char* key, size_t least, size_t most) const {
    const toml::array* list = table[key].as_array();
    const size_t size = list != nullptr && list->is_array_of_tables() ? list->size() : 0;
    require(size >= least && size <= most, key,
            fmt::format("must be a list of {} to {} tables", least, most));
    return size;
  }

  QuestionTable item(const char* key, size_t index) const {
    return {*table[key][index].as_table(), fmt::format("{}{}[{}].", path, key, index)};
  }
};

// Returns the names by which a stored answer may refer to this choice. No earlier choice may have
// one of them, because an answer must match one choice only.
std::set<std::string> names_of_choice(const QuestionTable& row,
                                      const std::vector<QuestionChoice>& earlier) {
  std::set<std::string> names;
  for (const char* key : {"id", "text", "was"}) {
    if (row.table.contains(key)) {
      const std::string name = row.text(key);
      const auto has_name = [&](const QuestionChoice& other) { return other.names.contains(name); };
      row.require(std::ranges::none_of(earlier, has_name), key, "repeats an earlier choice");
      names.insert(name);
    }
  }
  return names;
}

std::vector<QuestionChoice> choices_in(const QuestionTable& question, const std::string& language) {
  constexpr size_t choices_max = 6;
  std::vector<QuestionChoice> choices;
  int correct = 0;
  for (size_t i = 0; i < question.count("choices", 2, choices_max); ++i) {
    const QuestionTable row = question.item("choices", i);
    row.allow_keys("id, text, was, why, correct, check");
    const auto flag = row.table["correct"];
    row.require(!flag || flag.is_boolean(), "correct", "must be true or false, without quotes");
    QuestionChoice choice;
    choice.id = row.table.contains("id") ? row.id() : row.text("text");
    choice.names = names_of_choice(row, choices);
    choice.text = row.translated("text", language);
    choice.why = row.translated("why", language);
    choice.is_correct = flag.value_or(false);
    choices.push_back(std::move(choice));
    correct += choices.back().is_correct ? 1 : 0;
  }
  question.require(correct == 1, "choices",
                   fmt::format("must have one choice with correct = true, not {}", correct));
  return choices;
}

std::vector<LabQuestion> questions_in(const QuestionTable& file, const std::string& language,
                                      int step_count, std::set<std::string>& ids) {
  constexpr size_t questions_max = 50;
  std::vector<LabQuestion> questions;
  file.allow_keys("questions");
  for (size_t i = 0; !file.table.empty() && i < file.count("questions", 1, questions_max); ++i) {
    const QuestionTable row = file.item("questions", i);
    row.allow_keys("id, step, kind, text, rows, choices, check");
    const std::string id = row.id();
    const auto kind = question_kind_named(row.text("kind"));
    const int step = row.table["step"].value_or(0);
    row.require(ids.insert(id).second, "id", "belongs to an earlier question");
    row.require(kind.has_value(), "kind", "must be one of: predict, explain, look");
    row.require(step >= 1 && step <= step_count, "step",
                fmt::format("must be the number of a step, from 1 to {}", step_count));
    LabQuestion question{.id = id, .step = step, .kind = kind.value_or(QuestionKind::Explain)};
    question.text = row.translated("text", language);
    question.rows = row.table.contains("rows") ? row.text("rows") : "";
    question.choices = choices_in(row, language);
    questions.push_back(std::move(question));
  }
  return questions;
}

Result<std::vector<LabQuestion>> read_question_file(const std::string& file,
                                                    const std::string& language, int step_count,
                                                    std::set<std::string>& ids) {
  const toml::table table = TRY(read_toml_file(file));
  try {
    return questions_in({table, ""}, language, step_count, ids);
  } catch (const std::invalid_argument& mistake) {
    return kafka::fail(kafka::ErrorCode::InvalidConfig, file + ", " + mistake.what());
  }
}

}  // namespace

std::string_view name(QuestionKind kind) {
  return std::array{"explain", "predict", "look"}.at(std::to_underlying(kind));
}

Result<std::vector<LabQuestion>> load_questions(const LabFiles& lab, const std::string& language,
                                                int step_count) {
  std::set<std::string> ids;
  auto questions =
      TRY(read_question_file(lab.folder / "questions.toml", language, step_count, ids));
  auto retired =
      TRY(read_question_file(lab.folder / "questions_retired.toml", language, step_count, ids));
  for (LabQuestion& question : retired) {
    question.is_retired = true;
    questions.push_back(std::move(question));
  }
  return questions;
}

std::string stored_form_of(const LabQuestion& question) {
  nlohmann::ordered_json choices = nlohmann::ordered_json::array();
  for (const QuestionChoice& choice : question.choices) {
    choices.push_back({{"id", choice.id},
                       {"text", choice.text},
                       {"why", choice.why},
                       {"correct", choice.is_correct}});
  }
  return nlohmann::ordered_json{{"id", question.id},           {"step", question.step},
                                {"kind", name(question.kind)}, {"text", question.text},
                                {"rows", question.rows},       {"choices", choices}}
      .dump();
}

std::optional<LabQuestion> stored_question(std::string_view line) {
  try {
    const auto object = nlohmann::json::parse(line);
    const auto kind = question_kind_named(object.at("kind").get<std::string>());
    LabQuestion question{.id = object.at("id").get<std::string>(),
                         .step = object.at("step").get<int>(),
                         .kind = kind.value_or(QuestionKind::Explain),
                         .is_retired = true,
                         .text = object.at("text").get<std::string>(),
                         .rows = object.at("rows").get<std::string>()};
    for (const auto& choice : object.at("choices")) {
      const auto id = choice.at("id").get<std::string>();
      question.choices.push_back({.id = id,
                                  .names = {id},
                                  .text = choice.at("text").get<std::string>(),
                                  .why = choice.at("why").get<std::string>(),
                                  .is_correct = choice.at("correct").get<bool>()});
    }
    return question;
  } catch (const nlohmann::json::exception&) {
    return std::nullopt;
  }
}

}  // namespace kraftlab
