"""kafka-python can ask for the quorum itself. Without a quorum, each request ends at its timeout."""

import os

from kafka import KafkaAdminClient, KafkaProducer
from kafka.errors import KafkaError

bootstrap, step, topic = (os.environ[name] for name in ("BOOTSTRAP", "STEP", "TOPIC"))

admin = KafkaAdminClient(bootstrap_servers=bootstrap, request_timeout_ms=2000)
leader = "none"
try:
    quorum = admin.describe_metadata_quorum()["topics"][0]["partitions"][0]
    if quorum["error"] is None:
        leader = str(quorum["leader_id"])
except KafkaError as problem:
    print(f"the quorum did not answer: {problem}")
try:
    admin.create_topics([topic])
except KafkaError as problem:
    print(f"{topic} was not created: {problem}")
producer = KafkaProducer(bootstrap_servers=bootstrap)
producer.send("events", f"{step} leader={leader}".encode())
producer.flush()
