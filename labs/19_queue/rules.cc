// Lab 19, the rules: three workers share the orders of one partition. One worker is slower than its
// acquisition lock, and one is killed. Some orders fail once, and one fails every time.
//
// The note they teach: notes/share_groups.md.
#include "labs/19_queue/rules.h"

#include <fmt/format.h>

#include <algorithm>

#include "labs/19_queue/orders.h"
#include "labs/grader/model/group_view.h"
#include "labs/grader/verdict/check.h"
#include "protocol/api/76_share_group_heartbeat.h"

namespace kraftlab {
namespace {

using enum AcknowledgeType;

constexpr const char* group_name = "checkout";
constexpr int64_t acquired_max = 5;
constexpr int16_t delivery_limit = 5;  // the default of group.share.delivery.count.limit

RunData make_data(uint64_t seed) {
  RunData data{.lab = "19", .seed = seed};
  data.lists["orders"] = make_queued_orders(seed);
  data.lists[".share-groups"] = {group_name};
  data.topics = {{.name = "orders", .fill = "orders", .secret = true, .unbatched = true},
                 {.name = "done"},
                 {.name = "rejected"}};
  data.faults = {"delay Produce of done at record 2 after 3000 ms",
                 "stall Produce of done at record 6"};
  data.together = true;
  for (const char* worker : {"worker-1", "worker-2", "worker-3"}) {
    data.acts.push_back({{"GROUP", group_name}, {"CLIENT_ID", worker}});
  }
  data.broker = {{"group.share.record.lock.duration.ms", "2000"},
                 {"group.share.min.record.lock.duration.ms", "2000"},
                 {"group.share.heartbeat.interval.ms", "200"},
                 {"group.share.min.heartbeat.interval.ms", "200"},
                 {"group.share.assignment.interval.ms", "0"},
                 {"offsets.topic.num.partitions", "1"},
                 {"share.coordinator.state.topic.num.partitions", "1"},
                 {"share.coordinator.state.topic.replication.factor", "1"},
                 {"share.coordinator.state.topic.min.isr", "1"}};
  return data;
}

std::string worker_of(const Exchange& exchange) {
  return exchange.header.client_id.value_or("");
}

// The run goes on until a second member has joined: the verdict then shows the idle ones.
Finding read_with_fetch(const Model& model, const Message& expected, uint64_t frame) {
  const std::vector<Join> joins = joins_of(model);
  const auto largest = std::ranges::max_element(joins, {}, &Join::members);
  const bool is_crowded = largest != joins.end() && largest->members > 1;
  return fail_with(
      {expected,
       is_crowded ? msg("frame {}: a consumer group has {} members, and orders has 1 partition",
                        largest->frame, largest->members)
                  : msg("frame {}: a worker reads orders with Fetch", frame),
       msg("a consumer group gives a partition to one member, and the others are idle. Use a share "
           "consumer: ShareConsumer in Python, kgo.ShareGroup in Go"),
       {}},
      is_crowded || joins.empty());
}

Finding workers_share_the_partition(const Model& model) {
  const Message expected = msg("the workers read orders as members of the share group GROUP");
  const Message advice = msg(
      "give each worker's share consumer the value of GROUP as its group, and the topic orders");
  if (const auto fetches = fetches_of(model, "orders", 0); !fetches.empty()) {
    return read_with_fetch(model, expected, fetches.front().frame);
  }
  for (const Exchange& exchange : model.exchanges) {
    const auto heartbeat = request_in<kafka::ShareGroupHeartbeatRequest>(exchange);
    if (heartbeat && heartbeat->group_id != group_name) {
      return fail_with({expected,
                        msg("frame {}: {} joins the group {}", exchange.frame, worker_of(exchange),
                            shown(heartbeat->group_id)),
                        advice,
                        {}},
                       true);
    }
  }
  std::set<std::string> members;
  for (const QueuedOrder& order : queued_orders(model)) {
    for (const Acquisition& delivery : order.deliveries) {
      members.insert(delivery.member);
    }
  }
  if (members.empty()) {
    return fail_with({expected, msg("no ShareFetch acquired an order"), advice, {}});
  }
  return pass_with(expected,
                   msg("workers that acquired orders of the one partition: {}", members.size()));
}

Finding workers_take_few(const Model& model) {
  const Message expected = msg("one ShareFetch acquires at most {} orders", acquired_max);
  int64_t most = 0;
  for (const Exchange& exchange : model.exchanges) {
    int64_t acquired = 0;
    for (const Acquisition& range : acquisitions_in(exchange)) {
      acquired += range.size();
    }
    if (acquired > acquired_max) {
      return fail_with({expected,
                        msg("frame {}: {} acquires {} orders at once", exchange.frame,
                            worker_of(exchange), acquired),
                        msg("if this worker is slow, all of them wait for its lock to expire. "
                            "Lower the limit, which defaults to 500: max.poll.records"),
                        {}},
                       true);
    }
    most = std::max(most, acquired);
  }
  return pass_with(expected, msg("the largest one acquired {}", most));
}

bool bank_was_busy(const QueuedOrder& order, const WorkerReply& reply) {
  return order.is_by_card() && reply.delivery_count == 1;
}

// Rules 4 and 5 judge the deliveries that fail.
Finding work_comes_first(const Model& model) {
  const Message expected =
      msg("a worker accepts an order after the broker has confirmed its total in done");
  for (const QueuedOrder& order : queued_orders(model)) {
    for (const WorkerReply& reply : order.replies) {
      if (reply.type != Accept || order.is_poison() || bank_was_busy(order, reply) ||
          order.was_written_before(reply)) {
        continue;
      }
      return fail_with(
          {expected,
           msg("frame {}: {} accepts offset {} before {} is confirmed in done",
               reply.exchange->frame, worker_of(*reply.exchange), order.offset,
               shown(order.result)),
           msg("the broker never delivers an accepted order again, so a crash now loses it. Write "
               "this line, wait for the broker's answer, and then accept"),
           {}},
          true);
    }
  }
  return pass_with(expected, msg("no order was accepted early"));
}

// The slow worker and the killed one may lose an order before they can release it, so one release
// is enough.
Finding failed_orders_are_released(const Model& model) {
  const Message expected = msg("when the bank is busy, the worker releases the order");
  size_t released = 0;
  for (const QueuedOrder& order : queued_orders(model)) {
    for (const WorkerReply& reply : order.replies) {
      if (!bank_was_busy(order, reply)) {
        continue;
      }
      if (reply.type == Accept || reply.type == Reject) {
        return fail_with({expected,
                          msg("frame {}: {} sends {} for the first delivery of {}",
                              reply.exchange->frame, worker_of(*reply.exchange),
                              reply.type == Accept ? "ACCEPT" : "REJECT", shown(order.value)),
                          msg("ACCEPT and REJECT are final, and a client may accept by default. "
                              "The second delivery would succeed: acknowledge with RELEASE"),
                          {}},
                         true);
      }
      released += reply.type == Release && reply.error == 0 ? 1 : 0;
    }
  }
  if (released == 0) {
    return fail_with({expected,
                      msg("no worker released a card order before its lock expired"),
                      msg("a worker that waits for the bank handles no other order. Acknowledge "
                          "with RELEASE, and continue with the next order"),
                      {}});
  }
  return pass_with(expected, msg("card orders released: {}", released));
}

Finding judge_poison(const QueuedOrder& order, const Message& expected) {
  const Message advice =
      msg("no retry gives this order a price. Write it to rejected, wait for the broker's answer, "
          "and acknowledge with REJECT");
  for (const WorkerReply& reply : order.replies) {
    const uint64_t frame = reply.exchange->frame;
    if (reply.type == Reject && order.was_written_before(reply)) {
      return pass_with(expected, msg("frame {}: offset {} is rejected at delivery {}", frame,
                                     order.offset, reply.delivery_count));
    }
    Message saw;
    if (reply.type == Reject) {
      saw = msg("frame {}: REJECT for {}, which is not in rejected yet", frame, shown(order.value));
    } else if (reply.type == Accept) {
      saw = msg("frame {}: ACCEPT for {}, as if it had succeeded", frame, shown(order.value));
    } else if (reply.type == Release && reply.delivery_count >= delivery_limit) {
      saw =
          msg("frame {}: {} is released at delivery {}, the limit. The broker archives it silently",
              frame, shown(order.value), reply.delivery_count);
    }
    if (!saw.empty()) {
      return fail_with({expected, saw, advice, {}}, true);
    }
  }
  return fail_with(
      {expected,
       msg("no worker rejected {} (deliveries: {})", shown(order.value), order.deliveries.size()),
       advice,
       {}});
}

Finding poison_is_rejected(const Model& model) {
  const auto orders = queued_orders(model);
  const auto poison = std::ranges::find_if(orders, &QueuedOrder::is_poison);
  return judge_poison(
      poison == orders.end() ? QueuedOrder{} : *poison,
      msg("a worker copies the order without a price to rejected, and then rejects it"));
}

Finding all_orders_are_done(const Model& model) {
  const Message expected = msg("each order with a price is in done, and a worker has accepted it");
  size_t taken_over = 0;
  for (const QueuedOrder& order : queued_orders(model)) {
    if (order.is_poison()) {
      continue;
    }
    if (const WorkerReply* reply = order.first(Reject)) {
      return fail_with({expected,
                        msg("frame {}: {} rejects {} at delivery {}", reply->exchange->frame,
                            worker_of(*reply->exchange), shown(order.value), reply->delivery_count),
                        msg("the delivery count also grows when a worker is slow or dies. Try each "
                            "delivery, and reject only an order that cannot succeed"),
                        {}},
                       true);
    }
    if (order.first(Accept) == nullptr) {
      return fail_with({expected,
                        msg("no worker accepted {} (deliveries: {})", shown(order.value),
                            order.deliveries.size()),
                        msg("the orders of a slow or dead worker come back when its lock expires. "
                            "Keep reading until the grader stops the worker"),
                        model.fault_line(1)});
    }
    taken_over += order.deliveries.size() > 1 && order.first(Release) == nullptr ? 1 : 0;
  }
  return pass_with(expected,
                   msg("orders delivered again after a slow or dead worker: {}", taken_over));
}

constexpr Rule lab_rules[] = {
    {"19.1", msgid("the workers are one share group"),
     msgid("A consumer group assigns each partition to one member. A share group assigns\n"
           "it to many, and the partition's leader hands out the records. Members join\n"
           "with ShareGroupHeartbeat (API key 76) and read with ShareFetch (78).\n"
           "Read on: notes/share_groups.md"),
     workers_share_the_partition},
    {"19.2", msgid("a worker takes few orders at a time"),
     msgid("The broker locks every record that a ShareFetch acquires. All these locks\n"
           "start at once, and no other member gets a locked record. A worker should\n"
           "acquire only what it can finish before the locks expire.\n"
           "Read on: notes/share_groups.md"),
     workers_take_few},
    {"19.3", msgid("the work comes before the ACCEPT"),
     msgid("ACCEPT works like a commit, but for a single record. If you accept first, a\n"
           "crash loses the order. If you work first, a crash repeats the order. The rule\n"
           "compares each ACCEPT with the answer to the Produce request that carried the\n"
           "total.\n"
           "Read on: notes/share_groups.md"),
     work_comes_first},
    {"19.4", msgid("an order that can succeed later is released"),
     msgid("RELEASE makes a record available again at once, for any member. Its next\n"
           "delivery has a higher delivery count. Meanwhile the group continues with the\n"
           "records after it.\n"
           "Read on: notes/share_groups.md"),
     failed_orders_are_released},
    {"19.5", msgid("the poison order is kept and rejected"),
     msgid("A poison record fails at every delivery. After 5 deliveries\n"
           "(share.delivery.count.limit) the broker archives it. REJECT archives it at\n"
           "once. In both cases the broker copies it nowhere, so the worker must keep it\n"
           "for whoever repairs it.\n"
           "Read on: notes/share_groups.md"),
     poison_is_rejected},
    {"19.6", msgid("every other order is done"),
     msgid("When a lock expires, the broker delivers the record again. The slow worker may\n"
           "still finish it, so a total can be in done twice: a share group delivers at\n"
           "least once. The broker refuses the late ACCEPT with INVALID_RECORD_STATE.\n"
           "Read on: notes/share_groups.md"),
     all_orders_are_done},
};

}  // namespace

LabCode queue_lab() {
  return {.id = "19",
          .make_data = make_data,
          .rules = lab_rules,
          .make_files = nullptr,
          .cue = nullptr,
          .idle_limit_s = 10};
}

}  // namespace kraftlab
