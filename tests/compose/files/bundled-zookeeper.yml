# This image, which Kafdrop's own compose file names, runs ZooKeeper beside the broker: no roles and no zookeeper.connect.
services:
  kafka:
    image: obsidiandynamics/kafka
    environment:
      KAFKA_LISTENERS: PLAINTEXT://:9092
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka:9092
    volumes: ["data:/var/lib/kafka/data"]
volumes:
  data:
