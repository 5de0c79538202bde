#include "tests/sim/client.h"

#include <fmt/format.h>

#include <utility>

#include "broker/core/coordinator/partition_of_key.h"

namespace kafka::sim {

SimClient::SimClient(World& world, Wire& wire, Machine machine, std::string name,
                     std::vector<int32_t> brokers)
    : world_(world),
      name_(std::move(name)),
      machine_(machine),
      brokers_(std::move(brokers)),
      host_(world, wire, machine, world.begin_life(name_), files_, clocks_, 1000),
      now_ms_(host_.now_ms()),
      timers_([this](int64_t delay_ms) { host_.loop().set_alarm(delay_ms); }),
      peers_(host_.loop(), timers_, now_ms_, machine) {
  SimLoop& loop = host_.loop();
  loop.before_event = [this] { now_ms_ = host_.now_ms(); };
  loop.after_event = [this] { peers_.finish_event(); };
  loop.on_alarm = [this] { timers_.run_due(now_ms_); };
}

void SimClient::after(int64_t ms, std::function<void()> work) {
  timers_.run_at(host_.now_ms() + ms, host_.now_ms(), std::move(work));
}

// A real client prefers the brokers that it can reach. One that tried a lost broker again and again
// would miss the deadlines of the final checks by chance.
int32_t SimClient::some_broker() {
  std::vector<int32_t> left = brokers_;
  std::erase_if(left, [this](int32_t id) { return host_.loop().wire().is_lost(id); });
  return left[world_.random().below(left.size())];
}

int32_t SimClient::coordinator_of(std::string_view internal_topic, std::string_view key) {
  const TopicView* view = topic(internal_topic);
  const auto count = static_cast<int32_t>(view == nullptr ? 0 : view->partitions.size());
  const PartitionView* led =
      count == 0 ? nullptr : partition(internal_topic, partition_of_key(key, count));
  return led == nullptr ? some_broker() : led->leader;
}

void SimClient::send_frame(int32_t broker, Bytes frame) {
  Wire& wire = host_.loop().wire();
  wire.connect_ghost(machine_, wire.machine_of(broker), 9092, std::move(frame),
                     request_timeout_ms * 1000);
}

void SimClient::refresh(std::function<void()> then) {
  if (then) {
    awaiting_metadata_.push_back(std::move(then));
  }
  if (std::exchange(refreshing_, true)) {
    return;
  }
  MetadataRequest request;
  request.topics = std::nullopt;
  request.allow_auto_topic_creation = false;
  ask<MetadataRequest, MetadataResponse>(
      some_broker(), request,
      [this](const Result<MetadataResponse>& response) {
        refreshing_ = false;
        if (!response) {
          after(retry_ms, [this] { refresh(); });
          return;
        }
        learn(*response);
        for (const auto& waiting : std::exchange(awaiting_metadata_, {})) {
          waiting();
        }
      },
      "metadata", 1'000);
}

// An older epoch than a known one is news of yesterday (KIP-320).
void SimClient::learn(const MetadataResponse& response) {
  for (const auto& topic : response.topics) {
    if (topic.error_code != 0 || !topic.name) {
      continue;
    }
    TopicView& view = topics_[*topic.name];
    if (view.id != topic.topic_id) {
      view = {topic.topic_id, {}};
    }
    for (const auto& partition : topic.partitions) {
      PartitionView& known = view.partitions[partition.partition_index];
      if (partition.leader_epoch >= known.leader_epoch) {
        known = {partition.leader_id, partition.leader_epoch, partition.replica_nodes};
      }
    }
  }
}

const SimClient::TopicView* SimClient::topic(std::string_view name) const {
  const auto found = topics_.find(name);
  return found == topics_.end() ? nullptr : &found->second;
}

const SimClient::PartitionView* SimClient::partition(std::string_view topic_name,
                                                     int32_t index) const {
  const TopicView* view = topic(topic_name);
  if (view == nullptr) {
    return nullptr;
  }
  const auto found = view->partitions.find(index);
  return found == view->partitions.end() || found->second.leader < 0 ? nullptr : &found->second;
}

void SimClient::unexpected_error(std::string_view what, ErrorCode error) const {
  throw Violation("an answer that makes sense",
                  fmt::format("{}: {} was answered with {}", name_, what, name(error)));
}

}  // namespace kafka::sim
