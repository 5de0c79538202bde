#include "labs/console/cluster/customers.h"

#include <fmt/format.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <thread>
#include <utility>

#include "broker/base/text.h"
#include "broker/client/producer/producer.h"
#include "broker/evidence/live.h"
#include "labs/console/cluster/metadata_survey.h"
#include "labs/console/cluster/order_tally.h"
#include "labs/console/cluster/partition_reader.h"
#include "labs/console/cluster/topic_config.h"
#include "labs/console/cluster/topics.h"

namespace kraftlab::console {
namespace {

constexpr std::chrono::milliseconds order_interval{20};
constexpr std::chrono::milliseconds order_reading_interval{200};
// The producer stops after this time, and the consumer reads for as long again.
constexpr std::chrono::minutes ordering_max{10};
constexpr std::string_view order_prefix = "order ";
constexpr const char* slow_follower_setting = "kraftlab.slow.follower.topic";

struct CustomerPlan {
  std::string acks;
  int64_t replicas = 0;
  bool is_idempotent = false;
  bool has_slow_followers = false;
  int64_t min_in_sync = 0;  // With 0, the cluster's min.insync.replicas applies.
  std::string topic;
};

CustomerPlan customer_plan_in(const json& wanted) {
  const json acks = wanted.value("acks", json());
  if (acks != "0" && acks != "1" && acks != "all") {
    throw Refusal(400, R"('acks' has to be "0", "1" or "all")");
  }
  return {.acks = acks,
          .replicas = number_field(wanted, "replicas", 1, INT16_MAX),
          .is_idempotent = flag_field(wanted, "idempotent").value_or(true) && acks == "all",
          .has_slow_followers = flag_field(wanted, "slow_followers").value_or(true),
          .min_in_sync = wanted.contains("min_in_sync")
                             ? number_field(wanted, "min_in_sync", 0, INT16_MAX)
                             : 0};
}

// The delivery timeout outlasts a failover of Apache Kafka. One request at a time keeps the order.
kafka::ProducerConfig producer_config_for(const CustomerPlan& plan, const ClusterAccess& cluster) {
  return cluster.config<kafka::ProducerConfig>(
      {{"client.id", "customers"},
       {"acks", plan.acks},
       {"enable.idempotence", plan.is_idempotent ? "true" : "false"},
       {"max.in.flight.requests.per.connection", "1"},
       {"max.block.ms", "5000"},
       {"request.timeout.ms", "5000"},
       {"delivery.timeout.ms", "20000"}});
}

// Returns N for the value "order N", and 0 for any other value.
size_t order_number_in(std::string_view value) {
  return value.starts_with(order_prefix)
             ? kafka::parse_number<size_t>(value.substr(order_prefix.size())).value_or(0)
             : 0;
}

}  // namespace

class Customers::Run {
 public:
  Run(CustomerPlan plan, const Customers& owner)
      : plan_(std::move(plan)),
        admin_(owner.admin_),
        consumer_(owner.cluster_.bootstrap, "shop", owner.cluster_.security),
        watcher_(owner.cluster_.bootstrap, kafka::evidence::console_client_id,
                 owner.cluster_.security),
        survey_(watcher_, addresses_of(owner.cluster_.bootstrap)),
        sender_([this, config = producer_config_for(plan_, owner.cluster_)](
                    const std::stop_token& stop) { send_all(config, stop); }),
        reader_([this](const std::stop_token& stop) { read_all(stop); }) {}

  const std::string& topic() const { return plan_.topic; }
  void stop_ordering() { is_ordering_ = false; }

  void end() {
    sender_.request_stop();
    reader_ = std::jthread();
    sender_ = std::jthread();
  }

  json state() const {
    const std::scoped_lock lock(mutex_);
    json state = tally_.counts(is_final_);
    state.update({{"state", is_ordering_  ? "ordering"
                            : is_reading_ ? "finishing"
                                          : "finished"},
                  {"topic", plan_.topic},
                  {"acks", plan_.acks},
                  {"replicas", plan_.replicas},
                  {"idempotent", plan_.is_idempotent},
                  {"slow_followers", plan_.has_slow_followers},
                  {"min_in_sync", plan_.min_in_sync},
                  {"leader", leader_.load()},
                  {"refusal", refusal_},
                  {"problem", problem_}});
    return state;
  }

 private:
  using Clock = std::chrono::steady_clock;

  void send_all(const kafka::ProducerConfig& config, const std::stop_token& stop) {
    kafka::Producer producer(config, plan_.topic, [this](const auto& record, const auto& delivery) {
      const std::scoped_lock lock(mutex_);
      tally_.answer(order_number_in(*record.value), !delivery.error);
      refusal_ = delivery.error ? delivery.error->message : refusal_;
    });
    std::unique_lock lock(mutex_);
    while (!stop.stop_requested() && (is_ordering_ || tally_.has_waiting())) {
      const size_t number = is_ordering_ ? tally_.send() : 0;
      lock.unlock();
      if (number > 0) {
        producer.send({.value = fmt::format("{}{}", order_prefix, number)});
      }
      std::this_thread::sleep_for(order_interval);
      if (Clock::now() - began_ > ordering_max) {
        stop_ordering();
      }
      lock.lock();
    }
    is_sending_ = false;
  }

  void read_all(const std::stop_token& stop) {
    while (!stop.stop_requested() && !is_final_ && Clock::now() - began_ < 2 * ordering_max) {
      std::this_thread::sleep_for(order_reading_interval);
      std::string problem;
      try {
        read_more();
      } catch (const std::exception& trouble) {
        problem = trouble.what();
      }
      const std::scoped_lock lock(mutex_);
      problem_ = problem;
    }
    try {
      if (plan_.has_slow_followers) {
        set_for_cluster(admin_, slow_follower_setting, std::nullopt);
      }
    } catch (const std::exception& trouble) {
      spdlog::warn("{} is still {}: {}", slow_follower_setting, plan_.topic, trouble.what());
    }
    is_reading_ = false;
  }

  void read_more() {
    const bool is_all_sent = !is_sending_;
    const auto now = Clock::now();
    const Survey survey = survey_.look({.deadline = now + std::chrono::seconds(1), .oldest = now});
    if (!survey.metadata) {
      throw survey.refusal.value_or(Refusal(503, "no broker answers"));
    }
    const auto& topics = survey.metadata->topics;
    const auto topic =
        std::ranges::find_if(topics, [&](auto& one) { return one.name == plan_.topic; });
    if (topic == topics.end() || topic->partitions.empty()) {
      throw Refusal(404, fmt::format("there is no topic {}", plan_.topic));
    }
    const auto& partition = topic->partitions.front();
    leader_ = partition.leader_id;
    const HostPort leader = leader_of(*survey.metadata, plan_.topic, 0);
    const bool is_from_start = partition.leader_epoch != epoch_;
    int64_t next = is_from_start ? 0 : next_;
    std::vector<size_t> numbers;
    PartitionReader(consumer_, leader, plan_.topic, 0, {})
        .read(next, INT64_MAX, [&](const FoundRecord& found) {
          const kafka::BytesView value = found.record.value.value_or(kafka::BytesView());
          numbers.push_back(order_number_in(std::string(value.begin(), value.end())));
          next = found.record.offset + 1;
          return true;
        });
    Offsets ends = is_all_sent
                       ? offsets_at(watcher_, leader_, leader, *survey.metadata, at_replica_end)
                       : Offsets();
    const auto end = ends.find({plan_.topic, 0});
    const std::scoped_lock lock(mutex_);
    tally_.read(numbers, is_from_start);
    epoch_ = partition.leader_epoch;
    next_ = next;
    is_final_ = end != ends.end() && end->second <= next;
  }

  const CustomerPlan plan_;
  const Clock::time_point began_ = Clock::now();
  KafkaCalls& admin_;
  KafkaCalls consumer_;
  KafkaCalls watcher_;
  MetadataSurvey survey_;
  int32_t epoch_ = -1;  // The epoch of the leader from which the records before next_ were read.
  int64_t next_ = 0;

  std::atomic<bool> is_ordering_ = true;
  std::atomic<bool> is_sending_ = true;
  std::atomic<bool> is_reading_ = true;
  std::atomic<bool> is_final_ = false;
  std::atomic<int32_t> leader_ = -1;
  mutable std::mutex mutex_;
  OrderTally tally_;
  std::string refusal_;  // The producer's latest error.
  std::string problem_;  // why the consumer cannot read now

  std::jthread sender_;
  std::jthread reader_;
};

Customers::Customers(KafkaCalls& admin, ClusterAccess cluster)
    : admin_(admin), cluster_(std::move(cluster)) {}

Customers::~Customers() = default;

json Customers::start(const json& wanted) {
  CustomerPlan plan = customer_plan_in(wanted);
  const std::scoped_lock one_start(start_mutex_);
  plan.topic = unused_topic_name(admin_, "customer-orders");
  create_topic(admin_,
               {{"name", plan.topic},
                {"partitions", 1},
                {"replication_factor", plan.replicas},
                {"config", plan.min_in_sync > 0 ? json{{"min.insync.replicas", plan.min_in_sync}}
                                                : json::object()}});
  std::unique_lock lock(run_mutex_);
  const auto before = std::exchange(run_, nullptr);
  lock.unlock();
  if (before) {
    before->end();
    discard_topic(admin_, before->topic());
  }
  if (plan.has_slow_followers) {
    set_for_cluster(admin_, slow_follower_setting, plan.topic);
  }
  lock.lock();
  run_ = std::make_shared<Run>(std::move(plan), *this);
  return run_->state();
}

json Customers::stop() {
  if (const std::scoped_lock lock(run_mutex_); run_) {
    run_->stop_ordering();
  }
  return state();
}

json Customers::state() const {
  const std::scoped_lock lock(run_mutex_);
  return run_ ? run_->state() : json{{"state", "none"}};
}

}  // namespace kraftlab::console
