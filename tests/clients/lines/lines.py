"""Writes each line to a topic with one idempotent producer, and prints "stored" or the error."""

import asyncio
import sys

import aiokafka
import confluent_kafka
import kafka


def with_librdkafka(bootstrap, topic):
    producer = confluent_kafka.Producer({"bootstrap.servers": bootstrap, "enable.idempotence": True})

    def send(value):
        errors = []
        producer.produce(topic, value, on_delivery=lambda error, _: errors.append(error))
        producer.flush()
        if errors[0] is not None:
            raise confluent_kafka.KafkaException(errors[0])

    return send


def with_kafka_python(bootstrap, topic):
    producer = kafka.KafkaProducer(bootstrap_servers=bootstrap)
    return lambda value: producer.send(topic, value).get()


def with_aiokafka(bootstrap, topic):
    async def started():
        producer = aiokafka.AIOKafkaProducer(bootstrap_servers=bootstrap, enable_idempotence=True)
        await producer.start()
        return producer

    runner = asyncio.Runner()
    producer = runner.run(started())
    return lambda value: runner.run(producer.send_and_wait(topic, value))


CLIENTS = {"librdkafka": with_librdkafka, "kafka-python": with_kafka_python, "aiokafka": with_aiokafka}
ERRORS = (confluent_kafka.KafkaException, kafka.errors.KafkaError, aiokafka.errors.KafkaError)

if __name__ == "__main__":
    send = CLIENTS[sys.argv[1]](*sys.argv[2:])
    for line in sys.stdin:
        try:
            send(line.strip().encode())
            print("stored", flush=True)
        except ERRORS as error:
            print(repr(error), flush=True)
