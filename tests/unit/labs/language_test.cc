#include "labs/grader/language/language.h"

#include "labs/grader/language/recorded_text.h"
#include "tests/unit/labs/folder_fixture.h"

namespace kraftlab {
namespace {

namespace fs = std::filesystem;

using LanguageTest = FolderTest;

// The program of these tests is in BUILD/tests.
Translation into(const std::string& language, const std::string& lab = "") {
  return {fs::read_symlink("/proc/self/exe").parent_path() / "../locale", language, lab};
}

Message records(int count) {
  return plural("{} record", "{} records", count);
}

TEST(Translation, PluralsFollowTheLanguage) {
  const Message row = joined({records(1), records(3), {}, records(11), records(21)}, ", ");
  EXPECT_EQ(row.english(), "1 record, 3 records, 11 records, 21 records");
  EXPECT_EQ(into("ru")(row), "1 запись, 3 записи, 11 записей, 21 запись");
  EXPECT_EQ(into("fr")(row), row.english());
}

TEST(Translation, WhatALearnerSentStaysAsItIs) {
  EXPECT_EQ(into("ru")(msg("frame {}: {}", 3, msg("nothing"))), "кадр 3: ничего");
  EXPECT_EQ(into("ru")(msg("frame {}: {}", 3, "nothing")), "кадр 3: nothing");
  EXPECT_EQ(into("ru")(msg("frame {}: {}", 3, "{0}{")), "кадр 3: {0}{");
}

TEST(Translation, TheCatalogOfALabGoesBeforeTheGraders) {
  const Message fate = msg("the program did not send it to {}", "orders");
  EXPECT_EQ(into("ru", "08_idempotence")(fate), "в orders программа этого не отправила");
  EXPECT_EQ(into("ru", "07_acks")(fate), "программа не отправила его в orders");
}

TEST(Translation, TheVariableLanguageHasNoSay) {
  setenv("LANGUAGE", "bn:en", 1);
  EXPECT_EQ(into("ru")(msg("rule")), "правило");
  EXPECT_EQ(into("en")(msg("rule")), "rule");
  EXPECT_STREQ(std::getenv("LANGUAGE"), "bn:en");
  unsetenv("LANGUAGE");
}

TEST(Translation, ABrokenOneGivesEnglish) {
  EXPECT_EQ(records(2).text([](const char*, const char*, uint64_t) { return "{7}"; }), "2 records");
}

TEST(Translation, ASentenceOfTheEvidenceIsAMessageAgain) {
  const std::string text = "settings refused: cluster.properties, line 4: expected NAME=VALUE";
  EXPECT_EQ(message_in_text(text).english(), text);
  EXPECT_EQ(into("ru")(message_in_text(text)),
            "настройки не приняты: cluster.properties, строка 4: нужно ИМЯ=ЗНАЧЕНИЕ");
  EXPECT_EQ(into("ru")(message_in_text("another {} text")), "another {} text");
}

TEST_F(LanguageTest, TheOptionGoesBeforeTheEnvironment) {
  setenv("LC_ALL", "ru_RU.UTF-8", 1);
  EXPECT_EQ(language_of(""), "ru");
  EXPECT_EQ(language_of("en"), "en");
  setenv("LC_ALL", "C.UTF-8", 1);
  EXPECT_EQ(language_of(""), "en");
  setenv("LC_ALL", "", 1);
  setenv("LC_MESSAGES", "", 1);
  setenv("LANG", "POSIX", 1);
  EXPECT_EQ(language_of(""), "en");
}

TEST_F(LanguageTest, AFileInTheLanguageStandsBesideTheEnglishOne) {
  const fs::path english = write("1.md", "one");
  EXPECT_EQ(in_language(english, "ru"), english);
  const fs::path russian = write("1.ru.md", "один");
  EXPECT_EQ(in_language(english, "ru"), russian);
  EXPECT_EQ(in_language(english, "en"), english);
}

}  // namespace
}  // namespace kraftlab
