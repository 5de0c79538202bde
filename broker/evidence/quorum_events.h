// Quorum events: what a node records about its part in the metadata quorum. Each is the text of an
// `event` (format.h), like the lines of state.h. A History omits them, because no rule uses them.
//
//   line := "__cluster_metadata: " kind (" " name "=" value)*
//
//   role is=candidate epoch=2 vote=2 voters=1,2,3 granted=2,3
//   vote candidate=3 epoch=1 pre_vote=1 refusal=log-behind candidate_epoch=1 candidate_end=57
//       own_epoch=1 own_end=59                                                       (one line)
//   append from=59 to=61 epoch=1 record=TopicRecord subject=refunds
//   commit high_watermark=59
//   truncate from=61 to=59
//   range start=0 end=59
//
// A field that has its default is left out. A reader skips the kinds and the fields that it does not
// know, so a later version may add both; it must not change what an existing one means. A value is
// a number, numbers with commas, or a word that is escaped as in state.h.
//
// When a node starts, and in each part of a live recording, it first records its role, the range
// of its log, its newest records as `held`, and its high watermark.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace kafka::evidence {

struct RaftRole {
  static constexpr std::string_view kind = "role";

  std::string is;  // The role: unattached, prospective, candidate, leader, follower or resigned.
  int32_t epoch = 0;
  int32_t leader = -1;
  int32_t vote = -1;  // The node that this node voted for in this epoch, or -1.
  std::vector<int32_t> voters = {};
  // The voters that granted this node their vote, or their pre-vote if it is prospective.
  std::vector<int32_t> granted = {};
  // Why the role changed. "start": the process has started. "leader-gone": the leader has resigned
  // or closed the connection. "stopping": the node shuts down. Empty: a timeout or a message.
  std::string cause = {};

  bool operator==(const RaftRole&) const = default;
  static void fields(auto& role, auto& field) {
    field("is", role.is);
    field("epoch", role.epoch);
    field("leader", role.leader, -1);
    field("vote", role.vote, -1);
    field("voters", role.voters);
    field("granted", role.granted);
    field("cause", role.cause);
  }
};

// This node's response to a request for its vote.
struct RaftVote {
  static constexpr std::string_view kind = "vote";

  int32_t candidate = -1;
  int32_t epoch = 0;  // The epoch in the candidate's request.
  bool pre_vote = false;
  // Empty if the vote was granted, or else old-epoch, log-behind, voted, has-leader or invalid.
  std::string refusal = {};
  // The logs that were compared: the epoch of the last record, and the log end offset.
  int32_t candidate_epoch = 0;
  int64_t candidate_end = 0;
  int32_t own_epoch = 0;
  int64_t own_end = 0;

  bool operator==(const RaftVote&) const = default;
  static void fields(auto& vote, auto& field) {
    field("candidate", vote.candidate, -1);
    field("epoch", vote.epoch);
    field("pre_vote", vote.pre_vote);
    field("refusal", vote.refusal);
    field("candidate_epoch", vote.candidate_epoch);
    field("candidate_end", vote.candidate_end);
    field("own_epoch", vote.own_epoch);
    field("own_end", vote.own_end);
  }
};

// An append to the metadata log: one batch, or consecutive batches of no-ops. The values of
// settings and credentials are not recorded.
struct RaftAppend {
  static constexpr std::string_view kind = "append";

  int64_t from = 0;
  int64_t to = 0;  // The offset after the last appended record.
  int32_t epoch = 0;
  std::string record = {};  // Kafka's name for the type of the batch's main record
  // The topic, the partition or the node that the record is about, if known.
  std::string subject = {};
  std::string change = {};  // How a broker's registration changed: fence, unfence or shutdown.
  bool held = false;        // True if the log already had these records when the recording began.

  bool operator==(const RaftAppend&) const = default;
  static void fields(auto& append, auto& field) {
    field("from", append.from);
    field("to", append.to);
    field("epoch", append.epoch);
    field("record", append.record);
    field("subject", append.subject);
    field("change", append.change);
    field("held", append.held);
  }
};

struct RaftCommit {
  static constexpr std::string_view kind = "commit";

  int64_t high_watermark = 0;

  bool operator==(const RaftCommit&) const = default;
  static void fields(auto& commit, auto& field) { field("high_watermark", commit.high_watermark); }
};

// The node has removed its records from offset `to` on, because the leader does not have them.
struct RaftTruncate {
  static constexpr std::string_view kind = "truncate";

  int64_t from = 0;  // The log end offset before the truncation.
  int64_t to = 0;

  bool operator==(const RaftTruncate&) const = default;
  static void fields(auto& truncate, auto& field) {
    field("from", truncate.from);
    field("to", truncate.to);
  }
};

// The range of offsets in the metadata log. A snapshot holds the records before `start`.
struct RaftRange {
  static constexpr std::string_view kind = "range";

  int64_t start = 0;
  int64_t end = 0;  // The offset after the last record.

  bool operator==(const RaftRange&) const = default;
  static void fields(auto& range, auto& field) {
    field("start", range.start);
    field("end", range.end);
  }
};

using QuorumEvent =
    std::variant<RaftRole, RaftVote, RaftAppend, RaftCommit, RaftTruncate, RaftRange>;

bool is_quorum_event(std::string_view line);
// Whether a line is a no-op or a commit, which even an idle quorum keeps recording. It is cheaper
// than decoding the line.
bool is_idle_quorum_event(std::string_view line);
std::string encode_quorum_event(const QuorumEvent& event);
// Returns nullopt if the line is not a quorum event, has an unknown kind, or has an invalid value.
std::optional<QuorumEvent> decode_quorum_event(std::string_view line);

}  // namespace kafka::evidence
