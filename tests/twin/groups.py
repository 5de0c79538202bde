"""The steps of members of groups. A member is one process of a client: once a group has dropped it, it is stale.

Apache Kafka breaks ties by the order of hash maps, so no history has a tie. A classic group has at most two members,
which prefer protocols in the same order. A consumer group uses the range assignor.
"""

import dataclasses
import struct
from concurrent.futures import ThreadPoolExecutor

from twin.history import MEMBER_TIMEOUT_MS
from twin.parallel import for_each
from twin.session import wait

CLASSIC, CONSUMER, MIXED = "c", "k", "m"  # the groups that have members
CLASSIC_MEMBERS_MAX = 2
MEMBER_ID_REQUIRED = 79
JOINING, LEAVING, LEAVING_FOR_A_WHILE = 0, -1, -2  # epochs of the consumer protocol


@dataclasses.dataclass
class Member:
    name: str
    instance: str | None
    protocols: tuple  # empty for a member of the consumer protocol
    id: str = ""
    epoch: int = 0  # or generation
    protocol: str = "range"  # the one that the group chose
    topics: tuple = ()
    owned: list = dataclasses.field(default_factory=list)


def encode_name(topic):
    return struct.pack(">h", len(topic)) + topic.encode()


def first_partitions(topics):
    """An assignment that the coordinator can read, which it must do to upgrade the group."""
    assigned = b"".join(encode_name(topic) + struct.pack(">ii", 1, 0) for topic in topics)
    return struct.pack(">hi", 0, len(topics)) + assigned + struct.pack(">i", -1)


class Groups:
    """A step of a member that no `start_member` has made is skipped: a shortened history may have such steps."""

    def __init__(self, session):
        self.session = session
        self.members = {}
        self.leaders = {}  # by group

    def identity(self, group, member, stale):
        """The fields by which a request names its sender. `stale`: with the epoch before the member's own."""
        one = self.members[member] if member else Member("", None, (), epoch=-1)
        fields = {"GenerationId": one.epoch - stale, "MemberId": one.id, "GroupInstanceId": one.instance}
        return fields | {"GroupId": self.session.name(group)}

    def start_member(self, member, instance=None, protocols=()):
        self.members[member] = Member(member, instance, protocols)

    def join(self, group, member, topics):
        one = self.members[member]
        one.topics = [self.session.name(topic) for topic in topics]
        if one.protocols:
            self.rebalance(group, one)
        else:
            # The range assignor sorts by id, and "~" follows the random id of a classic member.
            one.id, one.owned = "~" * (group == MIXED) + self.session.name(member), []
            fields = {"SubscribedTopicNames": one.topics, "ServerAssignor": "range"}
            self.consumer_heartbeat(group, one, JOINING, RebalanceTimeoutMs=MEMBER_TIMEOUT_MS, **fields)

    def heartbeat(self, group, member, stale=False, topics=None):
        """`topics`: the new subscription of a member of a consumer group."""
        if self.members[member].protocols:
            answer = self.session.ask("Heartbeat", 4, **self.identity(group, member, stale))
            self.session.observe_answer("Heartbeat", "answer", answer)
        else:
            one, names = self.members[member], topics and [self.session.name(topic) for topic in topics]
            self.consumer_heartbeat(group, one, one.epoch - stale, RebalanceTimeoutMs=-1, SubscribedTopicNames=names)

    def leave(self, group, member, for_a_while=False):
        one = self.members[member]
        if one.protocols:
            leaving = [{"MemberId": one.id, "GroupInstanceId": one.instance}]
            answer = self.session.ask("LeaveGroup", 5, GroupId=self.session.name(group), Members=leaving)
            self.session.observe_answer("LeaveGroup", "answer", answer)
        else:
            self.consumer_heartbeat(group, one, LEAVING_FOR_A_WHILE if for_a_while else LEAVING, RebalanceTimeoutMs=-1)

    def delete_group(self, group):
        answer = self.session.ask("DeleteGroups", 2, GroupsNames=[self.session.name(group)])
        self.session.observe_answer("DeleteGroups", "answer", answer["Results"][0])

    def consumer_heartbeat(self, group, one, epoch, **fields):
        fields |= {"MemberId": one.id, "MemberEpoch": epoch, "InstanceId": one.instance, "TopicPartitions": one.owned}
        answer = self.session.ask("ConsumerGroupHeartbeat", 1, GroupId=self.session.name(group), **fields)
        self.session.observe_answer("ConsumerGroupHeartbeat", "answer", answer)
        if answer["ErrorCode"] == 0 and answer["MemberEpoch"] > 0:
            one.epoch = answer["MemberEpoch"]
            one.owned = answer["Assignment"]["TopicPartitions"] if answer["Assignment"] else one.owned

    # ---- The classic protocol. Each step ends with no request waiting. ----

    def described(self, group):
        """The state, and the instance id of each member."""
        found = self.session.ask("DescribeGroups", 6, Groups=[self.session.name(group)])["Groups"][0]
        return found["GroupState"], {one["MemberId"]: one["GroupInstanceId"] for one in found["Members"]}

    def join_group(self, group, one):
        topics = b"".join(map(encode_name, one.topics))
        subscription = struct.pack(">hi", 0, len(one.topics)) + topics + struct.pack(">i", -1)
        answer = self.session.ask_alone(
            "JoinGroup",
            9,
            GroupId=self.session.name(group),
            SessionTimeoutMs=MEMBER_TIMEOUT_MS,
            RebalanceTimeoutMs=MEMBER_TIMEOUT_MS,
            MemberId=one.id,
            GroupInstanceId=one.instance,
            ProtocolType="consumer",
            Protocols=[{"Name": name, "Metadata": subscription} for name in one.protocols],
        )
        if answer["ErrorCode"] in (0, MEMBER_ID_REQUIRED):
            one.id, one.epoch = answer["MemberId"], answer["GenerationId"]
            one.protocol = answer["ProtocolName"] or one.protocol
            self.session.aliases[one.id] = one.name
        return self.join_group(group, one) if answer["ErrorCode"] == MEMBER_ID_REQUIRED else answer

    def rebalance(self, group, one):
        """The member joins. If it has to wait for the other one, that joins again, too."""
        _, before = self.described(group)
        is_known = one.id in before
        if not one.id and len(before) >= CLASSIC_MEMBERS_MAX and not (one.instance and one.instance in before.values()):
            return

        def is_waiting():
            state, now = self.described(group)
            return state == "PreparingRebalance" and (is_known or now.keys() - before.keys())

        with ThreadPoolExecutor() as pool:
            joins = {one.name: pool.submit(self.join_group, group, one)}
            wait(lambda: joins[one.name].done() or is_waiting(), "the join arrives", 0.02)
            if not joins[one.name].done():
                ids = self.described(group)[1].keys() - {one.id}
                others = [other for other in self.members.values() if other.id in ids]
                joins |= {other.name: pool.submit(self.join_group, group, other) for other in others}
        for name, join in joins.items():
            self.session.observe_answer("JoinGroup", name, join.result())
            if join.result()["Members"]:
                self.leaders[group] = name

    def sync(self, group, member, stale=False):
        """A follower has to wait for the leader, so that syncs, too."""
        step = self.session.step
        readable = first_partitions(self.members[member].topics) if group == MIXED else None
        ids = self.described(group)[1]
        shares = [{"MemberId": one, "Assignment": readable or f"{one} at {step}".encode()} for one in ids]

        def sync_group(name):
            fields = {"ProtocolType": "consumer", "ProtocolName": self.members[name].protocol, "Assignments": shares}
            fields |= self.identity(group, name, stale and name == member)
            return self.session.ask_alone("SyncGroup", 5, **fields)

        names = list(dict.fromkeys([member, self.leaders.get(group, member)]))
        for name, answer in zip(names, for_each(sync_group, names), strict=True):
            self.session.observe_answer("SyncGroup", name, answer)
