#include "tests/sim/share_history.h"

#include <fmt/format.h>

#include "broker/core/share/state_shard.h"
#include "tests/sim/plan.h"

namespace kafka::sim {

namespace {

void demand(bool holds, const char* rule, int32_t partition, int64_t offset, const char* what) {
  if (!holds) {
    throw Violation(rule, fmt::format("offset {} of partition {} {}", offset, partition, what));
  }
}

}  // namespace

void ShareHistory::session_lived(uint64_t session, int64_t asked_us) const {
  if (const auto found = overtaken_.find(session); found != overtaken_.end()) {
    const auto& [since_us, by] = found->second;
    demand(asked_us <= since_us, "a record has one holder", by.partition, by.offset,
           "was delivered while it was locked");
  }
}

void ShareHistory::delivered(const Delivery& delivery) {
  const auto& [partition, offset, count, session, leader_epoch, asked_us] = delivery;
  demand(count >= 1 && count <= share_delivery_limit, "delivery counts grow", partition, offset,
         "was delivered more often than the limit allows");
  if (leader_epoch < 0) {
    return;
  }
  Story& story = story_of(partition, offset);
  demand(asked_us <= story.finished_us, "finished records stay so", partition, offset,
         "was delivered again");
  if (is_replayed_) {
    return;
  }
  demand(asked_us <= story.released_us || count > story.released_count, "delivery counts grow",
         partition, offset, "came with a count that it had before its release");
  constexpr int64_t lock_us = share_lock_duration_ms * 950;  // a broker's clock may run fast
  if (story.held_since_us < asked_us && story.held.leader_epoch == leader_epoch &&
      world_.now_us() < story.held.asked_us + lock_us) {
    overtaken_.try_emplace(story.held.session, world_.now_us(), delivery);
  }
  story.held = delivery;
  story.held_since_us = world_.now_us();
}

void ShareHistory::acknowledging(const Delivery& delivery, AcknowledgeType type) {
  Story& story = story_of(delivery.partition, delivery.offset);
  story.held_since_us = INT64_MAX;
  story.may_be_accepted = story.may_be_accepted || type == AcknowledgeType::Accept;
  story.may_be_rejected = story.may_be_rejected || type == AcknowledgeType::Reject;
}

void ShareHistory::confirmed(const Delivery& delivery, AcknowledgeType type) {
  const auto first = first_offsets_.find(delivery.partition);
  if (first == first_offsets_.end() || delivery.offset < first->second) {
    return;  // its leader was replaced before it stored where the group begins
  }
  Story& story = story_of(delivery.partition, delivery.offset);
  if (type == AcknowledgeType::Release) {
    story.released_us = world_.now_us();
    story.released_count = delivery.count;
    return;
  }
  demand(story.is_stored_as_finished || story.archiving_since_us.has_value(),
         "confirmed means stored", delivery.partition, delivery.offset,
         "is not finished in the coordinator's log");
  story.finished_us = std::min(story.finished_us, world_.now_us());
}

bool ShareHistory::may_be_acquired(int32_t partition, int64_t offset) const {
  const auto start = start_offsets_.find(partition);
  return !is_replayed_ && start != start_offsets_.end() &&
         offset < start->second + DeliverySettings().record_locks_max;
}

void ShareHistory::check_state(int32_t partition, const auto& state) {
  if (state.start_offset < 0 && !start_offsets_.contains(partition)) {
    return;
  }
  for (const auto& range : state.state_batches) {
    const DeliveryState said{range.delivery_state};
    for (int64_t offset = range.first_offset;
         said != DeliveryState::Available && offset <= range.last_offset; ++offset) {
      Story& story = story_of(partition, offset);
      demand(said == DeliveryState::Acknowledged
                 ? story.may_be_accepted
                 : story.may_be_rejected || range.delivery_count >= share_delivery_limit,
             "no record is skipped", partition, offset, "is finished, and nobody finished it");
      if (said == DeliveryState::Archiving) {
        story.archiving_since_us = story.archiving_since_us.value_or(world_.now_us());
        continue;
      }
      constexpr int64_t attempts_us = 14'000'000;  // The pauses add up to 15 s, by a fast clock.
      demand(!story.archiving_since_us || story.has_letter ||
                 world_.now_us() > *story.archiving_since_us + attempts_us,
             "dead letters survive", partition, offset, "is archived without its letter");
      story.is_stored_as_finished = true;
    }
  }
  first_offsets_.try_emplace(partition, state.start_offset);
  int64_t& start = start_offsets_.try_emplace(partition, state.start_offset).first->second;
  demand(state.start_offset >= start, "finished records stay so", partition, start,
         "was the start offset, which has gone back");
  for (; start < state.start_offset; ++start) {
    demand(story_of(partition, start).is_stored_as_finished, "no record is skipped", partition,
           start, "is below the start offset, and not finished");
  }
}

void ShareHistory::on_committed_state(const BatchView& batch) {
  const Result<> read = for_each_record(batch.bytes(), [&](const RecordView& record) {
    const auto check = [&](const auto& one) {
      if (one.key.group_id == share_group_id) {
        demand(one.value.has_value(), "share state stays", one.key.partition, 0,
               "and all later ones have lost their state");
        check_state(one.key.partition, *one.value);
      }
    };
    std::visit(check, ShareStateShard::decode(record.key.value(), record.value).value().value());
  });
  if (!read) {
    throw Violation("what is committed can be read", read.error().message);
  }
}

void ShareHistory::on_committed_letters(const BatchView& batch) {
  const Result<> read = for_each_record(batch.bytes(), [&](const RecordView& record) {
    std::map<std::string_view, std::string> headers;
    for (const RecordHeader& header : record.headers.to_vector()) {
      headers[header.key] = kafka::text_of(header.value.value_or(BytesView()));
    }
    const int32_t partition = std::stoi(headers.at("__dlq.errors.partition"));
    const int64_t offset = std::stoll(headers.at("__dlq.errors.offset"));
    Story& story = story_of(partition, offset);
    demand(story.archiving_since_us.has_value(), "dead letters survive", partition, offset,
           "has a letter, and is not stored as Archiving");
    story.has_letter = true;
  });
  if (!read) {
    throw Violation("what is committed can be read", read.error().message);
  }
}

bool ShareHistory::has_finished(int32_t partition, int64_t end, std::string& why) {
  const auto start = start_offsets_.find(partition);
  for (int64_t offset = start == start_offsets_.end() ? end : start->second; offset < end;
       ++offset) {
    if (!story_of(partition, offset).is_stored_as_finished) {
      why = fmt::format("offset {} of {} in partition {} is not finished", offset, end, partition);
      return false;
    }
  }
  return true;
}

}  // namespace kafka::sim
