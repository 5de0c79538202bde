# Two brokers, ZooKeeper and Kafdrop, as tutorials from before Kafka 4 have them. `zookeeper` is a KRaft
# controller that also answers as ZooKeeper. If either broker dies, the other continues.
#
#   docker compose up -d
#   docker exec zookeeper zookeeper-shell localhost:2181 ls /brokers/ids
#   docker kill kafka2;  docker start kafka2
#
# From other containers: kafka1:9092, kafka2:9092, zookeeper:2181. From this machine: localhost:9093 (kafka1),
# localhost:9094 (kafka2) and localhost:2181. Console: http://localhost:8088. Kafdrop: http://localhost:9000
x-node: &node
  image: kraftlab:0.11.0
  pull_policy: never  # The image is in no registry. `up` builds it if it is missing.

# Only one service builds each tag, because simultaneous builds of one tag can fail.
x-builder: &builder
  <<: *node
  build:
    context: ../..
    dockerfile: compose/Dockerfile

x-broker: &broker
  KAFKA_ZOOKEEPER_CONNECT: zookeeper:2181
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT
  KAFKA_INTER_BROKER_LISTENER_NAME: PLAINTEXT
  # Every topic has a replica on both brokers; one replica is enough to accept a record. To require
  # both, set min.insync.replicas=2, and acks=all in the producer.
  KAFKA_DEFAULT_REPLICATION_FACTOR: 2
  KAFKA_MIN_INSYNC_REPLICAS: 1
  KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 2
  KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: 2
  KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: 1
  KAFKA_SHARE_COORDINATOR_STATE_TOPIC_REPLICATION_FACTOR: 2
  KAFKA_SHARE_COORDINATOR_STATE_TOPIC_MIN_ISR: 1
  KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: 0
  KAFKA_LOG_DIRS: /var/lib/kafka/data
  KAFKA_KRAFTLAB_LIVE_PATH: /var/lib/kafka/live  # The console reads this recording of the requests.

services:
  zookeeper:
    <<: *builder
    container_name: zookeeper
    hostname: zookeeper
    ports:
      - "127.0.0.1:2181:2181"
    environment:
      ZOOKEEPER_CLIENT_PORT: 2181
    volumes:
      - zookeeper:/var/lib/zookeeper/data
      - unused:/etc/kafka/secrets
      - unused:/mnt/shared/config
      - unused:/var/lib/kafka/data
    healthcheck:
      test: echo ruok | nc localhost 2181 | grep -q imok
      interval: 2s
      timeout: 5s
      retries: 30

  kafka1:
    <<: *node
    container_name: kafka1
    hostname: kafka1
    ports:
      - "127.0.0.1:9093:9093"
    environment:
      <<: *broker
      KAFKA_BROKER_ID: 1
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka1:9092,PLAINTEXT_HOST://localhost:9093
    volumes:
      - kafka1:/var/lib/kafka/data
      - live:/var/lib/kafka/live
      - unused:/etc/kafka/secrets
      - unused:/mnt/shared/config
    depends_on:
      - zookeeper
    healthcheck:
      test: /opt/kafka/bin/kafka-cluster.sh cluster-id --bootstrap-server localhost:9092 >/dev/null
      interval: 2s
      timeout: 5s
      retries: 30

  kafka2:
    <<: *node
    container_name: kafka2
    hostname: kafka2
    ports:
      - "127.0.0.1:9094:9094"
    environment:
      <<: *broker
      KAFKA_BROKER_ID: 2
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka2:9092,PLAINTEXT_HOST://localhost:9094
    volumes:
      - kafka2:/var/lib/kafka/data
      - live:/var/lib/kafka/live
      - unused:/etc/kafka/secrets
      - unused:/mnt/shared/config
    depends_on:
      - zookeeper
    healthcheck:
      test: /opt/kafka/bin/kafka-cluster.sh cluster-id --bootstrap-server localhost:9092 >/dev/null
      interval: 2s
      timeout: 5s
      retries: 30

  # The console's port is published on this machine only, so it needs no token.
  console:
    <<: *node
    container_name: console
    command: /opt/kafka/libs/kraftlab-console --address 0.0.0.0 --no-token --bootstrap kafka1:9092,kafka2:9092 --live /var/lib/kafka/live
    ports:
      - "127.0.0.1:8088:8088"
    volumes:
      - live:/var/lib/kafka/live
      - unused:/etc/kafka/secrets
      - unused:/mnt/shared/config
      - unused:/var/lib/kafka/data
    depends_on:
      kafka1:
        condition: service_healthy
      kafka2:
        condition: service_healthy
    healthcheck:
      test: ["CMD", "bash", "-c", "exec 3<>/dev/tcp/localhost/8088"]
      interval: 5s
      timeout: 5s
      retries: 30

  kafdrop:
    image: obsidiandynamics/kafdrop:4.3.1
    container_name: kafdrop
    ports:
      - "127.0.0.1:9000:9000"
    environment:
      KAFKA_BROKERCONNECT: kafka1:9092,kafka2:9092
    depends_on:
      kafka1:
        condition: service_healthy
      kafka2:
        condition: service_healthy
    healthcheck:
      test: ["CMD", "bash", "-c", "exec 3<>/dev/tcp/localhost/9000"]
      interval: 5s
      timeout: 5s
      retries: 30

  # `docker compose build latest` tags the same image as kraftlab:latest, for your own compose files.
  # It is a service because Compose 1.29 refuses a file with `build.tags`.
  latest:
    <<: *builder
    image: kraftlab:latest
    profiles: [latest]  # The profile keeps `up` from needing that tag.
    scale: 0

volumes:
  zookeeper:
  kafka1:
  kafka2:
  live:
  # The image declares three volumes. Where a service mounts none, each `down` would leave an anonymous one behind.
  unused:
