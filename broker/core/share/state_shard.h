// The share coordinator (KIP-932): it remembers which records a share group has finished, so that a
// partition's next leader does not deliver them again. Only brokers talk to it.
//
//   the group's coordinator   initializes a share partition before it assigns it, and deletes it
//   the partition's leader    reads the state once, then writes every change
//
// Two epochs fence writers. The leader epoch grows when a new leader reads the state. The state epoch
// grows when an administrator moves the start offset.
//
// Its topic is not compacted, because an update needs the records before it. Instead the shard writes a
// snapshot of everything from time to time, and the broker deletes the log before these snapshots.
//
// Loading, appending and answering: core/coordinator/runtime.h. Apache Kafka: ShareCoordinatorShard.
// Thread: the core thread. Note: notes/share_groups.md
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "broker/base/loggers.h"
#include "broker/core/coordinator/runtime.h"
#include "broker/core/share/limits.h"
#include "broker/core/share/state_messages.h"

namespace kafka {

// What the shards of one broker have in common.
struct ShareStateContext {
  int32_t updates_per_snapshot = 500;
  size_t bytes_max = share_state_bytes_max;
  std::function<bool(const TopicIdPartition&)> exists;
};

struct ShareStateOutput : CoordinatorOutput<ShareStateRecord, ShareStateResponse> {};

enum class ShareStatePurpose { Change, Pruning };

class ShareStateShard : public CoordinatorShard<ShareStateOutput, ShareStatePurpose> {
 public:
  explicit ShareStateShard(ShareStateContext& context) : context_(context) {}

  // ---- what the runtime calls (core/coordinator/shard.h)
  static constexpr std::string_view internal_topic = share_state_topic;
  static constexpr std::string_view logger = share_coordinator_logger;
  static KeyAndValue encode(const Record& record);
  static Result<std::optional<Record>> decode(std::span<const uint8_t> key,
                                              std::optional<std::span<const uint8_t>> value);
  static void set_error(Response& response, ErrorCode error, std::string_view message = {});
  void apply(const Record& record, TimeMs now_ms, const Purpose& purpose) override;
  void stored(const Purpose& purpose, ErrorCode error, TimeMs now_ms, Output& out) override;
  void abandon(ErrorCode error, Output& out) override;
  void topics_deleted(const std::vector<DeletedTopicId>& topics, Output& out) override;

  // ---- the rules, one for each request
  struct Ruling {
    Response response;
    std::vector<Record> records = {};
  };
  Result<Ruling> decide(const ShareKey&, const InitializeShareState::Question&, TimeMs) const;
  Result<Ruling> decide(const ShareKey&, const ReadShareState::Question&, TimeMs) const;
  Result<Ruling> decide(const ShareKey&, const WriteShareState::Question&, TimeMs) const;
  Result<Ruling> decide(const ShareKey&, const DeleteShareState::Question&, TimeMs) const;
  Result<Ruling> decide(const ShareKey&, const SummarizeShareState::Question&, TimeMs) const;

  // ---- pruning
  // Appends a snapshot of every share partition, unless nothing changed since the last time.
  void snapshot_all(int64_t log_end_offset, TimeMs now_ms, Output& out);
  // The next leader does not need the records below this offset.
  int64_t redundant_below() const { return is_snapshotting_ ? 0 : snapshots_from_; }

 private:
  struct Entry {
    ShareState state;
    int32_t updates = 0;  // since its last snapshot
    StateCharge charge = {};

    // Whether a partition's leader has read or written the state since its initialization.
    bool is_in_use() const { return state.leader_epoch != no_epoch || updates > 0; }
  };

  static void replay(const Record& record, std::optional<Entry>& entry);
  // With the records that wait for the high watermark: a new record follows these.
  std::optional<Entry> latest(const ShareKey& key) const;
  bool is_changing(const ShareKey& key) const;
  Result<> check_key(const ShareKey& key) const;
  Record record_of(const ShareKey& key, Entry entry, ShareUpdateValue update, TimeMs now_ms) const;
  bool has_room(const ShareKey& key, const Entry& entry, const ShareUpdateValue& update) const;

  ShareStateContext& context_;
  std::map<ShareKey, Entry> entries_;
  bool changed_since_snapshots_ = false;
  int64_t snapshots_from_ = 0;
  bool is_snapshotting_ = false;
};

class ShareCoordinator : public CoordinatorRuntime<ShareStateShard> {
 public:
  explicit ShareCoordinator(ShareStateContext context)
      : CoordinatorRuntime(context.bytes_max,
                           [this] { return std::make_unique<ShareStateShard>(context_); }),
        context_(std::move(context)) {}

  template <class Api>
  Output ask(const ShareKey& key, const typename Api::Question& question, const ReplyTo& to,
             TimeMs now_ms) {
    Reply refusal{to, Api::response_of(key)};
    return decide(shard_for(key.text()), refusal, [&](const ShareStateShard& shard) -> Decision {
      auto ruling = shard.decide(key, question, now_ms);
      if (!ruling) {
        ShareStateShard::set_error(refusal.response, ruling.error().code, ruling.error().message);
        return {.reply = refusal};
      }
      return {std::move(ruling->records), Reply{to, std::move(ruling->response)}};
    });
  }

  // `partition` is one whose shard is active.
  Output snapshot_all(int32_t partition, int64_t log_end_offset, TimeMs now_ms) {
    Output out;
    shards().at(partition)->snapshot_all(log_end_offset, now_ms, out);
    return out;
  }

 private:
  ShareStateContext context_;
};

}  // namespace kafka
