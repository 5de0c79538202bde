# Three nodes, each broker and controller: a quorum of three, one of which may die.
#
#   docker compose up -d
#   docker exec kafka1 /opt/kafka/bin/kafka-metadata-quorum.sh --bootstrap-controller localhost:9093 describe --status
#
# From other containers: kafka1:9092, kafka2:9092, kafka3:9092. From this machine: localhost:9092,
# localhost:9093, localhost:9094. Controllers listen on 9093 inside. Console: http://localhost:8088. Kafdrop: http://localhost:9000
x-node: &node
  image: kraftlab:0.11.0
  pull_policy: never  # The image is in no registry. `up` builds it if it is missing.

# Only one service builds each tag, because simultaneous builds of one tag can fail.
x-builder: &builder
  <<: *node
  build:
    context: ../..
    dockerfile: compose/Dockerfile

x-settings: &settings
  CLUSTER_ID: 5L6g3nShT-eMCtK--X86sw
  KAFKA_PROCESS_ROLES: broker,controller
  # 9094 inside is what this machine sees as 9092, 9093 or 9094.
  KAFKA_LISTENERS: PLAINTEXT://:9092,PLAINTEXT_HOST://:9094,CONTROLLER://:9093
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT,CONTROLLER:PLAINTEXT
  KAFKA_INTER_BROKER_LISTENER_NAME: PLAINTEXT
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka1:9093,2@kafka2:9093,3@kafka3:9093
  KAFKA_DEFAULT_REPLICATION_FACTOR: 3
  KAFKA_MIN_INSYNC_REPLICAS: 2
  KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 3
  KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: 3
  KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: 2
  KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: 0
  KAFKA_LOG_DIRS: /var/lib/kafka/data
  KAFKA_KRAFTLAB_LIVE_PATH: /var/lib/kafka/live  # The console reads this recording of the requests.

services:
  kafka1:
    <<: *builder
    container_name: kafka1
    hostname: kafka1
    ports:
      - "127.0.0.1:9092:9094"
    environment:
      <<: *settings
      KAFKA_NODE_ID: 1
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka1:9092,PLAINTEXT_HOST://localhost:9092
    volumes:
      - kafka1:/var/lib/kafka/data
      - live:/var/lib/kafka/live
      - unused:/etc/kafka/secrets
      - unused:/mnt/shared/config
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
      - "127.0.0.1:9093:9094"
    environment:
      <<: *settings
      KAFKA_NODE_ID: 2
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka2:9092,PLAINTEXT_HOST://localhost:9093
    volumes:
      - kafka2:/var/lib/kafka/data
      - live:/var/lib/kafka/live
      - unused:/etc/kafka/secrets
      - unused:/mnt/shared/config
    healthcheck:
      test: /opt/kafka/bin/kafka-cluster.sh cluster-id --bootstrap-server localhost:9092 >/dev/null
      interval: 2s
      timeout: 5s
      retries: 30

  kafka3:
    <<: *node
    container_name: kafka3
    hostname: kafka3
    ports:
      - "127.0.0.1:9094:9094"
    environment:
      <<: *settings
      KAFKA_NODE_ID: 3
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka3:9092,PLAINTEXT_HOST://localhost:9094
    volumes:
      - kafka3:/var/lib/kafka/data
      - live:/var/lib/kafka/live
      - unused:/etc/kafka/secrets
      - unused:/mnt/shared/config
    healthcheck:
      test: /opt/kafka/bin/kafka-cluster.sh cluster-id --bootstrap-server localhost:9092 >/dev/null
      interval: 2s
      timeout: 5s
      retries: 30

  # The console's port is published on this machine only, so it needs no token.
  console:
    <<: *node
    container_name: console
    command: /opt/kafka/libs/kraftlab-console --address 0.0.0.0 --no-token --bootstrap kafka1:9092,kafka2:9092,kafka3:9092 --live /var/lib/kafka/live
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
      kafka3:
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
      KAFKA_BROKERCONNECT: kafka1:9092,kafka2:9092,kafka3:9092
    depends_on:
      kafka1:
        condition: service_healthy
      kafka2:
        condition: service_healthy
      kafka3:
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
  kafka1:
  kafka2:
  kafka3:
  live:
  # The image declares three volumes. Where a service mounts none, each `down` would leave an anonymous one behind.
  unused:
