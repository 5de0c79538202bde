"""General mistakes and general correct designs, as a wrapper around confluent-kafka. A copy of this file stands beside
a lab's reference, which calls apply() before anything else."""

import contextlib
import itertools
import random
import time
from concurrent.futures import ThreadPoolExecutor

import confluent_kafka
from confluent_kafka import AcknowledgeType, Consumer, KafkaException, Producer, ShareConsumer

CATALOGUE = {}  # name: (a pattern that a program's source must have, the classes that it replaces)
DESIGNS = {}  # the same for changes that keep a program correct

# What shows each mistake in a declarative lab, in the words of lab.toml. `aborted` is a key of an input.
CAUGHT_BY = {
    "acks_0": ["rejection"],
    "acks_1": ["leader-death"],
    "auto_commit": ["slow-response"],
    "auto_commit_stays_on": ["slow-response"],
    "commit_asynchronously": [],
    "commit_first": ["crash"],
    "gives_up_after_ten_tries": ["rejection"],
    "idempotence_off": ["lost-response", "exactly-once"],
    "ignore_delivery_errors": ["rejection"],
    "read_uncommitted": ["aborted"],
    "send_again_from_the_start": ["rejection", "exactly-once"],
    "send_failed_records_at_the_end": ["rejection", "large-file"],
    "several_threads": ["by-key"],
    "short_waits": ["slow-response"],
    "skip_after_an_abort": ["rejection"],
    "sleep_for_a_wait": ["slow-response"],
    "swallow_exceptions": ["rejection"],
    "waits_of_five_seconds": ["slow-response"],
}


def mutant(name, pattern, catalogue=CATALOGUE):
    def register(replacement):
        catalogue.setdefault(name, (pattern, []))[1].append(replacement)
        return replacement

    return register


def apply(name):
    for replacement in (CATALOGUE | DESIGNS)[name][1]:
        original = next(base for base in (Producer, Consumer, ShareConsumer) if issubclass(replacement, base))
        setattr(confluent_kafka, original.__name__, replacement)


def with_settings(base, changes):
    class Changed(base):
        def __init__(self, settings):
            super().__init__(settings | changes)

    return Changed


PLAIN_PRODUCER = r"(?s)\A(?!.*transactional\.id).*Producer\("  # a transactional one refuses acks=0
mutant("acks_0", PLAIN_PRODUCER)(with_settings(Producer, {"acks": 0, "enable.idempotence": False}))
mutant("acks_1", r'"acks"|idempotence')(with_settings(Producer, {"acks": 1, "enable.idempotence": False}))
mutant("idempotence_off", "idempotence")(with_settings(Producer, {"enable.idempotence": False}))
mutant("read_uncommitted", r"\bConsumer\(")(with_settings(Consumer, {"isolation.level": "read_uncommitted"}))


class Reporting(Producer):
    """Each delivery report goes through report()."""

    def __init__(self, settings):
        self.usual = settings.get("on_delivery", lambda *_: None)
        super().__init__(settings)

    def produce(self, *arguments, on_delivery=None, **named):
        super().produce(*arguments, on_delivery=lambda *told: self.report(on_delivery or self.usual, *told), **named)


@mutant("ignore_delivery_errors", r"Producer\(")
class Deaf(Reporting):
    def report(self, callback, _error, message):
        callback(None, message)


@mutant("send_again_from_the_start", r"Producer\(")
class Repeating(Reporting):
    """After an error of any kind, once."""

    def __init__(self, settings):
        self.sent, self.has_repeated = [], False
        told = settings.get("error_cb", lambda _: None)
        super().__init__(settings | {"error_cb": lambda error: (self.repeat(), told(error))})

    def produce(self, *arguments, **named):
        self.sent.append((arguments, named))
        super().produce(*arguments, **named)

    def report(self, callback, error, message):
        if not (error and self.repeat()):
            callback(error, message)

    def repeat(self):
        if self.has_repeated or not self.sent:
            return False
        self.has_repeated = True
        for arguments, named in self.sent:
            super().produce(*arguments, **named)
        return True


def retrying(pauses):
    """Repeats a failed write or transaction after each of the pauses(), and then goes on as if it had succeeded."""

    class Retrying(Producer):
        def __init__(self, settings):
            self.usual = settings.get("on_delivery", lambda *_: None)
            self.calls = None  # of the open transaction
            super().__init__(settings)

        def produce(self, *arguments, on_delivery=None, **named):
            if self.calls is not None:
                self.calls.append(lambda: Producer.produce(self, *arguments, on_delivery=lambda *_: None, **named))
                return
            left = iter(pauses())

            def report(error, message):
                if error and (pause := next(left, None)) is not None:
                    time.sleep(pause)
                    Producer.produce(self, *arguments, on_delivery=report, **named)
                else:
                    (on_delivery or self.usual)(None, message)

            self.flush()  # so that no record overtakes a retry
            super().produce(*arguments, on_delivery=report, **named)

        def begin_transaction(self):
            self.calls = []

        def send_offsets_to_transaction(self, *arguments):
            self.calls.append(lambda: Producer.send_offsets_to_transaction(self, *arguments))

        def commit_transaction(self, *timeout):
            for pause in itertools.chain([0], pauses()):
                time.sleep(pause)
                try:
                    super().begin_transaction()
                    for call in self.calls:
                        call()
                    return super().commit_transaction(*timeout)
                except KafkaException as error:
                    if not error.args[0].txn_requires_abort():
                        raise
                    self.abort_transaction(5)  # librdkafka can hang here; then the program ends
            return None

    return Retrying


mutant("gives_up_after_ten_tries", r"Producer\(")(retrying(lambda: [0] * 9))
mutant("retries_until_stored", r"Producer\(", DESIGNS)(retrying(lambda: itertools.repeat(0)))
mutant("backs_off", r"Producer\(", DESIGNS)(retrying(lambda: itertools.chain([0.5, 1, 2], itertools.repeat(4))))


@mutant("send_failed_records_at_the_end", PLAIN_PRODUCER)
class Postponing(Producer):
    """A delivery report has no headers, so this keeps the arguments of each call."""

    def __init__(self, settings):
        self.usual = settings.get("on_delivery", lambda *_: None)
        self.failed = []
        super().__init__(settings)

    def produce(self, *arguments, on_delivery=None, **named):
        def report(error, message):
            if error:
                self.failed.append(lambda: self.produce(*arguments, on_delivery=on_delivery, **named))
            else:
                (on_delivery or self.usual)(None, message)

        super().produce(*arguments, on_delivery=report, **named)

    def flush(self, *timeout):
        while not (left := super().flush(*timeout)) and self.failed:
            failed, self.failed = self.failed, []
            for send_again in failed:
                send_again()
        return left


def waiting_at_most(seconds):
    class Impatient(Producer):
        def flush(self, *_):
            super().flush(seconds)
            return 0

    return Impatient


mutant("short_waits", r"\.flush\(")(waiting_at_most(0.5))
mutant("waits_of_five_seconds", r"\.flush\(")(waiting_at_most(5))


@mutant("sleep_for_a_wait", r"\.flush\(")
class Sleeping(Producer):
    def flush(self, *_):
        time.sleep(0.05)
        self.poll(0)
        return 0


@mutant("several_threads", r"Producer\(")
class Threaded(Producer):
    def __init__(self, settings):
        super().__init__(settings)
        self.pool, self.jobs = ThreadPoolExecutor(4), []

    def produce(self, *arguments, **named):
        delay = random.Random(len(self.jobs)).random() / 50

        def send():
            time.sleep(delay)
            Producer.produce(self, *arguments, **named)

        self.jobs.append(self.pool.submit(send))

    def flush(self, *timeout):
        while self.jobs:
            self.jobs.pop().result()
        return super().flush(*timeout)

    def commit_transaction(self, *timeout):
        self.flush()
        super().commit_transaction(*timeout)


def swallowing(base, *methods):
    def guarded(method):
        def call(*arguments, **named):
            with contextlib.suppress(KafkaException, SystemError):  # SystemError: a second report has raised
                return method(*arguments, **named)
            return 0

        return call

    return type("Swallowing", (base,), {name: guarded(getattr(base, name)) for name in methods})


TRANSACTION = ("begin_transaction", "send_offsets_to_transaction", "commit_transaction")
mutant("swallow_exceptions", r"Producer\(")(swallowing(Producer, "produce", "poll", "flush", *TRANSACTION))
mutant("swallow_exceptions", "")(swallowing(Consumer, "commit"))


@mutant("skip_after_an_abort", "transactional.id")
class Skipping(swallowing(Producer, "produce", "send_offsets_to_transaction")):
    def commit_transaction(self, *timeout):
        try:
            super().commit_transaction(*timeout)
        except KafkaException:
            self.abort_transaction()


@mutant("commit_first", r"\.commit\(|\.acknowledge\(")
class CommittingFirst(Consumer):
    def __init__(self, settings):
        self.is_subscribed = False
        super().__init__(settings)

    def subscribe(self, *arguments, **named):
        self.is_subscribed = True
        super().subscribe(*arguments, **named)

    def consume(self, *arguments, **named):
        messages = super().consume(*arguments, **named)
        if self.is_subscribed and messages and not messages[-1].error():
            super().commit(message=messages[-1], asynchronous=False)
        return messages

    def poll(self, timeout):
        return next(iter(self.consume(1, timeout)), None)


@mutant("commit_first", "")
class AcceptingFirst(ShareConsumer):
    def poll(self, timeout):
        messages = super().poll(timeout)
        for message in messages:
            super().acknowledge(message, AcknowledgeType.ACCEPT)
        self.commit_sync()
        return messages

    def acknowledge(self, *_):
        pass


@mutant("commit_asynchronously", r"\.commit\(")
class Asynchronous(Consumer):
    def commit(self, **named):
        super().commit(**named | {"asynchronous": True})


mutant("auto_commit_stays_on", r"\.commit\(")(with_settings(Consumer, {"enable.auto.commit": True}))


@mutant("auto_commit", r"\.commit\(|send_offsets")
class Automatic(Consumer):
    def __init__(self, settings):
        super().__init__(settings | {"enable.auto.commit": settings["group.id"] != "unused"})

    def commit(self, **_):
        pass
