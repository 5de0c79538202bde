#include "broker/node/parts.h"

#include <fmt/format.h>

#include <cstdlib>
#include <utility>

#include "broker/io/log_format.h"
#include "broker/node/node.h"
#include "broker/node/share_state_calls.h"

namespace kafka {

NodeParts::NodeParts(BrokerConfig configuration, std::unique_ptr<Host> the_host)
    : host(std::move(the_host)),
      config(std::move(configuration)),
      now_ms(host->now_ms()),
      planned_faults(config.kraftlab_faults.empty()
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
      quotas({config.quota_window_num, config.quota_window_size_seconds * int64_t{1000}},
             {config.controller_quota_window_num,
              config.controller_quota_window_size_seconds * int64_t{1000}}),
      throttle(quotas, server, now_ms, [this] { return host->work_clock_us(); }),
      slow_events([this](uint64_t connection_id) { return name_of_client(connection_id); }),
      turns(world_of_turns()) {
  fetch_sessions.set_connected(is_connected);
  server.set_quotas(quotas);
  loop.before_event = [this] {
    read_clock();
    slow_events.begin();
    if (storage.notice_lost_directories(now_ms)) {
      look_after_directories();  // before anything more is acknowledged
    }
  };
  loop.after_event = [this] {
    finish_event();
    note_slow_event();
  };
  loop.on_alarm = [this] { timers.run_due(now_ms); };
  timers.on_run = [this](const std::source_location& from) {
    slow_events.note(from.function_name());
  };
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
                                             LogCleaner::Threads{host->background(), disk}, timers,
                                             now_ms, [this] { arm_deletions(); });
  lifecycle = std::make_unique<BrokerLifecycle>(owner, timers, now_ms);
  controller_registration = std::make_unique<ControllerRegistration>(owner, timers, now_ms);
  lost_clients = std::make_unique<LostClientsWatch>(owner);
  failures = std::make_unique<BrokerFailures>(owner, peers, metadata, timers, now_ms);
  peers.on_disconnect([this](const PeerAddress& address) {
    departures.on_disconnect(address.host, address.port, metadata.kraft().image(), now_ms);
  });
}

void NodeParts::read_clock() {
  now_ms = host->now_ms();
  if (planned_faults) {
    now_ms.wall += planned_faults->clock_ms();
  }
}

// One look at the clock: when the last event ended a moment ago, this one cannot have been slow.
void NodeParts::note_slow_event() {
  const int64_t ended_us = host->work_clock_us();
  if (ended_us - std::exchange(last_event_us_, ended_us) < SlowEvents::slow_ms * 1000) {
    return;
  }
  const int64_t began_ms = now_ms;
  read_clock();
  if (now_ms - began_ms >= SlowEvents::slow_ms) {  // and not asleep in between
    if (const auto line = slow_events.describe(now_ms - began_ms, now_ms)) {
      log_warn("kafka.server.KafkaRequestHandler", "{}", *line);
    }
  }
}

// What an event set in motion is finished before the next one: one fsync for all metadata records,
// what became committed, waiters of partitions that moved, their answers, the requests that had to
// wait for these, and what is to be sent to others.
void NodeParts::finish_event() {
  throttle.end_work();
  tried_parked_ = going_on_;  // the event that was posted for it goes on
  if (!going_on_) {
    publish_some();
  }
  look_after_directories();
  if (planned_faults && planned_faults->take_rebalance()) {
    group_driver->run(groups->rebalance_all(now_ms));
  }
  do {
    complete_waiters();
    metadata.finish_event();
    if (transaction_markers) {
      transaction_markers->finish_event();
    }
  } while (replicas.any_moved() || server.finish_event());
  if (events && !stopping) {
    events->on_quorum(metadata.kraft().raft().leader_id(), metadata.kraft().raft().epoch());
  }
  if (groups) {
    for (auto& change : groups->take_share_changes()) {
      change_share_state(*node, std::move(change));
    }
  }
  note_controller_started();
  fetchers->finish_event();
  isr->finish_event();
  directory_moves->finish_event();
  directories->finish_event();
  peers.finish_event();
  arm_purgatory();
}

Turns::World NodeParts::world_of_turns() {
  return {.clock_us = [this] { return host->work_clock_us(); },
          .post = [this](std::function<void()> event) { loop.post(std::move(event)); },
          .hold = [this](uint64_t connection_id) { server.hold(connection_id); },
          .release = [this](uint64_t connection_id) { server.release(connection_id); },
          .look_after =
              [this](const ReplyTo& request) {
                slow_events.note(request);
                throttle.begin_work(request);
                server.look_after(request.connection_id);
              }};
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

// A controller without a broker is started once it knows what the quorum has committed.
void NodeParts::note_controller_started() {
  if (!serving && !stopping && !config.is_broker && metadata.kraft().high_watermark() >= 0) {
    start_serving();
  }
}

// The image moved.
void NodeParts::on_metadata(const MetadataDelta& delta) {
  if (delta.quotas_changed) {
    quotas.set(metadata.kraft().image().client_quotas());
  }
  if (logs_open) {
    publish(delta);
  } else {
    reload_configs(delta);  // the logs are opened with all there is
  }
  if (!delta.changed_brokers.empty()) {
    departures.on_image(metadata.kraft().image(), now_ms);
  }
  if (transaction_markers) {
    transaction_markers->on_metadata();
  }
  purgatory.moved(Departures::news);
  lifecycle->on_metadata(delta);
  if (alone && serving && metadata.kraft().image().broker(config.node_id) == nullptr) {
    loop.post([this] { register_alone_again(); });
  }
  controller_registration->on_metadata();
}

void NodeParts::on_leader_moved(bool became_active) {
  controller_calls.on_moved();
  if (became_active) {
    log_info("kafka.server.ControllerServer",
             "[ControllerServer id={}] Leading the metadata quorum in epoch {}", config.node_id,
             metadata.kraft().raft().epoch());
    failures->on_active();
  }
  lifecycle->report_now();
  controller_registration->on_metadata();
}

// Requests that wait are tried as long as others may wait for that; the rest in the next event.
void NodeParts::try_parked() {
  constexpr int steps_per_look = 32;  // at the clock
  int64_t end_us = 0;
  for (int steps = 1; !tried_parked_ && purgatory.step(); ++steps) {
    if (steps % steps_per_look != 0) {
      continue;
    }
    const int64_t now_us = host->work_clock_us();
    end_us = end_us == 0 ? now_us + Turns::event_us_max : end_us;
    if (now_us >= end_us) {
      slow_events.note("requests that wait for partitions");
      tried_parked_ = true;
      go_on_soon();
    }
  }
}

// Posts an event of its own, whose end goes on with what this one leaves.
void NodeParts::go_on_soon() {
  if (!std::exchange(going_on_, true)) {
    loop.post([this] { going_on_ = false; });
  }
}

void NodeParts::complete_waiters() {
  while (replicas.any_moved()) {
    for (const auto& [partition, readers] : replicas.take_moved()) {
      if (events) {
        events->on_moved(*partition);
      }
      if (partition->replicas().size() > 1) {
        purgatory.moved(partition->log_end_key());
      }
      if (readers) {
        for (PartitionListener* listener : partition_listeners) {
          listener->on_moved(*partition);
        }
        purgatory.moved(partition->key());
      }
    }
  }
  try_parked();
}

void NodeParts::arm_purgatory() {
  const int64_t next = purgatory.next_deadline_ms();
  if (next >= purgatory_timer_ms_) {
    return;
  }
  purgatory_timer_ms_ = next;
  timers.run_at(next, now_ms, [this, next] {
    if (purgatory_timer_ms_ == next) {
      purgatory_timer_ms_ = INT64_MAX;
    }
    purgatory.expire(now_ms);
  });
}

void NodeParts::every(int64_t interval_ms, std::function<void()> task, std::source_location from) {
  timers.run_at(
      now_ms + interval_ms, now_ms,
      [this, interval_ms, task = std::move(task), from] {
        task();
        every(interval_ms, task, from);
      },
      from);
}

void NodeParts::halt(std::string_view logger, const std::string& reason) {
  log_fatal(logger, "{}", reason);
  host->halt();  // nothing may be flushed on top of what is unknown
  std::abort();  // GCC does not believe a virtual function that it never returns
}

}  // namespace kafka
