"""Plays one history on one broker, from restart to restart."""

import time

from twin import observe
from twin.producers import Producers
from twin.topics import Topics


class Player:
    def __init__(self, history, session, short_timeout_ms, verifying):
        self.steps = history.steps
        self.session = session
        self.topics, self.producers = Topics(session), Producers(session, short_timeout_ms, verifying)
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
        if step.action != "init" and producer not in self.producers.by_name:
            return
        if step.action != "create" and topic is not None and topic not in self.topics.partitions:
            return
        if not self.hurried and self.producers.has_short_timeout(producer):
            self.hurried = (producer, time.monotonic())
        actor = next(one for one in (self.topics, self.producers, self) if hasattr(one, step.action))
        changes = self.topics.log_changes
        getattr(actor, step.action)(**step.arguments)
        if self.topics.log_changes != changes:
            observe.observe_topic(self.session, topic, self.topics.partitions[topic])
        if producer is not None and (transactional_id := self.producers.by_name[producer].transactional_id):
            self.observe_transaction(transactional_id)
        time.sleep(0.002)  # no two steps get the same time from the broker's clock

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

    def look(self):
        self.pause()
        for topic, partitions in self.topics.partitions.items():
            observe.observe_topic(self.session, topic, partitions)
        for group in sorted(self.producers.groups):
            observe.observe_group(self.session, group, self.topics.partitions)
