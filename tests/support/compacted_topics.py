"""Two compacted topics whose segments end in batches of which nothing stays."""

import re

import confluent_kafka

from support.clusters import wait_until
from support.nodes import tool
from support.traffic import QUIET, create_topic

BROKER = {
    "log.cleaner.backoff.ms": "50",
    "log.segment.delete.delay.ms": "0",
    "offsets.topic.num.partitions": "1",
    "transaction.state.log.num.partitions": "1",
}
TOPIC = {"cleanup_policy": "compact", "segment_bytes": "1048576", "min_cleanable_dirty_ratio": "0"}
NOT_YET = {"min_compaction_lag_ms": 1 << 40}  # until allow_cleaning
LARGE = b"x" * 600_000  # two of them do not fit into one segment
KEYS = 50
ROUNDS = 5


def wait_until_compacted(node, topic):
    def is_compacted():
        checkpoint = node.data / "cleaner-offset-checkpoint"
        active = max(int(file.stem) for file in (node.data / f"{topic}-0").glob("*.log"))
        return checkpoint.exists() and re.search(rf"^{topic} 0 {active}$", checkpoint.read_text(), re.MULTILINE)

    wait_until(is_compacted, f"{topic} is compacted up to its active segment", timeout=120)


def allow_cleaning(node, topic):
    """Of a topic that was created with NOT_YET."""
    config = ("--entity-type", "topics", "--entity-name", topic, "--delete-config", "min.compaction.lag.ms")
    tool("kafka-configs.sh", "--bootstrap-server", node.bootstrap, "--alter", *config, check=True)


def fill_prices(node):
    """5 MB with 50 keys, compacted in one cleaning. It leaves nothing of the first segments."""
    create_topic(node.bootstrap, "prices", **TOPIC, **NOT_YET)
    producer = confluent_kafka.Producer({"bootstrap.servers": node.bootstrap, "batch.num.messages": 20, **QUIET})
    for number in range(5000):
        producer.produce("prices", key=str(number % KEYS), value=b"%1000d" % number)
    assert producer.flush(60) == 0
    allow_cleaning(node, "prices")
    wait_until_compacted(node, "prices")


def fill_accounts(node):
    """Each segment ends in a transaction whose record is superseded. Three cleanings later its marker goes, too."""
    create_topic(node.bootstrap, "accounts", **TOPIC, delete_retention_ms=0)
    producer = confluent_kafka.Producer({"bootstrap.servers": node.bootstrap, "transactional.id": "bank", **QUIET})
    producer.init_transactions(60)
    for number in range(ROUNDS + 1):
        for key, value in ((f"statement {number}", LARGE), ("balance", str(number))):
            producer.begin_transaction()
            producer.produce("accounts", key=key, value=value)
            producer.commit_transaction(60)
        if number > 0:
            wait_until_compacted(node, "accounts")
