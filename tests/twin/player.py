"""Plays one history on one broker, from restart to restart."""

import contextlib
import time

from twin import closing, fetching, observe, records, tools
from twin.compare import differences
from twin.groups import Groups
from twin.producers import Producers
from twin.session import LATEST, Intercepted
from twin.topics import Topics

EFFECT_S_MAX = 20  # for a request that nobody waits for


def eventually(condition):
    """Whether an effect comes. If not, the observations that follow show that."""
    until = time.monotonic() + EFFECT_S_MAX
    while not (holds := condition()) and time.monotonic() < until:
        time.sleep(0.2)
    return holds


class Player:
    def __init__(self, history, session, short_timeout_ms, verifying):
        self.steps = history.steps
        self.session = session
        self.topics, self.groups = Topics(session), Groups(session)
        self.producers = Producers(session, self.groups, short_timeout_ms, verifying)
        self.group_names = set()
        self.reference = None  # Apache Kafka's player of this history, unless this is it
        self.hurried = None  # the producer whose short timeout may be running, and since when
        self.at_restart = self.stuck = False

    def play_to_restart(self):
        """Plays to the next restart, or to the end. A broker that stops answering ends its history, visibly."""
        if self.stuck:
            return
        try:
            self.play_steps()
        except (AssertionError, OSError) as failure:
            self.session.observe("stuck", "the play", reason=str(failure))
            self.stuck = True
        except Exception:
            self.stuck = True  # the other player must not wait for this one
            raise
        finally:
            self.session.close()

    def play_steps(self):
        session = self.session
        if self.at_restart:
            self.producers.restarts += 1
            for topic in self.topics.partitions:
                self.topics.wait_for_leaders(topic)
            self.look()
            session.step += 1
        while session.step < len(self.steps) and self.steps[session.step].action != "restart":
            self.play(self.steps[session.step])
            session.step += 1
        self.let_time_out()
        self.at_restart = session.step < len(self.steps)
        if not self.at_restart:
            self.look()
        elif self.steps[session.step].arguments["how"] == "hard":
            self.topics.wait_for_checkpoints()

    def play(self, step):
        producer, topic = step.arguments.get("producer"), step.arguments.get("topic")
        if self.hurried and self.hurried[0] != producer:
            self.let_time_out()
        if not self.can_play(step):
            return
        if not self.hurried and self.producers.has_short_timeout(producer):
            self.hurried = (producer, time.monotonic())
        changes = self.topics.log_changes
        self.act(step)
        if self.topics.log_changes != changes:
            observe.observe_topic(self.session, topic, self.topics.partitions[topic])
        if producer is not None and (transactional_id := self.producers.by_name[producer].transactional_id):
            self.observe_transaction(transactional_id)
        if "member" in step.arguments and "group" in step.arguments:
            observe.observe_members(self.session, step.arguments["group"])
        time.sleep(0.002)  # no two steps get the same time from the broker's clock

    def can_play(self, step):
        """Whether an earlier step has made all that this one names. In a shortened history it may not."""
        made = {
            "producer": ("init", self.producers.by_name),
            "topic": ("create", self.topics.partitions),
            "member": ("start_member", self.groups.members),
        }
        return all(
            step.action == action or kind not in step.arguments or step.arguments[kind] in names
            for kind, (action, names) in made.items()
        )

    def act(self, step):
        if "group" in step.arguments:
            self.group_names.add(step.arguments["group"])
        actor = next(one for one in (self.topics, self.producers, self.groups, self) if hasattr(one, step.action))
        getattr(actor, step.action)(**step.arguments)

    def let_time_out(self):
        """A transaction with the short timeout times out as soon as a step is not its producer's."""
        if self.hurried:
            self.producers.let_time_out(*self.hurried)
        self.hurried = None

    def observe_transaction(self, transactional_id):
        observe.observe_transaction(self.session, transactional_id, self.producers.settled(transactional_id))

    def pause(self):
        for transactional_id in self.producers.transactional_ids():
            self.observe_transaction(transactional_id)

    def observe_effects(self):
        """What a request can change, but for the records themselves."""
        self.topics.refresh()
        self.pause()
        for topic, partitions in self.topics.partitions.items():
            observe.observe_bounds(self.session, topic, partitions)
        for group in sorted(self.group_names):
            observe.observe_group(self.session, group, self.topics.partitions)
            if group not in tools.GROUPS:  # how often a client joins is its own affair
                observe.observe_members(self.session, group)

    def look(self):
        self.observe_effects()
        for topic, partitions in self.topics.partitions.items():
            observe.observe_topic(self.session, topic, partitions)
        records.observe_records(self.session)

    def fetch(self, **parameters):
        fetching.fetch(self.session, **parameters)

    def tool(self, topic, line, files):
        end = self.session.offset(topic, 0, LATEST)
        if end < tools.RECORDS:  # in a shortened history; a consumer would wait
            return
        if tools.run(self.session, line, files) and "produce" in line.split()[0]:  # perhaps with acks=0
            eventually(lambda: self.session.offset(topic, 0, LATEST) > end)
        self.observe_effects()

    def disconnect(self, how, requests):
        """Sends the requests of these steps at once on a new connection, and closes it."""
        frames = [frame for frame in map(self.frame_of, requests) if frame]
        self.session.has_pipelined |= len(frames) > 1
        verifies = any("producer" in one.arguments for one in requests)
        with self.producers.verifying if verifies else contextlib.nullcontext():
            closing.send_and_close(self.session.node, frames, how)
        self.observe_effects()
        if self.reference:
            self.wait_for_same_effects()

    def frame_of(self, step):
        """None for a step that sends nothing, or that could start a transaction with the short timeout."""
        if not self.can_play(step) or self.producers.may_time_out(step.arguments.get("producer")):
            return None
        self.session.intercepting = True
        try:
            self.act(step)
        except Intercepted as request:
            return request.args[0]
        finally:
            self.session.intercepting = False
        return None

    def wait_for_same_effects(self):
        """Apache Kafka is done when it closes a connection. Another broker may close first, and work afterwards."""
        step, reference = self.session.step, self.reference
        while reference.session.step <= step and not reference.stuck:
            time.sleep(0.02)
        theirs = {key: fields for key, fields in reference.session.observations.copy().items() if key[0] == step}

        def are_same():
            if not differences({key: self.session.observations.get(key, {}) for key in theirs}, theirs):
                return True
            self.observe_effects()
            return False

        if not eventually(are_same):
            self.reference = None  # the plays have parted, and each later wait would be in vain
