#include "labs/19_queue/dead_letters.h"

#include <string>
#include <vector>

#include "broker/base/text.h"
#include "labs/19_queue/orders.h"
#include "labs/19_queue/setup.h"
#include "labs/grader/verdict/check.h"

namespace kraftlab {

Finding judge_queue_letters(const Model& model, bool is_over) {
  const std::string topic_setting = "errors.deadletterqueue.topic.name";
  const std::string copy_setting = "errors.deadletterqueue.copy.record.enable";
  const Message expected = msg("the group has the broker copy each rejected order to dlq.orders");
  for (const AdminChange& change : model.changes) {
    if (change.group != queue_group || !change.by_program() || !change.took_effect()) {
      continue;
    }
    for (const auto& [setting, value] : change.config) {
      const bool is_graders = setting == "share.auto.offset.reset" && value == "earliest";
      if (!is_graders && setting != topic_setting && setting != copy_setting) {
        return fail_with(
            {expected,
             msg("frame {}: the program changes the group's setting {}", change.frame,
                 shown(setting)),
             msg("change only the group's two settings for dead letters")},
            true);
      }
    }
  }
  if (!is_over) {
    return not_reached(expected);
  }
  std::vector<WorkerReply> rejects;
  for (const QueuedOrder& order : queued_orders(model)) {
    const WorkerReply* reply = order.settlement();
    if (!order.is_poison() || reply == nullptr) {
      continue;
    }
    auto config = model.config_of_group(queue_group, reply->frame);
    if (kafka::trim(config[topic_setting]) != queue_letters_topic) {
      return fail_with(
          {expected,
           msg("frame {}: {} rejects {}, and the group's dead-letter topic is not dlq.orders",
               reply->frame, reply->client_id, shown(order.value)),
           msg("set errors.deadletterqueue.topic.name to dlq.orders for the group GROUP, before "
               "the first poll. It is a setting of the group, and not of the client")
               .as_lesson("dead-letters")},
          true);
    }
    if (kafka::lower_case(kafka::trim(config[copy_setting])) != "true") {
      return fail_with(
          {expected,
           msg("frame {}: {} rejects {}, and its dead letter has no value", reply->frame,
               reply->client_id, shown(order.value)),
           msg("by default, a dead letter has only headers that say where the order is. Set "
               "errors.deadletterqueue.copy.record.enable to true for the group")},
          true);
    }
    rejects.push_back(*reply);
  }
  return pass_with(expected, msg("orders rejected with a dead letter: {}", rejects.size()),
                   rejects);
}

}  // namespace kraftlab
