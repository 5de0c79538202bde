// Every transcript in transcripts/ must play as it is written there.
#include <gtest/gtest.h>

#include "tests/support/transcript.h"
#include "tests/unit/core/group/transcript_fixture.h"

namespace kafka::test {
namespace {

const std::string folder = "tests/unit/core/group/transcripts";

class GroupTranscripts : public testing::TestWithParam<std::string> {};

TEST_P(GroupTranscripts, PlaysAsWritten) {
  GroupTranscript subject;
  play_transcript(folder, GetParam(), [&](const auto& line) { return subject.play(line); });
}

INSTANTIATE_TEST_SUITE_P(All, GroupTranscripts, testing::ValuesIn(transcripts_in(folder)),
                         [](const auto& transcript) { return transcript.param; });

}  // namespace
}  // namespace kafka::test
