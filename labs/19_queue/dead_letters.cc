#include "labs/19_queue/dead_letters.h"

#include <algorithm>
#include <optional>
#include <vector>

#include "broker/base/text.h"
#include "labs/19_queue/orders.h"
#include "labs/19_queue/setup.h"
#include "labs/grader/model/dead_letter_view.h"
#include "labs/grader/run/topic_setup.h"
#include "labs/grader/verdict/check.h"

namespace kraftlab {
namespace {

constexpr const char* letter_topic_setting = "errors.deadletterqueue.topic.name";
constexpr const char* letter_copy_setting = "errors.deadletterqueue.copy.record.enable";

std::vector<QueuedOrder> rejected_orders(const Model& model) {
  std::vector<QueuedOrder> orders = queued_orders(model);
  std::erase_if(orders, [](const QueuedOrder& order) {
    return order.settlement() == nullptr || order.settlement()->type != AcknowledgeType::Reject;
  });
  return orders;
}

std::string setting_at_reject(const Model& model, const QueuedOrder& order, const char* name) {
  auto config = model.config_of_group(queue_group, order.settlement()->frame);
  return std::string(kafka::trim(config[name]));
}

std::optional<Failure> other_group_setting(const Model& model, const Message& expected) {
  for (const AdminChange& change : model.changes) {
    if (change.group != queue_group || !change.by_program() || !change.took_effect()) {
      continue;
    }
    for (const auto& [setting, value] : change.config) {
      const bool is_graders = setting == "share.auto.offset.reset" && value == "earliest";
      if (!is_graders && setting != letter_topic_setting && setting != letter_copy_setting) {
        return Failure{expected,
                       msg("frame {}: the program changes the group's setting {}", change.frame,
                           shown(setting)),
                       msg("change only the group's two settings for dead letters")};
      }
    }
  }
  return std::nullopt;
}

std::optional<Failure> missing_letter_setting(const Model& model, const QueuedOrder& order,
                                              const Message& expected) {
  const WorkerReply& reply = *order.settlement();
  if (setting_at_reject(model, order, letter_topic_setting) != queue_letters_topic) {
    return Failure{
        expected,
        msg("frame {}: {} rejects {}, and the group's dead-letter topic is not dlq.orders",
            reply.frame, reply.client_id, shown(order.value)),
        msg("set errors.deadletterqueue.topic.name to dlq.orders for the group GROUP, before "
            "the first poll. It is a setting of the group, and not of the client")
            .as_lesson("dead-letters")};
  }
  if (kafka::lower_case(setting_at_reject(model, order, letter_copy_setting)) != "true") {
    return Failure{expected,
                   msg("frame {}: {} rejects {}, and its dead letter has no value", reply.frame,
                       reply.client_id, shown(order.value)),
                   msg("by default, a dead letter has only headers that say where the order is. "
                       "Set errors.deadletterqueue.copy.record.enable to true for the group")};
  }
  return std::nullopt;
}

Finding letters_are_stored(const Model& model, const std::vector<QueuedOrder>& orders,
                           const Message& expected) {
  const auto read = std::ranges::find_last_if(model.fetches, [](const Fetch& fetch) {
    return fetch.topic == queue_letters_topic && !fetch.by_program();
  });
  const auto letters =
      read.empty() ? std::vector<QueueLetter>() : queue_letters_of(model, read.front());
  for (const QueuedOrder& order : orders) {
    if (std::ranges::count(letters, order.value, &QueueLetter::value) == 0) {
      return not_reached(expected, msg("the group's settings are correct, but the broker wrote no "
                                       "dead letter for {}",
                                       shown(order.value)));
    }
  }
  return pass_with(expected,
                   msg("letters in dlq.orders: {}; the first has {}", letters.size(),
                       shown(letters.front().value)),
                   read.front());
}

}  // namespace

std::set<std::string> offsets_due_for_letters(const Model& model) {
  std::set<std::string> offsets;
  for (const QueuedOrder& order : rejected_orders(model)) {
    if (setting_at_reject(model, order, letter_topic_setting) == queue_letters_topic) {
      offsets.insert(std::to_string(order.offset));
    }
  }
  return offsets;
}

Finding judge_queue_letters(const Model& model, bool is_over) {
  const Message expected = msg("the group has the broker copy each rejected order to dlq.orders");
  if (auto failure = other_group_setting(model, expected)) {
    return fail_with(std::move(*failure), true);
  }
  const std::vector<QueuedOrder> orders = rejected_orders(model);
  if (!is_over || orders.empty()) {
    return not_reached(expected);
  }
  // A run asks for dead letters only if its data has a topic for them.
  if (model.run.list(dead_letter_list).empty()) {
    return pass_with(expected, {}, *orders.back().settlement());
  }
  for (const QueuedOrder& order : orders) {
    if (auto failure = missing_letter_setting(model, order, expected)) {
      return fail_with(std::move(*failure), true);
    }
  }
  return model.end ? letters_are_stored(model, orders, expected)
                   : pass_with(expected, {}, *orders.back().settlement());
}

}  // namespace kraftlab
