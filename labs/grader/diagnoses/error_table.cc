#include "labs/grader/diagnoses/error_table.h"

#include <ranges>

namespace kraftlab::diagnoses {
namespace {

using kafka::ApiKey;
using enum kafka::ErrorCode;
using enum Severity;

constexpr std::optional<ApiKey> any_api;
constexpr std::string_view denied =
    "The ACLs do not allow it for this user. `kafka-acls.sh --list` shows them.";
constexpr std::string_view other_group_type =
    "The ID belongs to a group of another type. Choose another group ID.";

// The first row that fits applies.
constexpr ErrorInfo error_rows[] = {
    {UnknownTopicOrPartition, ApiKey::Metadata, Contextual, "unknown-topic"},
    {UnknownTopicOrPartition, ApiKey::DeleteTopics, Expected},
    {UnknownTopicOrPartition, any_api, Routine, "persistent-error", "topic.md"},
    {UnknownTopicId, ApiKey::Metadata, Expected},
    {UnknownTopicId, any_api, Routine, "persistent-error", "topic.md",
     "The broker has no topic with this ID. A topic that is created again gets a new ID."},
    {InvalidTopicException, ApiKey::Metadata, Contextual, "unknown-topic"},
    {InvalidTopicException, any_api, Fatal, "request-rejected", "topic.md",
     "A name may have up to 249 ASCII letters, digits, dots, underscores and hyphens. Clients "
     "cannot write to Kafka's internal topics."},
    {LeaderNotAvailable, any_api, Routine, "persistent-error", "failover.md"},
    {NotLeaderOrFollower, any_api, Routine, "persistent-error", "leader_and_follower.md"},
    {ReplicaNotAvailable, ApiKey::Metadata, Expected},
    {ListenerNotFound, any_api, Routine, "persistent-error", "listeners.md",
     "The partition's leader has no listener with the name of the one that this client uses. Give "
     "all brokers the same listener names."},
    {RequestTimedOut, any_api, Routine, "persistent-error", "acks.md",
     "The broker could not finish within the request's timeout. A write may still be stored."},
    {OffsetOutOfRange, ApiKey::Fetch, Contextual, "offset-out-of-range"},
    {MessageTooLarge, ApiKey::Produce, Fatal, "record-too-large", "batching.md",
     "The batch is larger than the topic's `max.message.bytes`.",
     msgid("send smaller records or batches, or raise the topic's max.message.bytes")},
    {RecordListTooLarge, ApiKey::Produce, Fatal, "write-rejected", "segment.md",
     "The batch is larger than a segment. Send smaller batches, or raise the topic's "
     "`segment.bytes`."},
    {NotEnoughReplicas, ApiKey::Produce, Fatal, "not-enough-replicas", "isr.md"},
    {NotEnoughReplicasAfterAppend, ApiKey::Produce, Routine, "persistent-error", "isr.md",
     "The leader stored the batch, but then had too few in-sync replicas. Without idempotence, a "
     "retry stores it again."},
    {InvalidRequiredAcks, ApiKey::Produce, Fatal, "write-rejected", "acks.md",
     "The producer's `acks` is not valid.",
     msgid("acks is not a number of replicas: it must be 0, 1 or all")},
    {InvalidTimestamp, ApiKey::Produce, Fatal, "write-rejected", "record.md",
     "A timestamp is too far from the broker's time.",
     msgid("a record's timestamp is in milliseconds, and must be within the topic's limits")},
    {InvalidRecord, ApiKey::Produce, Fatal, "write-rejected", "record.md",
     "A record is not valid, so the broker rejected its whole batch."},
    {UnsupportedCompressionType, any_api, Fatal, "request-rejected", "batching.md",
     "The version of this request is too old for zstd. Update the library or raise the Kafka "
     "version in its settings, or use another codec."},
    {OutOfOrderSequenceNumber, any_api, Routine, "persistent-error", "idempotence.md",
     "An earlier batch of this idempotent producer is missing, so the broker rejects the later "
     "ones. If the producer does not recover, create a new one."},
    {DuplicateSequenceNumber, any_api, Expected},
    {UnknownProducerId, any_api, Routine, "persistent-error", "idempotence.md"},
    {CoordinatorNotAvailable, any_api, Routine, "persistent-error", "coordinators.md"},
    {CoordinatorLoadInProgress, any_api, Routine, "persistent-error", "coordinators.md"},
    {NotCoordinator, any_api, Routine, "persistent-error", "coordinators.md"},
    {MemberIdRequired, any_api, Expected},
    {RebalanceInProgress, ApiKey::OffsetCommit, Routine, "commit-rejected", "rebalance.md",
     "The group was rebalancing, so the offset was not stored. The partition's next owner reads "
     "those records again."},
    {RebalanceInProgress, ApiKey::Heartbeat, Contextual, "slow-rebalance"},
    {RebalanceInProgress, any_api, Routine, "persistent-error", "rebalance.md",
     "Another rebalance began before this one had finished."},
    {IllegalGeneration, ApiKey::OffsetCommit, Routine, "commit-rejected", "rebalance.md",
     "The group has rebalanced since the member got these records, so the offset was not stored. "
     "The partition's next owner reads them again."},
    {IllegalGeneration, any_api, Routine, "persistent-error", "rebalance.md"},
    {UnknownMemberId, ApiKey::OffsetCommit, Fatal, "commit-rejected", "rebalance.md",
     "The consumer is not a member of the group, so the offset was not stored. The group reads "
     "those records again."},
    {UnknownMemberId, ApiKey::Heartbeat, Contextual, "session-expired"},
    {UnknownMemberId, any_api, Routine, "persistent-error", "rebalance.md"},
    {FencedMemberEpoch, any_api, Routine, "persistent-error", "groups.md"},
    {StaleMemberEpoch, any_api, Routine, "persistent-error", "groups.md"},
    {InconsistentGroupProtocol, any_api, Fatal, "join-rejected", "rebalance.md",
     "The ID belongs to a group of another type, or this client has no assignor in common with the "
     "group's members."},
    {InvalidSessionTimeout, any_api, Fatal, "join-rejected", "rebalance.md",
     "The session timeout must be between the broker's `group.min.session.timeout.ms` and "
     "`group.max.session.timeout.ms`, which are 6 seconds and 30 minutes by default."},
    {InvalidGroupId, any_api, Fatal, "join-rejected", "consumer_group.md",
     "The group ID is empty. Give the consumer one."},
    {GroupMaxSizeReached, any_api, Fatal, "join-rejected", "consumer_group.md",
     "The group is full. Run fewer members, or raise the broker's `group.max.size` or "
     "`group.consumer.max.size`."},
    {UnsupportedAssignor, any_api, Fatal, "join-rejected", "groups.md",
     "The broker does not have this assignor. Choose one of its `group.consumer.assignors`, which "
     "are `uniform` and `range` by default."},
    {FencedInstanceId, any_api, Fatal, "member-fenced", "rebalance.md",
     "Another consumer has joined with the same instance ID, and has replaced this one."},
    {UnreleasedInstanceId, any_api, Fatal, "member-fenced", "groups.md"},
    {OffsetMetadataTooLarge, any_api, Fatal, "commit-rejected", "offset.md",
     "The commit's metadata is longer than the broker's `offset.metadata.max.bytes`. Shorten it."},
    {UnstableOffsetCommit, any_api, Routine, "persistent-error", "transactions.md",
     "An open transaction has offsets of this group. The consumer starts when that transaction "
     "ends or times out."},
    {NonEmptyGroup, any_api, Fatal, "request-rejected", "consumer_group.md",
     "The group still has members. Stop them, and wait until the session of a killed one times "
     "out."},
    {GroupSubscribedToTopic, any_api, Fatal, "request-rejected", "consumer_group.md",
     "The group's members still subscribe to this topic. Stop them first."},
    {GroupIdNotFound, ApiKey::ConsumerGroupHeartbeat, Fatal, "join-rejected", "groups.md",
     other_group_type},
    {GroupIdNotFound, ApiKey::ShareGroupHeartbeat, Fatal, "join-rejected", "groups.md",
     other_group_type},
    {GroupIdNotFound, ApiKey::StreamsGroupHeartbeat, Fatal, "join-rejected", "groups.md",
     other_group_type},
    {GroupIdNotFound, ApiKey::OffsetCommit, Fatal, "commit-rejected", "groups.md",
     "The group no longer exists, or the ID belongs to a share group, which has no committed "
     "offsets."},
    {GroupIdNotFound, any_api, Routine, "persistent-error", "consumer_group.md"},
    {ProducerFenced, any_api, Fatal, "producer-fenced", "transactions.md",
     "The transactional ID has a newer epoch than this producer, which cannot continue."},
    {InvalidProducerEpoch, any_api, Fatal, "producer-fenced", "transactions.md",
     "The producer's epoch is out of date. The transaction's records are aborted."},
    {InvalidTxnState, any_api, Fatal, "request-rejected", "transactions.md"},
    {InvalidProducerIdMapping, any_api, Fatal, "request-rejected", "transactions.md"},
    {InvalidTransactionTimeout, any_api, Fatal, "request-rejected", "transactions.md",
     "The transaction timeout must be positive and at most the broker's "
     "`transaction.max.timeout.ms`, which is 15 minutes by default."},
    {ConcurrentTransactions, any_api, Routine, "persistent-error", "transactions.md"},
    {OperationNotAttempted, any_api, Expected},
    {TopicAlreadyExists, any_api, Contextual, "topic-exists"},
    {InvalidReplicationFactor, any_api, Fatal, "replication-factor", "replication.md"},
    {InvalidPartitions, any_api, Fatal, "request-rejected", "partition.md",
     "A topic needs at least one partition, and the number of its partitions can only grow."},
    {InvalidConfig, any_api, Fatal, "request-rejected", "topic.md"},
    {ElectionNotNeeded, any_api, Expected},
    {NoReassignmentInProgress, any_api, Expected},
    {TopicAuthorizationFailed, any_api, Fatal, "not-authorized", "security.md", denied},
    {GroupAuthorizationFailed, any_api, Fatal, "not-authorized", "security.md", denied},
    {ClusterAuthorizationFailed, any_api, Fatal, "not-authorized", "security.md", denied},
    {TransactionalIdAuthorizationFailed, any_api, Fatal, "not-authorized", "security.md", denied},
    {SecurityDisabled, ApiKey::DescribeAcls, Expected},
    {SaslAuthenticationFailed, any_api, Contextual, "authentication-failed"},
    {UnsupportedSaslMechanism, any_api, Contextual, "authentication-failed"},
    {IllegalSaslState, any_api, Contextual, "wrong-security-protocol"},
    {ThrottlingQuotaExceeded, any_api, Fatal, "throttled", "quotas.md",
     "The client has exceeded a quota, so the broker slows it down. An administrator can raise the "
     "quota with `kafka-configs.sh`."},
    {UnsupportedVersion, ApiKey::ApiVersions, Expected},
    {UnsupportedVersion, any_api, Fatal, "unsupported-version", "request_path.md"},
};

}  // namespace

std::span<const ErrorInfo> error_table() {
  return error_rows;
}

ErrorInfo error_info(ApiKey api, kafka::ErrorCode error) {
  const bool is_retriable = kafka::is_retriable(error);
  const char* fatal = api == ApiKey::Produce ? "write-rejected" : "request-rejected";
  ErrorInfo found{error, api, is_retriable ? Routine : Fatal,
                  is_retriable ? "persistent-error" : fatal, "request_path.md"};
  for (const ErrorInfo& row : error_rows | std::views::reverse) {
    found = row.error == error && (!row.api || row.api == api) ? row : found;
  }
  found.meaning = found.meaning.empty() ? kafka::describe(error) : found.meaning;
  return found;
}

Message advice_for_rejection(int16_t error) {
  const char* id = error_info(ApiKey::Produce, static_cast<kafka::ErrorCode>(error)).advice;
  return id != nullptr ? Message(id, std::vector<Message>()) : Message();
}

}  // namespace kraftlab::diagnoses
