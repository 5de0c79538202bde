"""Makes a class data sharing archive beside Apache Kafka's jars. With it, a broker starts in half the time.

    cd tests && KRAFTLAB_KAFKA_LIBS=FOLDER python -m support.class_archive

It has the classes that a broker loads for a transaction and a group. A JVM that it does not fit ignores it.
"""

import pathlib
import tempfile

from confluent_kafka import Producer

from support import nodes
from support.clusters import wait_until
from support.members import Member
from support.traffic import QUIET

FEW_PARTITIONS = {"offsets.topic.num.partitions": "1", "transaction.state.log.num.partitions": "1"}


class ArchivingKafka(nodes.ApacheKafka):
    def start_command(self):
        java, *arguments = super().start_command()
        return [java, f"-XX:ArchiveClassesAtExit={self.folder / nodes.CLASS_ARCHIVE}", *arguments]


def exercise(node):
    producer = Producer({"bootstrap.servers": node.bootstrap, "transactional.id": "t", **QUIET})
    producer.init_transactions(60)
    producer.begin_transaction()
    producer.produce("t", b"value")
    producer.commit_transaction(60)
    member = Member(node, "g", "t", "reader", **QUIET)
    wait_until(lambda: member.got, "the record is read")
    member.close()


def main():
    archive = nodes.libs() / nodes.CLASS_ARCHIVE
    if archive.exists():
        return
    with tempfile.TemporaryDirectory(dir=nodes.libs().parent) as folder:
        with ArchivingKafka(folder, FEW_PARTITIONS) as node:
            exercise(node)
        pathlib.Path(folder, nodes.CLASS_ARCHIVE).rename(archive)


if __name__ == "__main__":
    main()
