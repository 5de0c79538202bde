// Lab 19, the rules: three workers share the orders of one partition. One worker is slower than its
// acquisition lock, and workers crash at every boundary of their cycle.
// Some orders fail once, and one fails every time.
//
// The note they teach: notes/share_groups.md.
#include "labs/19_queue/rules.h"

#include <algorithm>

#include "labs/19_queue/dead_letters.h"
#include "labs/19_queue/letter_reader.h"
#include "labs/19_queue/orders.h"
#include "labs/19_queue/rejections.h"
#include "labs/19_queue/releases.h"
#include "labs/19_queue/setup.h"
#include "labs/grader/model/action.h"
#include "labs/grader/model/durations.h"
#include "labs/grader/model/group_view.h"
#include "labs/grader/verdict/check.h"
#include "labs/grader/verdict/diagnosis.h"
#include "labs/grader/verdict/outcome.h"
#include "labs/grader/verdict/terms.h"
#include "labs/grader/verdict/undone_work.h"

namespace kraftlab {
namespace {

using enum AcknowledgeType;

constexpr int64_t acquired_max = 5;

constexpr Term share_consumer{
    .usual = "ShareConsumer", .franz_go = "kgo.ShareGroup", .java = "KafkaShareConsumer"};
constexpr Term max_records{.usual = "max.poll.records",
                           .franz_go = "kgo.ShareMaxRecords",
                           .java = "max.poll.records (with share.acquire.mode=record_limit)"};

std::vector<Action> cue(const Model& model) {
  std::vector<Action> deeds = {action::StartProgram{2}, action::StartProgram{3}};
  std::vector<QueuedOrder> orders = queued_orders(model);
  orders.resize(model.run.list("orders").size());
  if (std::ranges::count(orders, nullptr, &QueuedOrder::settlement) == 0) {
    deeds.emplace_back(action::SendList{".later", "orders"});
  }
  return deeds;
}

// The run goes on until a second member has joined: the verdict then shows the idle ones.
Finding read_with_fetch(const Model& model, const Message& expected, Frame frame) {
  std::vector<Join> joins = joins_of(model);
  std::erase_if(joins, [](const Join& join) { return join.protocol == GroupProtocol::Share; });
  const auto largest = std::ranges::max_element(joins, {}, &Join::members);
  const bool is_crowded = largest != joins.end() && largest->members > 1;
  return fail_with(
      {expected,
       is_crowded ? msg("frame {}: a consumer group has {} members, and orders has 1 partition",
                        largest->frame, largest->members)
                  : msg("frame {}: a worker reads orders with Fetch", frame),
       msg("a consumer group gives a partition to one member, and the others are idle. Use a share "
           "consumer: {}",
           share_consumer),
       {}},
      is_crowded || joins.empty());
}

Finding workers_share_the_partition(const Model& model) {
  const Message expected = msg("the workers read orders as members of the share group GROUP");
  const Message advice = msg(
      "give each worker's share consumer the value of GROUP as its group, and the topic orders");
  if (const auto fetches = model.fetches_from("orders"); !fetches.empty()) {
    return read_with_fetch(model, expected, fetches.front().frame);
  }
  const auto joins = joins_of(model);
  for (const Join& join : joins) {
    if (join.group != queue_group) {
      return fail_with(
          {expected,
           msg("frame {}: {} joins the group {}", join.frame, join.client_id, shown(join.group)),
           advice},
          true);
    }
  }
  const auto acquisitions = acquisitions_of(model);
  if (acquisitions.empty()) {
    Finding finding = fail_with({expected, msg("no ShareFetch acquired an order"), advice});
    diagnose_unread(model, "orders", finding);
    return finding;
  }
  for (int worker = 1; worker <= std::ssize(model.run.acts); ++worker) {
    const auto may_be_its = [&](const Join& join) {
      return join.program == worker || join.program == 0;
    };
    if (std::ranges::none_of(joins, may_be_its)) {
      return fail_with({expected, msg("worker-{} never joined the group", worker), advice});
    }
  }
  std::set<int> workers;
  for (const AcquiredRange& range : acquisitions) {
    workers.insert(range.program);
  }
  return pass_with(expected,
                   msg("workers that acquired orders of the one partition: {}", workers.size()),
                   acquisitions);
}

Finding workers_take_few(const Model& model) {
  const Message expected = msg("one ShareFetch acquires at most {} orders", acquired_max);
  const auto acquisitions = acquisitions_of(model);
  std::map<uint64_t, int64_t> by_frame;
  int64_t most = 0;
  for (const AcquiredRange& range : acquisitions) {
    most = std::max(most, by_frame[range.frame] += range.size());
  }
  for (const AcquiredRange& range : acquisitions) {
    const bool asked_for_few = range.max_records > 0 && range.max_records <= acquired_max;
    if (by_frame[range.frame] > acquired_max && !asked_for_few) {
      return fail_with({expected,
                        msg("frame {}: {} acquires {} orders at once", range.frame, range.client_id,
                            by_frame[range.frame]),
                        msg("if this worker is slow, all of them wait for its lock to expire. "
                            "Lower the limit, which defaults to 500: {}",
                            max_records).as_lesson("small-fetch")},
                       true);
    }
  }
  // Records that were acquired together are delivered again together, also beyond the limit.
  return pass_with(expected,
                   most > acquired_max
                       ? msg("the broker once returned {}, more than the worker asked for", most)
                       : msg("the largest one acquired {}", most),
                   acquisitions);
}

// An acknowledgement came without the order's result. That may have gone to another topic.
Finding unwritten(const Model& model, const QueuedOrder& order, Failure failure) {
  Finding finding = fail_with(std::move(failure), true);
  diagnose_common(model, expected_results({order}, order.is_poison() ? "rejected" : "done"), {},
                  finding);
  if (std::ranges::any_of(model.records, [](const Record& one) { return one.acks == 0; })) {
    finding.advice = msg("with acks=0, the broker confirms nothing. Set {}", terms::acks_all);
  }
  return finding;
}

// Rules 4 and 5 judge the deliveries that fail.
Finding work_comes_first(const Model& model) {
  const auto orders = queued_orders(model);
  const auto diagnose = [](const Difference&, Finding& finding) {
    finding.advice = msg("write to done only the line that charge returns");
  };
  Finding totals =
      check_topic(model, expected_results(orders, "done"),
                  msg("done has only the totals of orders"), diagnose, {Difference::Kind::Surplus});
  if (totals.outcome == Outcome::Fail) {
    return totals;
  }
  const Message expected =
      msg("a worker accepts an order after the broker has confirmed its total in done");
  std::vector<WorkerReply> accepted;
  for (const QueuedOrder& order : orders) {
    for (const WorkerReply& reply : order.replies) {
      if (reply.type != Accept || order.is_poison() ||
          (order.is_by_card() && reply.delivery_count == 1)) {
        continue;
      }
      if (auto failure = settled_after_rejection(model, order, reply, expected)) {
        return *failure;
      }
      if (!order.was_written_before(reply)) {
        return unwritten(model, order,
                         {expected,
                          msg("frame {}: {} accepts offset {} before {} is confirmed in done",
                              reply.frame, reply.client_id, order.offset, shown(order.result)),
                          msg("the broker never delivers an accepted order again, so a crash now "
                              "loses it. Write "
                              "this line, wait for the broker's answer, and then accept")
                              .as_lesson("work-first")});
      }
      accepted.push_back(reply);
    }
  }
  return pass_with(expected, msg("no order was accepted early"), accepted);
}

// `poison` is null if the run has none.
Finding judge_poison(const Model& model, const QueuedOrder* poison) {
  const Message expected =
      msg("a worker copies the order without a price to rejected, and then rejects it");
  const Message advice =
      msg("no retry gives this order a price. Write it to rejected unchanged, wait for the "
          "broker's answer, "
          "and acknowledge with REJECT");
  if (poison == nullptr || poison->deliveries.empty()) {
    return not_reached(expected);
  }
  const std::string value = shown(poison->value);
  for (const WorkerReply& reply : poison->replies) {
    if (auto failure = settled_after_rejection(model, *poison, reply, expected)) {
      return *failure;
    }
    Message saw;
    if (reply.type == Reject && !poison->was_written_before(reply)) {
      saw = msg("frame {}: REJECT for {}, which is not in rejected yet", reply.frame, value);
    } else if (reply.type == Accept) {
      saw = msg("frame {}: ACCEPT for {}, as if it had succeeded", reply.frame, value);
    } else if (reply.type == Release && reply.delivery_count >= queue_delivery_limit) {
      saw =
          msg("frame {}: {} is released at delivery {}, the limit. The broker archives it silently",
              reply.frame, value, reply.delivery_count);
    }
    if (!saw.empty()) {
      return unwritten(model, *poison, {expected, saw, advice});
    }
  }
  if (const WorkerReply* reply = poison->settlement()) {
    return pass_with(expected,
                     msg("frame {}: offset {} is rejected at delivery {}", reply->frame,
                         poison->offset, reply->delivery_count),
                     *reply);
  }
  if (model.end && std::ranges::any_of(model.end->starts, &Start::stopped)) {
    return not_reached(expected);  // another rule ended the run
  }
  return fail_with({expected,
                    msg("no worker rejected {} (deliveries: {})", value, poison->deliveries.size()),
                    advice});
}

Finding poison_is_rejected(const Model& model) {
  Finding finding = judge_poison(model, nullptr);
  for (const QueuedOrder& order : queued_orders(model)) {
    if (order.is_poison() && (finding = judge_poison(model, &order)).outcome != Outcome::Pass) {
      break;
    }
  }
  return finding;
}

Message advice_on_unaccepted(const Model& model, const QueuedOrder& order) {
  if (order.replies.empty() && !order.deliveries.empty() && order.written_us) {
    return msg("its total is in done, but the broker needs an ACCEPT, too");
  }
  if (!order.replies.empty() && order.replies.back().type == Release &&
      order.replies.back().delivery_count > 1) {
    return msg(
        "the bank is busy only at the first delivery. Charge the order, and acknowledge with "
        "ACCEPT");
  }
  return advice_for_unhandled(model, msg(
      "orders can arrive or come back at any time. Keep reading until the grader stops the worker"));
}

Finding all_orders_are_done(const Model& model) {
  const Message expected = msg("each order with a price is in done, and a worker has accepted it");
  const Message retry =
      msg("the delivery count also grows when a worker is slow or dies. Try each "
          "delivery, and reject only an order that cannot succeed");
  auto orders = queued_orders(model);
  const auto diagnose = [&](const Difference& surplus, Finding& finding) {
    const auto order = std::ranges::find(orders, surplus.record.value, &QueuedOrder::value);
    finding.advice = order != orders.end() && order->deliveries.size() > 1
                         ? retry
                         : msg("write to rejected only the order without a price, unchanged");
  };
  Finding copies = check_topic(model, expected_results(orders, "rejected"),
                               msg("rejected has only the order without a price"), diagnose,
                               {Difference::Kind::Surplus});
  if (copies.outcome == Outcome::Fail) {
    return copies;
  }
  std::erase_if(orders, [](const QueuedOrder& order) { return order.is_poison(); });
  const int64_t written = std::ssize(model.log("orders"));
  size_t taken_over = 0;
  std::vector<WorkerReply> accepted;
  for (const QueuedOrder& order : orders) {
    if (const WorkerReply* reply = order.first(Reject)) {
      return fail_with({expected,
                        msg("frame {}: {} rejects {} at delivery {}", reply->frame,
                            reply->client_id, shown(order.value), reply->delivery_count),
                        retry},
                       true);
    }
    if (order.offset >= written) {
      return not_reached(expected);
    }
    if (order.settlement() == nullptr) {
      return fail_with({expected,
                        msg("no worker accepted {} (deliveries: {})", shown(order.value),
                            order.deliveries.size()),
                        advice_on_unaccepted(model, order)});
    }
    accepted.push_back(*order.settlement());
    taken_over += order.deliveries.size() > 1 && order.first(Release) == nullptr ? 1 : 0;
  }
  if (!model.end && awaits_reaction_to_rejection(model)) {
    return not_reached(msg("after a rejected write, the program sends that record again or exits"));
  }
  return pass_with(expected,
                   msg("orders delivered again after a slow or dead worker: {}", taken_over),
                   accepted);
}

Finding broker_keeps_letters(const Model& model) {
  return judge_queue_letters(model, poison_is_rejected(model).outcome == Outcome::Pass &&
                                        all_orders_are_done(model).outcome == Outcome::Pass);
}

Finding nothing_else_changes(const Model& model) {
  return check_scope(model, {.writes = {"done", "rejected"}, .configured_groups = {queue_group}});
}

constexpr Rule lab_rules[] = {
    {"19.1", msgid("the workers are one share group"),
     msgid("the workers were not one share group"),
     msgid("A consumer group assigns each partition to one member. A share group assigns\n"
           "it to many, and the partition's leader hands out the records. Members join\n"
           "with ShareGroupHeartbeat (API key 76) and read with ShareFetch (78)."),
     workers_share_the_partition},
    {"19.2", msgid("a worker takes few orders at a time"),
     msgid("a worker took too many orders at once"),
     msgid("The broker locks every record that a ShareFetch acquires. All these locks\n"
           "start at once, and no other member gets a locked record. A worker should\n"
           "acquire only what it can finish before the locks expire."),
     workers_take_few},
    {"19.3", msgid("the work comes before the ACCEPT"),
     msgid("an order's work was not done right before its ACCEPT"),
     msgid("ACCEPT works like a commit, but for a single record. If you accept first, a\n"
           "crash loses the order. If you work first, a crash repeats the order. The rule\n"
           "compares each ACCEPT with the answer to the Produce request that carried the\n"
           "total."),
     work_comes_first},
    {"19.4", msgid("an order that can succeed later is released"),
     msgid("a busy bank did not lead to a plain RELEASE"),
     msgid("RELEASE makes a record available again at once, for any member. Its next\n"
           "delivery has a higher delivery count. Meanwhile the group continues with the\n"
           "records after it."),
     failed_orders_are_released, true},
    {"19.5", msgid("the poison order is kept and rejected"),
     msgid("the poison order was not kept and then rejected"),
     msgid("A poison record fails at every delivery. At the delivery limit\n"
           "(share.delivery.count.limit) the broker archives it. REJECT archives it at\n"
           "once. By default the broker copies it nowhere, so the worker must keep it\n"
           "for whoever repairs it."),
     poison_is_rejected},
    {"19.6", msgid("every other order is done"),
     msgid("an order was not done"),
     msgid("When a lock expires, the broker delivers the record again. The slow worker may\n"
           "still finish it, so a total can be in done twice: a share group delivers at\n"
           "least once. The broker refuses the late ACCEPT with INVALID_RECORD_STATE."),
     all_orders_are_done},
    {"19.7", msgid("the broker keeps dead letters"),
     msgid("a setting of the group was missing or wrong"),
     msgid("A share group can name a dead-letter topic. The broker then writes a record\n"
           "there for each REJECT, and for each record that reaches the delivery limit. The\n"
           "rule checks the group's settings at each REJECT. After the run, it reads the\n"
           "dead letters."),
     broker_keeps_letters},
    {"19.8", scope_sentence, scope_failure, scope_explanation, nothing_else_changes},
};

}  // namespace

LabCode queue_lab() {
  return {.id = "19",
          .make_data = make_queue_data,
          .rules = lab_rules,
          .make_files = nullptr,
          .cue = cue,
          .idle_limit_s = 10,
          .fixtures = {queue_letter_reader}};
}

}  // namespace kraftlab
