# The service is a broker that also calls a tool.
services:
  zookeeper:
    image: bitnami/zookeeper:3.8
    environment:
      ALLOW_ANONYMOUS_LOGIN: "yes"
  kafka:
    image: bitnami/kafka:3.4
    depends_on: [zookeeper]
    environment:
      KAFKA_CFG_ZOOKEEPER_CONNECT: zookeeper:2181
      KAFKA_CFG_ADVERTISED_LISTENERS: PLAINTEXT://kafka:9092
      ALLOW_PLAINTEXT_LISTENER: "yes"
    command: ["bash", "-c", "(sleep 5; kafka-topics.sh --bootstrap-server kafka:9092 --create --topic t) & /opt/bitnami/scripts/kafka/run.sh"]
