<?xml version="1.0" encoding="UTF-8"?>
<!-- Fetches the previous release of Apache Kafka: its Java client, and a broker whose data kraftlab must open. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>kraftlab</groupId><artifactId>tests</artifactId><version>1</version>
    <relativePath>../support/pom.xml</relativePath>
  </parent>
  <artifactId>older-peers</artifactId>
  <packaging>pom</packaging>
  <dependencies>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>4.3.0</version></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>4.3.0</version></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><version>1.7.36</version></dependency>
  </dependencies>
</project>
