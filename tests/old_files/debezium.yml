# A library's catalog, on Debezium's images: links, variables without the prefix KAFKA_, lists that
# are indented by one space, a manager that needs ZooKeeper, and a database that must stay as it is.
version: '2'
services:
  catalog:
    environment:
     - MYSQL_DATABASE=books   # loans are in another database
    image: debezium/example-mysql:1.2
  changes:
    environment:
     - ZOOKEEPER_CONNECT=keeper:2181
    image: debezium/kafka:1.2
    links:
     - keeper
    ports:
     - 9092:9092
  dashboard:
    environment:
      ZK_HOSTS: keeper:2181
    image: sheepkiller/kafka-manager
  keeper:
    image: debezium/zookeeper:1.2
    ports:
     - 12181:2181
