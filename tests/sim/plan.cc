#include "tests/sim/plan.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "tests/sim/world.h"

namespace kafka::sim {

namespace {

// One to four nodes, each with any roles.
Shape draw_mixed_shape(Random& draw) {
  Shape shape;
  while (shape.broker_count() == 0 || shape.combined + shape.controllers == 0) {
    shape = {};
    for (int64_t nodes = draw_between(draw, 1, 4); nodes > 0; --nodes) {
      const uint64_t role = draw.below(4);
      ++(role < 2 ? shape.combined : role == 2 ? shape.brokers : shape.controllers);
    }
  }
  shape.name = fmt::format("{} combined, {} brokers, {} controllers", shape.combined, shape.brokers,
                           shape.controllers);
  return shape;
}

Shape draw_shape(Random& draw, const std::string& name) {
  if (name == "mixed" || (name.empty() && draw.below(2) == 0)) {
    return draw_mixed_shape(draw);
  }
  if (!name.empty()) {
    const auto named = std::ranges::find(shapes(), name, &Shape::name);
    if (named == shapes().end()) {
      throw Violation("set up", fmt::format("there is no shape {}", name));
    }
    return *named;
  }
  static constexpr size_t by_draw[] = {0, 0, 0, 0, 0, 1, 2, 2, 3, 3};
  return shapes()[by_draw[draw.below(std::size(by_draw))]];
}

// A run writes about 40 KB of metadata.
void draw_snapshots(Random& draw, ConfigMap& p) {
  const auto between = [&](int64_t low, int64_t high) {
    return std::to_string(draw_between(draw, low, high));
  };
  const bool is_short = draw.below(2) == 0;  // so a node that was away needs a snapshot
  p["metadata.log.max.record.bytes.between.snapshots"] =
      is_short ? between(1'000, 4'000) : between(2'000, 60'000);
  if (is_short) {
    p["metadata.max.retention.bytes"] = between(1, 20'000);
    p["internal.metadata.log.segment.bytes"] = between(8'000, 16'000);
  }
  if (draw.below(4) == 0) {
    p["metadata.log.max.snapshot.interval.ms"] = between(1'000, 10'000);
  }
}

void draw_times(Random& draw, ClusterPlan& plan) {
  if (draw.below(2) == 0) {
    plan.head_start_us = draw_between(draw, 3'000'000, 10'000'000);
    plan.early_nodes_wait_an_hour = draw.below(4) != 0;
  }
  plan.ends_with_an_hour = draw.below(4) == 0;
  plan.loses_broker = draw.below(5) == 0;
}

}  // namespace

int64_t draw_between(Random& draw, int64_t low, int64_t high) {
  return low + static_cast<int64_t>(draw.below(static_cast<uint64_t>(high - low + 1)));
}

ClusterPlan draw_cluster(Random& draw, const std::string& shape, bool power_losses,
                         bool version_changes) {
  const auto between = [&](int64_t low, int64_t high) { return draw_between(draw, low, high); };
  ClusterPlan plan;
  ClusterSettings& settings = plan.settings;
  settings.shape = draw_shape(draw, shape);
  settings.dynamic_voters = draw.below(2) == 0;
  settings.standalone = draw.below(2) == 0;
  settings.nodes_differ = draw.below(2) == 0;
  settings.clock_skew_ms_max = draw.below(2) == 0 ? 0 : 5'000;
  settings.clock_drift_ppm_max = 4 * settings.clock_skew_ms_max;
  static constexpr int64_t sync_us[] = {3'000, 3'000, 3'000, 60'000, 60'000, 300'000};
  settings.sync_us_max = sync_us[draw.below(std::size(sync_us))];
  plan.latency_us_max = draw.below(3) == 0 ? 20'000 : 800;
  plan.buffer_bytes = draw.below(3) == 0 ? 4'096 : 256 * 1024;
  const int copies = std::min(3, settings.shape.broker_count());
  ConfigMap& p = settings.properties;
  p["auto.create.topics.enable"] = "false";
  p["offsets.topic.num.partitions"] = "2";
  p["offsets.topic.replication.factor"] = std::to_string(copies);
  p["transaction.state.log.num.partitions"] = "2";
  p["transaction.state.log.replication.factor"] = std::to_string(copies);
  p["transaction.state.log.min.isr"] = std::to_string(draw_min_insync(draw, power_losses));
  p["transaction.abort.timed.out.transaction.cleanup.interval.ms"] = "1000";
  p["min.insync.replicas"] = std::to_string(draw_min_insync(draw, power_losses));
  p["group.initial.rebalance.delay.ms"] = "100";
  p["group.consumer.session.timeout.ms"] = std::to_string(member_session_timeout_ms);
  p["group.consumer.min.session.timeout.ms"] = p["group.consumer.session.timeout.ms"];
  p["group.consumer.assignment.interval.ms"] = "300";
  p["group.share.session.timeout.ms"] = p["group.consumer.session.timeout.ms"];
  p["group.share.min.session.timeout.ms"] = p["group.share.session.timeout.ms"];
  p["offsets.retention.check.interval.ms"] = "4000";
  p["group.share.record.lock.duration.ms"] = std::to_string(share_lock_duration_ms);
  p["group.share.min.record.lock.duration.ms"] = p["group.share.record.lock.duration.ms"];
  p["group.share.delivery.count.limit"] = std::to_string(share_delivery_limit);
  p["share.coordinator.state.topic.num.partitions"] = "1";
  p["share.coordinator.state.topic.replication.factor"] = std::to_string(copies);
  p["share.coordinator.state.topic.min.isr"] = p["min.insync.replicas"];
  p["share.coordinator.state.topic.prune.interval.ms"] = "7000";
  p["share.coordinator.snapshot.update.records.per.snapshot"] = "10";
  p["share.coordinator.write.timeout.ms"] = "1000";
  p["replica.lag.time.max.ms"] = std::to_string(between(1'500, 8'000));
  p["broker.session.timeout.ms"] = std::to_string(between(3'000, 9'000));
  p["broker.heartbeat.interval.ms"] = std::to_string(between(300, 2'000));
  p["replica.high.watermark.checkpoint.interval.ms"] = std::to_string(between(500, 5'000));
  p["log.flush.offset.checkpoint.interval.ms"] = std::to_string(between(1'000, 60'000));
  // Producers have the right time; a broker whose clock was set back sees it as the future.
  p["log.message.timestamp.after.max.ms"] = std::to_string(INT64_MAX);
  p["log.roll.ms"] = std::to_string(between(3'000, 120'000));
  p["log.cleaner.backoff.ms"] = "500";  // __consumer_offsets is compacted as soon as segments roll
  p["log.cleaner.min.cleanable.ratio"] = "0.1";
  p["log.cleaner.delete.retention.ms"] = "5000";
  p["leader.imbalance.check.interval.seconds"] = std::to_string(between(2, 300));
  if (draw.below(3) == 0) {  // followers come nearer by a batch or two at a time
    p["replica.fetch.max.bytes"] = std::to_string(between(1'500, 4'000));
    p["replica.fetch.response.max.bytes"] = p["replica.fetch.max.bytes"];
  }
  p["num.replica.fetchers"] = std::to_string(between(1, 3));
  p["fetch.purgatory.purge.interval.requests"] = "1000";
  settings.second_directory = draw.below(3) == 0;
  if (draw.below(2) == 0) {  // so that something happens to a replica while it moves
    p["replica.alter.log.dirs.io.max.bytes.per.second"] = std::to_string(between(500, 20'000));
  }
  if (draw.below(2) == 0) {  // A node keeps 64 in reserve, and has about 100 connections at its peak.
    plan.descriptor_limit = static_cast<size_t>(between(220, 320));
  }
  draw_snapshots(draw, p);
  draw_times(draw, plan);
  if (version_changes && draw.below(2) == 0) {
    settings.metadata_level =
        static_cast<int16_t>(between(metadata_version::oldest, metadata_version::latest - 1));
  }
  return plan;
}

void draw_coordinators(Random& draw, ClusterSettings& settings) {
  ConfigMap& p = settings.properties;
  if (draw.below(2) == 0) {  // shorter than the clients wait
    p["offsets.commit.timeout.ms"] = "1000";
  }
  if (draw.below(3) == 0) {
    p["group.consumer.assignment.interval.ms"] = "1500";
  }
  if (draw.below(6) == 0) {
    p["log.cleaner.enable"] = "false";
  }
  const uint64_t limit = draw.below(8);
  if (limit == 0) {
    p["message.max.bytes"] = std::to_string(draw_between(draw, 8'000, 10'000));
  } else if (limit == 1) {  // the other clients need up to 40 KB
    settings.coordinator_bytes_max = draw_between(draw, 50'000, 70'000);
    p["share.coordinator.state.topic.num.partitions"] = "2";  // so a failover adds to its state
  }
}

int32_t draw_min_insync(Random& draw, bool power_losses) {
  const bool drawn_two = draw.below(2) == 0;
  return drawn_two || power_losses ? 2 : 1;
}

}  // namespace kafka::sim
