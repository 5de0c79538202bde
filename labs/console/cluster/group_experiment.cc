#include "labs/console/cluster/group_experiment.h"

#include <fmt/ranges.h>

#include <chrono>
#include <list>

#include "labs/console/cluster/groups.h"
#include "labs/console/cluster/order_consumer.h"

namespace kraftlab::console {
namespace {

constexpr std::chrono::microseconds keyed_order_interval{33'333};
constexpr std::chrono::minutes experiment_time_max{10};
constexpr int64_t experiment_partitions_max = 6;
constexpr int64_t running_consumers_max = 10;
constexpr size_t consumer_names = 26;  // The consumers are named A to Z.

std::string choice_field(const json& body, const char* name,
                         const std::vector<std::string>& choices) {
  for (const std::string& choice : choices) {
    if (body.value(name, json()) == json(choice)) {
      return choice;
    }
  }
  throw Refusal(400, fmt::format("'{}' has to be one of: {}", name, fmt::join(choices, ", ")));
}

std::string keys_field(const json& body) {
  return choice_field(body, "keys", {"many", "hot", "none"});
}

kafka::ProducerRecord keyed_order(int64_t number, std::string_view keys) {
  kafka::ProducerRecord order{.value = fmt::format("order {}", number)};
  if (keys == "hot" && number % 10 != 0) {
    order.key = "big-customer";
  } else if (keys != "none") {
    order.key = fmt::format("customer-{}", number % 1000);
  }
  return order;
}

// The groups are described first, so that no offset in `state` is beyond its partition's end.
void add_broker_view(json& state, KafkaCalls& observer) {
  for (json& group : state["groups"]) {
    group = describe_group(observer, group["id"]);
  }
  const auto metadata = observer.metadata(std::vector{state["topic"].get<std::string>()});
  for (const auto& [partition, end] : offsets_of(observer, metadata, at_log_end)) {
    state["ends"][static_cast<size_t>(partition.second)] = end;
  }
}

}  // namespace

class GroupExperiment::Run {
 public:
  struct Plan {
    std::string topic;
    std::string receipts;
    int64_t partitions = 0;
  };

  Run(Plan plan, std::string keys, const ClusterAccess& cluster)
      : plan_(std::move(plan)), cluster_(cluster), keys_(std::move(keys)) {
    const auto config = cluster.config<kafka::ProducerConfig>({{"client.id", "customers"},
                                                               {"linger.ms", "100"},
                                                               {"max.block.ms", "5000"},
                                                               {"request.timeout.ms", "5000"},
                                                               {"delivery.timeout.ms", "20000"}});
    sender_ = std::jthread([this, config](const std::stop_token& stop) { send_all(config, stop); });
  }

  const Plan& plan() const { return plan_; }

  void execute(std::string_view command, const json& body) {
    const std::scoped_lock lock(mutex_);
    if (command == "finish") {
      sender_.request_stop();
    } else if (is_finished_) {
      throw Refusal(409, "the experiment has finished", "start it again");
    } else if (command == "orders") {
      const bool is_paused = flag_field(body, "paused").value_or(is_paused_);
      keys_ = body.contains("keys") ? keys_field(body) : keys_;
      is_paused_ = is_paused;
    } else if (command == "add") {
      add_consumer(choice_field(body, "group", group_names_));
    } else if (command == "stop") {
      consumer_in(body).stop();
    } else if (command == "kill") {
      consumer_in(body).kill();
    } else if (command == "slow") {
      consumer_in(body).set_slow(flag_field(body, "slow").value_or(true));
    } else {
      throw Refusal(404, fmt::format("the experiment has no command '{}'", command),
                    "use start, orders, add, stop, kill, slow or finish");
    }
  }

  json state() const {
    const std::scoped_lock lock(mutex_);
    json consumers = json::array();
    for (const OrderConsumer& consumer : consumers_) {
      consumers.push_back(consumer.state());
    }
    json groups = json::array();
    for (const std::string& name : group_names_) {
      if (has_joined(name)) {
        groups.push_back({{"id", group_id(name)}});
      }
    }
    return {{"state", is_finished_ ? "finished" : "running"},
            {"started_ms", started_ms_},
            {"topic", plan_.topic},
            {"receipts", plan_.receipts},
            {"keys", keys_},
            {"paused", is_paused_},
            {"ends", json::array_t(static_cast<size_t>(plan_.partitions))},
            {"consumers", consumers},
            {"groups", groups},
            {"problem", problem_}};
  }

 private:
  using Clock = std::chrono::steady_clock;

  // Each topic has its own groups, or a run would wait for the killed members of the previous run.
  std::string group_id(const std::string& name) const { return plan_.topic + "-" + name; }

  bool has_joined(const std::string& group) const {
    return std::ranges::any_of(consumers_, [&](const OrderConsumer& consumer) {
      return consumer.plan().group == group_id(group) && consumer.has_joined();
    });
  }

  void add_consumer(const std::string& group) {
    if (consumers_.size() == consumer_names) {
      throw Refusal(409, "all consumer names from A to Z are used", "start the experiment again");
    }
    if (std::ranges::count_if(consumers_, &OrderConsumer::is_running) >= running_consumers_max) {
      throw Refusal(409, fmt::format("at most {} consumers can run", running_consumers_max),
                    "stop a consumer first");
    }
    const std::string name(1, static_cast<char>('A' + consumers_.size()));
    consumers_.emplace_back(OrderConsumer::Plan{name, group_id(group), plan_.topic, plan_.receipts},
                            cluster_);
  }

  OrderConsumer& consumer_in(const json& body) {
    for (OrderConsumer& consumer : consumers_) {
      if (body.value("consumer", json()) == json(consumer.plan().name)) {
        return consumer;
      }
    }
    throw Refusal(400, R"('consumer' has to be the name of a consumer, like "A")");
  }

  // The first order waits for the first rebalance, so that a round begins without a backlog.
  void send_all(const kafka::ProducerConfig& config, const std::stop_token& stop) {
    kafka::Producer producer(config, plan_.topic,
                             [this](const kafka::ProducerRecord&, const kafka::Delivery& delivery) {
                               const std::scoped_lock lock(mutex_);
                               problem_ = delivery.error ? delivery.error->message : "";
                             });
    const auto deadline = Clock::now() + experiment_time_max;
    for (int64_t number = 0; !stop.stop_requested() && Clock::now() < deadline;) {
      std::this_thread::sleep_for(keyed_order_interval);
      std::unique_lock lock(mutex_);
      if (!is_paused_ && std::ranges::any_of(consumers_, &OrderConsumer::has_joined)) {
        kafka::ProducerRecord order = keyed_order(++number, keys_);
        lock.unlock();
        producer.send(std::move(order));
      }
    }
    producer.flush();
    const std::scoped_lock lock(mutex_);
    is_finished_ = true;
    for (OrderConsumer& consumer : consumers_) {
      consumer.stop();
    }
  }

  const Plan plan_;
  const ClusterAccess& cluster_;
  const std::vector<std::string> group_names_ = {"packing", "billing"};
  const int64_t started_ms_ = kafka::wall_clock_ms();

  mutable std::mutex mutex_;
  std::string keys_;
  bool is_paused_ = false;
  bool is_finished_ = false;
  std::string problem_;  // why the latest order failed
  std::list<OrderConsumer> consumers_;

  std::jthread sender_;
};

GroupExperiment::GroupExperiment(KafkaCalls& admin, KafkaCalls& observer, ClusterAccess cluster)
    : admin_(admin), observer_(observer), cluster_(std::move(cluster)) {}

GroupExperiment::~GroupExperiment() = default;

json GroupExperiment::execute(std::string_view command, const json& body) {
  if (const std::scoped_lock lock(mutex_); command == "start") {
    start(body);
  } else if (run_) {
    run_->execute(command, body);
  } else {
    throw Refusal(409, "the experiment is not running", "start it first");
  }
  return state();
}

json GroupExperiment::state() {
  std::unique_lock lock(mutex_);
  if (!run_) {
    return {{"state", "none"}};
  }
  json state = run_->state();
  lock.unlock();
  try {
    add_broker_view(state, observer_);
  } catch (const Refusal& refusal) {
    state["problem"] = refusal.what();
  }
  return state;
}

void GroupExperiment::start(const json& body) {
  const int64_t partitions = number_field(body, "partitions", 1, experiment_partitions_max);
  const int64_t consumers = number_field(body, "consumers", 1, running_consumers_max);
  const std::string keys = keys_field(body);
  const Run::Plan plan{unused_topic_name(admin_, "shop-orders"),
                       unused_topic_name(admin_, "shop-receipts"), partitions};
  create_topic(admin_, {{"name", plan.topic}, {"partitions", partitions}});
  create_topic(admin_, {{"name", plan.receipts}, {"partitions", 1}});
  if (run_) {
    const Run::Plan previous = run_->plan();
    run_.reset();
    discard_topic(admin_, previous.topic);
    discard_topic(admin_, previous.receipts);
  }
  run_ = std::make_unique<Run>(plan, keys, cluster_);
  for (int64_t i = 0; i < consumers; ++i) {
    run_->execute("add", {{"group", "packing"}});
  }
}

}  // namespace kraftlab::console
