#include "labs/19_queue/setup.h"

#include <fmt/format.h>

#include "labs/19_queue/orders.h"
#include "labs/grader/model/durations.h"
#include "labs/grader/run/topic_setup.h"

namespace kraftlab {

RunData make_queue_data(uint64_t seed) {
  RunData data{.lab = "19", .seed = seed, .lab_version = 6};
  data.lists = make_queued_orders(seed);
  data.lists[dead_letter_list] = {queue_letters_topic};
  data.share_groups = {queue_group};
  data.topics = {{.name = "orders", .fill = "orders", .secret = true, .unbatched = true},
                 {.name = "done"},
                 {.name = "rejected"},
                 {.name = queue_letters_topic}};
  data.faults = {"delay Produce of done at record 2 after 3000 ms",
                 "crash reading orders writing done,rejected from record 7 of done",
                 "reject writing done from record 7 of done" + rejection_options(),
                 fmt::format("reject writing rejected from record {} of orders{}",
                             data.list("orders").size() + 1, rejection_options())};
  data.together = true;
  for (const char* worker : {"worker-1", "worker-2", "worker-3"}) {
    data.acts.push_back({{"GROUP", queue_group}, {"CLIENT_ID", worker}});
  }
  data.broker = {{"group.share.record.lock.duration.ms", "2000"},
                 {"group.share.min.record.lock.duration.ms", "2000"},
                 {"group.share.delivery.count.limit", std::to_string(queue_delivery_limit)},
                 {"group.share.heartbeat.interval.ms", "200"},
                 {"group.share.min.heartbeat.interval.ms", "200"},
                 {"group.share.assignment.interval.ms", "0"},
                 {"offsets.topic.num.partitions", "1"},
                 {"share.coordinator.state.topic.num.partitions", "1"},
                 {"share.coordinator.state.topic.replication.factor", "1"},
                 {"share.coordinator.state.topic.min.isr", "1"}};
  return data;
}

}  // namespace kraftlab
