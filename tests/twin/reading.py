"""Lets the stock clients read the logs that the histories have left."""

from twin import observe
from twin.clients import PATIENCE_MS, Read
from twin.parallel import for_each
from twin.session import EARLIEST, LATEST

CLIENTS_AT_A_TIME = 2  # while one waits for a read that hangs, the other works
READS_OF_A_SAMPLE = 20  # some logs stop some clients on Apache Kafka, too, but never so many


def reads_of(player):
    """{subject: Read}, from the start and from the middle. A read ends with the last record that it can see."""
    session, reads = player.session, {}
    for topic, partitions in player.topics.partitions.items():
        for partition in range(min(partitions, observe.PARTITIONS_READ_MAX)):
            start, end = session.offset(topic, partition, EARLIEST), session.offset(topic, partition, LATEST)
            for isolation, committed in (("read_uncommitted", False), ("read_committed", True)):
                visible = observe.visible_offsets(observe.fetch_all(session, topic, partition, start, committed))
                for offset in (start, (start + end) // 2):
                    if visible and offset <= visible[-1]:
                        read = Read(session.name(topic), partition, committed, offset, visible[-1])
                        reads[f"{topic}-{partition} {isolation} from {offset}"] = read
    session.close()
    return reads


def read_with(clients, client, tasks, patience_ms=PATIENCE_MS):
    """A task is a subject, and a session and a Read for each broker. Returns both outcomes of each task."""

    def read_on(side):
        sessions, reads = zip(*(sides[side] for _, sides in tasks), strict=True)
        outcomes = clients.read(client, sessions[0].node, reads, patience_ms)
        named = []
        for (subject, _), session, (records, end) in zip(tasks, sessions, outcomes, strict=True):
            records = [(offset, session.time(timestamp), *rest) for offset, timestamp, *rest in records]
            if end == "hangs":  # a client that loops delivers the same records until its time is over
                records = list(dict.fromkeys(records))
            named.append({"end": session.message(end), "records": records})
            session.observe(client, subject, **named[-1])
        return named

    return list(zip(*for_each(read_on, (0, 1)), strict=True)) if tasks else []


def read_all(twins, clients):
    """`twins`: the two players of each history. A read that only one broker offers is a difference already."""
    tasks = []
    for twin in twins:
        if not any(player.stuck for player in twin):
            ours, theirs = map(reads_of, twin)
            both = [subject for subject in theirs if subject in ours]
            tasks += [(one, ((twin[0].session, ours[one]), (twin[1].session, theirs[one]))) for one in both]

    def read_patiently(client):
        """A busy machine looks like a hang, so reads that differ are repeated, the second time for longer."""
        outcomes = read_with(clients, client, tasks)
        ends = {theirs["end"] for _, theirs in outcomes}
        if len(clients.names) > 1 and len(tasks) >= READS_OF_A_SAMPLE and "complete" not in ends:
            raise RuntimeError(f"{client} completed no read on Apache Kafka, so it shows nothing: {ends}")
        different = tasks
        for patience_ms in (PATIENCE_MS, 4 * PATIENCE_MS):
            different = [task for task, (ours, theirs) in zip(different, outcomes, strict=True) if ours != theirs]
            outcomes = read_with(clients, client, different, patience_ms)

    for_each(read_patiently, clients.names, CLIENTS_AT_A_TIME)
