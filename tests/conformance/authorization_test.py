"""ACLs: every API, asked by users with and without its rights, on kraftlab and on Apache Kafka."""

import contextlib
import inspect
import time

import pytest

from conformance import authorized_requests
from conformance.authorized_requests import GROUP, IDLE_GROUP, NO_ID, ON_BROKER, ON_CONTROLLER, TOPIC, values
from support import nodes, schema_codec
from support.security import AUTHORIZER, PLAIN, with_listeners
from support.stored_results import literal

OPERATIONS = (
    "Unknown Any All Read Write Create Delete Alter Describe ClusterAction DescribeConfigs AlterConfigs IdempotentWrite"
).split()
RESOURCES = {"T": (2, "*"), "G": (3, "*"), "C": (4, "kafka-cluster"), "X": (5, "*")}
DENIALS = {"T": 29, "G": 30, "C": 31, "X": 53}
DENY, ALLOW, PREFIXED = 2, 3, 4
CASES = [("SASL", *case) for case in ON_BROKER] + [("QUORUM", *case) for case in ON_CONTROLLER]
RIGHTS = sorted({right for _, _, needs, _ in CASES for right in needs.split()})
DIFFERS_BY_NODE = {"Host", "Port", "ClusterId", "ThrottleTimeMs"}
ONLY_OURS = pytest.mark.parametrize("either_kind", [nodes.Kraftlab], indirect=True)


def only(needs):
    return "only_" + needs.replace(" ", "_").replace(".", "")


def but(right):
    return "but_" + right.replace(".", "")


def acl(user, right, permission=ALLOW, **more):
    kind, name = RESOURCES[right[0]]
    fields = {"ResourceType": kind, "ResourceName": name, "ResourcePatternType": 3, "Principal": f"User:{user}"}
    return values(
        **fields | {"Host": "*", "Operation": OPERATIONS.index(right[2:]), "PermissionType": permission} | more
    )


ACLS = {only(needs): [acl(only(needs), right) for right in needs.split()] for _, _, needs, _ in CASES}
ACLS |= {
    but(right): [acl(but(right), right, DENY), *(acl(but(right), f"{letter}.All") for letter in RESOURCES)]
    for right in RIGHTS
}
ACLS["shop"] = [
    acl("shop", "T.Read", ResourceName="ord", ResourcePatternType=PREFIXED),
    acl("shop", "T.Describe", ResourceName="wanted"),
    acl("shop", "T.All", Host="10.0.0.1"),
    acl("shop", "G.Read", ResourceName="shop"),
]
ACLS["revoked"] = [acl("revoked", "T.Read")]


def eventually(condition):
    deadline = time.monotonic() + 60
    while not (result := condition()):
        assert time.monotonic() < deadline
        time.sleep(0.05)
    return result


def named(value, suffix):
    """The values of all fields with such a name, at any depth."""
    if isinstance(value, dict):
        return [
            one for name, part in value.items() for one in ([part] if name.endswith(suffix) else named(part, suffix))
        ]
    return [one for part in value for one in named(part, suffix)] if isinstance(value, list) else []


def denials(answer):
    return sorted(set(named(answer, "ErrorCode")) & set(DENIALS.values()))


class Secured:
    """A node with a SASL listener for its broker and one for its controller. Clients without SASL are super users."""

    def __init__(self, kind, folder, schemas):
        login = f"{PLAIN} " + " ".join(f'user_{user}="secret"' for user in ACLS) + ";"
        properties = {
            "authorizer.class.name": AUTHORIZER,
            "super.users": "User:CN=a,O=b; User:ANONYMOUS",
            "sasl.enabled.mechanisms": "PLAIN",
            "controller.listener.names": "CONTROLLER,QUORUM",
            "transaction.state.log.num.partitions": "1",
            "share.coordinator.state.topic.num.partitions": "1",
            "listener.name.sasl.plain.sasl.jaas.config": login,
            "listener.name.quorum.plain.sasl.jaas.config": login,
        }
        self.node = with_listeners(kind, folder, {"SASL": "SASL_PLAINTEXT", "QUORUM": "SASL_PLAINTEXT"}, properties)
        self.schemas, self.connections, self.topic_id = schemas, {}, NO_ID

    def connection(self, user, listener):
        if (user, listener) not in self.connections:
            made = schema_codec.Connection(self.schemas, self.node.ports[listener] if user else self.node.port)
            if user:
                made.ask("SaslHandshake", 1, values(Mechanism="PLAIN"))
                assert made.ask("SaslAuthenticate", 1, values(AuthBytes=f"\0{user}\0secret".encode()))["ErrorCode"] == 0
            self.connections[user, listener] = made
        return self.connections[user, listener]

    def ask(self, user, api, version, listener="SASL", **fields):
        answer = self.connection(user, listener).ask(api, version, values(self.topic_id, **fields))
        if answer is None:
            self.connections.pop((user, listener)).close()
        return answer

    def prepare(self):
        for name in (TOPIC, "hidden"):
            topic = {"Name": name, "NumPartitions": 1, "ReplicationFactor": 1, "Assignments": [], "Configs": []}
            [created] = self.ask(None, "CreateTopics", 7, **topic)["Topics"]
            self.topic_id = created["TopicId"] if name == TOPIC else self.topic_id
        creations = [one for user in ACLS.values() for one in user]
        assert set(named(self.ask(None, "CreateAcls", 3, Creations=creations), "ErrorCode")) == {0}
        eventually(lambda: not any(named(self.ask("revoked", "ListOffsets", 4), "ErrorCode")))
        eventually(lambda: not self.ask(None, "FindCoordinator", 3, Key=GROUP)["ErrorCode"])
        eventually(lambda: self.ask(None, "Heartbeat", 4)["ErrorCode"] == 25)  # its coordinator has loaded
        commit = {"GroupId": IDLE_GROUP, "Name": "hidden", "GenerationIdOrMemberEpoch": -1, "GroupInstanceId": None}
        assert named(self.ask(None, "OffsetCommit", 8, **commit), "ErrorCode") == [0]

    def comparable(self, value, name=""):
        """Apache Kafka quotes the whole request in the message of a denial on the cluster."""
        if isinstance(value, dict):
            return {key: self.comparable(part, key) for key, part in value.items() if key not in DIFFERS_BY_NODE}
        if isinstance(value, list):
            return sorted((self.comparable(part) for part in value), key=repr)
        if name == "ErrorMessage" and value and value.startswith("Request "):
            return value.split()[-3:]
        return "the topic's id" if value == self.topic_id else value

    def close(self):
        for connection in self.connections.values():
            connection.close()
        self.connections = {}
        self.node.kill()


@pytest.fixture(scope="module")
def secured(either_kind, tmp_path_factory):
    schemas = schema_codec.load(nodes.libs())
    with contextlib.closing(Secured(either_kind, tmp_path_factory.mktemp("node"), schemas)) as made:
        made.node.start()
        made.prepare()
        yield made


def offered(secured, listener):
    names = {
        schema.get("apiKey"): name[: -len("Request")]
        for name, schema in secured.schemas.items()
        if name.endswith("Request")
    }
    apis = secured.ask("shop", "ApiVersions", 0, listener)["ApiKeys"]
    return {names[api["ApiKey"]]: range(api["MinVersion"], api["MaxVersion"] + 1) for api in apis}


@pytest.fixture
def same_answer(secured, stored):
    """Asks. At the end of the test, the answers must be Apache Kafka's."""
    answers = []

    def ask(user, api, version, **fields):
        answer = secured.comparable(secured.ask(user, api, version, **fields))
        answers.append((f"{api} v{version} by {user}", answer))
        return answer

    yield ask
    stored.check(answers, Secured.prepare)


@ONLY_OURS
def test_every_api_has_a_case(secured):
    assert {*offered(secured, "SASL"), *offered(secured, "QUORUM")} == {api for _, api, _, _ in CASES}


def refusals(secured, listener, api, needs, fields):
    """In its oldest and newest version, by the user with just its rights, and by each who lacks any one right."""
    valid = secured.schemas[f"{api}Request"]["validVersions"]
    versions = [
        version
        for version in offered(secured, listener)[api]
        if schema_codec.within(valid, version) and schema_codec.within(fields.get("versions", "0+"), version)
    ]
    must_fail = [] if "either" in fields else [but(right) for right in needs.split()]
    for version in sorted({versions[0], versions[-1]}):
        asked, users_by_answer = f"{api} v{version} at {listener}", {}
        for user in dict.fromkeys([only(needs), only(""), *map(but, RIGHTS)]):
            answer = secured.comparable(secured.ask(user, api, version, listener, **fields))
            if denials(answer):
                assert user != only(needs), f"{asked} by {user} is denied: {answer}"
                users_by_answer.setdefault(literal(answer), []).append(user)
            else:
                assert not (needs and user in [only(""), *must_fail]), f"{asked} by {user} is not denied: {answer}"
        yield asked, "\n".join(f"{' '.join(users)}: {answer}" for answer, users in users_by_answer.items())


def test_each_api_needs_the_same_rights_and_is_refused_in_the_same_words(secured, stored):
    found = [refusal for case in CASES for refusal in refusals(secured, *case)]
    stored.check(found, inspect.getsource(authorized_requests), list(ACLS), name="refusals")


def test_lists_show_only_what_the_user_may_describe(same_answer):
    every = same_answer("shop", "Metadata", 8, Topics=None, IncludeTopicAuthorizedOperations=True)
    assert [(topic["Name"], topic["TopicAuthorizedOperations"]) for topic in every["Topics"]] == [(TOPIC, 264)]
    page = same_answer("shop", "DescribeTopicPartitions", 0, Topics=[], Cursor=None, ResponsePartitionLimit=9)
    assert [topic["Name"] for topic in page["Topics"]] == [TOPIC]
    for group in ("shop", "bank"):
        for topic in (TOPIC, "hidden"):
            commit = {"GroupId": group, "Name": topic, "GenerationIdOrMemberEpoch": -1, "GroupInstanceId": None}
            assert named(same_answer(None, "OffsetCommit", 8, **commit), "ErrorCode") == [0]
    assert named(same_answer("shop", "ListGroups", 0), "GroupId") == ["shop"]
    assert named(same_answer("shop", "OffsetFetch", 7, GroupId="shop", Topics=None), "Name") == [TOPIC]


def test_a_request_is_served_as_far_as_it_is_allowed(same_answer):
    topics = [values(Name=name) for name in (TOPIC, "hidden", "order-lines", "absent", "wanted")]
    answer = same_answer("shop", "Metadata", 8, Topics=topics)
    codes = {topic["Name"]: topic["ErrorCode"] for topic in answer["Topics"]}
    assert codes == {TOPIC: 0, "hidden": 29, "order-lines": 3, "absent": 29, "wanted": 3}


def test_only_a_user_who_may_create_a_topic_gets_it_by_asking(secured, same_answer):
    fields = {"Name": "wanted", "AllowAutoTopicCreation": True}
    assert denials(same_answer("shop", "Metadata", 8, **fields)) == [29]
    fields["Name"] = "made"
    eventually(lambda: not any(named(secured.ask(but("C.Create"), "Metadata", 8, **fields), "ErrorCode")))


def test_a_topic_that_may_not_be_deleted_stays_and_hides_its_name(same_answer):
    assert named(same_answer("shop", "DeleteTopics", 6, Name=None), "Name") == [TOPIC]
    assert named(same_answer(only(""), "DeleteTopics", 6, Name=None), "Name") == [None]
    assert denials(same_answer("shop", "DeleteTopics", 5)) == [29]


def test_the_zero_id_names_no_topic_to_deny(secured):
    assert named(secured.ask(only(""), "Produce", 13, TopicId=NO_ID, Acks=1), "ErrorCode") == [100]  # UNKNOWN_TOPIC_ID


def test_a_pattern_matches_only_topics_that_the_member_may_describe(secured):
    member = {"GroupId": "shop", "MemberId": "m", "InstanceId": None, "RackId": None, "ServerAssignor": None}
    member |= {
        "RebalanceTimeoutMs": 60_000,
        "SubscribedTopicNames": [],
        "SubscribedTopicRegex": ".*",
        "TopicPartitions": [],
    }

    def assigned():
        answer = secured.ask("shop", "ConsumerGroupHeartbeat", 1, **member)
        assert answer["ErrorCode"] == 0
        member["MemberEpoch"] = answer["MemberEpoch"]
        return named(answer, "TopicId")

    assert eventually(assigned) == [secured.topic_id]


def test_an_open_fetch_session_loses_its_topic_with_the_acl(secured):
    fetch = {"ForgottenTopicsData": [], "CurrentLeaderEpoch": -1, "LastFetchedEpoch": -1}
    opened = secured.ask("revoked", "Fetch", 12, **fetch)
    assert opened["SessionId"] != 0
    assert not denials(opened)
    whose = {"ResourceTypeFilter": 1, "ResourceNameFilter": None, "PatternTypeFilter": 1, "HostFilter": None}
    secured.ask(None, "DeleteAcls", 3, **whose, PrincipalFilter="User:revoked", Operation=1, PermissionType=1)
    eventually(lambda: denials(secured.ask("revoked", "ListOffsets", 4)))
    assert denials(
        secured.ask("revoked", "Fetch", 12, **fetch, Topics=[], SessionId=opened["SessionId"], SessionEpoch=1)
    ) == [29]


@ONLY_OURS
def test_the_log_names_a_denial_and_the_acl(secured):
    secured.ask(but("T.Delete"), "DeleteRecords", 2)
    line = (
        "Principal = User:but_TDelete is Denied operation = DELETE from host = 127.0.0.1 on resource = "
        "Topic:LITERAL:orders for request = DeleteRecords with resourceRefCount = 1 based on rule "
        "MatchingAcl(DENY User:but_TDelete from * to Delete Topic:LITERAL:*)"
    )
    assert eventually(lambda: line in secured.node.log_text())


TOOL_STEPS = (
    "--add --allow-principal User:t --producer --consumer --idempotent --topic t --group t --transactional-id t",
    "--add --allow-principal User:t --deny-principal User:u --deny-host 10.0.0.2 "
    "--operation read --operation DescribeConfigs --topic t",
    "--remove --force --allow-principal User:t --operation Write --topic t",
    "--list --principal User:t",
)


def test_kafka_acls_prints_what_apache_kafkas_tool_prints(secured, stored):
    server, our_tool = ["--bootstrap-server", secured.node.bootstrap], [nodes.dist() / "bin/kafka-acls.sh"]
    tool = nodes.java("org.apache.kafka.tools.AclCommand") if secured.node.name == "kafka" else our_tool
    printed = {step: nodes.run([*tool, *server, *step.split()], check=True).stdout for step in TOOL_STEPS}
    lines = {step: "\n".join(sorted(map(str.strip, out.splitlines()))) for step, out in printed.items()}
    stored.check(lines, TOOL_STEPS)


@ONLY_OURS
def test_kafka_acls_asks_before_it_removes_all_acls_of_a_topic(secured):
    tool = [nodes.dist() / "bin/kafka-acls.sh", "--bootstrap-server", secured.node.bootstrap, "--topic", "asked"]
    nodes.run([*tool, "--add", "--allow-principal", "User:u", "--operation", "Read"], check=True)
    for answer, is_left in (("n\n", True), ("y\n", False)):
        assert "delete all ACLs" in nodes.run([*tool, "--remove"], stdin=answer, check=True).stdout
        assert bool(nodes.run([*tool, "--list"], check=True).stdout) == is_left


@ONLY_OURS
def test_acls_hold_after_a_crash(secured):
    secured.close()
    secured.node.start()
    assert denials(secured.ask("shop", "ListOffsets", 4, Name="hidden")) == [29]
    eventually(lambda: named(secured.ask("shop", "ListOffsets", 4, CurrentLeaderEpoch=-1), "ErrorCode") == [0])
