# One node that is broker and controller, and Kafdrop to look at it.
#
#   docker compose up -d
#   docker exec broker /opt/kafka/bin/kafka-topics.sh --create --topic orders --bootstrap-server localhost:9092
#
# From other containers: broker:9092. From this machine: localhost:9094. Console: http://localhost:8088. Kafdrop: http://localhost:9000
x-node: &node
  image: kraftlab:0.11.0
  pull_policy: never  # The image is in no registry. `up` builds it if it is missing.

# Only one service builds each tag, because simultaneous builds of one tag can fail.
x-builder: &builder
  <<: *node
  build:
    context: ../..
    dockerfile: compose/Dockerfile

services:
  broker:
    <<: *builder
    container_name: broker
    hostname: broker
    ports:
      - "127.0.0.1:9094:9094"
    environment:
      CLUSTER_ID: 5L6g3nShT-eMCtK--X86sw
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: PLAINTEXT://:9092,PLAINTEXT_HOST://:9094,CONTROLLER://:9093
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://broker:9092,PLAINTEXT_HOST://localhost:9094
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT,CONTROLLER:PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: PLAINTEXT
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@broker:9093
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: 1
      KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: 1
      KAFKA_SHARE_COORDINATOR_STATE_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_SHARE_COORDINATOR_STATE_TOPIC_MIN_ISR: 1
      KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: 0
      KAFKA_LOG_DIRS: /var/lib/kafka/data
      KAFKA_KRAFTLAB_LIVE_PATH: /var/lib/kafka/live  # The console reads this recording of the requests.
    volumes:
      - broker:/var/lib/kafka/data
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
    command: /opt/kafka/libs/kraftlab-console --address 0.0.0.0 --no-token --bootstrap broker:9092 --live /var/lib/kafka/live
    ports:
      - "127.0.0.1:8088:8088"
    volumes:
      - live:/var/lib/kafka/live
      - unused:/etc/kafka/secrets
      - unused:/mnt/shared/config
      - unused:/var/lib/kafka/data
    depends_on:
      broker:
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
      KAFKA_BROKERCONNECT: broker:9092
    depends_on:
      broker:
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
  broker:
  live:
  # The image declares three volumes. Where a service mounts none, each `down` would leave an anonymous one behind.
  unused:
