"""Lab 15. The runbook. The grader starts it in five situations: STEP is healthy, leader_isolated, one_dead, two_dead
and healed. Each time, it does three things:
  1. find out which controller leads the quorum
  2. try to create the topic $TOPIC
  3. report it: one record "$STEP leader=N" (or leader=none) to the topic events"""
import os
import subprocess

from confluent_kafka import KafkaException, Producer
from confluent_kafka.admin import AdminClient, NewTopic


def stop_on_error(error, _message):
    """The delivery report. flush() only waits for it, and does not say whether a record is stored."""
    if error:
        raise KafkaException(error)


bootstrap, step, topic = (os.environ[name] for name in ("BOOTSTRAP", "STEP", "TOPIC"))

admin = AdminClient({"bootstrap.servers": bootstrap})
leader = "1"
# TODO 3: ask which controller leads, and put its id into leader.

# TODO 4: limit each request to about five seconds, and go on after its error.

admin.create_topics([NewTopic(topic, 1, 1)])[topic].result()
producer = Producer({"bootstrap.servers": bootstrap, "on_delivery": stop_on_error})
producer.produce("events", f"{step} leader={leader}")
producer.flush()
