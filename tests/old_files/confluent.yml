---
# Parcel tracking, on Confluent's images: a broker with two listeners, a schema registry that keeps
# its data in ZooKeeper, and a service that only runs a tool.
version: '2'
services:
  create-scans:
    depends_on: [depot]
    image: confluentinc/cp-kafka:5.2.4
    command: "bash -c 'cub kafka-ready -b depot:19092 1 45 && kafka-topics --zookeeper zk:2181 --create --topic scans --replication-factor 1 --partitions 6'"
    environment:
      KAFKA_ZOOKEEPER_CONNECT: ignored
      KAFKA_BROKER_ID: ignored

  # Scanners outside Docker use port 9092.
  depot:
    hostname: depot
    image: confluentinc/cp-enterprise-kafka:5.2.4
    environment:
      CONFLUENT_METRICS_ENABLE: 'false'
      CONFLUENT_METRICS_REPORTER_BOOTSTRAP_SERVERS: depot:19092
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://depot:19092,SCANNERS://localhost:9092
      KAFKA_BROKER_ID: 7
      KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: 100  # there is only one consumer
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: SCANNERS:PLAINTEXT,PLAINTEXT:PLAINTEXT
      KAFKA_LOG_MESSAGE_FORMAT_VERSION: "2.2"
      KAFKA_METRIC_REPORTERS: io.confluent.metrics.reporter.ConfluentMetricsReporter
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_ZOOKEEPER_CONNECT: 'zk:2181'
    ports:
      - "9092:9092"
      - "19092:19092"
    depends_on:
      - zk

  schemas:
    image: confluentinc/cp-schema-registry:5.2.4
    environment:
      SCHEMA_REGISTRY_KAFKASTORE_CONNECTION_URL: 'zk:2181'
      SCHEMA_REGISTRY_HOST_NAME: schemas
    depends_on:
      - depot
      - zk

  zk:
    hostname: zk
    image: confluentinc/cp-zookeeper:5.2.4
    environment:
      ZOOKEEPER_TICK_TIME: 3000
      ZOOKEEPER_CLIENT_PORT: 2181
    ports:
      - "12181:2181"
