// The errors that the grader planned are not the learner's.
#include "labs/grader/run/error_folder.h"

#include <gtest/gtest.h>

#include <string>

#include "labs/grader/run/program_error.h"

namespace kraftlab {
namespace {

constexpr const char* planned_in_java =
    "Exception in thread \"main\" java.util.concurrent.ExecutionException: "
    "org.apache.kafka.common.errors.PolicyViolationException: no\n"
    "\tat Main.write(Main.java:40)\n"
    "Caused by: org.apache.kafka.common.errors.PolicyViolationException: no\n";
constexpr const char* own_in_java =
    "Exception in thread \"main\" java.lang.IllegalStateException: mine\n"
    "\tat Main.main(Main.java:7)\n";
constexpr const char* planned_in_python =
    "Traceback (most recent call last):\n"
    "  File \"/w/main.py\", line 5, in stop_on_error\n"
    "cimpl.KafkaException: KafkaError{code=POLICY_VIOLATION}\n"
    "\nThe above exception was the direct cause of the following exception:\n\n"
    "Traceback (most recent call last):\n"
    "  File \"/w/main.py\", line 9, in <module>\n"
    "SystemError: <method 'flush'> returned a result with an exception set\n";
constexpr const char* planned_in_sql =
    "psql:<stdin>:1: ERROR:  new row violates check constraint \"orders_amount_check\"\n"
    "DETAIL:  Failing row contains (a, 1000).\n";

PlannedErrors planned_in_lab(std::string_view id) {
  const LabCode& lab = *find_lab(id);
  return planned_errors_of(lab, lab.make_data(1));
}

std::string own_error_text(const std::string& output, const std::vector<Start>& starts,
                           std::string_view lab = "16") {
  return own_error_in(output, {"Main.java", "main.py"}, starts, planned_in_lab(lab)).text;
}

TEST(PlannedErrors, LeaveOneLineOfEachKindHoweverTheBytesArrive) {
  const std::string output = std::string("hello\n") + planned_in_python + planned_in_sql +
                             planned_in_python + own_in_java + planned_in_sql + "no newline";
  for (const size_t size : {size_t{1}, size_t{7}, output.size()}) {
    ErrorFolder folder(planned_in_lab("16"), ErrorFolder::Keep::FirstLine);
    std::string shown;
    for (size_t at = 0; at < output.size(); at += size) {
      shown += folder.pass(std::string_view(output).substr(at, size));
    }
    shown += folder.pass({});
    EXPECT_EQ(shown, std::string("hello\ncimpl.KafkaException: KafkaError{code=POLICY_VIOLATION}\n"
                                 "psql:<stdin>:1: ERROR:  new row violates check constraint "
                                 "\"orders_amount_check\"\n") +
                         own_in_java + "no newline");
    EXPECT_EQ(folder.folded_lines(), 20);
  }
}

TEST(PlannedErrors, DoNotHideTheGradersOwnNotice) {
  const std::string notice =
      "lab: as this lab planned, frame 308 (Produce) was rejected with\n"
      "     POLICY_VIOLATION. Errors from your client are expected now\n";
  ErrorFolder folder(planned_in_lab("10"), ErrorFolder::Keep::FirstLine);
  EXPECT_EQ(folder.pass(notice + notice), notice + notice);
  EXPECT_EQ(folder.folded_lines(), 0);
}

TEST(PlannedErrors, DoNotHideAMistakeInTheirHandler) {
  const std::string mistake =
      "Traceback (most recent call last):\n  File \"/w/main.py\", line 8, in f\n"
      "    if code == POLICY_VIOLATION:\nNameError: name 'code' is not defined\n";
  EXPECT_EQ(without_planned_errors(planned_in_python + mistake, planned_in_lab("16")), mistake);
}

TEST(PlannedErrors, AreOnlyThoseOfTheLabItself) {
  const std::vector<Start> starts = {{.idle = true}};
  const std::string duplicate = "ERROR:  duplicate key value violates unique constraint \"a\"";
  EXPECT_EQ(own_error_text(duplicate + "\n", starts, "16"), "");
  EXPECT_EQ(own_error_text(duplicate + "\n", starts, "11"), duplicate);
  for (const char* lab : {"07", "10", "11", "12", "17", "19", "20", "21", "22", "23", "26"}) {
    EXPECT_EQ(own_error_text(planned_in_java, starts, lab), "") << lab;
  }
  EXPECT_TRUE(own_error_text(planned_in_java, starts, "01").contains("PolicyViolation"));
}

TEST(OwnError, OfARestartedProgramIsNotThePlannedOne) {
  const std::vector<Start> starts = {{.exit_code = 1, .restarted = true}, {.exit_code = 1}};
  EXPECT_TRUE(own_error_text(std::string(planned_in_java) + own_in_java, starts).ends_with("mine"));
  EXPECT_EQ(own_error_text(planned_in_java, starts), "");
}

TEST(OwnError, IsThePlannedOneIfThatEndedTheProgramForGood) {
  EXPECT_TRUE(own_error_text(planned_in_java, {{.exit_code = 1}}).contains("PolicyViolation"));
}

TEST(OwnError, MayComeFromSqlOrAThreadOfAProgramThatLivesOn) {
  const std::vector<Start> starts = {{.idle = true}};
  const std::string typo = "psql:<stdin>:2: ERROR:  relation \"outbx\" does not exist";
  EXPECT_EQ(own_error_text(planned_in_sql + typo + "\nLINE 1: insert\n", starts), typo);
  EXPECT_EQ(own_error_text("Exception in thread Thread-1:\nTraceback (most recent call last):\n"
                           "  File \"/w/main.py\", line 8, in work\nKeyError: 'x'\n",
                           starts),
            "KeyError: 'x'");
  EXPECT_EQ(own_error_text("started\n", starts), "");
}

TEST(OwnError, MayBeAWarningAboutAMissingFlush) {
  const std::string warning = "Producer terminating with 44 messages (9 bytes) still in queue";
  const std::string output = "hello\n%4|1.2|TERMINATE|rdkafka#producer-1| [thrd:app]: " + warning;
  EXPECT_EQ(own_error_text(output + "\n", {{}}, "02"), warning);
  const std::string crash = "\n  File \"/w/main.py\", line 8, in work\nKeyError: 'x'\n";
  EXPECT_EQ(own_error_text(output + crash, {{.exit_code = 1}}, "02"), "KeyError: 'x'");
}

TEST(OwnError, MayBeAToolsComplaintAboveItsUsage) {
  for (const std::string complaint :
       {"Missing required argument \"[reassignment-json-file]\"",
        "Option \"[throttle]\" can't be used with action \"[verify]\""}) {
    EXPECT_EQ(own_error_text("moving\n" + complaint + "\nOption  Description\n", {{}}, "25"),
              complaint);
  }
}

}  // namespace
}  // namespace kraftlab
