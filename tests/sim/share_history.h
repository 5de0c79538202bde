// ShareHistory: what the members of a share group (KIP-932) did, what the share coordinator stored, and
// the rules between the two.
//
//   a record has one holder        nobody acquires a record while another member's lock and session last
//   finished records stay so       no leader delivers a record after a member was told that it is finished
//   delivery counts grow           after a confirmed release, also on the next leader; up to the limit
//   confirmed means stored         a confirmed accept or reject is in the committed log of the coordinator
//   no record is skipped           a record is finished only by a member or by its last delivery, and the
//                                  start offset passes only finished records
//   dead letters survive           a record goes from Archiving to Archived only after its letter is
//                                  committed, or after all attempts; and no other record has a letter
//   share state stays              the coordinator writes no tombstone for the group
//
// A leader that was replaced and has not heard of it may deliver anything, as in Apache Kafka. So a
// delivery is judged only if its broker led the partition from the request to the response.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "broker/core/share/share_partition.h"
#include "protocol/record_batch.h"
#include "tests/sim/world.h"

namespace kafka::sim {

inline constexpr const char* share_group_id = "workers";

class ShareHistory {
 public:
  // With replayed requests, a member's session may acquire and release records without its knowledge.
  ShareHistory(const World& world, bool is_replayed) : world_(world), is_replayed_(is_replayed) {}

  struct Delivery {
    int32_t partition = 0;
    int64_t offset = 0;
    int16_t count = 0;
    uint64_t session = 0;
    int32_t leader_epoch = -1;  // -1: the leadership changed meanwhile
    int64_t asked_us = 0;
  };

  uint64_t new_session() { return ++last_session_; }
  // The broker continued the session with a request that was sent at `asked_us`.
  void session_lived(uint64_t session, int64_t asked_us) const;
  void delivered(const Delivery& delivery);
  void acknowledging(const Delivery& delivery, AcknowledgeType type);
  void confirmed(const Delivery& delivery, AcknowledgeType type);
  // Whether the limit of records in flight surely lets a fetch acquire this offset, and only the
  // members' own requests acquire records.
  bool may_be_acquired(int32_t partition, int64_t offset) const;

  void on_committed_state(const BatchView& batch);  // of __share_group_state
  void on_committed_letters(const BatchView& batch);  // of the dead-letter topic
  // Whether the group has finished all records from where it began up to `end`.
  bool has_finished(int32_t partition, int64_t end, std::string& why);

 private:
  struct Story {  // of one record
    Delivery held = {};
    int64_t held_since_us = INT64_MAX;
    int64_t finished_us = INT64_MAX;
    int64_t released_us = INT64_MAX;
    int16_t released_count = 0;
    bool may_be_accepted = false;
    bool may_be_rejected = false;
    bool is_stored_as_finished = false;
    std::optional<int64_t> archiving_since_us = {};
    bool has_letter = false;
  };

  Story& story_of(int32_t partition, int64_t offset) { return stories_[{partition, offset}]; }
  void check_state(int32_t partition, const auto& state);

  const World& world_;
  bool is_replayed_;
  uint64_t last_session_ = 0;
  std::map<std::pair<int32_t, int64_t>, Story> stories_;
  std::map<int32_t, int64_t> first_offsets_;
  std::map<int32_t, int64_t> start_offsets_;
  // Sessions that must have ended, because another one got their record at that time.
  std::map<uint64_t, std::pair<int64_t, Delivery>> overtaken_;
};

}  // namespace kafka::sim
