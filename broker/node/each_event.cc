// What a node does before and after every event of its loop.
#include <utility>

#include "broker/io/log_format.h"
#include "broker/node/metrics/metrics.h"
#include "broker/node/node.h"
#include "broker/node/parts.h"

namespace kafka {

void NodeParts::hook_into_loop() {
  loop.before_event = [this] {
    read_clock();
    slow_events.begin();
    if (metrics) {
      metrics->begin_event();
    }
    if (storage.notice_lost_directories(now_ms)) {
      look_after_directories();  // before anything more is acknowledged
    }
  };
  loop.after_event = [this, checks = host->checks_invariants()] {
    finish_event();
    if (checks) {
      check_invariants();
    }
    note_slow_event();
    if (metrics) {
      metrics->end_event();
    }
  };
  loop.on_alarm = [this] { timers.run_due(now_ms); };
  timers.on_run = [this](const std::source_location& from) {
    slow_events.note(from.function_name());
  };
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
  if (serving && now_ms - began_ms >= SlowEvents::slow_ms) {  // and not asleep in between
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
    rebalance_all_groups();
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
  start_share_changes();
  note_controller_started();
  fetchers->finish_event(is_published());
  isr->finish_event();
  directory_moves->finish_event();
  directories->finish_event();
  peers.finish_event();
  arm_purgatory();
  arm_deletions();
}

Turns::World NodeParts::world_of_turns() {
  return {.clock_us = [this] { return host->work_clock_us(); },
          .post = [this](std::function<void()> event) { loop.post(std::move(event)); },
          .hold = [this](uint64_t connection_id) { server.hold(connection_id); },
          .release = [this](uint64_t connection_id) { server.release(connection_id); },
          .has_left = client_has_left,
          .on_turn =
              [this](const ReplyTo& request) {
                slow_events.note(request);
                throttle.begin_work(request);
              }};
}

// Requests that wait are tried for one turn; the rest in a later event. The loop takes only 128
// ready sockets between two such events, so a client behind thousands waits for dozens of turns.
void NodeParts::try_parked() {
  constexpr int steps_per_look = 32;  // at the clock
  int64_t end_us = 0;
  for (int steps = 1; !tried_parked_ && purgatory.step(); ++steps) {
    if (steps % steps_per_look != 0) {
      continue;
    }
    const int64_t now_us = host->work_clock_us();
    end_us = end_us == 0 ? now_us + Turns::turn_us_max : end_us;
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

// A controller without a broker is started once it knows what the quorum has committed.
void NodeParts::note_controller_started() {
  if (!serving && !stopping && !config.is_broker && metadata.kraft().high_watermark() >= 0) {
    start_serving();
  }
}

}  // namespace kafka
