# Neither a variable nor its name says that `coordinator` is ZooKeeper. The broker advertises the user's machine.
services:
  coordinator:
    image: zookeeper:3.8
    healthcheck:
      test: zkCli.sh -server localhost:2181 ls /brokers
  kafka:
    image: wurstmeister/kafka
    ports:
      - "9092:9092"
    environment:
      KAFKA_ADVERTISED_HOST_NAME: 198.51.100.7
      KAFKA_ZOOKEEPER_CONNECT: coordinator:2181
