"""100 tests, each with a broker of its own. With kraftlab's wheel and confluent-kafka installed, run `pytest` here."""

import pytest
from confluent_kafka import KafkaException
from kraftlab import Cluster, Topic
from payments import TOPIC, book

pytestmark = pytest.mark.kraftlab(topics=[TOPIC])

PAYMENTS = [("ada", 100), ("bob", 200), ("cy", 300), ("dee", 400)]


def amounts(broker: Cluster) -> list[int]:
    return [int(record.value or 0) for record in broker.records(TOPIC)]


@pytest.mark.parametrize("cents", range(1, 96))
def test_a_payment_is_the_only_record_of_a_new_broker(kafka_broker: Cluster, cents: int) -> None:
    book(kafka_broker.bootstrap, [("ada", cents)], idempotent=False)
    assert amounts(kafka_broker) == [cents]


@pytest.mark.kraftlab(faults=["lose Produce at request 3"])
def test_a_dropped_answer_books_a_payment_twice(kafka_broker: Cluster) -> None:
    book(kafka_broker.bootstrap, PAYMENTS, idempotent=False)
    assert amounts(kafka_broker) == [100, 200, 300, 300, 400]


@pytest.mark.kraftlab(faults=["lose Produce at request 3"])
def test_with_idempotence_it_is_booked_once(kafka_broker: Cluster) -> None:
    book(kafka_broker.bootstrap, PAYMENTS)
    assert [request.answered for request in kafka_broker.requests("Produce")] == [True, True, False, True, True]
    assert amounts(kafka_broker) == [100, 200, 300, 400]


@pytest.mark.kraftlab(faults=["error TOPIC_AUTHORIZATION_FAILED Produce at record 2"])
def test_a_refused_payment_stops_the_booking(kafka_broker: Cluster) -> None:
    with pytest.raises(KafkaException, match="TOPIC_AUTHORIZATION_FAILED"):
        book(kafka_broker.bootstrap, PAYMENTS, idempotent=False)
    assert amounts(kafka_broker) == [100]


@pytest.mark.kraftlab(topics=[Topic(TOPIC, partitions=8)])
def test_an_account_keeps_to_one_partition(kafka_broker: Cluster) -> None:
    book(kafka_broker.bootstrap, [("ada", cents) for cents in range(5)])
    assert len({record.partition for record in kafka_broker.records(TOPIC)}) == 1
    assert {request.body["acks"] for request in kafka_broker.requests("Produce")} == {-1}


def test_payments_survive_a_crash_of_the_broker(kafka_broker: Cluster) -> None:
    book(kafka_broker.bootstrap, PAYMENTS[:2])
    kafka_broker.kill()
    kafka_broker.restart()
    book(kafka_broker.bootstrap, PAYMENTS[2:])
    assert [record.offset for record in kafka_broker.records(TOPIC)] == [0, 1, 2, 3]
