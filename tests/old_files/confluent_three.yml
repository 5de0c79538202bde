# Three brokers for weather stations. They share their settings through anchors and merge keys, and
# a variable with a default names the host.
version: "3"

volumes:
  north-logs:
  ensemble-state:

x-station-broker: &station-broker
  depends_on: [ensemble]
  image: confluentinc/cp-kafka:6.1.3

services:
  north:
    <<: *station-broker
    environment: &settings
      KAFKA_INTER_BROKER_LISTENER_NAME: BROKERS
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: STATIONS:PLAINTEXT,BROKERS:PLAINTEXT
      KAFKA_ZOOKEEPER_CONNECT: ensemble:2181
      KAFKA_ADVERTISED_LISTENERS: BROKERS://north:7001,STATIONS://${STATION_HOST:-127.0.0.1}:9101
      KAFKA_BROKER_ID: 11
    volumes: ["north-logs:/var/lib/kafka/data"]
    ports: ["9101:9101"]
  east:
    <<: *station-broker
    environment:
      <<: *settings
      KAFKA_ADVERTISED_LISTENERS: BROKERS://east:7002,STATIONS://${STATION_HOST:-127.0.0.1}:9102
      KAFKA_BROKER_ID: 12
    ports: ["9102:9102"]
  south:
    <<: *station-broker
    environment:
      <<: *settings
      KAFKA_ADVERTISED_LISTENERS: BROKERS://south:7003,STATIONS://${STATION_HOST:-127.0.0.1}:9103
      KAFKA_BROKER_ID: 13
    ports: ["9103:9103"]
  ensemble:
    volumes: ["ensemble-state:/data"]
    image: zookeeper:3.5.9
