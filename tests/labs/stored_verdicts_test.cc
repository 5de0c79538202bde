// Judges each stored run. With KRAFTLAB_REWRITE=1, it writes the verdicts' texts instead of
// comparing them. All other checks still apply.
#include <gtest/gtest.h>
#include <re2/re2.h>

#include <algorithm>
#include <set>

#include "labs/grader/declarative/task.h"
#include "labs/grader/verdict/recorded_run.h"
#include "labs/grader/verdict/rule.h"
#include "labs/local/os/places.h"
#include "labs/local/os/text_columns.h"
#include "labs/local/os/text_file.h"
#include "labs/local/os/words.h"
#include "tests/labs/stored_runs.h"

namespace kraftlab::test {
namespace {

namespace fs = std::filesystem;

constexpr size_t terminal_columns = 80;
constexpr size_t terminal_rows = 24;

// The data of a declarative lab comes from Python, so solutions_test.py compares that.
bool is_of_current_version(const LabFiles& lab, const History& history) {
  if (!lab.declaration.empty()) {
    return history.run.lab_version == declarative::parse_task("lab.toml", lab.declaration).version;
  }
  return history.run.lab_version == find_lab(lab.id)->make_data(history.run.seed).lab_version &&
         origin_of(history) == Origin::SameTask;
}

void check_declaration(const LabFiles& lab, const Verdict& verdict, const Declaration& declared) {
  if (declared.rule.empty()) {
    EXPECT_EQ(name(verdict.outcome), declared.passes ? "PASS" : "FAIL");
    return;
  }
  const Finding* failed = verdict.decisive();
  ASSERT_TRUE(verdict.outcome == Outcome::Fail && failed->rule == declared.rule)
      << "rule " << declared.rule << " must fail first, but the verdict is\n"
      << render(verdict, {});
  EXPECT_FALSE(failed->expected.empty() || failed->saw.empty());
  // The generic rules of a declarative lab cannot know why a program never sent a record.
  const bool has_unknown_cause =
      !lab.declaration.empty() && failed->saw.english().contains("the program did not send it to");
  EXPECT_TRUE(!failed->advice.empty() || has_unknown_cause) << "no advice";
  EXPECT_TRUE((failed->saw.english() + "\n" + failed->advice.english()).contains(declared.says))
      << "the verdict must say: " << declared.says;
}

void check_frames_are_linked(const Finding& finding) {
  static const RE2 mention(R"(\b[Ff]rames? ([1-9]\d*))");
  const std::string saw = finding.saw.english();
  re2::StringPiece rest(saw);
  for (uint64_t frame = 0; RE2::FindAndConsume(&rest, mention, &frame);) {
    EXPECT_EQ(std::ranges::count(frames_of(finding), frame), 1) << "not a Frame: " << saw;
  }
}

void check_text(const fs::path& file, const std::string& text) {
  if (!from_environment("KRAFTLAB_REWRITE").empty()) {
    ASSERT_TRUE(write_run_file(file, text));
  }
  EXPECT_EQ(read_file(file), text) << "To accept it: KRAFTLAB_REWRITE=1 ./lab test -k stored_runs";
}

// What stands above an empty line, such as a hex dump, may scroll away.
void check_fits_a_terminal(const Verdict& verdict, const std::string& text) {
  const size_t gap = text.rfind("\n\n");
  auto lines = split_at('\n', gap == text.npos ? text : text.substr(gap + 2));
  lines.pop_back();
  EXPECT_LT(lines.size(), terminal_rows) << text;
  for (const std::string& line : lines) {
    EXPECT_LE(columns_in(line), terminal_columns) << line;
  }
  const std::string& result = verdict.outcome == Outcome::Pass ? lines.back() : lines.front();
  EXPECT_TRUE(result.starts_with(name(verdict.outcome))) << text;
}

void check_translation(const Verdict& verdict, const Translation& words) {
  const std::string text = render(verdict, {.words = words});
  std::vector<std::string> english = {verdict.proved};
  for (const Finding& finding : verdict.findings) {
    english.push_back(finding.sentence);
  }
  if (const Finding* failed = verdict.decisive()) {
    EXPECT_TRUE(text.contains(words(verdict.headline()))) << text;
    for (const Message& one : {verdict.headline(), failed->expected, failed->saw, failed->advice}) {
      english.push_back(one.english());
    }
  } else {
    for (const std::string& sentence : english) {
      EXPECT_TRUE(text.contains(words(sentence))) << "not shown: " << sentence;
    }
  }
  for (const std::string& sentence : english) {
    EXPECT_TRUE(sentence.empty() || !text.contains(sentence)) << "not translated: " << sentence;
  }
}

void check_stored_run(const LabFiles& lab, const std::string& run) {
  SCOPED_TRACE(lab.id + "/" + run);
  const History history = stored_run(lab.id, run);
  ASSERT_TRUE(is_of_current_version(lab, history))
      << "the lab has changed since this run. Run: ./lab test --record " << lab.id;
  Verdict verdict = judge(history, "RUN");
  verdict.title = lab.name;
  verdict.proved = lab.proved;
  check_declaration(lab, verdict, declaration_of(lab, run));
  std::ranges::for_each(verdict.findings, check_frames_are_linked);
  const std::string text = render(verdict, {.words = {}, .columns = terminal_columns});
  check_text(stored_run_file(lab.id, run).replace_extension(".txt"), text);
  check_fits_a_terminal(verdict, text);
  for (const auto& entry : fs::directory_iterator(lab.folder)) {
    if (entry.path().extension() == ".po") {
      check_translation(verdict,
                        {program_beside("locale"), entry.path().stem(), lab.folder.filename()});
    }
  }
}

class StoredVerdicts : public testing::TestWithParam<std::string> {};

TEST_P(StoredVerdicts, AreAsDeclared) {
  const LabFiles lab = lab_files(GetParam());
  for (const std::string& run : stored_run_names(lab.id)) {
    if (!fs::is_symlink(stored_run_file(lab.id, run))) {
      check_stored_run(lab, run);
    }
  }
}

TEST_P(StoredVerdicts, FailEachRule) {
  const LabFiles lab = lab_files(GetParam());
  std::set<std::string> failed_rules;
  for (const std::string& run : stored_run_names(lab.id)) {
    if (!fs::is_symlink(stored_run_file(lab.id, run))) {
      failed_rules.insert(declaration_of(lab, run).rule);
    }
  }
  for (const Rule& rule : find_lab(lab.id)->rules) {
    EXPECT_TRUE(failed_rules.contains(std::string(rule.id)))
        << "no stored run fails rule " << rule.id << ". Run: ./lab test --record " << lab.id;
  }
}

INSTANTIATE_TEST_SUITE_P(Labs, StoredVerdicts, testing::ValuesIn(lab_ids()),
                         [](const auto& lab) { return lab.param; });

}  // namespace
}  // namespace kraftlab::test
