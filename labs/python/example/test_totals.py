"""A plain test, which both services pass. Then try:

pytest --every-fault test_totals.py::test_totals
pytest --every-fault test_totals.py::test_fixed_totals
"""

import json
import sys
from pathlib import Path

import pytest
from confluent_kafka import Producer
from kraftlab import Cluster

pytestmark = pytest.mark.kraftlab(topics=["orders", "totals"])

# Bob's order is slow, so later orders overtake it. Ann has an order for each of a handover's three parts.
ORDERS = [("ann", 100), ("bob", 50_000), ("ann", 20), ("ann", 3)]
TOTALS = {(b"ann", 100), (b"bob", 50_000), (b"ann", 120), (b"ann", 123)}


def check(broker: Cluster, service: str) -> None:
    shop = Producer({"bootstrap.servers": broker.bootstrap, "client.id": "shop"})
    shop.list_topics("orders", timeout=30)
    for customer, cents in ORDERS:
        shop.produce("orders", key=customer, value=str(cents))
    shop.flush()
    with broker.supervise([sys.executable, Path(__file__).with_name(service)]):
        broker.wait_for_commit("totals", "orders", len(ORDERS))
    totals = {(record.key, json.loads(record.value or b"")["cents"]) for record in broker.records("totals")}
    assert totals <= TOTALS, "a total is wrong"
    assert totals == TOTALS, "an order has no total"


def test_totals(kafka_broker: Cluster) -> None:
    check(kafka_broker, "totals.py")


def test_fixed_totals(kafka_broker: Cluster) -> None:
    check(kafka_broker, "fixed_totals.py")
