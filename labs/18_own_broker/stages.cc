#include "labs/18_own_broker/stages.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <csignal>

#include "labs/18_own_broker/harness.h"
#include "labs/18_own_broker/members.h"
#include "labs/18_own_broker/requests.h"
#include "labs/grader/course/startable.h"
#include "labs/grader/run/run_kit.h"
#include "protocol/record_batch.h"

namespace kraftlab::own_broker {
namespace {

using std::chrono::milliseconds;

constexpr int64_t latest = -1;
constexpr int64_t earliest = -2;
constexpr int32_t long_wait_ms = 20'000;  // This is far more than answer_limit_s.
constexpr int long_session_ms = 45'000;
constexpr const char* quick_retries = "-X retry.backoff.ms=10 -X reconnect.backoff.ms=10";

class Stages {
 public:
  Stages(Harness& harness, const RunData& data)
      : harness_(harness),
        make_(~data.seed),
        requests_(make_),
        topic_(data.topics.at(0).name),
        first_{topic_, 0},
        second_{topic_, 1},
        beyond_{topic_, data.topics.at(0).partitions},
        other_{data.topics.at(1).name, 0},
        empty_{data.topics.at(2).name, 0},
        large_{data.topics.at(3).name, 0},
        unknown_{make_.word(8), 0},
        readers_(make_.word(7)),
        members_(make_.word(7)) {}

  void run() {
    constexpr std::array<std::pair<const char*, void (Stages::*)()>, stage_count> stages = {{
        {"Frames", &Stages::frames},
        {"ApiVersions", &Stages::api_versions},
        {"Metadata", &Stages::metadata},
        {"Produce", &Stages::produce},
        {"The log", &Stages::log},
        {"ListOffsets", &Stages::list_offsets},
        {"Fetch", &Stages::fetch},
        {"Long polling", &Stages::long_polling},
        {"Committed offsets", &Stages::committed_offsets},
        {"A group of one", &Stages::group_of_one},
        {"Rebalancing", &Stages::rebalancing},
        {"Session timeouts", &Stages::session_timeouts},
        {"Idempotence", &Stages::idempotence},
        {"Recovery of the log", &Stages::log_recovery},
        {"Recovery of the rest", &Stages::state_recovery},
    }};
    for (int number = 1; const auto& [title, stage] : stages) {
      if (!harness_.is_over()) {
        harness_.note({Note::Kind::Stage, number++, title});
        (this->*stage)();
        harness_.wait_for("a connection stays open", [&] { return recorder().connections() == 0; });
        recorder().set_treatment(nullptr);
      }
    }
    harness_.note({Note::Kind::Done, stage_count});
  }

 private:
  Recorder& recorder() { return harness_.recorder(); }
  int64_t end_of(const Partition& partition) const {
    return harness_.referee().logs().end_offset(partition);
  }
  int some(uint64_t low, uint64_t high) { return static_cast<int>(make_.number(low, high)); }

  std::string lines(int count) {
    std::string text;
    for (int i = 0; i < count; ++i) {
      text += make_.word(make_.number(5, 12)) + "\n";
    }
    return text;
  }

  // Starts kcat with just enough lines to fill `batches` batches, so that their number does not
  // depend on the machine's speed.
  Kcat* start_producer(const Partition& to, int batches, const std::string& more = "") {
    const int size = some(2, 4);
    return harness_.start_kcat(
        "producer",
        fmt::format("-P -t {} -p {} -X batch.num.messages={} -X linger.ms=1000{}", to.topic,
                    to.index, size, more),
        lines(batches * size));
  }
  void run_producer(const Partition& to, int batches, const std::string& more = "") {
    harness_.end_kcat(start_producer(to, batches, more));
  }
  static std::string idempotent() {
    return fmt::format(" -X enable.idempotence=true {}", quick_retries);
  }

  void run_consumer(const Partition& from, const std::string& more) {
    harness_.run_kcat("consumer", fmt::format("-C -t {} -p {} -X fetch.wait.max.ms=20 {}",
                                              from.topic, from.index, more));
  }

  Kcat* start_member(const std::string& name, int session_ms = long_session_ms) {
    return harness_.start_kcat(
        name, fmt::format("-G {} -X auto.offset.reset=earliest -X heartbeat.interval.ms=100 "
                          "-X session.timeout.ms={} -X fetch.wait.max.ms=200 {}",
                          members_, session_ms, topic_));
  }

  Groups::Stable await_members(size_t count) {
    std::optional<Groups::Stable> group;
    harness_.wait_for(fmt::format("the group does not settle with {}", counted(count, "member")),
                      [&] {
                        group = harness_.referee().groups().stable(members_);
                        return group && group->members.size() == count;
                      });
    return group.value_or(Groups::Stable{});
  }

  void lose_answer_of_batch(int number) {
    recorder().set_treatment([number](ApiKey key, const Field& /*body*/) mutable {
      return Treatment{.loses_answer = key == ApiKey::Produce && --number == 0};
    });
  }

  void await_lost_answers(int count) {
    harness_.wait_for("the planned fault does not fire",
                      [&] { return recorder().lost_answers() == count; });
  }

  void frames() {
    harness_.start_broker();
    harness_.ask({requests_.api_versions(), requests_.api_versions()});
    if (harness_.is_over()) {
      return;
    }
    const uint64_t connection = recorder().open();
    std::string glued;
    for (int i = 0; i < 30; ++i) {
      const std::string request = requests_.api_versions();
      recorder().announce(connection, request, glue_fault);
      glued += request;
    }
    recorder().send(connection, glued);
    harness_.await_answers(connection);
    // The broker must serve this second connection while the first is open.
    harness_.ask({requests_.api_versions()});
    if (harness_.is_over()) {
      return;
    }
    const std::string split = requests_.api_versions();
    recorder().announce(connection, split, split_fault);
    const std::array<size_t, 5> cuts = {0, make_.number(1, 3), make_.number(5, 11),
                                        split.size() - 1, split.size()};
    for (size_t i = 1; i < cuts.size(); ++i) {
      recorder().send(connection, split.substr(cuts.at(i - 1), cuts.at(i) - cuts.at(i - 1)));
      harness_.pause(milliseconds(50));
    }
    harness_.await_answers(connection);
    // The client dies in the middle of a frame.
    recorder().send(connection, split.substr(0, cuts[2]));
    harness_.await_answers(connection);
    recorder().close(connection);
    const uint64_t broken = recorder().open();
    harness_.post(broken, requests_.api_versions());
    harness_.await_answers(broken);
    recorder().reset(broken);
    harness_.pause(milliseconds(50));
    harness_.ask({requests_.newer_api_versions(3, INT16_MAX), requests_.api_versions()});
  }

  // kcat has accepted the versions once it asks for Metadata. The recorder holds that request back,
  // because the broker need not know Metadata in this stage.
  void api_versions() {
    harness_.ask(
        {requests_.api_versions(), requests_.newer_api_versions(1), requests_.unknown_api()});
    harness_.ask({requests_.newer_metadata()});
    bool has_asked = false;
    recorder().set_treatment([&](ApiKey key, const Field& /*body*/) {
      has_asked |= key == ApiKey::Metadata;
      return Treatment{.delay = milliseconds(key == ApiKey::Metadata ? long_wait_ms : 0)};
    });
    Kcat* kcat = harness_.start_kcat("lister", "-L");
    harness_.wait_for("kcat does not ask for Metadata", [&] { return has_asked; });
    harness_.end_kcat(kcat, SIGKILL);
    harness_.wait_for("a connection stays open", [&] { return recorder().connections() == 0; });
    recorder().set_treatment(nullptr);
  }

  void metadata() {
    harness_.run_kcat("lister", "-L -m 20");
    harness_.run_kcat("lister", "-L -m 20 -t " + topic_);
    harness_.ask({requests_.metadata({}),
                  requests_.metadata({other_.topic, unknown_.topic, topic_}),
                  requests_.metadata({unknown_.topic})});
  }

  void produce() {
    run_producer(first_, 3);
    run_producer(second_, 2, " -X acks=1");
    harness_.ask({requests_.produce({{first_, requests_.batch(1)},
                                     {beyond_, requests_.batch(1)},
                                     {other_, requests_.batch(some(2, 5))},
                                     {{topic_, -1}, requests_.batch(1)},
                                     {unknown_, requests_.batch(1)}})});
    const std::array small = {requests_.batch(2), requests_.batch(3)};
    two_batches_ = static_cast<int32_t>(small[0].size() + small[1].size());
    harness_.ask(
        {requests_.produce({{large_, small[0]}}), requests_.produce({{large_, small[1]}}),
         requests_.produce({{large_, requests_.large_batch(make_.number(70'000, 90'000))}}),
         requests_.produce({{large_, requests_.batch(1)}})});
    harness_.ask({requests_.produce({{other_, small[0] + "x"}})});
    harness_.ask({requests_.produce({{other_, small[0].substr(0, small[0].size() - 1)}})});
    if (harness_.is_over()) {
      return;
    }
    const uint64_t connection = recorder().open();
    for (const int16_t acks : {int16_t{0}, int16_t{-1}}) {
      const std::string request = requests_.produce({{other_, requests_.batch(2)}}, acks);
      recorder().announce(connection, request);
      recorder().send(connection, request);
    }
    harness_.await_answers(connection);
    recorder().close(connection);
  }

  void log() {
    for (const Partition& partition : {first_, second_, other_}) {
      harness_.ask({requests_.produce({{partition, requests_.batch(some(1, 3))}})});
      harness_.read_log(partition);
    }
    run_producer(first_, 1);
    harness_.read_log(first_);
  }

  void list_offsets() {
    harness_.run_kcat("offsets", fmt::format("-Q -m 20 -t {0}:0:-1 -t {0}:1:-2", topic_));
    harness_.ask({requests_.list_offsets({{first_, earliest},
                                          {second_, latest},
                                          {beyond_, latest},
                                          {empty_, latest},
                                          {unknown_, earliest}})});
  }

  void fetch() {
    run_consumer(first_, "-o beginning -e");
    run_consumer(second_, "-o 1 -e");  // Offset 1 is inside the first batch.
    const int64_t end = end_of(first_);
    constexpr int32_t about_two_batches = 250;
    harness_.ask(
        {requests_.fetch({{first_, some(5, static_cast<uint64_t>(end - 1))},
                          {second_, end_of(second_)},
                          {other_, end_of(other_) - 1},
                          {empty_, 0}},
                         0),
         requests_.fetch({{first_, 0}}, 0, about_two_batches), requests_.fetch({{first_, 0}}, 0, 1),
         requests_.fetch({{first_, end + 1}, {second_, -1}, {beyond_, 0}, {unknown_, 0}}, 0)});
    harness_.ask({requests_.fetch({{large_, 0}, {first_, 0}}, 0, two_batches_),
                  requests_.fetch({{large_, 1}}, 0, two_batches_ - 1),
                  requests_.fetch({{large_, 2}}, 0, 1000),
                  requests_.fetch({{large_, 5}}, 0, 1000)});
  }

  void long_polling() {
    // The referee demands half of this wait, which is well above the clients' usual 500 ms.
    constexpr int32_t short_wait_ms = 1800;
    const uint64_t connection = recorder().open();
    harness_.post(connection, requests_.fetch({{first_, end_of(first_)}}, short_wait_ms));
    // This request must wait behind the Fetch.
    harness_.post(connection, requests_.api_versions());
    harness_.pause(milliseconds(50));
    while (!harness_.is_over() && recorder().is_waiting(connection)) {
      harness_.ask(
          // An append to another partition must neither end nor renew the Fetch's wait.
          {requests_.produce({{other_, requests_.batch(1)}})});
      harness_.pause(milliseconds(short_wait_ms / 3));
    }
    harness_.post(
        connection,
        requests_.fetch({{first_, end_of(first_)}, {second_, end_of(second_)}}, long_wait_ms));
    harness_.pause(milliseconds(50));
    harness_.ask({requests_.produce({{second_, requests_.batch(1)}})});
    harness_.await_answers(connection);
    harness_.ask({requests_.fetch({{first_, end_of(first_) + 1}}, long_wait_ms),
                  requests_.fetch({{first_, end_of(first_)}, {second_, 0}}, long_wait_ms),
                  requests_.fetch({{first_, end_of(first_)}, {beyond_, 0}}, long_wait_ms)});
    bool has_fetched = false;
    recorder().set_treatment([&](ApiKey key, const Field& /*body*/) {
      has_fetched |= key == ApiKey::Fetch;
      return Treatment();
    });
    Kcat* consumer = harness_.start_kcat(
        "consumer", fmt::format("-C -t {} -p 0 -o {} -c 1 -X fetch.wait.max.ms={}", topic_,
                                end_of(first_), long_wait_ms));
    harness_.wait_for("kcat does not fetch", [&] { return has_fetched; });
    recorder().set_treatment(nullptr);
    // Two Fetches wait for the same append.
    harness_.post(
        connection,
        requests_.fetch({{first_, end_of(first_)}, {second_, end_of(second_)}}, long_wait_ms));
    harness_.pause(milliseconds(100));
    run_producer(first_, 1);
    harness_.await_answers(connection);
    recorder().close(connection);
    harness_.end_kcat(consumer);
  }

  void committed_offsets() {
    const std::string stored =
        fmt::format("-o stored -X group.id={} -X auto.offset.reset=earliest", readers_);
    run_consumer(first_, fmt::format("{} -c {}", stored, some(3, 6)));
    run_consumer(first_, stored + " -e");
    const std::string others = make_.word(7);
    harness_.ask(
        {requests_.offset_fetch(others, {first_}),
         requests_.commit({others}, {{first_, 4}, {second_, some(1, 4)}, {other_, some(5, 6)}}),
         requests_.commit({others}, {{first_, some(1, 3)}, {second_, 0}}),
         requests_.offset_fetch(others, {first_, second_, other_, empty_}),
         requests_.offset_fetch(readers_, {first_, second_})});
  }

  void group_of_one() {
    for (const char* name : {"member-1", "member-2"}) {
      Kcat* member = start_member(name);
      await_members(1);
      harness_.end_kcat(member, SIGTERM);
    }
    play_two_groups(harness_, requests_, members_);
  }

  void rebalancing() {
    recorder().set_treatment(
        [](ApiKey key, const Field& body) {  // Delay the leader's SyncGroup, so that it comes last.
          const bool is_leaders = key == ApiKey::SyncGroup && body["assignments"].number > 1;
          return Treatment{.delay = milliseconds(is_leaders ? 200 : 0)};
        });
    Kcat* older = start_member("member-3");
    await_members(1);
    Kcat* newer = start_member("member-4");
    const Groups::Stable group = await_members(2);
    if (harness_.is_over()) {
      return;
    }
    const Membership stranger{members_, group.generation, make_.word(9)};
    const Membership stale{members_, group.generation - 1, group.members.front()};
    constexpr int64_t false_offset = 1000;
    for (const Membership& from : {stranger, stale}) {
      harness_.ask({requests_.heartbeat(from), requests_.sync(from),
                    requests_.commit(from, {{other_, false_offset}}),
                    requests_.offset_fetch(members_, {other_})});
    }
    harness_.ask({requests_.leave(stranger), requests_.join(stranger)});
    harness_.end_kcat(older, SIGTERM);
    await_members(1);
    harness_.end_kcat(newer, SIGTERM);
    play_rebalances(harness_, requests_, members_, other_);
  }

  void session_timeouts() {
    constexpr int short_session_ms = 1500;
    Kcat* survivor = start_member("member-5");
    await_members(1);
    Kcat* victim = start_member("member-6", short_session_ms);
    await_members(2);
    // The victim's heartbeats must keep it in the group for longer than one session.
    harness_.pause(milliseconds(short_session_ms + 300));
    await_members(2);
    harness_.end_kcat(victim, SIGKILL);
    await_members(1);
    harness_.end_kcat(survivor, SIGTERM);
    play_waits_beyond_a_session(harness_, requests_, members_);
  }

  void idempotence() {
    lose_answer_of_batch(some(2, 3));
    run_producer(first_, 4, idempotent());
    await_lost_answers(1);
    run_producer(first_, 1, idempotent());
    harness_.ask({requests_.init_producer_id()});
    const int64_t id = harness_.referee().logs().last_producer_id();
    constexpr int in_flight = 5;
    std::vector<std::string> requests;
    const std::string oldest = requests_.batch(2, {id, 0});
    for (int i = 0; i < in_flight; ++i) {
      requests.push_back(
          requests_.produce({{second_, i == 0 ? oldest : requests_.batch(2, {id, 2 * i})}}));
    }
    requests.insert(requests.end(),
                    {requests_.produce({{second_, oldest}}),
                     requests_.produce({{second_, requests_.batch(1, {id, (2 * in_flight) + 1})}}),
                     requests_.produce({{other_, requests_.batch(2, {id, 0})}}),
                     requests_.produce({{second_, requests_.batch(1, {id, 2 * in_flight})}}),
                     requests_.produce({{other_, requests_.batch(2, {id, 0, 1})}})});
    retries_ = {requests.at(1), requests.back()};
    requests.insert(requests.end(),
                    // The oldest batch is no longer one of the producer's last five.
                    {requests_.produce({{second_, oldest}}),
                     requests_.produce({{second_, requests_.batch(1, {id, 2})}}),
                     requests_.produce({{first_, requests_.batch(1, {id, 1})}}),
                     requests_.produce({{first_, requests_.batch(1, {id + 1000, 0})}})});
    harness_.ask(requests);
    harness_.read_log(first_);
    harness_.read_log(second_);
  }

  void log_recovery() {
    harness_.kill_broker();
    harness_.start_broker();
    run_producer(first_, 1);
    run_consumer(first_, "-o beginning -e");
    harness_.kill_broker();
    for (const Partition& partition : {first_, second_}) {
      std::string torn = requests_.batch(some(2, 4));
      torn.replace(0, sizeof(int64_t), number_bytes(end_of(partition), sizeof(int64_t)));
      torn.resize(partition == first_
                      ? make_.number(kafka::batch::header_bytes, torn.size() - 1)
                      : make_.number(1, kafka::batch::bytes_before_length_counts - 1));
      harness_.append_to_log(partition, torn);
    }
    harness_.start_broker();
    harness_.ask({requests_.list_offsets({{first_, latest}, {second_, latest}, {large_, latest}})});
    for (const Partition& partition : {first_, second_, other_, empty_}) {
      harness_.ask({requests_.produce({{partition, requests_.batch(1)}})});
      harness_.read_log(partition);
      harness_.ask({requests_.fetch({{partition, 0}}, 0)});
    }
  }

  void state_recovery() {
    harness_.ask({requests_.offset_fetch(readers_, {first_}),
                  requests_.offset_fetch(members_, {first_, second_, other_})});
    harness_.ask(retries_);
    play_two_groups(harness_, requests_, members_);
    const std::string odd_group = readers_ + " \"1\",\n" + members_;
    harness_.ask({requests_.commit({odd_group}, {{first_, some(1, 5)}, {second_, 0}})});
    lose_answer_of_batch(2);
    Kcat* producer = start_producer(second_, 3, idempotent());
    await_lost_answers(2);
    recorder().set_accepting(
        false);  // kcat's retry must not reach the broker that is about to die.
    harness_.ask(
        {requests_.init_producer_id(), requests_.commit({readers_}, {{first_, some(1, 5)}})});
    harness_.kill_broker();
    harness_.start_broker();
    recorder().set_accepting(true);
    harness_.end_kcat(producer);
    harness_.read_log(second_);
    harness_.ask({requests_.init_producer_id(), requests_.offset_fetch(readers_, {first_, second_}),
                  requests_.offset_fetch(odd_group, {first_, second_})});
    // A broker that counts its member ids from the start would repeat them now.
    play_two_groups(harness_, requests_, members_);
    run_consumer(first_, fmt::format("-o stored -X group.id={} -e", readers_));
  }

  Harness& harness_;
  WordMaker make_;
  Requests requests_;
  std::string topic_;
  Partition first_;
  Partition second_;
  Partition beyond_;  // The first partition that the topic does not have.
  Partition other_;
  Partition empty_;  // This partition stays empty until the broker has restarted.
  Partition large_;  // This partition gets two small batches, a large one, and a small one.
  Partition unknown_;
  std::string readers_;      // The name of a group that only commits offsets.
  std::string members_;      // The name of a group that kcat joins.
  int32_t two_batches_ = 0;  // The size in bytes of the first two batches in large_.
  // Produce requests that the broker must still recognize as retries after a restart.
  std::vector<std::string> retries_;
};

}  // namespace

RunData make_data(uint64_t seed) {
  WordMaker make(seed);
  RunData data{.lab = "18", .seed = seed, .lab_version = 2};
  const std::vector<uint64_t> partition_counts = {make.number(2, 4), 1, make.number(1, 2), 1};
  std::string topics;
  for (const uint64_t partitions : partition_counts) {
    data.topics.push_back({.name = make.word(6), .partitions = static_cast<int>(partitions)});
    topics +=
        fmt::format("{}{}:{}", topics.empty() ? "" : ",", data.topics.back().name, partitions);
  }
  data.acts = {{{"TOPICS", topics}}};
  data.served_topics = {topics};
  return data;
}

Result<RunEnd> run_stages(const RunPlan& plan, const RunData& data,
                          const std::filesystem::path& folder) {
  if (!on_path("kcat")) {
    TRY(add_deed(folder, action::Missing{"kcat", "apt-get install kcat"}));
    return RunEnd{};
  }
  Harness harness(plan, data, folder);
  harness.begin();
  Stages(harness, data).run();
  return harness.finish();
}

}  // namespace kraftlab::own_broker
