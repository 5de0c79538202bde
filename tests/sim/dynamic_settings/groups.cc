// Rows for consumer groups, share groups and streams groups, each with members.
#include <type_traits>

#include "broker/core/replica/replica_table.h"
#include "broker/core/share/share_partition.h"
#include "protocol/api/68_consumer_group_heartbeat.h"
#include "protocol/api/76_share_group_heartbeat.h"
#include "protocol/api/78_share_fetch.h"
#include "protocol/api/88_streams_group_heartbeat.h"
#include "tests/sim/dynamic_settings/trial.h"

namespace kafka::sim::dynamic {
namespace {

constexpr const char* first_id = "Zmlyc3QtbWVtYmVyLW9mLWc";
constexpr const char* second_id = "c2Vjb25kLW1lbWJlci1vZmc";

template <class Request, class Response>
class Member {
 public:
  Member(Trial& trial, const char* id) : trial_(trial), id_(id) {}

  Response join() {
    Request request{.group_id = group_name, .member_id = id_};
    if constexpr (std::is_same_v<Request, StreamsGroupHeartbeatRequest>) {
      request.topology = {0, {{"0", {topic_name}, {}, {{.name = "changes"}}}}};
      request.active_tasks = request.standby_tasks = request.warmup_tasks.emplace();
      request.process_id = id_;
    } else {
      request.subscribed_topic_names = {{topic_name}};
    }
    if constexpr (requires { request.topic_partitions; }) {
      request.topic_partitions.emplace();
    }
    if constexpr (requires { request.rebalance_timeout_ms; }) {
      request.rebalance_timeout_ms = 60'000;
    }
    const Response response = ask(request);
    require(response.error_code == 0, "a member joins: " + response.error_message.value_or(""));
    return response;
  }
  Response heartbeat() { return heartbeat(epoch_); }
  void leave() { heartbeat(-1); }

 private:
  Response heartbeat(int32_t epoch) {
    return ask({.group_id = group_name, .member_id = id_, .member_epoch = epoch});
  }
  Response ask(const Request& request) {
    const Response response = trial_.socket().ask<Response>(request);
    epoch_ = response.member_epoch;
    return response;
  }

  Trial& trial_;
  std::string id_;
  int32_t epoch_ = 0;
};

using ConsumerMember = Member<ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse>;
using ShareMember = Member<ShareGroupHeartbeatRequest, ShareGroupHeartbeatResponse>;
using StreamsMember = Member<StreamsGroupHeartbeatRequest, StreamsGroupHeartbeatResponse>;

void start_coordinator(Trial& trial, ConfigMap properties = {}) {
  for (const std::string family : {"consumer", "share", "streams"}) {
    properties["group." + family + ".min.session.timeout.ms"] = "6000";
    properties["group." + family + ".assignment.interval.ms"] = "0";
  }
  properties["group.streams.initial.rebalance.delay.ms"] = "0";
  trial.start({.properties = properties});
  require(trial.script().create_topic("changes") && trial.script().find_coordinator(group_name),
          "there is a coordinator");
  trial.run_for(soon_ms);
}

// --- members

template <class Kind>
bool tells_a_member_the_interval(Trial& trial) {
  start_coordinator(trial);
  Kind member(trial, first_id);
  member.join();
  trial.change();
  return member.heartbeat().heartbeat_interval_ms == to_int(trial.row().after);
}

// As in Apache Kafka, the timeout counts from the member's next heartbeat on.
template <class Kind>
bool removes_a_silent_member_sooner(Trial& trial) {
  start_coordinator(trial);
  Kind member(trial, first_id);
  member.join();
  trial.run_for(1'000);
  member.heartbeat();  // the next one has nothing to store
  trial.change();
  member.heartbeat();
  trial.run_for(to_int(trial.row().after) + soon_ms);
  return ErrorCode{member.heartbeat().error_code} == ErrorCode::UnknownMemberId;
}

template <class Kind>
bool makes_the_postponed_assignment(Trial& trial) {
  start_coordinator(trial);
  Kind(trial, first_id).join();
  trial.run_for(1'000);
  Kind second(trial, second_id);
  const int32_t epoch = second.join().member_epoch;
  trial.change();
  return second.heartbeat().member_epoch > epoch;
}

template <class Tasks>
bool has_any(const std::optional<Tasks>& tasks) {
  return tasks && !tasks->empty();
}

// As in Apache Kafka, a delay that has begun keeps its length.
bool delays_the_next_first_member(Trial& trial) {
  start_coordinator(trial);
  StreamsMember member(trial, first_id);
  require(has_any(member.join().active_tasks), "there is no delay at first");
  trial.change();
  member.leave();
  return !has_any(member.join().active_tasks);
}

bool gives_a_stable_group_a_standby_task(Trial& trial) {
  start_coordinator(trial);
  StreamsMember first(trial, first_id);
  StreamsMember second(trial, second_id);
  first.join();
  second.join();
  first.heartbeat();
  trial.change();
  return has_any(second.heartbeat().standby_tasks);
}

template <auto field>
bool tells_a_stream_thread(Trial& trial) {
  start_coordinator(trial);
  StreamsMember member(trial, first_id);
  member.join();
  trial.change();
  return member.heartbeat().*field == to_int(trial.row().after);
}

bool tells_a_stream_thread_of_its_missing_tag(Trial& trial) {
  start_coordinator(trial);
  StreamsMember member(trial, first_id);
  require(member.join().status->empty(), "the member has no status at first");
  trial.change();
  return !member.heartbeat().status->empty();
}

// --- records of a share group

class ShareConsumer {
 public:
  using Acquired = std::vector<ShareFetchResponse::AcquiredRecords>;

  explicit ShareConsumer(Trial& trial) : trial_(trial) {
    start_coordinator(trial, {{"group.share.min.record.lock.duration.ms", "1000"},
                              {"transaction.partition.verification.enable", "false"}});
    ShareMember member(trial, first_id);
    member.join();
    for (int i = 0; i < 3; ++i) {  // the share coordinator creates its topic, and the group's state
      trial.run_for(soon_ms);
      member.heartbeat();
    }
  }

  // `type` acknowledges offset 0.
  void send(int32_t max_wait_ms, std::optional<AcknowledgeType> type = {}) {
    ShareFetchRequest request{.group_id = group_name,
                              .member_id = first_id,
                              .share_session_epoch = epoch_++,
                              .max_bytes = 0,
                              .is_renew_ack = type == AcknowledgeType::Renew,
                              .topics = {{trial_.script().topic_id(topic_name), {{}}}}};
    if (type) {
      request.topics[0].partitions[0].acknowledgement_batches = {
          {0, 0, {static_cast<int8_t>(*type)}}};
    }
    if (!request.is_renew_ack) {
      request.max_wait_ms = max_wait_ms;
      request.min_bytes = 1;
      request.max_bytes = request.max_records = request.batch_size = 1 << 20;
    }
    socket().send(request);
  }
  // Empty also if no response comes soon.
  ShareFetchResponse::PartitionData receive() {
    const auto response = socket().receive<ShareFetchResponse>();
    require(!response || response->error_code == 0, "the session works");
    return response && !response->responses.empty() ? response->responses[0].partitions.at(0)
                                                    : ShareFetchResponse::PartitionData{};
  }
  bool receives_records() { return !receive().acquired_records.empty(); }
  Acquired fetch(std::optional<AcknowledgeType> type = {}) {
    send(100, type);
    return receive().acquired_records;
  }

 private:
  Socket& socket() { return socket_ ? *socket_ : socket_.emplace(trial_.script()); }

  Trial& trial_;
  std::optional<Socket> socket_;
  int32_t epoch_ = 0;
};

void acquire_first_batch(Trial& trial, ShareConsumer& consumer, int records = 1) {
  consumer.fetch();  // the group starts at the end of the log
  trial.append({.records = records});
  require(!consumer.fetch().empty(), "the member acquires records");
}

bool starts_a_joined_group_at_the_beginning(Trial& trial) {
  ShareConsumer consumer(trial);
  trial.append({});
  trial.change();
  return !consumer.fetch().empty();
}

bool archives_a_record_in_flight(Trial& trial) {
  ShareConsumer consumer(trial);
  acquire_first_batch(trial, consumer);
  require(!consumer.fetch(AcknowledgeType::Release).empty(), "the record is delivered again");
  trial.change();
  return consumer.fetch(AcknowledgeType::Release).empty();
}

bool gives_a_waiting_fetch_more_locks(Trial& trial) {
  ShareConsumer consumer(trial);
  acquire_first_batch(trial, consumer, 100);
  trial.append({});
  consumer.send(20'000);
  require(!consumer.receives_records(), "the fetch waits");
  trial.change();
  return consumer.receives_records();
}

bool gives_a_waiting_fetch_uncommitted_records(Trial& trial) {
  ShareConsumer consumer(trial);
  acquire_first_batch(trial, consumer);
  require(trial.produce_in_unknown_transaction() == ErrorCode::None, "a transaction is open");
  consumer.send(20'000);
  require(!consumer.receives_records(), "the fetch waits");
  trial.change();
  return consumer.receives_records();
}

// The timer of locks is set for offset 0, which keeps its long lock.
bool ends_the_next_lock_sooner(Trial& trial) {
  ShareConsumer consumer(trial);
  acquire_first_batch(trial, consumer);
  trial.change();
  acquire_first_batch(trial, consumer);
  trial.run_for(1'500);
  return consumer.fetch() == ShareConsumer::Acquired{{1, 1, 2}};
}

bool ends_a_renewed_lock_sooner(Trial& trial) {
  ShareConsumer consumer(trial);
  acquire_first_batch(trial, consumer);
  trial.change();
  consumer.fetch(AcknowledgeType::Renew);
  trial.run_for(1'500);
  return consumer.fetch() == ShareConsumer::Acquired{{0, 0, 2}};
}

bool refuses_to_renew_a_lock(Trial& trial) {
  ShareConsumer consumer(trial);
  acquire_first_batch(trial, consumer);
  trial.change();
  consumer.send(0, AcknowledgeType::Renew);
  return consumer.receive().acknowledge_error_code != 0;
}

// Rejects a record after the change. Returns the batches in the dead-letter topic.
Bytes dead_letters_after_change(Trial& trial, const std::string& topic, const ConfigMap& group = {},
                                bool creates_topic = true) {
  ShareConsumer consumer(trial);
  require(!creates_topic ||
              trial.script().create_topic(topic, {{"errors.deadletterqueue.group.enable", "true"}}),
          "the dead-letter topic exists");
  require(
      group.empty() || trial.script().alter_configs(ConfigResourceType::Group, group_name, group),
      "the group has its other settings");
  acquire_first_batch(trial, consumer);
  const int64_t end = trial.log().log_end_offset();
  trial.change();
  consumer.fetch(AcknowledgeType::Reject);
  trial.run_for(2'000);  // The attempt after the topic's creation follows a pause.
  Partition* letters = trial.node().replicas().find(topic, 0);
  const int64_t first = topic == topic_name ? end : 0;
  return letters == nullptr || letters->high_watermark() == first
             ? Bytes()
             : letters->log().read_bytes(first, 1 << 20, letters->high_watermark()).value();
}

constexpr const char* dead_letter_setting = "errors.deadletterqueue.topic.name";

bool writes_a_dead_letter(Trial& trial) {
  return !dead_letters_after_change(trial, "dlq.t").empty();
}

bool copies_the_record(Trial& trial) {
  const Bytes letters = dead_letters_after_change(trial, "dlq.t", {{dead_letter_setting, "dlq.t"}});
  bool has_value = false;
  require(!letters.empty(), "there is a dead letter");
  for_each_record(letters, [&](const RecordView& record) {
    has_value = record.value.has_value();
  }).value();
  return has_value;
}

bool accepts_another_prefix(Trial& trial) {
  return !dead_letters_after_change(trial, "bad.t", {{dead_letter_setting, "bad.t"}}).empty();
}

bool creates_the_dead_letter_topic(Trial& trial) {
  const ConfigMap group{{dead_letter_setting, "dlq.t"}};
  return !dead_letters_after_change(trial, "dlq.t", group, false).empty();
}

// The row's topic is its own dead-letter topic.
bool opens_the_topic_to_dead_letters(Trial& trial) {
  const ConfigMap group{{dead_letter_setting, topic_name}};
  return !dead_letters_after_change(trial, topic_name, group, false).empty();
}

template <class Kind>
void add_member_rows(const std::string& family, std::vector<Row>& rows) {
  using enum Level;
  rows.insert(rows.end(), {{Group, family + ".heartbeat.interval.ms", "5000", "7000",
                            tells_a_member_the_interval<Kind>},
                           {Group, family + ".session.timeout.ms", "45000", "6000",
                            removes_a_silent_member_sooner<Kind>},
                           {Group, family + ".assignment.interval.ms", "15000", "500",
                            makes_the_postponed_assignment<Kind>}});
}

}  // namespace

std::vector<Row> rows_of_groups() {
  using enum Level;
  std::vector<Row> rows = {
      {Group, "streams.initial.rebalance.delay.ms", "0", "5000", delays_the_next_first_member},
      {Group, "streams.num.standby.replicas", "0", "1", gives_a_stable_group_a_standby_task},
      {Group, "streams.acceptable.recovery.lag", "10000", "5",
       tells_a_stream_thread<&StreamsGroupHeartbeatResponse::acceptable_recovery_lag>},
      {Group, "streams.task.offset.interval.ms", "60000", "20000",
       tells_a_stream_thread<&StreamsGroupHeartbeatResponse::task_offset_interval_ms>},
      {Group, "streams.rack.aware.assignment.tags", "", "zone",
       tells_a_stream_thread_of_its_missing_tag},

      {Group, "share.auto.offset.reset", "latest", "earliest",
       starts_a_joined_group_at_the_beginning},
      {Group, "share.delivery.count.limit", "5", "2", archives_a_record_in_flight},
      {Group, "share.isolation.level", "read_committed", "read_uncommitted",
       gives_a_waiting_fetch_uncommitted_records},
      {Group, "share.partition.max.record.locks", "100", "200", gives_a_waiting_fetch_more_locks},
      {Group, "share.record.lock.duration.ms", "30000", "1000", ends_the_next_lock_sooner},
      {Group, "share.record.lock.duration.ms", "30000", "1000", ends_a_renewed_lock_sooner},
      {Group, "share.renew.acknowledge.enable", "true", "false", refuses_to_renew_a_lock},

      {Group, dead_letter_setting, "", "dlq.t", writes_a_dead_letter},
      {Group, "errors.deadletterqueue.copy.record.enable", "false", "true", copies_the_record},
      {Broker, "errors.deadletterqueue.topic.name.prefix", "dlq.", "bad.", accepts_another_prefix},
      {Broker, "errors.deadletterqueue.auto.create.topics.enable", "false", "true",
       creates_the_dead_letter_topic},
      {Topic,
       "errors.deadletterqueue.group.enable",
       "false",
       "true",
       opens_the_topic_to_dead_letters,
       {},
       {{"errors.deadletterqueue.topic.name.prefix", topic_name}}},
  };
  add_member_rows<ConsumerMember>("consumer", rows);
  add_member_rows<ShareMember>("share", rows);
  add_member_rows<StreamsMember>("streams", rows);
  return rows;
}

}  // namespace kafka::sim::dynamic
