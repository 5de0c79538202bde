"""What each code means, by its symptom, for notes/manual/diagnoses.md."""

MEANINGS_BY_SYMPTOM = {
    "A consumer gets nothing": {
        "started-at-end": (
            "The consumer started at the end of a partition that has records, and has received nothing since. It is a "
            "problem if its group had no committed offset there, or is a share group."
        ),
        "already-committed": "The group resumed at its committed offset, which is the end of the partition.",
        "unknown-topic": (
            "The topic does not exist, or a client's lookup created it. The text suggests a topic with a similar name, "
            "if there is one."
        ),
        "idle-member": (
            "A member has no partition, because the group has more members than partitions or because of the assignor."
        ),
        "open-transaction": (
            "A `read_committed` consumer waits at the first offset of a transaction that has been open for 5 seconds."
        ),
        "waiting-for-member": (
            "A member disconnected without leaving, and the group waits, or has waited, for its session to time out."
        ),
        "slow-rebalance": "A rebalance has waited 10 seconds for a connected member, or has ended without it.",
        "closed-without-fetch": "The consumer disconnected before its first Fetch.",
        "not-fetching": "A member owns a partition in which a record has waited for 10 seconds, and does not fetch it.",
        "log-emptied": "All records of the topic were deleted before the consumer started.",
    },
    "Records arrive again": {
        "no-commits": (
            "The group did not start at the end, and has committed nothing for 30 seconds after a delivery. Or it "
            "fetched the same records again after a restart."
        ),
        "commit-off-by-one": (
            "The group's commit stays at the offset of the last record. A transaction marker is not a record."
        ),
        "slow-poll": (
            "A running member left its group after `max.poll.interval.ms`. It is a problem if it had uncommitted "
            "records."
        ),
        "retry-duplicate": (
            "A producer without idempotence sent a stored batch again, after an error, a lost response or a change of "
            "leader."
        ),
        "stuck-consumer": (
            "A member keeps fetching the same record, or the commit of one partition has stayed before a delivered "
            "record for 30 seconds. A group whose earlier commits were slow gets more time."
        ),
        "session-expired": "The coordinator removed a member that had sent no heartbeat within its session timeout.",
        "redelivered": (
            "A member disconnected without leaving, and the next owner of its partitions fetched the uncommitted "
            "records again."
        ),
        "commit-went-back": "A member's latest commit is lower than an earlier one.",
        "commit-ignored": "A member did not start at the group's committed offset.",
        "offsets-expired": "A group that had committed an offset no longer has one.",
        "shared-partition": "Two consumers with one group ID have assigned themselves the same partition.",
    },
    "Records are missing": {
        "offset-out-of-range": "The consumer's offset was deleted, or is beyond the log end.",
        "closed-without-produce": (
            "A client looked up a topic, and disconnected without sending a record. A producer that exits without a "
            "flush does this."
        ),
        "acknowledged-then-lost": "A new leader did not have records that the previous leader had acknowledged.",
        "log-truncated": (
            "A replica removed records that the new leader did not have, and whose producer may not have used "
            "`acks=all`."
        ),
        "possible-loss": "A leader was killed while a producer without `acks=all` was connected.",
        "commit-ahead": "A member committed an offset beyond the end of the partition.",
        "unassigned-partition": "A partition of a subscribed topic has no owner in a stable group.",
        "different-subscriptions": (
            "The members of one group subscribe to different topics. It is a problem if a partition has no owner."
        ),
        "shared-group": "Clients whose IDs are unrelated words divide a topic because they share a group.",
        "unread-partitions": "A consumer chooses its own partitions, and leaves out another one that has records.",
        "old-timestamps": "A new record has a timestamp in seconds instead of milliseconds.",
    },
    "Records are unexpected or out of order": {
        "split-key": (
            "One key went to two partitions. It is a problem if two libraries chose different partitions for the key."
        ),
        "retry-reordered": "A later batch overtook the retry of a producer without idempotence.",
        "aborted-records": "A consumer received aborted records, or a `read_committed` consumer found no others.",
        "not-compacted": (
            "A consumer received an older value of a key, because of `min.compaction.lag.ms` or because the newer "
            "value is in the active segment."
        ),
        "not-deleted": "A consumer received a record that is older than the topic's `retention.ms`.",
    },
    "A write is rejected": {
        "record-too-large": "A batch exceeded the topic's `max.message.bytes`.",
        "key-required": "A compacted topic got a record without a key.",
        "not-enough-replicas": "A partition had fewer in-sync replicas than `min.insync.replicas`.",
        "write-rejected": "A write got any other error that clients do not retry, for example because of `acks=2`.",
        "producer-fenced": (
            "The transactional ID has a newer epoch than the producer, for example because another producer started "
            "with that ID."
        ),
        "transaction-timeout": "The broker aborted a transaction that was open for too long.",
    },
    "Another request is rejected": {
        "replication-factor": "A new topic needed more replicas than the cluster has brokers.",
        "not-authorized": "The authorizer denied a request. The diagnosis has the command that changes the ACLs.",
        "join-rejected": "The coordinator refused a member, for example because of its assignor or the group's type.",
        "commit-rejected": "A commit failed, for example because its consumer was not a member of the group.",
        "member-fenced": "Two consumers use the same instance ID.",
        "topic-exists": "A client tried to create a topic that exists with a different number of partitions.",
        "unsupported-version": "The client sent a version of a request that Kafka 4.4 does not support.",
        "request-rejected": "Any other request got an error that clients do not retry.",
        "persistent-error": (
            "An error that clients retry has lasted for 5 seconds, or the client gave up. After 10 seconds, this is a "
            "problem."
        ),
    },
    "A client cannot connect": {
        "advertised-address": (
            "For 15 seconds, a client kept asking for metadata instead of connecting to the advertised address."
        ),
        "wrong-security-protocol": "The client and the listener disagree about TLS or SASL.",
        "authentication-failed": "The broker rejected the client's SASL mechanism or credentials.",
    },
    "It is slow or uneven": {
        "hot-key": (
            "Of the last 100 or more records, most went to one partition, and most of the examined ones have one key."
        ),
        "tiny-batches": (
            "A producer sent at least 100 batches in quick succession, with fewer than two records on average, and did "
            "not wait for records of another topic."
        ),
        "client-per-record": "Each of a process's last 10 records came on a new connection.",
        "unused-partitions": (
            "At least 20 records in 10 batches went to one of several partitions, or many records left a third of the "
            "partitions empty."
        ),
        "slow-fetch": (
            "The broker held back a record for over 400 ms, because the consumer asked for a minimum of bytes."
        ),
        "growing-lag": "A group's lag grew steadily although its commits advanced.",
        "frequent-rebalances": "Many members came and went within a minute, or one member keeps joining again.",
        "throttled": "A quota delayed the responses to the client.",
    },
}
