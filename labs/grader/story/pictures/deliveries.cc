// The picture `deliveries`, one for each partition of each share group.
//
//   group, topic, partition
//   records   record_json with changes: [{time_us, frame, state, count, why}]
//     state   after the change: "acquired", "released", "acknowledged" or "archived"
//     count   the delivery count
//     why     "acquired", "accepted", "released", "rejected", "renewed", "skipped", "lock expired",
//             "session ended", or "Accept refused" and the like
//
// No request shows that a lock expired or that a session ended. Their times follow from the lock's
// duration, the end of the program, and the next delivery.
#include <algorithm>
#include <charconv>
#include <map>
#include <tuple>
#include <variant>

#include "labs/grader/model/share_view.h"
#include "labs/grader/story/pictures/kinds.h"

namespace kraftlab::pictures {
namespace {

int delivery_count_limit(const RunData& run) {
  int limit = 5;
  if (const auto own = run.broker.find("group.share.delivery.count.limit");
      own != run.broker.end()) {
    std::from_chars(own->second.data(), own->second.data() + own->second.size(), limit);
  }
  return limit;
}

// Follows one record through the delivery states of broker/core/share/share_partition.h.
class RecordDeliveries {
 public:
  explicit RecordDeliveries(const Model& model) : model_(model) {}

  void take(const AcquiredRange& range) {
    if (holder_ != nullptr) {
      unlock(std::min(lock_end_us(), range.handled_us), "released");
    }
    holder_ = &range;
    count_ = range.delivery_count;
    lock(range.handled_us, range.frame, "acquired");
  }

  void take(const AcknowledgedRange& range) {
    const int64_t now_us = range.arrived_us;
    // The lock may have expired, unless a successful acknowledgement proves that it still held.
    if (range.error != 0) {
      expire(now_us);
    }
    if (range.error > 0 && !changes_.empty()) {
      change(now_us, range.frame, state_, std::string(verb_of(range.type)) + " refused");
    }
    if (!range.took_effect() || holder_ == nullptr || holder_->member != range.member) {
      return;
    }
    if (range.type == AcknowledgeType::Renew) {
      lock(now_us, range.frame, "renewed");
      return;
    }
    holder_ = nullptr;
    if (range.type == AcknowledgeType::Accept) {
      change(now_us, range.frame, "acknowledged", "accepted");
    } else if (range.type == AcknowledgeType::Release) {
      change(now_us, range.frame, state_after_failure(), "released");
    } else {
      change(now_us, range.frame, "archived",
             range.type == AcknowledgeType::Reject ? "rejected" : "skipped");
    }
  }

  Json finish() {
    expire(INT64_MAX);
    return std::move(changes_);
  }

 private:
  const char* state_after_failure() const {
    return count_ >= delivery_count_limit(model_.run) ? "archived" : "released";
  }

  int64_t lock_end_us() const {
    if (holder_->incarnation < 0) {
      return expires_us_;
    }
    const int64_t ended_us =
        model_.incarnations[static_cast<size_t>(holder_->incarnation)].ended_us;
    return std::min(expires_us_, std::max(ended_us, holder_->handled_us));
  }

  void lock(int64_t now_us, uint64_t frame, const char* why) {
    expires_us_ = now_us + int64_t{holder_->lock_ms} * 1000;
    change(now_us, frame, "acquired", why);
  }

  void expire(int64_t now_us) {
    if (holder_ != nullptr && lock_end_us() <= now_us) {
      unlock(lock_end_us(), state_after_failure());
    }
  }

  void unlock(int64_t now_us, const char* state) {
    // A tolerance, because a lock begins before its ShareFetch response is recorded.
    constexpr int64_t head_start_us = 100'000;
    change(now_us, 0, state,
           now_us + head_start_us >= expires_us_ ? "lock expired" : "session ended");
    holder_ = nullptr;
  }

  void change(int64_t now_us, uint64_t frame, const char* state, const std::string& why) {
    state_ = state;
    changes_.push_back(
        {{"time_us", now_us}, {"frame", frame}, {"state", state}, {"count", count_}, {"why", why}});
  }

  const Model& model_;
  const AcquiredRange* holder_ = nullptr;
  const char* state_ = "";
  int count_ = 0;
  int64_t expires_us_ = 0;
  Json changes_ = Json::array();
};

}  // namespace

void add_deliveries(Json& pictures, const Model& model) {
  using Step = std::variant<AcknowledgedRange, AcquiredRange>;
  std::map<std::tuple<std::string, std::string, int32_t>, std::multimap<int64_t, Step>> shared;
  for (const AcknowledgedRange& range : acknowledgements_of(model)) {
    shared[{range.group, range.topic, range.partition}].emplace(range.arrived_us, range);
  }
  for (const AcquiredRange& range : acquisitions_of(model)) {
    shared[{range.group, range.topic, range.partition}].emplace(range.handled_us, range);
  }
  for (const auto& [name, steps] : shared) {
    const auto& [group, topic, partition] = name;
    std::vector<Record> log = model.log(topic);
    std::erase_if(log, [index = partition](const Record& one) { return one.partition != index; });
    if (log.empty() || std::ssize(log) > cells_max) {
      continue;
    }
    Json records = Json::array();
    for (const Record& record : log) {
      RecordDeliveries deliveries(model);
      const auto take = [&](const auto& range) {
        if (range.contains(record.offset)) {
          deliveries.take(range);
        }
      };
      for (const auto& [time_us, step] : steps) {
        std::visit(take, step);
      }
      records.emplace_back(record_json(record))["changes"] = deliveries.finish();
    }
    pictures.push_back({{"kind", "deliveries"},
                        {"group", group},
                        {"topic", topic},
                        {"partition", partition},
                        {"records", std::move(records)}});
  }
}

}  // namespace kraftlab::pictures
