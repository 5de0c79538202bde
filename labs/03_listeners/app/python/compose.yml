# One broker in a container. The programs in this compose project reach it inside the container
# network, and programs on your machine through the published port.
services:
  broker:
    image: kraftlab:latest
    hostname: broker
    ports:
      - "9092:9092"
      # TODO 3: publish the port of the new listener. Then use it in outside.properties.

    environment:
      CLUSTER_ID: 5L6g3nShT-eMCtK--X86sw
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      # TODO 2: in the next three lines, give each program a listener with an address that it can reach.
      KAFKA_LISTENERS: PLAINTEXT://:9092,CONTROLLER://:9093
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://localhost:9092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT
      # Brokers use this listener among themselves, and controllers use the next one.
      KAFKA_INTER_BROKER_LISTENER_NAME: PLAINTEXT
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@broker:9093
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
