// Raft: elects the leader of the metadata quorum, replicates its log and decides what is committed.
//
// Pure: step(event, now) changes the state and returns what to do. The caller does it in the order
// of RaftOutput's fields, and reports back with further events. Nothing here reads a clock, a disk
// or a socket. The same events give the same outputs, because the caller seeds Random.
//
// Quorum states and transitions:
//
//   state        meaning                        leaves on                     to
//   -----------  -----------------------------  ----------------------------  ---------------------
//   Unattached   knows no leader of the epoch;  Start, as the only voter      Leader(epoch + 1)
//                asks the bootstrap servers     news of a leader              Follower
//                                               election timeout, as a voter  Prospective
//   Prospective  asks for pre-votes (KIP-996):  majority                      Candidate(epoch + 1)
//                the epoch stays the same, so   refused, or timeout:
//                no other node is disturbed       a leader is known           Follower
//                                                 none is known               Unattached
//   Candidate    voted for itself in the epoch  majority                      Leader
//                                               refused, or timeout           Prospective
//   Leader       appends, answers fetches,      Resign, no majority fetches,  Resigned
//                commits                        its removal is committed
//   Follower     fetches from the leader        fetch timeout, LeaderGone,
//                                               EndQuorumEpoch:
//                                                 as a voter                  Prospective
//                                                 as an observer              Unattached
//   Resigned     was the leader; still votes    election timeout, unless the  Unattached(epoch + 1)
//                for others                     node is stopping
//   any          -                              a message of a higher epoch   Follower, Unattached
//
// An observer (a broker, or a controller that is not a voter yet) is Unattached or Follower.
//
// Invariants:
//   - The epoch never goes back, and a node votes at most once per epoch. Both are on disk before
//     anything that depends on them leaves this node (RaftOutput::save comes first). The leader's
//     id is saved later: a node that forgot the leader asks again, and has broken no promise.
//   - A controller's Fetch names an offset as its log end only when everything before that offset
//     is on disk, because the leader takes the Fetch as an acknowledgement. (Brokers do not count
//     towards a majority, so they do not wait for the disk.)
//   - The high watermark never goes back. It passes an offset only when a majority of voters has
//     that offset on disk, and only once the leader's own LeaderChange is among these records.
//     Counting replicas alone never commits a record of an older epoch.
//   - Nothing below the high watermark is ever truncated.
//   - The first record of every epoch is LeaderChange. The voters change one at a time, and only
//     after that record is committed. A voter counts from the moment its record is appended.
//   - A removed leader leads until its removal is committed. A removed node may still be elected
//     while it does not know of its removal: it may have the only up-to-date log.
//   - A voter updates its own record when its address or its supported levels of kraft.version have
//     changed: a leader does so next to its LeaderChange, any other voter with UpdateRaftVoter.
//
// Differences from Apache Kafka: a node tries its first election a few milliseconds after its
// start, not after the election timeout (a pre-vote disturbs nobody). LeaderGone starts an election
// as soon as a dead leader's connection closes. If all voters moved at once, they find each other
// through controller.quorum.bootstrap.servers.
//
// Files:
//   raft.cc           events, states, deadlines     raft_replication.cc  Fetch, both sides
//   raft_election.cc  elections and votes           raft_snapshot.cc     snapshots that are fetched
//   raft_leader.cc    leading, committing           raft_voters.cc       changes of the voters
//   raft_invariants.cc
//
// Note: notes/metadata_log.md
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "broker/base/env.h"
#include "broker/config/listeners.h"
#include "broker/core/raft/log_history.h"
#include "broker/core/raft/quorum_state.h"
#include "broker/core/raft/raft_events.h"
#include "broker/core/raft/raft_messages.h"
#include "broker/core/raft/raft_observer.h"
#include "broker/core/raft/voters.h"
#include "protocol/result.h"

namespace kafka {

enum class QuorumRole : uint8_t { Unattached, Prospective, Candidate, Leader, Follower, Resigned };

std::string_view name(QuorumRole role);

// The levels of kraft.version that this node supports.
inline constexpr int16_t kraft_version_min = 0;
inline constexpr int16_t kraft_version_max = 1;

class Raft {
 public:
  struct Config {
    int32_t node_id = -1;
    Uuid directory_id;
    std::string cluster_id;
    bool is_controller = true;                // a broker observes, whatever the voters say
    bool auto_join = false;                   // a controller that is no voter asks to be one
    std::string listener;                     // on which this node reaches the controllers
    std::vector<VoterEndpoint> endpoints;     // of this node; the first is on that listener
    std::vector<HostPort> bootstrap_servers;  // besides the voters that are known
    RaftTimeouts timeouts;
  };

  // `saved` is the quorum-state file, if it exists. Without it, the last epoch of the log counts.
  // `random` must outlive Raft. INVALID_CONFIG if this node can never find a quorum.
  static Result<Raft> create(const Config& config, Random& random,
                             const std::optional<QuorumState>& saved, LogHistory log);

  RaftOutput step(const RaftEvent& event, int64_t now_ms);
  void set_observer(RaftObserver* observer) { observer_ = observer; }

  // Turns static voters into dynamic ones (kraft.version 0 to 1). This needs the directory id of
  // every voter. Returns the offset that must be committed; `output` says what to do.
  Result<int64_t> upgrade_kraft_version(int16_t level, RaftOutput& output, int64_t now_ms);
  // An Error until every voter has described itself to this leader. As in Apache Kafka, a voter
  // does so one fetch timeout after it begins to follow.
  Result<VoterSet> voters_after_upgrade(int16_t level) const;

  // Call step(Tick) at this time at the latest; INT64_MAX: never.
  int64_t next_deadline_ms() const { return next_deadline_ms_; }

  QuorumRole role() const { return role_; }
  bool is_leader() const { return role_ == QuorumRole::Leader; }
  // The leader's LeaderChange is committed: the controller may decide.
  bool is_active() const { return is_leader() && active_; }
  int32_t leader_id() const { return leader_.id; }       // -1: unknown
  const RaftAddress& leader() const { return leader_; }  // its endpoint of the quorum
  // The leader has answered this node, and has the same node id.
  bool leader_has_this_id() const { return leader_has_this_id_; }
  int32_t epoch() const { return epoch_; }
  int32_t voted_id() const { return voted_.id; }  // in this epoch; -1: no vote
  // The pre-votes of a Prospective, and the votes of a Candidate or a Leader.
  std::vector<int32_t> granting_voters() const;
  bool is_leader_gone() const { return leader_gone_; }
  bool is_stopping() const { return stopping_; }
  int64_t high_watermark() const { return high_watermark_; }  // -1 until known
  int64_t start_offset() const { return log_.start_offset(); }
  int64_t end_offset() const { return log_.end_offset(); }
  int64_t durable_end() const { return durable_end_; }
  const LogHistory& history() const { return log_; }
  const VoterSet& voters() const { return log_.voters().voters; }
  // Where the voters listen; the bootstrap servers, if this node knows no voters.
  std::vector<RaftAddress> controllers() const;
  int16_t kraft_version() const { return log_.voters().kraft_version; }
  bool is_voter() const;
  bool is_only_voter() const { return is_voter() && voters().size() == 1; }
  // Whether the quorum waits until this node flushes its appends. True for controllers:
  // one may be a voter before it knows. False for brokers.
  bool flush_counts() const { return config_.is_controller; }

  // Voters and observers, including this node. Only a leader knows them.
  std::vector<ReplicaProgress> replicas(int64_t now_ms) const;

  // Stops the process unless those invariants above hold that this node can see by itself.
  void check_invariants() const;

  // After Resign: the handover is complete. Another node leads, or no other node can.
  bool handed_over() const { return !handing_over_; }

 private:
  // What a leader knows of another replica.
  struct Progress {
    int64_t log_end_offset = -1;
    int64_t last_heard_ms = 0;  // its last request, or since when this leader waits for one
    int64_t last_fetch_ms = -1;
    int64_t last_caught_up_ms = -1;
    int64_t leader_end_at_last_fetch = -1;
    int64_t next_begin_epoch_ms = 0;
  };
  // A Fetch that waits for new records.
  struct ParkedFetch {
    uint64_t id = 0;
    int16_t version = 0;
    std::string listener;
    ReplicaKey replica;
    FetchRequest::FetchPartition position;
    int32_t bytes_max = 0;
    int64_t deadline_ms = 0;
  };
  struct InFlight {
    uint64_t id = 0;
    RaftAddress to;
    size_t kind = 0;  // index in RaftRequest
    int32_t epoch = 0;
    bool pre_vote = false;
  };
  // A change of the voters that a request asked for.
  struct VoterChange {
    uint64_t request_id = 0;
    size_t kind = 0;
    Voter voter;
    bool ack_when_committed = true;
    int64_t deadline_ms = INT64_MAX;
    uint64_t api_versions_id = 0;  // of the message to the new voter
    int64_t commit_offset = -1;  // of the Voters record; -1 while ApiVersions is awaited
  };
  struct SnapshotFetch {
    SnapshotId id;
    int64_t position = 0;
    bool installing = false;
  };
  enum class Vote : uint8_t { Unknown, Granted, Refused, Unreachable };
  enum class HistoryAt : uint8_t { Same, Diverged, BeforeStart };

  Raft(const Config& config, Random& random, LogHistory log);

  // raft.cc: events, states, deadlines
  void on(const raft_event::Start&);
  void on(const raft_event::Tick&) {}
  void on(const raft_event::Request& event);
  void on(const raft_event::Response& event);
  void on(const raft_event::Failed& event);
  void on(const raft_event::Appended& event);
  void on(const raft_event::Flushed& event);
  void on(const raft_event::Compacted& event);
  void on(const raft_event::SnapshotInstalled& event);
  void on(const raft_event::LeaderGone& event);
  void on(const raft_event::Resign&);
  void run_state();
  void become_unattached(int32_t epoch);
  void become_follower(int32_t epoch, RaftAddress leader);
  void leave_leadership();
  // Learns leader and epoch from a message; false: its epoch is older, or among the last ones.
  bool learn(int32_t leader_id, int32_t epoch, const std::optional<RaftAddress>& address);
  void save();
  ReplicaKey vote_in(const QuorumState& state) const;
  bool same_promises(const QuorumState& a, const QuorumState& b) const;
  void run_at(int64_t deadline_ms);  // makes next_deadline_ms() that early
  int64_t jittered(int64_t ms);      // once to twice as long
  int64_t fetch_deadline_ms();
  ReplicaKey self() const { return {config_.node_id, config_.directory_id}; }
  RaftAddress own_address() const;
  std::optional<RaftAddress> address_of(int32_t voter_id) const;
  RaftAddress leader_on(const std::string& listener) const;
  bool is_voter_key(const ReplicaKey& key) const;
  bool may_lead() const;
  bool awaits_flush() const { return flush_counts() && durable_end_ < log_.end_offset(); }
  size_t majority() const { return voters().size() / 2 + 1; }
  bool names_this_node(int32_t id, const Uuid& directory_id) const;
  bool wrong_cluster(const std::optional<std::string>& cluster_id) const;
  // Whether a request may make this node adopt the epoch.
  bool may_be_asked_in(int32_t epoch) const;
  ErrorCode check_leader_request(int32_t epoch) const;
  void send(const RaftAddress& to, RaftRequest request, bool pre_vote = false);
  bool is_in_flight(size_t kind, int32_t to) const;
  void reply(uint64_t id, RaftResponse response);
  void report_role() const;
  void say(std::string line) { out_.log.push_back(std::move(line)); }

  // raft_election.cc
  void become_prospective();
  void become_candidate();
  void begin_voting();
  void run_unattached();
  void run_election();
  void count_votes();
  std::optional<RaftAddress> vote_address(int32_t voter_id) const;
  void send_votes();
  void lose_election();
  void give_up_election();
  bool grants(const ReplicaKey& candidate, bool log_is_current, bool pre_vote) const;
  void handle(const raft_event::Request& event, const VoteRequest& request);
  void handle(const InFlight& sent, const VoteResponse& response);
  VoteResponse judge(const VoteRequest& request);
  void vote_failed(const InFlight& sent, ErrorCode error);
  void take_vote(const InFlight& sent, Vote vote);

  // raft_leader.cc
  void become_leader(const std::vector<int32_t>& granting);
  void write_voters_of_epoch();
  void become_resigned();
  void run_leader();
  void check_quorum();
  void send_begin_epoch();
  void advance_high_watermark();
  void set_high_watermark(int64_t offset);
  void handle(const raft_event::Request& event, const BeginQuorumEpochRequest& request);
  void handle(const raft_event::Request& event, const EndQuorumEpochRequest& request);
  void handle(const InFlight& sent, const BeginQuorumEpochResponse& response);
  void handle(const InFlight& sent, const EndQuorumEpochResponse& response);
  template <class Request, class Claim>
  ErrorCode judge_claim(const Request& request, const Claim* told) const;
  ErrorCode judge(const BeginQuorumEpochRequest& request);
  ErrorCode judge(const EndQuorumEpochRequest& request);

  // raft_replication.cc
  void run_follower();
  void run_discovery();
  void send_fetch(const RaftAddress& to, int32_t max_wait_ms);
  void handle(const raft_event::Request& event, const FetchRequest& request);
  void handle(const InFlight& sent, const FetchResponse& response);
  void note_refusal(const RaftAddress& by, ErrorCode error);
  void stop_for_lost_log(const RaftAddress& controller, const std::string& evidence);
  void take_fetched(const FetchResponse::PartitionData& partition);
  void truncate_for(const FetchResponse::EpochEndOffset& diverging);
  HistoryAt history_at(const FetchRequest::FetchPartition& asked) const;
  bool answer_fetch(const ParkedFetch& fetch, bool may_wait);
  void park(ParkedFetch fetch);
  void answer_parked(bool all);
  void note_fetch(const ReplicaKey& replica, int64_t offset);
  ReplicaKey progress_key(const ReplicaKey& replica) const;
  FetchResponse fetch_response(ErrorCode error, int16_t version, const std::string& listener) const;

  // raft_snapshot.cc
  void send_fetch_snapshot();
  void handle(const raft_event::Request& event, const FetchSnapshotRequest& request);
  void handle(const InFlight& sent, const FetchSnapshotResponse& response);

  // raft_voters.cc
  void handle(const raft_event::Request& event, const AddRaftVoterRequest& request);
  void handle(const raft_event::Request& event, const RemoveRaftVoterRequest& request);
  void handle(const raft_event::Request& event, const UpdateRaftVoterRequest& request);
  void handle(const InFlight& sent, const ApiVersionsResponse& response);
  void handle(const InFlight& sent, const AddRaftVoterResponse& response);
  void handle(const InFlight& sent, const RemoveRaftVoterResponse& response);
  void handle(const InFlight& sent, const UpdateRaftVoterResponse& response);
  void handle(const raft_event::Request&, const ApiVersionsRequest&);
  Result<> check_change(const std::optional<std::string>& cluster_id,
                        std::string_view invalid) const;
  void append_voters(VoterSet voters);
  void finish_change(ErrorCode error, std::string message = {});
  void run_voter_change();
  void run_update_voter();
  void run_auto_join();
  bool is_time_to_tell_leader();
  Voter own_voter() const;
  ErrorCode check_update(const UpdateRaftVoterRequest& request,
                         const std::vector<VoterEndpoint>& endpoints) const;

  Config config_;
  Random& random_;
  RaftObserver* observer_ = nullptr;
  LogHistory log_;
  SnapshotId newest_snapshot_;
  RaftOutput out_;      // of the current step
  int64_t now_ms_ = 0;  // of the current step
  int64_t next_deadline_ms_ = INT64_MAX;
  std::optional<QuorumState> saved_;  // what is on disk
  bool started_ = false;
  bool stopping_ = false;
  bool handing_over_ = false;  // led when it was stopped, and no successor is known yet

  QuorumRole role_ = QuorumRole::Unattached;
  int32_t epoch_ = 0;
  RaftAddress leader_;
  ReplicaKey voted_;  // in epoch_; id -1: no vote
  int64_t durable_end_ = 0;
  int64_t high_watermark_ = -1;
  std::map<uint64_t, InFlight> in_flight_;
  uint64_t last_send_ = 0;

  // Unattached, Prospective, Candidate, Resigned; in Follower the fetch timeout.
  int64_t election_deadline_ms_ = INT64_MAX;
  std::map<int32_t, Vote> votes_;
  std::map<int32_t, int64_t> vote_retry_ms_;
  std::map<int32_t, size_t> vote_misses_;  // voters that were not where they were asked; how often,
                                           // since a leader was known
  int elections_lost_ = 0;                 // since a leader was known
  bool lost_ = false;  // this election is lost; its deadline is that of a backoff

  // Follower, and Unattached while it looks for a leader
  bool has_fetched_ = false;  // from the leader of this epoch
  bool leader_gone_ = false;
  bool leader_has_this_id_ = false;
  int64_t next_fetch_ms_ = 0;
  size_t next_bootstrap_ = 0;
  int discovery_tries_ = 0;
  std::map<int32_t, ErrorCode> refusals_;  // of the last fetch, by node: each is logged once
  std::optional<SnapshotFetch> snapshot_fetch_;
  int64_t next_update_voter_ms_ = INT64_MAX;
  int32_t told_epoch_ = -1;                  // whose leader knows this voter (kraft.version 0)
  std::map<int32_t, Voter> updated_voters_;  // kraft.version 0: what voters said of themselves

  // Leader
  bool active_ = false;
  int64_t epoch_start_offset_ = -1;  // of its LeaderChange
  std::map<ReplicaKey, Progress> progress_;
  std::vector<ParkedFetch> parked_;
  std::optional<VoterChange> change_;
};

}  // namespace kafka
