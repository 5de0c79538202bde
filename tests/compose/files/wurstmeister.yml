# ZooKeeper has no variable, the broker has no id and no listeners, and the topics come from a variable.
services:
  zookeeper:
    image: wurstmeister/zookeeper
    volumes:
      - zookeeper:/opt/zookeeper-3.4.13/data
  kafka:
    image: wurstmeister/kafka:2.13-2.8.1
    hostname: kafka
    command: [start-kafka.sh]
    ports:
      - "9092:9092"
    environment:
      HOSTNAME_COMMAND: echo localhost
      KAFKA_ZOOKEEPER_CONNECT: zookeeper:2181
      KAFKA_CREATE_TOPICS: orders:3:1, prices:1:1:compact,bare
    volumes:
      - kafka:/kafka
      - /var/run/docker.sock:/var/run/docker.sock
