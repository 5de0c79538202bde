"""Lab 02. Send the lines of $LAB_DATA/orders.txt to the topic `orders`. Then read `payments`
as the group `shop`, send each payment to `shipping`, and commit how far you have read."""
import os

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer


def stop_on_error(error, _message):
    """Gets each record's delivery report. flush() alone does not say that a write failed."""
    if error:
        raise KafkaException(error)


BOOTSTRAP = os.environ["BOOTSTRAP"]  # the broker's address


def send_orders():
    producer = Producer({"bootstrap.servers": BOOTSTRAP, "on_delivery": stop_on_error})
    with open(os.environ["LAB_DATA"] + "/orders.txt", encoding="utf-8") as orders:
        for line in orders:
            pass  # TODO: producer.produce("orders", line.rstrip("\n"))
            while len(producer) >= 10_000:  # the queue is limited
                producer.poll(0.1)  # waits for delivery reports
    # TODO: what has to happen before this function may return?


def read_payments():
    producer = Producer({"bootstrap.servers": BOOTSTRAP, "on_delivery": stop_on_error})
    consumer = Consumer({
        "bootstrap.servers": BOOTSTRAP,
        "group.id": "shop",
        "enable.auto.commit": False,  # only your own call commits
        "enable.partition.eof": True,  # poll() says when a partition's end is reached
        # TODO: where does a group start that has never read anything?
    })
    # TODO: subscribe to payments, and poll until KafkaError._PARTITION_EOF.
    #   Send each message's value() to shipping.

    # TODO: commit, once the payments are stored in shipping.
    consumer.close()


send_orders()
read_payments()
