// Logs in with KafkaJS and writes one record: BOOTSTRAP TOPIC MECHANISM USER SECRET
'use strict';

const { Kafka } = require('kafkajs');

async function main([bootstrap, topic, mechanism, username, password]) {
  const oauthBearerProvider = async () => ({ value: password });
  const sasl = { mechanism: mechanism.toLowerCase(), username, password, oauthBearerProvider };
  const producer = new Kafka({ brokers: [bootstrap], sasl }).producer();
  await producer.connect();
  await producer.send({ topic, messages: [{ value: topic }] });
  await producer.disconnect();
}

main(process.argv.slice(2));
