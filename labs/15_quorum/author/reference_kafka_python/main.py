"""kafka-python can ask for the quorum itself. Without a quorum, both requests wait for their timeout at once."""

import os
import threading

from kafka import KafkaAdminClient, KafkaProducer
from kafka.errors import KafkaError

bootstrap, step, topic = (os.environ[name] for name in ("BOOTSTRAP", "STEP", "TOPIC"))


def connect() -> KafkaAdminClient:
    return KafkaAdminClient(bootstrap_servers=bootstrap, request_timeout_ms=2000)


def create() -> None:
    try:
        connect().create_topics([topic])
    except KafkaError as problem:
        print(f"{topic} was not created: {problem}")


creation = threading.Thread(target=create)
creation.start()
leader = "none"
try:
    quorum = connect().describe_metadata_quorum()["topics"][0]["partitions"][0]
    if quorum["error"] is None:
        leader = str(quorum["leader_id"])
except KafkaError as problem:
    print(f"the quorum did not answer: {problem}")
creation.join()
producer = KafkaProducer(bootstrap_servers=bootstrap)
producer.send("events", f"{step} leader={leader}".encode()).get()
