"""A request of every API that names one topic, group and transactional id, and the rights that it needs.

A right is the resource's letter and an operation: T topic, G group, C cluster, X transactional id.
"""

from kafka.record.default_records import DefaultRecordBatchBuilder

from support.schema_codec import NUMBERS, TEXTS

TOPIC, GROUP, TRANSACTIONAL_ID = "orders", "readers", "payments"
IDLE_GROUP = "idle"  # it exists, with an offset for another topic
NO_BROKER = 4711
NO_ID = bytes(16)


def batch(transactional):
    producer = 7 if transactional else -1
    builder = DefaultRecordBatchBuilder(2, 0, transactional, producer, min(producer, 0), min(producer, 0), 1000)
    builder.append(0, None, None, b"order", [])
    return bytes(builder.build())


def values(topic_id=NO_ID, **given):
    """Fields by name from `given`. Others: the resources' names, one entry in a list, else zero or empty."""
    entities = {"topicName": TOPIC, "groupId": GROUP, "transactionalId": TRANSACTIONAL_ID, "brokerId": NO_BROKER}
    given = {"TimeoutMs": 10_000, "timeoutMs": 10_000, "ClusterId": "another", "ReplicaId": -1} | given

    def value_of(field):
        kind = field["type"].lstrip("[]")
        if field["name"] in given:
            value = given[field["name"]]
            return value(field) if callable(value) else value
        if field.get("entityType") in entities:
            one = entities[field["entityType"]]
        elif kind == "uuid":
            one = topic_id
        elif kind in NUMBERS or kind in TEXTS:
            one = {"string": "", "bytes": b"", "records": b""}.get(kind, 0)
        else:
            one = value_of
        return [one] if field["type"].startswith("[]") else one

    return value_of


ANY_ACL = {
    "ResourceTypeFilter": 2,
    "ResourceNameFilter": "none",
    "PatternTypeFilter": 3,
    "Operation": 3,
    "PermissionType": 3,
}
NEW_ACL = {
    "ResourceType": 2,
    "ResourceName": "other",
    "ResourcePatternType": 3,
    "Principal": "User:other",
    "Host": "*",
    "Operation": 3,
    "PermissionType": 3,
}
NEW_TOPIC = {
    "Name": "new",
    "NumPartitions": 1,
    "ReplicationFactor": 1,
    "Assignments": [],
    "Configs": [],
    "validateOnly": True,
}
MEMBER = {"MemberId": "Y2hlY2sgb2YgcmlnaHRzIQ", "MemberEpoch": 5, "InstanceId": None, "RackId": None}
SHARE_SESSION = {
    "MemberId": MEMBER["MemberId"],
    "ShareSessionEpoch": 0,
    "AcknowledgementBatches": [],
    "ForgottenTopicsData": [],
    "MaxRecords": 1,
    "BatchSize": 1,
}
STREAMS = MEMBER | {
    "SourceTopicRegex": [],
    "StateChangelogTopics": [],
    "RepartitionSinkTopics": [],
    "RepartitionSourceTopics": [],
    "CopartitionGroups": [],
}
FETCH = {"SessionEpoch": -1, "ForgottenTopicsData": [], "CurrentLeaderEpoch": -1, "LastFetchedEpoch": -1}
CONFIGS = {"T": (2, TOPIC), "G": (32, GROUP), "C": (4, "")}
SIMPLE = {
    "T.Describe": "ListOffsets",
    "T.Read": "DescribeProducers",
    "T.Delete": "DeleteRecords",
    "G.Read": "JoinGroup Heartbeat LeaveGroup SyncGroup StreamsGroupTopologyDescriptionUpdate",
    "G.Describe": "DescribeGroups ConsumerGroupDescribe ShareGroupDescribe StreamsGroupDescribe",
    "G.Delete": "DeleteGroups",
    "G.Read T.Read": "OffsetCommit AlterShareGroupOffsets",
    "G.Describe T.Describe": "OffsetFetch DescribeShareGroupOffsets",
    "X.Write": "EndTxn",
    "X.Describe": "DescribeTransactions",
    "X.Write G.Read": "AddOffsetsToTxn",
    "X.Write G.Read T.Read": "TxnOffsetCommit",
    "C.Describe": "ListPartitionReassignments DescribeUserScramCredentials DescribeQuorum",
    "C.Alter": "AlterReplicaLogDirs ElectLeaders AlterPartitionReassignments AlterUserScramCredentials "
    "UnregisterBroker UnregisterController AddRaftVoter RemoveRaftVoter",
    "C.DescribeConfigs": "DescribeClientQuotas ListConfigResources",
    "C.AlterConfigs": "AlterClientQuotas",
    "C.ClusterAction": "InitializeShareGroupState ReadShareGroupState WriteShareGroupState DeleteShareGroupState "
    "ReadShareGroupStateSummary",
    "": "SaslHandshake SaslAuthenticate DescribeCluster ListGroups ListTransactions "
    "CreateDelegationToken RenewDelegationToken ExpireDelegationToken DescribeDelegationToken",
}
BETWEEN_NODES = (
    "Fetch Vote BeginQuorumEpoch EndQuorumEpoch AlterPartition Envelope FetchSnapshot BrokerRegistration "
    "BrokerHeartbeat AllocateProducerIds ControllerRegistration AssignReplicasToDirs UpdateRaftVoter"
)

# API, needed rights, fields. "versions" limits the versions; "either" rights can each be replaced by another one.
ON_BROKER = [
    *((api, needs, {}) for needs, apis in SIMPLE.items() for api in apis.split()),
    ("ApiVersions", "", {"ClusterId": None, "NodeId": -1}),
    ("Produce", "T.Write", {"Acks": 1, "Records": batch(False), "TransactionalId": None}),
    ("Produce", "X.Write T.Write", {"Acks": 1, "Records": batch(True)}),
    ("Fetch", "T.Read", FETCH),
    ("Fetch", "C.ClusterAction", FETCH | {"ReplicaId": NO_BROKER, "versions": "0-14"}),
    ("Metadata", "T.Describe", {"TopicId": NO_ID}),
    ("Metadata", "T.Describe", {"Name": None, "versions": "12+"}),
    ("Metadata", "T.Describe", {"Name": "absent", "TopicId": NO_ID, "versions": "4+"}),
    ("DescribeTopicPartitions", "T.Describe", {"Cursor": None}),
    ("FindCoordinator", "G.Describe", {"Key": GROUP, "CoordinatorKeys": [GROUP]}),
    ("FindCoordinator", "X.Describe", {"KeyType": 1, "Key": "x", "CoordinatorKeys": ["x"], "versions": "1+"}),
    ("FindCoordinator", "C.ClusterAction", {"KeyType": 2, "CoordinatorKeys": ["x"], "versions": "6+"}),
    ("CreateTopics", "T.Create", NEW_TOPIC | {"either": True}),
    ("CreateTopics", "C.Create", NEW_TOPIC | {"either": True}),
    ("DeleteTopics", "T.Delete", {"Name": "absent", "TopicNames": ["absent"], "TopicId": NO_ID, "either": True}),
    ("CreatePartitions", "T.Alter", {"Count": 2, "Assignments": None, "ValidateOnly": True}),
    ("InitProducerId", "X.Write", {"ProducerId": -1, "ProducerEpoch": -1}),
    ("InitProducerId", "T.Write", {"TransactionalId": None, "ProducerId": -1, "ProducerEpoch": -1, "either": True}),
    (
        "InitProducerId",
        "C.IdempotentWrite",
        {"TransactionalId": None, "ProducerId": -1, "ProducerEpoch": -1, "either": True},
    ),
    ("OffsetForLeaderEpoch", "T.Describe", {"either": True}),
    ("AddPartitionsToTxn", "X.Write T.Write", {"versions": "0-3"}),
    ("AddPartitionsToTxn", "C.ClusterAction", {"versions": "4+"}),
    ("WriteTxnMarkers", "C.Alter", {"Name": "absent", "either": True}),
    ("WriteTxnMarkers", "C.ClusterAction", {"Name": "absent", "either": True}),
    ("DescribeLogDirs", "C.Describe", {"versions": "3+"}),  # older answers have no place for the error
    ("OffsetDelete", "G.Delete T.Read", {"GroupId": IDLE_GROUP}),
    ("DescribeAcls", "C.Describe", ANY_ACL),
    ("CreateAcls", "C.Alter", NEW_ACL),
    ("DeleteAcls", "C.Alter", ANY_ACL),
    ("UpdateFeatures", "C.Alter", {"Feature": "none", "MaxVersionLevel": 1, "UpgradeType": 1}),
    *(
        (
            api,
            f"{letter}.{operation}",
            {"ResourceType": kind, "ResourceName": name, "Configs": [], "ValidateOnly": True},
        )
        for letter, (kind, name) in CONFIGS.items()
        for api, operation in (
            ("DescribeConfigs", "DescribeConfigs"),
            ("AlterConfigs", "AlterConfigs"),
            ("IncrementalAlterConfigs", "AlterConfigs"),
        )
    ),
    ("ConsumerGroupHeartbeat", "G.Read T.Describe", MEMBER),
    ("ShareGroupHeartbeat", "G.Read T.Describe", MEMBER),
    ("StreamsGroupHeartbeat", "G.Read T.Describe", STREAMS),
    ("ShareFetch", "G.Read T.Read", SHARE_SESSION),
    ("ShareAcknowledge", "G.Read", SHARE_SESSION),
    ("DeleteShareGroupOffsets", "G.Delete T.Read", {}),
]
ON_CONTROLLER = [
    *((api, "C.ClusterAction", {}) for api in BETWEEN_NODES.split()),
    ("DescribeCluster", "C.Alter", {"EndpointType": 2, "versions": "1+"}),
    ("DescribeQuorum", "C.Describe", {}),
]
