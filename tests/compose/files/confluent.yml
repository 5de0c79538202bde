# ZooKeeper on another port, health checks of three kinds, an init service, and no replication factor.
services:
  zookeeper:
    image: confluentinc/cp-zookeeper:7.5.0
    environment:
      ZOOKEEPER_CLIENT_PORT: 32181
      ZOOKEEPER_SERVER_ID: 1
      ZOOKEEPER_SERVERS: zookeeper:2888:3888
      KAFKA_OPTS: -Dzookeeper.4lw.commands.whitelist=ruok
    volumes:
      - zookeeper:/var/lib/zookeeper/data
    healthcheck:
      test: echo ruok | nc localhost 32181 | grep imok && cub zk-ready localhost:32181 5
  kafka:
    image: confluentinc/cp-server:7.5.0
    command: /etc/confluent/docker/run
    depends_on:
      zookeeper:
        condition: service_healthy
    environment:
      KAFKA_BROKER_ID: 1
      KAFKA_ZOOKEEPER_CONNECT: zookeeper:32181
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka:29092
      KAFKA_METRIC_REPORTERS: io.confluent.metrics.reporter.ConfluentMetricsReporter
      KAFKA_CONFLUENT_LICENSE_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_LOG4J_ROOT_LOGLEVEL: WARN
    volumes:
      - kafka:/var/lib/kafka/data
    healthcheck:
      test: ["CMD", "/bin/kafka-broker-api-versions", "--bootstrap-server", "kafka:29092"]
  init:
    image: confluentinc/cp-kafka:7.5.0
    depends_on: [kafka]
    command:
      - bash
      - -ec
      - |
        dub wait kafka 29092 60
        cub kafka-ready -b kafka:29092 1 60
        kafka-topics --zookeeper zookeeper:32181 --create --if-not-exists --topic orders --partitions 3 --replication-factor 1
