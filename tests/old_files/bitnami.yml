# A bakery's order system, on Bitnami's images: variables as lists, data in named volumes.
version: "2"

volumes:
  bakery_broker:
    driver: local
  bakery_registry:
    driver: local

services:
  orders-broker:
    depends_on:
      - registry
    image: docker.io/bitnami/kafka:2.8.1
    environment:
      - KAFKA_CFG_AUTO_CREATE_TOPICS_ENABLE=false
      - KAFKA_CFG_NUM_PARTITIONS=2
      - KAFKA_CFG_ZOOKEEPER_CONNECT=registry:2181
      - ALLOW_PLAINTEXT_LISTENER=yes
    volumes:
      - "bakery_broker:/bitnami"
    ports:
      - "9092:9092"

  registry:
    image: docker.io/bitnami/zookeeper:3.7
    environment:
      - ALLOW_ANONYMOUS_LOGIN=yes
    volumes:
      - "bakery_registry:/bitnami"
    ports:
      - "12181:2181"
