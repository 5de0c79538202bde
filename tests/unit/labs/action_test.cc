// The words of actions are those of released evidence, and each text is read as what wrote it.
#include "labs/grader/model/action.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

namespace kraftlab::action {
namespace {

TEST(Action, HasTheWordsOfReleasedEvidence) {
  const std::vector<std::pair<Action, std::string>> recorded = {
      {KillNode{2}, "kill 2"},
      {PauseNode{3}, "pause 3"},
      {CutLink{1, 2}, "cut 1 2"},
      {CutNode{1}, "cut 1"},
      {HealNode{1}, "heal 1"},
      {HealAll{}, "heal"},
      {RestartNode{1}, "restart 1"},
      {CrashAtCommit{3, "before", "a, b"}, "crash program 3: before its database commit to a, b"},
      {ChangePassword{"shop"}, "change the password of shop"},
      {Setting{"a", "b=c"}, "setting a=b=c"},
      {Answer{"a", ""}, "answer a="},
      {Table{R"({"a": "b dials c"})"}, R"(table {"a": "b dials c"})"},
      {SettingsRefused{"line 1: no"}, "settings refused: line 1: no"},
      {ComposeRefused{"a dials b"}, "compose refused: a dials b"},
      {BrokerRefused{"no"}, "broker refused: no"},
      {ComposeRemark{"odd"}, "compose remark: odd"},
      {Listens{"A://:9092"}, "the broker listens on A://:9092"},
      {Publishes{"29092", "9092"}, "compose publishes 29092:9092"},
      {HiddenToolCalled{"kcat"}, "the program called the hidden tool kcat"},
      {Missing{"go", "a: b"}, "missing go: a: b"},
      {NoSandbox{"no"}, "the sandbox did not start: no"},
      {LookupFailed{"outside", "broker"}, "outside looks up broker: there is no such name"},
      {Dialled{"inside", "broker:9092"}, "inside dials broker:9092"},
      {BeginProbe{"result"}, "One more input follows, and the broker rejects its result"},
      {RefuseLookup{3}, "The registry refuses to look up a schema, attempt 3"},
      {StopProgram{2}, "send SIGTERM to program 2"},
      {ReplaceProgram{1}, "replace program 1 with a new start"},
      {DeliverCommit{"0", "3", "a: b"}, "the commit of producer 0 in epoch 3 arrives late: a: b"},
      {Note{"The intruder logs in"}, "The intruder logs in"}};
  for (const auto& [done, text] : recorded) {
    EXPECT_EQ(to_text(done), text);
    EXPECT_EQ(parse_action(text).index(), done.index()) << text;
    EXPECT_EQ(to_text(parse_action(text)), text);
  }
}

TEST(Action, AnyOtherTextIsANote) {
  for (const char* text :
       {"", "kill", "kill 0", "kill one", "cut 1 2 3", "kill 99999999999", "{}"}) {
    EXPECT_TRUE(is_one_of<Note>(parse_action(text))) << text;
    EXPECT_EQ(to_text(parse_action(text)), text);
  }
}

}  // namespace
}  // namespace kraftlab::action
