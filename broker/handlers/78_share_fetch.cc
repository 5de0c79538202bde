// ShareFetch: a member of a share group acknowledges records, and acquires the next ones (KIP-932). It
// names no offset: the partition's leader chooses the records (core/share/share_partition.h).
//
//   1. open or continue the member's session (core/share/sessions.h)
//   2. apply the acknowledgements, and wait until the share coordinator has stored them
//   3. acquire records; if there are none, wait in the purgatory for max_wait_ms
//
// A member above its quota gets its records and waits afterwards. Apache Kafka drops them from the
// answer, and they stay locked.
//
//   v2  renewing locks without fetching (KIP-1222); exactly max_records at most (KIP-1206)
#include "protocol/api/78_share_fetch.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "broker/core/purgatory.h"
#include "broker/core/quota/quotas.h"
#include "broker/handlers/share_requests.h"
#include "broker/node/clients/client_throttle.h"
#include "broker/node/metrics/metrics.h"
#include "broker/node/scheduling/answers.h"

namespace kafka {

namespace {

constexpr int8_t record_limit_mode = 1;

class ShareFetchJob {
 public:
  ShareFetchJob(Node& node, const ReplyTo& to, Access access, ShareFetchRequest message)
      : node_(node), to_(to), access_(std::move(access)), message_(std::move(message)) {}

  Result<> enter_session(const ClientKey& client);
  static Task run(std::shared_ptr<ShareFetchJob> self);

 private:
  bool is_in_session() const;
  void choose_partitions();
  std::pair<Partition*, const SharePartition*> loaded(const TopicIdPartition& id);
  bool has_min_bytes(const DeliverySettings& settings);
  void acquire(std::span<const TopicIdPartition> partitions, const DeliverySettings& settings);
  bool attempt(std::span<const TopicIdPartition> moved, bool expired);
  static void park(const std::shared_ptr<ShareFetchJob>& self);
  void note_error(const TopicIdPartition& id, const Error& error);
  void answer(const DeliverySettings& settings);

  Node& node_;
  ReplyTo to_;
  Access access_;
  ShareFetchRequest message_;
  int64_t deadline_ms_ = node_.now_ms() + message_.max_wait_ms;
  ShareMemberKey member_;
  uint64_t session_id_ = 0;
  Acknowledgements acknowledgements_;
  std::vector<TopicIdPartition> partitions_;
  std::map<TopicIdPartition, ShareFetchResponse::PartitionData> results_;
  size_t failed_ = 0;  // of partitions_
  size_t record_bytes_ = 0;
};

// ---- 1. the session

Result<> ShareFetchJob::enter_session(const ClientKey& client) {
  auto member = TRY(share_member_of(message_.group_id, message_.member_id));
  member_ = std::move(member);
  if (message_.is_renew_ack && (message_.max_bytes | message_.min_bytes | message_.max_records |
                                message_.max_wait_ms) != 0) {
    return fail(ErrorCode::InvalidRequest,
                "With isRenewAck, maxBytes, minBytes, maxRecords and maxWaitMs must be 0.");
  }
  if (message_.max_records < 0) {
    return fail(ErrorCode::InvalidRequest,
                fmt::format("maxRecords is {}, and cannot be negative.", message_.max_records));
  }
  if (message_.share_acquire_mode < 0 || message_.share_acquire_mode > record_limit_mode) {
    return fail(ErrorCode::InvalidRequest, fmt::format("The share acquire mode {} does not exist.",
                                                       message_.share_acquire_mode));
  }
  auto named = TRY(take_acknowledgements(message_.topics));
  std::vector<TopicIdPartition> added, forgotten;
  for (auto& [id, ranges] : named) {
    added.push_back(id);
    if (!ranges.empty()) {
      acknowledgements_.emplace(id, std::move(ranges));
    }
  }
  for (const auto& topic : message_.forgotten_topics_data) {
    if (forgotten.size() + topic.partitions.size() > share_session_partitions_max) {
      return fail(ErrorCode::InvalidRequest, "The request forgets too many partitions.");
    }
    for (const int32_t index : topic.partitions) {
      forgotten.push_back({topic.topic_id, index});
    }
  }
  message_.topics = decltype(message_.topics)();  // a fetch that waits keeps neither list
  message_.forgotten_topics_data = decltype(message_.forgotten_topics_data)();
  const int32_t epoch = message_.share_session_epoch;
  if (epoch == opening_share_epoch && !acknowledgements_.empty()) {
    return fail(ErrorCode::InvalidRequest, "A request that opens a session cannot acknowledge.");
  }
  ShareSessions& sessions = node_.share_partitions().sessions();
  TRY(epoch == opening_share_epoch ? sessions.open(member_, client)
                                   : sessions.advance(member_, epoch));
  session_id_ = sessions.find(member_)->id;
  TRY(sessions.change(member_, added, forgotten));
  for (const TopicIdPartition& id : added) {
    if (node_.image().topic(id.topic_id) != nullptr) {
      sessions.note_existing(member_, id);
    }
  }
  return {};
}

// Records that a closed session acquires would stay locked for nobody.
bool ShareFetchJob::is_in_session() const {
  const ShareSession* session = node_.share_partitions().sessions().find(member_);
  return session != nullptr && session->id == session_id_;
}

void ShareFetchJob::choose_partitions() {
  if (!message_.is_renew_ack && is_in_session()) {
    partitions_ = node_.share_partitions().sessions().find(member_)->fetch_order();
  }
}

// ---- 2. acknowledgements

Task ShareFetchJob::run(std::shared_ptr<ShareFetchJob> self) {
  Node& node = self->node_;
  Answers<Result<>> outcomes;
  for (const auto& of_partition : self->acknowledgements_) {
    co_await node.turns().pause();
    acknowledge(node, self->access_, self->member_, of_partition, self->message_.is_renew_ack,
                outcomes.expect());
  }
  if (self->message_.share_session_epoch == closing_share_epoch) {
    close_share_session(node, self->member_);
  }
  if (outcomes.missing() > 0) {
    co_await outcomes.all(node.turns());
  }
  for (const auto& of_partition : self->acknowledgements_) {
    auto& result = self->results_[of_partition.first];
    if (const Result<>& outcome = outcomes.next(); !outcome) {
      result.acknowledge_error_code = static_cast<int16_t>(outcome.error().code);
      result.acknowledge_error_message = explained(outcome.error()).message;
    }
  }
  self->acknowledgements_.clear();
  self->choose_partitions();
  for (const TopicIdPartition& id : self->partitions_) {
    co_await node.turns().pause();
    self->loaded(id);
  }
  if (!self->attempt(self->partitions_, node.now_ms() >= self->deadline_ms_)) {
    park(self);
  }
}

// ---- 3. records

// Nulls while the share partition is loading, and after an error.
std::pair<Partition*, const SharePartition*> ShareFetchJob::loaded(const TopicIdPartition& id) {
  const auto known = results_.find(id);
  if ((known != results_.end() && known->second.error_code != 0) || !is_in_session()) {
    return {};
  }
  const auto partition = find_led_partition(node_, access_, id);
  const auto share = partition ? node_.share_partitions().load(member_.group_id, **partition)
                               : std::unexpected(partition.error());
  if (!share) {
    const bool is_deleted = share.error().code == ErrorCode::UnknownTopicId &&
                            node_.share_partitions().sessions().find(member_)->existed.contains(id);
    note_error(id, is_deleted ? Error{ErrorCode::UnknownTopicOrPartition} : share.error());
    return {};
  }
  return {*partition, *share};
}

bool ShareFetchJob::has_min_bytes(const DeliverySettings& settings) {
  int32_t missing = std::min(message_.min_bytes, message_.max_bytes);
  for (const TopicIdPartition& id : partitions_) {
    if (const auto [partition, share] = loaded(id); share != nullptr && missing > 0) {
      // acquire() reports an error of the log.
      missing -= deliverable_bytes(*partition, *share, missing, settings).value_or(missing);
    }
  }
  return missing <= 0;
}

void ShareFetchJob::acquire(std::span<const TopicIdPartition> partitions,
                            const DeliverySettings& settings) {
  DeliveryBudget budget{
      std::min({message_.max_bytes, node_.config().fetch_max_bytes, share_fetch_bytes_max})};
  int64_t records_left = message_.max_records;
  for (const TopicIdPartition& id : partitions) {
    const auto [partition, share] = loaded(id);
    if (share == nullptr || records_left <= 0) {
      continue;
    }
    Acquisition acquisition{member_.member_id, node_.now_ms(), records_left, message_.batch_size,
                            message_.share_acquire_mode == record_limit_mode};
    auto batches =
        node_.share_partitions().fetch(member_.group_id, *partition, acquisition, budget, settings);
    if (!batches) {
      note_error(id, batches.error());
    } else if (!batches->empty()) {
      if (record_bytes_ == 0) {
        node_.share_partitions().sessions().took_turn(member_, id);
      }
      record_bytes_ += batches->size();
      if (Metrics* metrics = node_.metrics()) {
        metrics->topics().count_fetch(partition->topic().name, batches->size(), ErrorCode::None,
                                      false);
      }
      records_left = acquisition.retrying ? 0 : acquisition.records_left;
      results_[id].records = Records::of(std::move(*batches));
      results_[id].acquired_records = std::move(acquisition.acquired);
    }
  }
}

// True: it has answered.
bool ShareFetchJob::attempt(std::span<const TopicIdPartition> moved, bool expired) {
  const DeliverySettings settings = node_.share_partitions().settings_of(member_.group_id);
  if (message_.min_bytes <= 1 && !expired) {
    acquire(moved, settings);
  } else if (expired || has_min_bytes(settings)) {
    acquire(partitions_, settings);
  }
  if (record_bytes_ == 0 && failed_ < partitions_.size() && !expired && is_in_session()) {
    return false;
  }
  answer(settings);
  return true;
}

void ShareFetchJob::park(const std::shared_ptr<ShareFetchJob>& self) {
  self->node_.purgatory().park({.reply_to = self->to_,
                                .deadline_ms = self->deadline_ms_,
                                .waits_for = self->partitions_,
                                .bytes = (self->partitions_.size() + self->results_.size()) *
                                         sizeof(ShareFetchResponse::PartitionData),
                                .attempt = [self](const ParkedRequest::Try& why) {
                                  std::vector<TopicIdPartition> moved;
                                  for (const uint32_t place : why.moved) {
                                    moved.push_back(self->partitions_[place]);
                                  }
                                  return self->attempt(moved, why.expired);
                                }});
}

// ---- the answer

void ShareFetchJob::note_error(const TopicIdPartition& id, const Error& error) {
  results_[id].error_code = static_cast<int16_t>(error.code);
  if (error.code != ErrorCode::TopicAuthorizationFailed) {  // which Apache Kafka does not word
    results_[id].error_message = explained(error).message;
  }
  failed_ += 1;
}

void ShareFetchJob::answer(const DeliverySettings& settings) {
  if (message_.share_session_epoch == opening_share_epoch) {  // later answers have only news
    for (const TopicIdPartition& id : partitions_) {
      results_.try_emplace(id);
    }
  }
  ShareFetchResponse response{.acquisition_lock_timeout_ms = settings.lock_duration_ms};
  for (auto& [id, result] : results_) {
    constexpr auto not_leader = static_cast<int16_t>(ErrorCode::NotLeaderOrFollower);
    const bool is_elsewhere =
        result.error_code == not_leader || result.acknowledge_error_code == not_leader;
    add_share_partition(node_, to_, id, std::move(result), is_elsewhere, response);
  }
  if (const Caller* client = node_.connection(to_);
      client && node_.quotas().has(QuotaType::Fetch)) {
    response.throttle_time_ms =
        node_.quotas().charge(QuotaType::Fetch, quota_client(*client),
                              static_cast<double>(record_bytes_), node_.now_ms());
  }
  node_.reply(to_, response);
}

// A member that finds no room for its session would ask again at once, so its answer waits.
void refuse_share_fetch(Node& node, const ReplyTo& to, const Error& error, int32_t max_wait_ms) {
  const auto refuse = [&node, to, error](const ParkedRequest::Try&) {
    node.reply(to, response_with<ShareFetchResponse>(explained(error)));
    return true;
  };
  if (error.code == ErrorCode::ShareSessionLimitReached) {
    node.purgatory().park(
        {.reply_to = to, .deadline_ms = node.now_ms() + max_wait_ms, .attempt = refuse});
  } else {
    refuse({});
  }
}

}  // namespace

void handle_share_fetch(Node& node, Request& request) {
  auto message = decode_share_request<ShareFetchRequest, ShareFetchResponse>(node, request);
  if (!message) {
    return;
  }
  const ReplyTo& to = request.reply_to;
  const int32_t max_wait_ms = message->max_wait_ms;
  const auto fetch =
      std::make_shared<ShareFetchJob>(node, to, Access(node, request), std::move(*message));
  const Result<> entered = fetch->enter_session({request.caller->peer_host, to.connection_id});
  node.share_partitions().release_closed();
  if (!entered) {
    return refuse_share_fetch(node, to, entered.error(), max_wait_ms);
  }
  node.in_turns(to, ShareFetchJob::run(fetch));
}

}  // namespace kafka
