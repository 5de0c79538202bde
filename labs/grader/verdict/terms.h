// The terms that the advice of several labs uses. A lab keeps its other terms beside its rules.
#pragma once

#include "labs/grader/language/client.h"

namespace kraftlab::terms {

inline constexpr Term produce{.usual = "produce()",
                              .shell = "kafka-console-producer.sh",
                              .kafka_python = "producer.send()",
                              .franz_go = "client.Produce()",
                              .java = "producer.send()",
                              .spring = "kafkaTemplate.send()"};
inline constexpr Term flush{.usual = "flush()",
                            .cpp = "producer->flush()",
                            .confluent_kafka = "producer.flush()",
                            .kafka_python = "producer.flush()",
                            .aiokafka = "await producer.flush()",
                            .franz_go = "client.Flush(ctx)",
                            .java = "producer.flush()",
                            .spring = "kafkaTemplate.send().join()"};
inline constexpr Term delivery_report{.usual = "the delivery report",
                                      .cpp = "message.err() in dr_cb",
                                      .confluent_kafka = "the error in on_delivery",
                                      .kafka_python = "producer.send().get()",
                                      .aiokafka = "await producer.send_and_wait()",
                                      .franz_go = "client.ProduceSync().FirstErr()",
                                      .java = "producer.send().get()",
                                      .spring = "kafkaTemplate.send().join()"};
inline constexpr Term poll{.usual = "poll()",
                           .cpp = "consumer->consume()",
                           .aiokafka = "consumer.getone()",
                           .franz_go = "client.PollFetches(ctx)",
                           .java = "consumer.poll()"};
inline constexpr Term subscribe{.usual = "subscribe()",
                                .franz_go = "kgo.ConsumeTopics",
                                .spring = "@KafkaListener(topics = ...)"};
inline constexpr Term assign{.usual = "assign()", .franz_go = "kgo.ConsumePartitions"};
inline constexpr Term commit{
    .usual = "commit()",
    .cpp = "consumer->commitSync(message)",
    .confluent_kafka = "consumer.commit(message=message, asynchronous=False)",
    .kafka_python = "consumer.commit()",
    .aiokafka = "await consumer.commit()",
    .franz_go = "client.CommitRecords()",
    .java = "consumer.commitSync()",
    .spring = "acknowledgment.acknowledge()"};
inline constexpr Term init_transactions{.usual = "init_transactions()",
                                        .aiokafka = "await producer.start()",
                                        .franz_go = "client.ProducerID(ctx)",
                                        .java = "producer.initTransactions()"};
inline constexpr Term acks_all{.usual = "acks=all",
                               .kafka_python = "acks='all'",
                               .franz_go = "kgo.RequiredAcks(kgo.AllISRAcks())"};
inline constexpr Term group_id{.usual = "group.id",
                               .shell = "--group",
                               .kafka_python = "group_id",
                               .franz_go = "kgo.ConsumerGroup",
                               .spring = "spring.kafka.consumer.group-id"};
inline constexpr Term client_id{.usual = "client.id",
                                .kafka_python = "client_id",
                                .franz_go = "kgo.ClientID",
                                .spring = "spring.kafka.client-id"};
inline constexpr Term instance_id{.usual = "group.instance.id",
                                  .kafka_python = "group_instance_id",
                                  .franz_go = "kgo.InstanceID",
                                  .spring = "spring.kafka.consumer.properties.group.instance.id"};
inline constexpr Term from_earliest{.usual = "auto.offset.reset=earliest",
                                    .shell = "--from-beginning",
                                    .cpp = R"(set(..., "auto.offset.reset", "earliest"))",
                                    .confluent_kafka = R"("auto.offset.reset": "earliest")",
                                    .kafka_python = "auto_offset_reset='earliest'",
                                    .franz_go = "kgo.ConsumeResetOffset(kgo.NewOffset().AtStart())",
                                    .java = R"(put("auto.offset.reset", "earliest"))",
                                    .spring = "spring.kafka.consumer.auto-offset-reset=earliest"};
inline constexpr Term no_auto_commit{.usual = "enable.auto.commit=false",
                                     .kafka_python = "enable_auto_commit=False",
                                     .franz_go = "kgo.DisableAutoCommit()"};
inline constexpr Term read_committed{
    .usual = "isolation.level=read_committed",
    .kafka_python = "isolation_level='read_committed'",
    .franz_go = "kgo.FetchIsolationLevel(kgo.ReadCommitted())",
    .spring = "spring.kafka.consumer.isolation-level=read_committed"};
inline constexpr Term linger{
    .usual = "linger.ms", .kafka_python = "linger_ms", .franz_go = "kgo.ProducerLinger"};
inline constexpr Term session_timeout{
    .usual = "session.timeout.ms",
    .kafka_python = "session_timeout_ms",
    .franz_go = "kgo.SessionTimeout",
    .spring = "spring.kafka.consumer.properties.session.timeout.ms"};
inline constexpr Term max_poll_interval{
    .usual = "max.poll.interval.ms",
    .kafka_python = "max_poll_interval_ms",
    .franz_go = "kgo.RebalanceTimeout",
    .spring = "spring.kafka.consumer.properties.max.poll.interval.ms"};

}  // namespace kraftlab::terms
