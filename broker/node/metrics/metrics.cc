#include "broker/node/metrics/metrics.h"

#include <algorithm>
#include <utility>

#include "broker/base/loggers.h"
#include "broker/io/log_format.h"
#include "broker/io/process_usage.h"
#include "broker/node/metrics/state_metrics.h"
#include "broker/node/parts.h"

namespace kafka {

Metrics::Metrics(NodeParts& parts)
    : parts_(parts),
      requests_([&parts] { return parts.host->work_clock_us(); }),
      started_wall_ms_(parts.now_ms.wall),
      started_us_(parts.host->work_clock_us()),
      event_began_us_(started_us_),
      endpoint_(parts.loop, parts.timers, parts.now_ms,
                {.path = "/metrics",
                 .content_type = std::string(Exposition::content_type),
                 .make = [this](HttpEndpoint::Send send) { scrape(std::move(send)); }}) {}

Result<> Metrics::listen() {
  const BrokerConfig& config = parts_.config;
  const std::string host =
      config.text("kraftlab.metrics.host").value_or(config.listeners.front().host);
  const int32_t wanted_port = std::stoi(config.text("kraftlab.metrics.port").value_or(""));
  const int32_t port = TRY(endpoint_.listen({.listener = "http",
                                             .host = host,
                                             .port = wanted_port,
                                             .host_setting = "kraftlab.metrics.host",
                                             .port_setting = "kraftlab.metrics.port"}));
  parts_.ports["kraftlab.metrics.port"] = port;
  log_info(server_logger, "Prometheus can scrape /metrics on port {} of {}", port,
           host.empty() ? "every address" : host);
  return {};
}

void Metrics::begin_event() {
  event_began_us_ = parts_.host->work_clock_us();
}

void Metrics::end_event() {
  busy_us_ += parts_.host->work_clock_us() - event_began_us_;
}

void Metrics::on_metadata(const MetadataDelta& delta) {
  const Kraft& kraft = parts_.metadata.kraft();
  for (const MetadataDelta::DeletedTopic& topic : delta.deleted_topics) {
    topics_.forget(topic.name);
    std::erase_if(recovering_, [&](const auto& each) { return each.topic_id == topic.id; });
  }
  for (const auto& [topic_id, indexes] : delta.changed_partitions) {
    for (const int32_t index : indexes) {
      const PartitionImage* partition = kraft.image().partition(topic_id, index);
      if (partition == nullptr || partition->leader_recovery_state != leader_recovering) {
        recovering_.erase({topic_id, index});
      } else if (recovering_.insert({topic_id, index}).second && kraft.is_active_controller()) {
        ++unclean_elections_;
      }
    }
  }
}

void Metrics::scrape(HttpEndpoint::Send send) {
  if (page_ && parts_.host->work_clock_us() < page_expires_us_) {
    send(page_);
    return;
  }
  waiting_.push_back(std::move(send));
  if (waiting_.size() > HttpEndpoint::clients_max) {
    waiting_.pop_front();  // The endpoint has already closed the oldest scrape's connection.
  } else if (waiting_.size() == 1) {
    ask_high_watermarks(
        *parts_.node,
        parts_.logs_open ? partitions_with_offsets(*parts_.groups) : std::set<TopicPartition>(),
        [this](const HighWatermarks& found) { make_page(found); });
  }
}

void Metrics::make_page(const HighWatermarks& high_watermarks) {
  const int64_t began_us = parts_.host->work_clock_us();
  parts_.slow_events.note("the page of metrics");
  Exposition exposition;
  requests_.expose(exposition);
  expose_quorum(parts_.metadata.kraft(), exposition);
  if (parts_.config.is_controller) {
    expose_controller(parts_.metadata.kraft(), exposition);
    exposition
        .counter("kafka_controller_controllerstats_uncleanleaderelections_total",
                 "Leaders that this controller elected from outside the ISR.")
        .add(unclean_elections_);
  }
  if (parts_.logs_open) {
    expose_broker(high_watermarks, exposition);
  }
  expose_process(exposition);
  page_ = std::make_shared<std::string>(exposition.text());
  const int64_t ended_us = parts_.host->work_clock_us();
  page_expires_us_ = ended_us + ((ended_us - began_us) * page_life_factor);
  for (const HttpEndpoint::Send& send : std::exchange(waiting_, {})) {
    send(page_);
  }
}

void Metrics::expose_broker(const HighWatermarks& high_watermarks, Exposition& page) const {
  const Endpoint first = parts_.metadata.kraft().endpoints(false).front();
  page.gauge("kafka_broker_info", "This broker's id, and the address of its first listener.")
      .add(1, {{"id", std::to_string(parts_.config.node_id)},
               {"address", fmt::format("{}:{}", first.host, first.port)}});
  topics_.expose(page);
  page.counter("kafka_server_replicamanager_isrshrinks_total", "ISRs that this leader shrank.")
      .add(isr_shrinks_);
  page.counter("kafka_server_replicamanager_isrexpands_total", "ISRs that this leader expanded.")
      .add(isr_expands_);
  page.gauge("kafka_log_logmanager_offlinelogdirectorycount", "Log directories that have failed.")
      .add(std::ranges::count(parts_.storage.directories(), true, &Storage::Directory::offline));
  expose_replicas(parts_.replicas, page);
  expose_groups(*parts_.groups, parts_.replicas, high_watermarks, page);
}

void Metrics::expose_process(Exposition& page) const {
  MetricFamily& connections = page.untyped("kafka_server_socket_server_metrics_connection_count",
                                           "Open connections of a listener.");
  for (const Listener& listener : parts_.config.listeners) {
    connections.add(parts_.server.connections_of(listener.name), {{"listener", listener.name}});
  }
  const auto alive_us = static_cast<double>(parts_.host->work_clock_us() - started_us_ + 1);
  page.gauge("kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent",
             "The share of its life, from 0 to 1, in which the core thread had nothing to do.")
      .add(1 - (static_cast<double>(busy_us_) / alive_us));
  const ProcessUsage usage = process_usage();
  page.gauge("process_start_time_seconds", "When the node started, since 1970.")
      .add(started_wall_ms_ / 1000);
  page.counter("process_cpu_seconds_total", "CPU time, user and system.").add(usage.cpu_seconds);
  if (usage.resident_bytes) {
    page.gauge("process_resident_memory_bytes", "Resident memory.").add(*usage.resident_bytes);
  }
  if (usage.open_descriptors) {
    page.gauge("process_open_fds", "Open file descriptors.").add(*usage.open_descriptors);
  }
}

}  // namespace kafka
