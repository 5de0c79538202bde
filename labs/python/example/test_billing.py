"""A plain test, which both services pass. Then try:

pytest --every-fault test_billing.py::test_billing
pytest --every-fault test_billing.py::test_mended_billing
"""

import sys
from pathlib import Path

import pytest
from confluent_kafka import Producer
from kraftlab import Cluster

pytestmark = pytest.mark.kraftlab(topics=["orders", "invoices", "mails"])

ORDERS = {b"tea", b"rice", b"salt", b"oil"}


def check(broker: Cluster, service: str) -> None:
    shop = Producer({"bootstrap.servers": broker.bootstrap})
    shop.list_topics("orders")
    for order in sorted(ORDERS):
        shop.produce("orders", order)
    shop.flush()
    with broker.supervise([sys.executable, Path(__file__).with_name(service)]):
        broker.wait_for_commit("billing", "orders", len(ORDERS))
    invoices = {(invoice.key, invoice.value) for invoice in broker.records("invoices")}  # a repeat does no harm
    assert {order for _, order in invoices} == ORDERS, "an order has no invoice"
    assert {mail.value for mail in broker.records("mails")} == ORDERS, "an order has no mail"
    assert len(invoices) == len(dict(invoices)) == len(ORDERS), "the invoices' numbers are mixed up"


def test_billing(kafka_broker: Cluster) -> None:
    check(kafka_broker, "billing.py")


def test_mended_billing(kafka_broker: Cluster) -> None:
    check(kafka_broker, "mended_billing.py")
