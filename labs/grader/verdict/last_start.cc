#include "labs/grader/verdict/last_start.h"

#include <algorithm>
#include <optional>
#include <ranges>
#include <string>
#include <utility>
#include <vector>

#include "labs/grader/model/action.h"
#include "labs/grader/model/share_view.h"
#include "labs/grader/verdict/repeated_error.h"

namespace kraftlab {
namespace {

// A response that delivered records to a program, up to and including the offset `last`.
struct LastDelivery : Fact {
  std::string topic;
  int32_t partition = 0;
  int64_t last = 0;
};

// Names a request by what the learner's code asked for, if a call of the client stands for it.
Message request_words(kafka::ApiKey api) {
  using kafka::ApiKey;
  if (api == ApiKey::Produce) {
    return msg("write");
  }
  if (api == ApiKey::OffsetCommit || api == ApiKey::TxnOffsetCommit) {
    return msg("commit of offsets");
  }
  if (api == ApiKey::JoinGroup || api == ApiKey::SyncGroup) {
    return msg("request to join the group");
  }
  return api == ApiKey::Fetch || api == ApiKey::ShareFetch ? msg("request for records")
                                                           : msg("{} request", kafka::name(api));
}

// One start of a program that the grader has stopped because it made no progress.
class StuckStart {
 public:
  StuckStart(const Model& model, int incarnation) : model_(&model), incarnation_(incarnation) {
    for (const Record& one : model.records) {
      write_ = has_sent(one) ? &one : write_;
    }
    for (const Fetch& one : model.fetches) {
      if (has_sent(one) && one.is_delivery()) {
        add_delivery({one, one.topic, one.partition, one.next - 1});
      }
    }
    for (const auto& one : acquisitions_of(model)) {
      if (has_sent(one)) {
        add_delivery({one, one.topic, one.partition, one.last});
      }
    }
  }

  // Of several programs, the one with the highest rank has most likely left the work undone.
  [[nodiscard]] std::pair<bool, uint64_t> rank() const {
    return {!since_write_.empty(), delivery_ ? delivery_->frame.number : 0};
  }

  [[nodiscard]] Message obstacle() const {
    if (const Fact* held = held_request()) {
      const Message waiting = msg("{} was waiting for the response to its {} (frame {})", name(),
                                  request_words(api_of(*held)), held->frame);
      return api_of(*held) == kafka::ApiKey::JoinGroup
                 ? msg("{}. A group waits until each of its members has joined or timed out",
                       waiting)
                 : waiting;
    }
    return has_stopped_at_marker()
               ? msg("{}. Offset {} is a transaction marker, which no poll returns. A restore is "
                     "complete when the consumer's position has reached the end offset",
                     last_delivery(), delivery_->last)
               : Message();
  }

  [[nodiscard]] Message last_steps() const {
    if (const Fact* rejected = last_rejection()) {
      return msg(
          "{} stored nothing after the broker had rejected its {} (frame {}). Keep trying, or end "
          "the program",
          name(), request_words(api_of(*rejected)), rejected->frame);
    }
    if (delivery_) {
      return msg("{}. Check what it does with those records", last_delivery());
    }
    auto requests = model_->requests | std::views::reverse;
    const auto last = std::ranges::find_if(requests, [&](auto& one) { return has_sent(one); });
    return last == requests.end()
               ? msg("{} sent no request", name())
               : msg("{} got no records, and sent nothing after its {} (frame {})", name(),
                     request_words(api_of(*last)), last->frame);
  }

 private:
  [[nodiscard]] bool has_sent(const Fact& fact) const { return fact.incarnation == incarnation_; }

  [[nodiscard]] kafka::ApiKey api_of(const Fact& request) const {
    return static_cast<kafka::ApiKey>(model_->exchanges.at(request.frame - 1).header.api_key);
  }

  void add_delivery(const LastDelivery& delivery) {
    delivery_ = delivery;
    if (write_ == nullptr || write_->arrived_us < delivery.answered_us) {
      std::erase_if(since_write_, [&](const auto& one) { return one.topic == delivery.topic; });
      since_write_.push_back(delivery);
    }
  }

  [[nodiscard]] Message name() const {
    const auto& starts = model_->incarnations;
    const int program = starts.at(static_cast<size_t>(incarnation_)).program;
    if (model_->run.acts.size() > 1) {
      return msg("program {}", program);
    }
    return incarnation_ > 0 ? msg("the restarted program") : msg("the program");
  }

  // Describes the program's last deliveries. A client also fetches in the background, so this names
  // each topic that was delivered after the last write.
  [[nodiscard]] Message last_delivery() const {
    std::vector<Message> topics;
    for (const LastDelivery& one : since_write_.empty() ? std::vector{*delivery_} : since_write_) {
      topics.push_back(msg("{} up to offset {} (frame {})", one.topic, one.last, one.frame));
    }
    const Message fetched = msg("{} last fetched {}", name(), joined(topics, ", "));
    return since_write_.empty()
               ? msg("{}, and last wrote to {} (frame {})", fetched, write_->topic, write_->frame)
               : msg("{}, and wrote nothing after that", fetched);
  }

  // Returns the program's last rejected request. Returns null if there is none, or if the program
  // has stored a record since.
  [[nodiscard]] const Fact* last_rejection() const {
    auto requests = model_->requests | std::views::reverse;
    const auto last = std::ranges::find_if(
        requests, [&](const Fact& one) { return has_sent(one) && one.is_rejected; });
    const auto is_stored_later = [&](const Record& one) {
      return has_sent(one) && one.is_committed() && one.frame > last->frame;
    };
    return last != requests.end() && std::ranges::none_of(model_->records, is_stored_later)
               ? &*last
               : nullptr;
  }

  // Returns a request that had no response during the run's last seconds, and after which the
  // program did no work, or null. Fetches do not count, because a broker holds each for a while.
  // Nor do writes, because acks=0 gets no response.
  [[nodiscard]] const Fact* held_request() const {
    constexpr int64_t held_us_min = 2'000'000;
    const int64_t end_us = model_->end->began_us + (model_->end->duration_ms * 1000);
    const uint64_t worked = std::max(delivery_ ? delivery_->frame.number : 0,
                                     write_ != nullptr ? write_->frame.number : 0);
    const auto held = std::ranges::find_if(model_->requests, [&](const Fact& one) {
      const bool is_waiting = one.answered_us == 0 || one.answered_us > end_us;
      return has_sent(one) && is_waiting && one.frame > worked &&
             one.arrived_us < end_us - held_us_min && api_of(one) != kafka::ApiKey::Fetch &&
             api_of(one) != kafka::ApiKey::ShareFetch &&
             deed_time_us(*model_, action::KillNode{one.node}) == INT64_MAX;
    });
    return held != model_->requests.end() ? &*held : nullptr;
  }

  // Returns whether the program's last delivery ends with a transaction marker, in a topic that
  // earlier starts wrote, and the program has turned to nothing else since.
  [[nodiscard]] bool has_stopped_at_marker() const {
    if (!delivery_ || write_ != nullptr) {
      return false;
    }
    std::vector<Record> state = model_->sent(delivery_->topic);
    std::erase_if(state, [&](const Record& one) { return one.partition != delivery_->partition; });
    const auto first = std::ranges::find_if(model_->fetches, [&](const Fetch& one) {
      return has_sent(one) && one.topic == delivery_->topic;
    });
    const auto is_elsewhere = [&](const Fetch& one) {
      return has_sent(one) && one.topic != delivery_->topic && one.frame >= first->frame;
    };
    return first != model_->fetches.end() &&
           std::ranges::any_of(state, [](const Record& one) { return one.transaction >= 0; }) &&
           std::ranges::count(state, delivery_->last, &Record::offset) == 0 &&
           std::ranges::none_of(model_->fetches, is_elsewhere);
  }

  const Model* model_;
  int incarnation_;
  std::optional<LastDelivery> delivery_;
  std::vector<LastDelivery> since_write_;  // The last delivery of each topic after `write_`.
  const Record* write_ = nullptr;
};

std::vector<StuckStart> stuck_starts(const Model& model) {
  std::vector<StuckStart> stuck;
  if (!model.end || model.end->was_advancing) {
    return stuck;
  }
  for (size_t at = 0; at < std::min(model.end->starts.size(), model.incarnations.size()); ++at) {
    if (model.end->starts[at].idle || model.end->starts[at].timed_out) {
      stuck.emplace_back(model, static_cast<int>(at));
    }
  }
  return stuck;
}

}  // namespace

Message obstacle_of_last_start(const Model& model) {
  const std::vector<StuckStart> stuck = stuck_starts(model);
  if (const auto repeated = stuck.empty() ? std::nullopt : repeated_error_in(model)) {
    return msg(
        "the program kept running, but a request failed: {}. "
        "notes/manual/diagnoses.md explains that error",
        repeated->line());
  }
  for (const StuckStart& start : stuck) {
    if (Message obstacle = start.obstacle(); !obstacle.empty()) {
      return obstacle;
    }
  }
  return {};
}

Message last_steps_of_last_start(const Model& model) {
  const std::vector<StuckStart> stuck = stuck_starts(model);
  const Message obstacle = obstacle_of_last_start(model);
  return stuck.empty() || !obstacle.empty()
             ? obstacle
             : std::ranges::max_element(stuck, {}, &StuckStart::rank)->last_steps();
}

}  // namespace kraftlab
