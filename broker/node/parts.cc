#include "broker/node/parts.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "broker/core/group/coordinator.h"
#include "broker/core/share/state_shard.h"
#include "broker/core/txn/coordinator.h"
#include "broker/credentials/identity_provider.h"
#include "broker/io/log_format.h"
#include "broker/node/coordinators/coordinator_driver.h"
#include "broker/node/coordinators/dead_letter_writes.h"
#include "broker/node/coordinators/share_partitions.h"
#include "broker/node/network_settings.h"
#include "broker/node/metrics/metrics.h"
#include "broker/node/node.h"
#include "broker/node/security/authenticator.h"
#include "broker/node/zookeeper/zookeeper_driver.h"
#include "protocol/saturating.h"

namespace kafka {

NodeParts::NodeParts(BrokerConfig configuration, std::unique_ptr<Host> the_host)
    : host(std::move(the_host)),
      config(std::move(configuration)),
      now_ms(host->now_ms()),
      planned_faults(config.kraftlab_faults.empty() && !config.is_set("kraftlab.faults.path")
                         ? nullptr
                         : std::make_unique<PlannedFaults>(host->files())),
      files(planned_faults ? planned_faults->files() : host->files()),
      random(host->entropy()),
      loop(host->loop()),
      timers([this](int64_t delay_ms) { loop.set_alarm(delay_ms); }),
      disk(host->disk()),
      replicas(config.node_id),
      storage(files, random, disk, replicas),
      fetch_sessions(random, static_cast<size_t>(config.max_incremental_fetch_session_cache_slots)),
      peers(loop, timers, now_ms, config.node_id),
      controller_calls(loop, timers, peers, now_ms, [this] { return active_controller(); }),
      metadata(disk, timers, peers, now_ms),
      server(loop, timers, now_ms, *this),
      quotas(QuotaWindow::of(config.quota_window_num, config.quota_window_size_seconds),
             QuotaWindow::of(config.controller_quota_window_num,
                             config.controller_quota_window_size_seconds)),
      throttle(quotas, server, now_ms, [this] { return host->work_clock_us(); }),
      slow_events([this](uint64_t connection_id) { return name_of_client(connection_id); }),
      turns(world_of_turns()) {
  fetch_sessions.set_connected(is_connected);
  server.set_quotas(quotas);
  server.set_descriptors(host->descriptors());
  peers.set_settings(peer_settings(config));
  hook_into_loop();
}

NodeParts::~NodeParts() = default;

void NodeParts::attach(Node& owner) {
  node = &owner;
  producer_ids = std::make_unique<ProducerIds>(owner);
  fetchers = std::make_unique<ReplicaFetchers>(owner, replicas, timers, now_ms);
  isr = std::make_unique<IsrDriver>(owner, replicas, timers, now_ms);
  directories = std::make_unique<DirectoryDriver>(owner, storage, timers, now_ms);
  directory_moves = std::make_unique<DirectoryMoves>(
      files, storage, replicas, disk, timers, now_ms,
      DirectoryMoves::Controller{
          .announce = [this](const Partition& replica) { directories->announce(replica); },
          .knows =
              [this](const Partition& replica) { return directories->controller_knows(replica); }});
  log_cleaner = std::make_unique<LogCleaner>(config, files, random, storage, replicas,
                                             host->background(), timers, now_ms);
  lifecycle = std::make_unique<BrokerLifecycle>(owner, timers, now_ms);
  controller_registration = std::make_unique<ControllerRegistration>(owner, timers, now_ms);
  authenticator = std::make_unique<Authenticator>(owner, server);
  lost_clients = std::make_unique<LostClientsWatch>(owner);
  failures = std::make_unique<BrokerFailures>(owner, peers, metadata, timers, now_ms);
  peers.on_disconnect([this](const PeerAddress& address) {
    departures.on_disconnect(address.host, address.port, metadata.kraft().image(), now_ms);
  });
}

Result<> NodeParts::load_security() {
  security = TRY(read_security_settings(config, security));
  for (const auto& [listener, settings] : security.listeners) {
    server.set_security(listener, settings);
  }
  peers.set_security(security.to_brokers, security.to_controllers);
  security.providers->stop_unused();
  return {};
}

std::string NodeParts::name_of_client(uint64_t connection_id) {
  const Caller* client = server.caller_of(connection_id);
  return client == nullptr ? ""
                           : fmt::format("client {} at {}:{}", client->client_id, client->peer_host,
                                         client->peer_port);
}

std::optional<ControllerCalls::Where> NodeParts::active_controller() const {
  const Kraft& kraft = metadata.kraft();
  const RaftAddress& leader = kraft.raft().leader();
  if (kraft.is_active_controller()) {
    return ControllerCalls::Where{.here = true, .host = {}, .port = 0};
  }
  if (leader.id < 0 || leader.id == config.node_id || leader.host.empty()) {
    return std::nullopt;
  }
  return ControllerCalls::Where{.here = false, .host = leader.host, .port = leader.port};
}

// The image moved.
void NodeParts::on_metadata(const MetadataDelta& delta) {
  const int64_t high_watermark = metadata.kraft().high_watermark();
  if (authorizer && high_watermark > 0 && metadata.kraft().image().offset() + 1 >= high_watermark) {
    authorizer->note_metadata_loaded();
  }
  if (delta.quotas_changed) {
    quotas.set(metadata.kraft().image().client_quotas());
    apply_limits();  // looks up the hosts that quotas name
  }
  if (logs_open) {
    publish(delta);
  } else {
    reload_configs(delta);  // the logs are opened with all there is
  }
  if (!delta.changed_brokers.empty()) {
    departures.on_image(metadata.kraft().image(), now_ms);
    abandon_dead_letters_to_fenced_brokers(*node);
    if (lifecycle->is_replaced()) {
      metadata.kraft().controller().on_local_broker_replaced();
    }
  }
  if (transaction_markers) {
    transaction_markers->on_metadata();
  }
  purgatory.moved(Departures::news);
  lifecycle->on_metadata(delta);
  failures->on_metadata(delta);
  controller_registration->on_metadata();
  if (metrics) {
    metrics->on_metadata(delta);
  }
  if (zookeeper_driver) {
    zookeeper_driver->on_metadata(delta);
  }
}

void NodeParts::on_leader_moved(bool became_active) {
  if (const Raft& raft = metadata.kraft().raft(); raft.leader_id() >= 0) {
    controller_calls.on_leader(raft.epoch());
  }
  if (became_active) {
    log_info("kafka.server.ControllerServer",
             "[ControllerServer id={}] Leading the metadata quorum in epoch {}", config.node_id,
             metadata.kraft().raft().epoch());
    failures->on_active();
  }
  lifecycle->report_now();
  controller_registration->on_metadata();
}

void NodeParts::every(int64_t interval_ms, std::function<void()> task, std::source_location from) {
  timers.run_at(
      add_sat(now_ms, std::max<int64_t>(interval_ms, 0)), now_ms,
      [this, interval_ms, task = std::move(task), from] {
        task();
        if (interval_ms > 0) {
          every(interval_ms, task, from);
        }
      },
      from);
}

void NodeParts::halt(std::string_view logger, const std::string& reason) {
  log_fatal(logger, "{}", reason);
  host->halt();  // nothing may be flushed on top of what is unknown
  std::abort();  // GCC does not believe a virtual function that it never returns
}

}  // namespace kafka
