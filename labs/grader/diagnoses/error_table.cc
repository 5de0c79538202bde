#include "labs/grader/diagnoses/error_table.h"

#include <vector>

namespace kraftlab::diagnoses {
namespace {

using kafka::ApiKey;
using enum kafka::ErrorCode;
using enum Severity;

constexpr std::optional<ApiKey> any_api;
constexpr std::string_view denied =
    "Either no ACL allows it for this user, or an ACL denies it. `kafka-acls.sh --list` shows the "
    "ACLs.";

// The first row that fits applies.
constexpr ErrorInfo error_rows[] = {
    {UnknownTopicOrPartition, ApiKey::Metadata, Contextual, "unknown-topic", "topic.md",
     "The topic does not exist. If the broker creates topics automatically, the next lookup finds "
     "it.",
     "`UnknownTopicOrPartitionException`, `UnknownTopicOrPartitionError`, `Broker: Unknown topic "
     "or partition`, `This server does not host this topic-partition`, `Request was for a topic or "
     "partition that does`"},
    {UnknownTopicOrPartition, ApiKey::DeleteTopics, Expected, "", "topic.md",
     "The topic did not exist, so there was nothing to delete."},
    {UnknownTopicOrPartition, any_api, Routine, "persistent-error", "topic.md",
     "The broker does not have this topic or partition. Check the name, and create the topic "
     "before you use it."},
    {UnknownTopicId, ApiKey::Metadata, Expected, "", "topic.md",
     "The client looked up the ID of a topic that has been deleted."},
    {UnknownTopicId, any_api, Routine, "persistent-error", "topic.md",
     "The topic was deleted. A new topic with the same name has another ID, so restart a client "
     "that keeps using the old one.",
     "`UnknownTopicIdException`"},
    {InvalidTopicException, ApiKey::Metadata, Contextual, "unknown-topic", "topic.md",
     "The topic's name is not valid.",
     "`InvalidTopicException`, `InvalidTopicError`, `Broker: Invalid topic`, `The request "
     "attempted to perform an operation`"},
    {InvalidTopicException, any_api, Fatal, "request-rejected", "topic.md",
     "A name may have up to 249 ASCII letters, digits, dots, underscores and hyphens. Clients "
     "cannot write to Kafka's internal topics."},
    {LeaderNotAvailable, any_api, Routine, "persistent-error", "failover.md",
     "A partition has no leader. That is brief for a new topic or during an election. If it lasts, "
     "start the brokers that hold the partition's in-sync replicas.",
     "`LeaderNotAvailableException`, `LeaderNotAvailableError`, `Broker: Leader not available`, "
     "`There is no leader for this topic-partition as we`, `In the middle of a leadership "
     "election`"},
    {NotLeaderOrFollower, any_api, Routine, "persistent-error", "leader_and_follower.md",
     "This broker does not lead the partition. If that lasts, either the client does not look up "
     "the leader, or the leader's address in `advertised.listeners` reaches another broker.",
     "`NotLeaderOrFollowerException`, `NotLeaderForPartitionError`, `Broker: Not leader for "
     "partition`, `This server is not the leader for that topic-partition`, `Tried to send a "
     "message to a replica`"},
    {ReplicaNotAvailable, ApiKey::Metadata, Expected, "", "replication.md",
     "A follower is offline, and the leader still serves the partition."},
    {ListenerNotFound, any_api, Routine, "persistent-error", "listeners.md",
     "The partition's leader has no listener with the name of the one that this client uses. Give "
     "all brokers the same listener names.",
     "`ListenerNotFoundException`, `ListenerNotFoundError`, `Broker: No matching listener`"},
    {RequestTimedOut, any_api, Routine, "persistent-error", "acks.md",
     "The broker could not finish within the request's timeout. With `acks=all`, a follower may be "
     "slow or down, and the records may be stored nevertheless.",
     "`TimeoutException`, `RequestTimedOutError`, `Broker: Request timed out`, `The request timed "
     "out`, `Request exceeded the user-specified time limit in the request`"},
    {OffsetOutOfRange, ApiKey::Fetch, Contextual, "offset-out-of-range", "retention.md",
     "The consumer's offset was deleted, or is beyond the end of the partition.",
     "`OffsetOutOfRangeException`, `OffsetOutOfRangeError`, `Broker: Offset out of range`, `The "
     "requested offset is not within the range`, `The requested offset is outside the range of "
     "offsets`"},
    {MessageTooLarge, ApiKey::Produce, Fatal, "record-too-large", "batching.md",
     "The batch is larger than the topic's `max.message.bytes`.",
     "`RecordTooLargeException`, `MessageSizeTooLargeError`, `Broker: Message size too large`, "
     "`The request included a message larger than the max`, `Message was too large`",
     msgid("send smaller records or batches, or raise the topic's max.message.bytes")},
    {RecordListTooLarge, ApiKey::Produce, Fatal, "write-rejected", "segment.md",
     "The batch is larger than a segment. Send smaller batches, or raise the topic's "
     "`segment.bytes`.",
     "`RecordBatchTooLargeException`, `RecordListTooLargeError`, `Broker: Message batch larger "
     "than configured server segment size`, `The request included message batch larger than the "
     "configured`"},
    {NotEnoughReplicas, ApiKey::Produce, Fatal, "not-enough-replicas", "isr.md",
     "The partition has fewer in-sync replicas than `min.insync.replicas`. Start the missing "
     "brokers.",
     "`NotEnoughReplicasException`, `NotEnoughReplicasError`, `Broker: Not enough in-sync "
     "replicas`, `Messages are rejected since there are fewer in-sync replicas`"},
    {NotEnoughReplicasAfterAppend, ApiKey::Produce, Routine, "persistent-error", "isr.md",
     "The leader stored the batch, but then had too few in-sync replicas. Without idempotence, a "
     "retry stores it again.",
     "`NotEnoughReplicasAfterAppendException`, `NotEnoughReplicasAfterAppendError`, `Broker: "
     "Message(s) written to insufficient number of in-sync replicas`, `Messages are written to the "
     "log`"},
    {InvalidRequiredAcks, ApiKey::Produce, Fatal, "write-rejected", "acks.md",
     "The producer's `acks` is not valid.",
     "`InvalidRequiredAcksException`, `InvalidRequiredAcksError`, `Broker: Invalid required acks "
     "value`, `Produce request specified an invalid value for required acks`, `The number of "
     "required acks is invalid (should be`",
     msgid("acks is not a number of replicas: it must be 0, 1 or all")},
    {InvalidTimestamp, ApiKey::Produce, Fatal, "write-rejected", "record.md",
     "A timestamp is too far from the broker's time.",
     "`InvalidTimestampException`, `InvalidTimestampError`, `Broker: Invalid timestamp`, `The "
     "timestamp of the message is out of acceptable`",
     msgid("a record's timestamp is in milliseconds, and must be within the topic's limits")},
    {InvalidRecord, ApiKey::Produce, Fatal, "write-rejected", "record.md",
     "A record is not valid, so the broker rejected its whole batch. For example, a compacted "
     "topic needs keys.",
     "`InvalidRecordException`, `InvalidRecordError`, `Broker: Broker failed to validate record`"},
    {UnsupportedCompressionType, any_api, Fatal, "request-rejected", "batching.md",
     "The version of this request is too old for zstd. Update the library or raise the Kafka "
     "version in its settings, or use another codec.",
     "`UnsupportedCompressionTypeException`, `UnsupportedCompressionTypeError`, `Broker: "
     "Unsupported compression type`"},
    {OutOfOrderSequenceNumber, any_api, Routine, "persistent-error", "idempotence.md",
     "An earlier batch of this idempotent producer is missing, so the broker rejects the later "
     "ones. If the producer does not recover, create a new one.",
     "`OutOfOrderSequenceException`, `OutOfOrderSequenceNumberError`, `Broker: Broker received an "
     "out of order sequence number`, `The broker received an out of order sequence number`"},
    {DuplicateSequenceNumber, any_api, Expected, "", "idempotence.md",
     "The broker already has this batch."},
    {UnknownProducerId, any_api, Routine, "persistent-error", "idempotence.md",
     "The broker no longer knows this idempotent producer, which must get a new producer ID.",
     "`UnknownProducerIdException`, `UnknownProducerIdError`, `Broker: Unknown Producer Id`"},
    {CoordinatorNotAvailable, any_api, Routine, "persistent-error", "coordinators.md",
     "The coordinator's internal topic does not exist yet, or has too few running replicas. If "
     "that lasts, start the missing brokers. With fewer than three brokers, lower "
     "`offsets.topic.replication.factor`, `transaction.state.log.replication.factor` and "
     "`transaction.state.log.min.isr`.",
     "`CoordinatorNotAvailableException`, `CoordinatorNotAvailableError`, `Broker: Coordinator not "
     "available`, `The group coordinator is not available`, `The coordinator is not available`"},
    {CoordinatorLoadInProgress, any_api, Routine, "persistent-error", "coordinators.md",
     "The coordinator is still loading its state.",
     "`CoordinatorLoadInProgressException`, `CoordinatorLoadInProgressError`, `Broker: Coordinator "
     "load in progress`, `The coordinator is loading and hence can't process requests`, `The "
     "coordinator is still loading offsets and cannot currently`"},
    {NotCoordinator, any_api, Routine, "persistent-error", "coordinators.md",
     "Another broker is the coordinator. If that lasts, check that each broker has its own address "
     "in `advertised.listeners`.",
     "`NotCoordinatorException`, `NotCoordinatorError`, `Broker: Not coordinator`, `This is not "
     "the correct coordinator for this group`, `Request was for a consumer group that is not`"},
    {MemberIdRequired, any_api, Expected, "", "rebalance.md",
     "A new member gets its ID with this response, and then joins again."},
    {RebalanceInProgress, ApiKey::OffsetCommit, Routine, "commit-rejected", "rebalance.md",
     "The group was rebalancing, so the offset was not stored. The partition's next owner reads "
     "those records again.",
     "`CommitFailedException`, `CommitFailedError`, `RebalanceInProgressException`, "
     "`RebalanceInProgressError`, `Broker: Group rebalance in progress`, `The group is "
     "rebalancing`, `A rebalance for the group is in progress`"},
    {RebalanceInProgress, ApiKey::Heartbeat, Contextual, "slow-rebalance", "rebalance.md",
     "This response tells a member to join again."},
    {RebalanceInProgress, any_api, Routine, "persistent-error", "rebalance.md",
     "Another rebalance began before this one had finished."},
    {IllegalGeneration, ApiKey::OffsetCommit, Routine, "commit-rejected", "rebalance.md",
     "The group has rebalanced since the member got these records, so the offset was not stored. "
     "The partition's next owner reads them again.",
     "`CommitFailedException`, `CommitFailedError`, `IllegalGenerationException`, "
     "`IllegalGenerationError`, `Broker: Specified group generation id is not valid`, `Specified "
     "group generation id is not valid`, `The provided generation id is not the current "
     "generation`"},
    {IllegalGeneration, any_api, Routine, "persistent-error", "rebalance.md",
     "The group has rebalanced, and the member must join again."},
    {UnknownMemberId, ApiKey::OffsetCommit, Fatal, "commit-rejected", "rebalance.md",
     "The consumer is not a member of the group, so the offset was not stored. It had left, or was "
     "removed because it was silent or slow for too long. The group reads those records again.",
     "`CommitFailedException`, `CommitFailedError`, `UnknownMemberIdException`, "
     "`UnknownMemberIdError`, `Broker: Unknown member`, `The coordinator is not aware of this "
     "member`, `The provided member is not known in the current`"},
    {UnknownMemberId, ApiKey::Heartbeat, Contextual, "session-expired", "rebalance.md",
     "The coordinator has removed this member, usually because its heartbeats had stopped."},
    {UnknownMemberId, any_api, Routine, "persistent-error", "rebalance.md",
     "The coordinator has removed this member, which must join again."},
    {FencedMemberEpoch, any_api, Routine, "persistent-error", "groups.md",
     "The member has lost its partitions, and must join again.", "`FencedMemberEpochException`"},
    {StaleMemberEpoch, any_api, Routine, "persistent-error", "groups.md",
     "The member's assignment has changed, and it must retry after its next heartbeat.",
     "`StaleMemberEpochException`"},
    {InconsistentGroupProtocol, any_api, Fatal, "join-rejected", "rebalance.md",
     "All members of a group must have an assignor in common, and this client has none in common "
     "with the others.",
     "`InconsistentGroupProtocolException`, `InconsistentGroupProtocolError`, `Broker: "
     "Inconsistent group protocol`, `The group member's supported protocols are incompatible with "
     "those`, `The provider group protocol type is incompatible`"},
    {InvalidSessionTimeout, any_api, Fatal, "join-rejected", "rebalance.md",
     "The session timeout must be between the broker's `group.min.session.timeout.ms` and "
     "`group.max.session.timeout.ms`, which are 6 seconds and 30 minutes by default.",
     "`InvalidSessionTimeoutException`, `InvalidSessionTimeoutError`, `Broker: Invalid session "
     "timeout`, `The session timeout is not within the range allowed`, `The provided session "
     "timeout is outside the allowed range`"},
    {InvalidGroupId, any_api, Fatal, "join-rejected", "consumer_group.md",
     "The group ID is empty. Give the consumer one.",
     "`InvalidGroupIdException`, `InvalidGroupIdError`, `Broker: Invalid group.id`, `The "
     "configured groupId is invalid`, `The provided group id was empty`"},
    {GroupMaxSizeReached, any_api, Fatal, "join-rejected", "consumer_group.md",
     "The group is full. Run fewer members, or raise the broker's `group.max.size` or "
     "`group.consumer.max.size`.",
     "`GroupMaxSizeReachedException`, `GroupMaxSizeReachedError`, `Broker: Consumer group has "
     "reached maximum size`"},
    {UnsupportedAssignor, any_api, Fatal, "join-rejected", "groups.md",
     "The broker does not have this assignor. Choose one of its `group.consumer.assignors`, which "
     "are `uniform` and `range` by default.",
     "`UnsupportedAssignorException`"},
    {FencedInstanceId, any_api, Fatal, "member-fenced", "rebalance.md",
     "Another consumer has joined with the same instance ID, and has replaced this one.",
     "`FencedInstanceIdException`, `FencedInstanceIdError`, `Broker: Static consumer fenced by "
     "other consumer with same`"},
    {UnreleasedInstanceId, any_api, Fatal, "member-fenced", "groups.md",
     "Another member of the group still has this instance ID.", "`UnreleasedInstanceIdException`"},
    {OffsetMetadataTooLarge, any_api, Fatal, "commit-rejected", "offset.md",
     "The commit's metadata is longer than the broker's `offset.metadata.max.bytes`. Shorten it.",
     "`OffsetMetadataTooLarge`, `OffsetMetadataTooLargeError`, `Broker: Offset metadata string too "
     "large`, `The metadata field of the offset request was too`, `Specified a string larger than "
     "the configured maximum`"},
    {UnstableOffsetCommit, any_api, Routine, "persistent-error", "transactions.md",
     "An open transaction has offsets of this group. The consumer starts when that transaction "
     "ends or times out.",
     "`UnstableOffsetCommitException`, `UnstableOffsetCommitError`, `Broker: There are unstable "
     "offsets that need to be`"},
    {NonEmptyGroup, any_api, Fatal, "request-rejected", "consumer_group.md",
     "The group still has members. Stop them first. A member that was killed stays until its "
     "session times out.",
     "`GroupNotEmptyException`, `NonEmptyGroupError`, `Broker: The group is not empty`"},
    {GroupSubscribedToTopic, any_api, Fatal, "request-rejected", "consumer_group.md",
     "The group's members still subscribe to this topic. Stop them first.",
     "`GroupSubscribedToTopicException`, `GroupSubscribedToTopicError`, `Broker: Deleting offsets "
     "of a topic while the consumer`"},
    {GroupIdNotFound, ApiKey::ConsumerGroupHeartbeat, Fatal, "join-rejected", "groups.md",
     "The ID belongs to a group of another type. Choose another group ID.",
     "`GroupIdNotFoundException`, `GroupIdNotFoundError`, `Broker: The group id does not exist`"},
    {GroupIdNotFound, any_api, Routine, "persistent-error", "consumer_group.md",
     "There is no group of this type with this ID."},
    {ProducerFenced, any_api, Fatal, "producer-fenced", "transactions.md",
     "Either another producer has started with the same transactional ID, or the transaction has "
     "timed out. Give each running producer its own ID, and replace a fenced producer with a new "
     "one.",
     "`ProducerFencedException`, `ProducerFencedError`, `Broker: There is a newer producer with "
     "the same`"},
    {InvalidProducerEpoch, any_api, Fatal, "producer-fenced", "transactions.md",
     "Either the transaction has timed out, or another producer has started with the same "
     "transactional ID. The transaction's records are aborted.",
     "`InvalidProducerEpochException`, `InvalidProducerEpochError`, `Broker: Producer attempted an "
     "operation with an old epoch`, `Producer attempted an operation with an old epoch`"},
    {InvalidTxnState, any_api, Fatal, "request-rejected", "transactions.md",
     "The request does not fit the state of the transaction, which may have ended or never begun. "
     "Use a producer for one transaction at a time.",
     "`InvalidTxnStateException`, `InvalidTxnStateError`, `Broker: Producer attempted a "
     "transactional operation in an invalid`, `The producer attempted a transactional operation in "
     "an invalid`"},
    {InvalidProducerIdMapping, any_api, Fatal, "request-rejected", "transactions.md",
     "The coordinator does not know this producer. It forgets an idle one after "
     "`transactional.id.expiration.ms`. Create a new producer.",
     "`InvalidPidMappingException`, `InvalidProducerIdMappingError`, `Broker: Producer attempted "
     "to use a producer id`, `The producer attempted to use a producer id`"},
    {InvalidTransactionTimeout, any_api, Fatal, "request-rejected", "transactions.md",
     "The transaction timeout must be positive and at most the broker's "
     "`transaction.max.timeout.ms`, which is 15 minutes by default.",
     "`InvalidTxnTimeoutException`, `InvalidTransactionTimeoutError`, `Broker: Transaction timeout "
     "is larger than the maximum value`, `The transaction timeout is larger than the maximum "
     "value`"},
    {ConcurrentTransactions, any_api, Routine, "persistent-error", "transactions.md",
     "The previous transaction with this ID is still being completed.",
     "`ConcurrentTransactionsException`, `ConcurrentTransactionsError`, `Broker: Producer "
     "attempted to update a transaction while another`"},
    {OperationNotAttempted, any_api, Expected, "", "transactions.md",
     "Another part of the same request failed, and has its own error."},
    {TopicAlreadyExists, any_api, Contextual, "topic-exists", "topic.md",
     "The topic exists, and keeps its partitions and settings.",
     "`TopicExistsException`, `TopicAlreadyExistsError`, `Broker: Topic already exists`, `Topic "
     "with this name already exists`"},
    {InvalidReplicationFactor, any_api, Fatal, "replication-factor", "replication.md",
     "The replication factor must be between 1 and the number of brokers.",
     "`InvalidReplicationFactorException`, `InvalidReplicationFactorError`, `Broker: Invalid "
     "replication factor`, `Replication-factor is invalid`"},
    {InvalidPartitions, any_api, Fatal, "request-rejected", "partition.md",
     "A topic needs at least one partition, and the number of its partitions can only grow.",
     "`InvalidPartitionsException`, `InvalidPartitionsError`, `Broker: Invalid number of "
     "partitions`, `Number of partitions is invalid`"},
    {InvalidConfig, any_api, Fatal, "request-rejected", "topic.md",
     "A setting has an unknown name or an invalid value. A topic's settings have other names than "
     "the broker's, such as `retention.ms` for `log.retention.ms`.",
     "`InvalidConfigurationException`, `InvalidConfigurationError`, `Broker: Configuration is "
     "invalid`, `Configuration is invalid`"},
    {ElectionNotNeeded, any_api, Expected, "", "failover.md",
     "The partition already has the wanted leader."},
    {NoReassignmentInProgress, any_api, Expected, "", "reassignment.md",
     "There was no reassignment to cancel."},
    {TopicAuthorizationFailed, any_api, Fatal, "not-authorized", "security.md", denied,
     "`TopicAuthorizationException`, `TopicAuthorizationFailedError`, `Broker: Topic authorization "
     "failed`, `Not authorized to access topics`, `The client is not authorized to access this "
     "topic`"},
    {GroupAuthorizationFailed, any_api, Fatal, "not-authorized", "security.md", denied,
     "`GroupAuthorizationException`, `GroupAuthorizationFailedError`, `Broker: Group authorization "
     "failed`, `Not authorized to access group`, `The client is not authorized to access this "
     "group`"},
    {ClusterAuthorizationFailed, any_api, Fatal, "not-authorized", "security.md", denied,
     "`ClusterAuthorizationException`, `ClusterAuthorizationFailedError`, `Broker: Cluster "
     "authorization failed`, `Cluster authorization failed`, `The client is not authorized to send "
     "this request`"},
    {TransactionalIdAuthorizationFailed, any_api, Fatal, "not-authorized", "security.md", denied,
     "`TransactionalIdAuthorizationException`, `TransactionalIdAuthorizationFailedError`, `Broker: "
     "Transactional Id authorization failed`"},
    {SecurityDisabled, ApiKey::DescribeAcls, Expected, "", "security.md",
     "The cluster has no authorizer, so it has no ACLs."},
    {SaslAuthenticationFailed, any_api, Contextual, "authentication-failed", "security.md",
     "The broker rejected the client's credentials.",
     "`SaslAuthenticationException`, `SaslAuthenticationFailedError`, `Broker: SASL Authentication "
     "failed`"},
    {UnsupportedSaslMechanism, any_api, Contextual, "authentication-failed", "security.md",
     "The listener does not offer this SASL mechanism.",
     "`UnsupportedSaslMechanismException`, `UnsupportedSaslMechanismError`, `Broker: Unsupported "
     "SASL mechanism`, `The broker does not support the requested SASL mechanism`"},
    {IllegalSaslState, any_api, Contextual, "wrong-security-protocol", "security.md",
     "The client uses SASL, and the listener does not.",
     "`IllegalSaslStateException`, `IllegalSaslStateError`, `Broker: Request not valid in current "
     "SASL state`, `Request is not valid given the current SASL state`"},
    {ThrottlingQuotaExceeded, any_api, Fatal, "throttled", "quotas.md",
     "The client has exceeded a quota, so the broker slows it down. An administrator can raise the "
     "quota with `kafka-configs.sh`.",
     "`ThrottlingQuotaExceededException`, `ThrottlingQuotaExceededError`, `Broker: Throttling "
     "quota has been exceeded`"},
    {UnsupportedVersion, ApiKey::ApiVersions, Expected, "", "request_path.md",
     "The client is newer than the broker, and asks again with an older version."},
    {UnsupportedVersion, any_api, Fatal, "unsupported-version", "request_path.md",
     "The broker does not support this version or feature. Kafka 4 has removed many versions from "
     "before Kafka 2.1. Update an old library, and raise or remove any Kafka version that its "
     "settings name.",
     "`UnsupportedVersionException`, `UnsupportedVersionError`, `Broker: API version not "
     "supported`, `The version of API is not supported`"},
};

}  // namespace

std::span<const ErrorInfo> error_table() {
  return error_rows;
}

ErrorInfo error_info(ApiKey api, kafka::ErrorCode error) {
  for (const ErrorInfo& row : error_rows) {
    if (row.error == error && (!row.api || row.api == api)) {
      return row;
    }
  }
  if (kafka::is_retriable(error)) {
    return {error, api, Routine, "persistent-error", "request_path.md", kafka::describe(error)};
  }
  return {error,
          api,
          Fatal,
          api == ApiKey::Produce ? "write-rejected" : "request-rejected",
          "request_path.md",
          kafka::describe(error)};
}

Message advice_for_rejection(int16_t error) {
  const char* id = error_info(ApiKey::Produce, static_cast<kafka::ErrorCode>(error)).advice;
  return id != nullptr ? Message(id, std::vector<Message>()) : Message();
}

}  // namespace kraftlab::diagnoses
