# A greenhouse, on wurstmeister's images: a local build, a port that Docker chooses, topics that the
# image creates, and a command with quotes, a backslash and $$ that finds the host.
version: '2'
services:
  greenhouse:
    image: wurstmeister/kafka:2.12-2.3.0
    build: ./broker
    volumes:
      - /var/run/docker.sock:/var/run/docker.sock
    environment:
      HOSTNAME_COMMAND: "getent hosts gateway | awk -F'[ \t]' '{print $$1}'"
      KAFKA_CREATE_TOPICS: "humidity:2:1,valves:4:1:compact"
      KAFKA_ZOOKEEPER_CONNECT: coordination:2181
      KAFKA_ADVERTISED_HOST_NAME: 192.0.2.15
    ports:
      - "9092"
    links:
      - coordination
  coordination:
    ports:
      - "12181:2181"
    image: wurstmeister/zookeeper
