#include "labs/18_own_broker/members.h"

#include <chrono>
#include <utility>
#include <vector>

namespace kraftlab::own_broker {
namespace {

using std::chrono::milliseconds;

// The pause after a request that should already be waiting in the broker when the next request
// comes.
constexpr milliseconds head_start{50};

// A group member that the grader plays. It keeps one connection open, because the learner is told
// only in stage 12 that a closed connection removes no member.
class ScriptedMember {
 public:
  ScriptedMember(Harness& harness, Requests& requests, std::string group,
                 int32_t session_ms = 30'000)
      : harness_(harness),
        requests_(requests),
        session_ms_(session_ms),
        connection_(harness.recorder().open()),
        is_{std::move(group)} {}
  ScriptedMember(const ScriptedMember&) = delete;
  ScriptedMember& operator=(const ScriptedMember&) = delete;
  ~ScriptedMember() { harness_.recorder().close(connection_); }

  [[nodiscard]] const Membership& is() const { return is_; }
  [[nodiscard]] bool is_leader() const { return is_leader_; }

  void ask(const std::string& request) {
    harness_.post(connection_, request);
    await();
  }
  void await() { harness_.await_answers(connection_); }
  void begin_join() { harness_.post(connection_, requests_.join(is_, session_ms_)); }
  void end_join() {
    await();
    if (const auto told = harness_.referee().groups().joined_on(connection_);
        !told.member.empty()) {
      is_ = {is_.group, told.generation, told.member};
      is_leader_ = told.is_leader;
    }
  }
  void join_alone() {
    begin_join();
    end_join();
    sync({is_.member});
  }
  // Joins while the JoinGroup of `other` is waiting. Returns the leader, and then the follower.
  std::pair<ScriptedMember&, ScriptedMember&> join_with(ScriptedMember& other) {
    begin_join();
    end_join();
    other.end_join();
    return {is_leader_ ? *this : other, is_leader_ ? other : *this};
  }
  void begin_sync() {
    harness_.post(connection_, requests_.sync(is_));
    harness_.pause(head_start);
  }
  void sync(const std::vector<std::string>& assigned) { ask(requests_.sync(is_, assigned)); }
  void heartbeat() { ask(requests_.heartbeat(is_)); }
  void leave() { harness_.ask({requests_.leave(is_)}); }
  void reconnect() {
    harness_.recorder().close(std::exchange(connection_, harness_.recorder().open()));
  }

  // Sends heartbeats until one gets REBALANCE_IN_PROGRESS. If none does, the referee objects before
  // the loop ends.
  void hear_of_rebalance() {
    for (int left = 80; left > 0 && !harness_.referee().groups().is_rebalancing(is_.group);
         --left) {
      harness_.pause(head_start);
      heartbeat();
    }
  }
  void outlast_a_session() {
    constexpr int32_t interval_ms = 100;
    for (int32_t ms = -2 * interval_ms; ms < session_ms_; ms += interval_ms) {
      harness_.pause(milliseconds(interval_ms));
      heartbeat();
    }
  }

 private:
  Harness& harness_;
  Requests& requests_;
  int32_t session_ms_;
  uint64_t connection_;
  Membership is_;
  bool is_leader_ = false;
};

std::pair<ScriptedMember&, ScriptedMember&> rejoin(ScriptedMember& first, ScriptedMember& second) {
  first.begin_join();
  second.hear_of_rebalance();
  return second.join_with(first);
}

}  // namespace

void play_two_groups(Harness& harness, Requests& requests, const std::string& group) {
  ScriptedMember one(harness, requests, group + "-a");
  ScriptedMember other(harness, requests, group + "-b");
  one.join_alone();
  other.join_alone();
  one.heartbeat();
  one.leave();
  other.heartbeat();
  other.leave();
}

void play_rebalances(Harness& harness, Requests& requests, const std::string& group,
                     const Partition& partition) {
  ScriptedMember bystander(harness, requests, group + "-c");
  ScriptedMember older(harness, requests, group + "-d");
  ScriptedMember newer(harness, requests, group + "-d");
  bystander.join_alone();
  older.join_alone();
  newer.begin_join();
  older.hear_of_rebalance();
  bystander.heartbeat();
  bystander.leave();
  const Membership stale{older.is().group, older.is().generation + 1, older.is().member};
  older.ask(requests.commit(older.is(), {{partition, 1}}));
  older.sync({older.is().member});
  older.ask(requests.heartbeat(stale));
  older.ask(requests.heartbeat({stale.group, stale.generation, "stranger"}));
  {
    auto [leader, follower] = older.join_with(newer);
    follower.heartbeat();
    follower.begin_sync();
    leader.sync({leader.is().member, follower.is().member});
    follower.await();
  }
  {  // The leader's assignments leave out a member.
    auto [leader, follower] = rejoin(older, newer);
    leader.sync({leader.is().member});
    follower.sync({});
  }
  ScriptedMember third(harness, requests, group + "-d");
  auto [gone, left] = rejoin(older, newer);
  left.begin_sync();  // The next rebalance must end the wait of this SyncGroup.
  gone.begin_join();
  left.await();
  gone.leave();  // The member leaves while its own JoinGroup waits.
  gone.await();
  third.begin_join();
  harness.pause(head_start);
  left.leave();  // This must end the wait of the third member's JoinGroup.
  third.end_join();
  third.sync({third.is().member});
  ScriptedMember fourth(harness, requests, group + "-d");
  auto [leader, follower] = rejoin(fourth, third);
  follower.begin_sync();
  follower.leave();  // The member leaves while its own SyncGroup waits.
  follower.await();
  leader.leave();
}

void play_waits_beyond_a_session(Harness& harness, Requests& requests, const std::string& group) {
  constexpr int32_t session_ms = 700;
  // Within this time, a broker has looked for expired sessions again.
  constexpr milliseconds next_check{150};
  ScriptedMember older(harness, requests, group + "-e", session_ms);
  ScriptedMember newer(harness, requests, group + "-e", session_ms);
  older.join_alone();
  older.reconnect();
  newer.begin_join();
  older.outlast_a_session();
  auto [leader, follower] = older.join_with(newer);
  harness.pause(next_check);
  follower.begin_sync();
  leader.outlast_a_session();
  leader.sync({leader.is().member, follower.is().member});
  follower.await();
  harness.pause(next_check);
  follower.begin_join();
  leader.outlast_a_session();
  leader.join_with(follower);
  follower.begin_join();  // From now on the leader is silent, so its session must expire.
  follower.end_join();
  follower.leave();
}

}  // namespace kraftlab::own_broker
