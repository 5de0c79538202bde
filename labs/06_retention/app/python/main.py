"""Lab 06. Creates the topics on day 1, and writes the visits and addresses of each day. The rest is yours: the
forecast on day 7, and the address book on day 9."""
import os

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic


def stop_on_error(error, _message):
    """The delivery report. flush() only waits for it, and does not say whether a record is stored."""
    if error:
        raise KafkaException(error)


BOOTSTRAP, DATA, DAY = (os.environ[name] for name in ("BOOTSTRAP", "LAB_DATA", "DAY"))


def lines_of(topic, day):
    with open(f"{DATA}/{topic}-{day}.txt", encoding="utf-8") as file:
        return file.read().splitlines()


def create_topics():
    admin = AdminClient({"bootstrap.servers": BOOTSTRAP})
    # TODO 2, TODO 3: which settings does each topic need? NewTopic takes them as config={"name": "value"}.
    created = admin.create_topics([NewTopic("visits", 1, 1), NewTopic("addresses", 1, 1)])
    for topic in created.values():
        topic.result()


def send_day(producer):
    for line in lines_of("addresses", DAY):
        event, name, *address = line.split(" ", 2)
        # TODO: three events: "moved NAME ADDRESS", "unknown NAME" and "left NAME". Which values do they need?
        producer.produce("addresses", "".join(address), key=name)
        while len(producer) >= 10_000:  # the queue is limited
            producer.poll(0.1)
    for line in lines_of("visits", DAY):
        producer.produce("visits", line)
        while len(producer) >= 10_000:  # the queue is limited
            producer.poll(0.1)


def send_forecast(producer):
    # TODO 4: calculate these two offsets.
    start = 0  # the first offset of visits on day 9
    end = 0  # the offset that the next record of addresses gets on day 9
    producer.produce("forecast", str(start), key="visits")
    producer.produce("forecast", str(end), key="addresses")


def read_addresses():
    """The current address of each customer."""
    consumer = Consumer({"bootstrap.servers": BOOTSTRAP, "group.id": "book",
                         "auto.offset.reset": "earliest", "enable.partition.eof": True})
    consumer.assign([TopicPartition("addresses", 0)])  # reads this partition without joining a group
    book = {}
    while True:
        message = consumer.poll(1)
        if message is None:
            continue
        if message.error() and message.error().code() == KafkaError._PARTITION_EOF:  # the end of the partition
            consumer.close()
            return book
        if message.error():
            raise KafkaException(message.error())
        # TODO 5: what does this record say about its customer?


if DAY == "1":
    create_topics()
writer = Producer({"bootstrap.servers": BOOTSTRAP, "enable.idempotence": True, "on_delivery": stop_on_error})
if DAY == "9":
    for customer, current in read_addresses().items():
        writer.produce("book", current, key=customer)
        while len(writer) >= 10_000:  # the queue is limited
            writer.poll(0.1)
else:
    send_day(writer)
    if DAY == "7":
        send_forecast(writer)
writer.flush()
