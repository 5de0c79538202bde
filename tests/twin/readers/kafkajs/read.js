// Reads partitions with KafkaJS. ../../clients.py describes the input and output.
'use strict';

const fs = require('node:fs');
const { randomUUID } = require('node:crypto');
const { crc32 } = require('node:zlib');
const fzstd = require('fzstd');
const { AssignerProtocol, CompressionCodecs, CompressionTypes, Kafka, logLevel } = require('kafkajs');
const lz4 = require('lz4js');

// lz4js misreads a frame with block checksums, so it gets the frame without them.
function decompressLz4(frame) {
  const [blockChecksums, contentSize] = [0x10, 0x08];
  if (!(frame[4] & blockChecksums)) {
    return lz4.decompress(frame);
  }
  let position = frame[4] & contentSize ? 15 : 7;
  const parts = [Buffer.from(frame.subarray(0, position))];
  parts[0][4] ^= blockChecksums;
  while (frame.readUInt32LE(position) !== 0) {
    const end = position + 4 + (frame.readUInt32LE(position) & 0x7fffffff);
    parts.push(frame.subarray(position, end));
    position = end + 4;
  }
  return lz4.decompress(Buffer.concat([...parts, frame.subarray(position)]));
}

CompressionCodecs[CompressionTypes.Snappy] = require('kafkajs-snappy');
CompressionCodecs[CompressionTypes.LZ4] = () => ({ decompress: (data) => Buffer.from(decompressLz4(data)) });
CompressionCodecs[CompressionTypes.ZSTD] = () => ({ decompress: (data) => Buffer.from(fzstd.decompress(data)) });

// A consumer that fetches this often without moving on will not move on.
const IDLE_FETCHES_MAX = 10;

function checksum(data) {
  return data?.length ? crc32(data) : 0;
}

// KafkaJS reads only as a member of a group. This assignor gives its only member one partition.
function assignorFor(read) {
  const name = 'one-partition';
  const assignment = { [read.topic]: [read.partition] };
  return () => ({
    name,
    version: 0,
    protocol: ({ topics }) => ({ name, metadata: AssignerProtocol.MemberMetadata.encode({ version: 0, topics }) }),
    assign: async ({ members }) =>
      members.map(({ memberId }) => ({
        memberId,
        memberAssignment: AssignerProtocol.MemberAssignment.encode({ version: 0, assignment }),
      })),
  });
}

function consume(consumer, read, records, end) {
  let idleFetches = 0;
  consumer.on(consumer.events.GROUP_JOIN, () => {
    consumer.seek({ topic: read.topic, partition: read.partition, offset: String(read.start) });
  });
  consumer.on(consumer.events.CRASH, ({ payload }) => end(`raises ${payload.error.message}`));
  consumer.on(consumer.events.START_BATCH_PROCESS, () => (idleFetches = 0));
  consumer.on(consumer.events.FETCH, () => ++idleFetches > IDLE_FETCHES_MAX && end('hangs'));
  const eachMessage = async ({ message }) => {
    const { offset, timestamp, key, value, headers } = message;
    records.push([Number(offset), Number(timestamp), checksum(key), checksum(value), Object.keys(headers).length]);
    if (Number(offset) >= read.last) {
      end('complete');
    }
  };
  return consumer
    .connect()
    .then(() => consumer.subscribe({ topic: read.topic, fromBeginning: true }))
    .then(() => consumer.run({ autoCommit: false, eachMessage }));
}

async function outcome(plan, read) {
  const kafka = new Kafka({
    brokers: [plan.bootstrap],
    logLevel: logLevel.NOTHING,
    connectionTimeout: plan.patience_ms,
  });
  const consumer = kafka.consumer({
    groupId: randomUUID(),
    partitionAssigners: [assignorFor(read)],
    readUncommitted: !read.committed,
    maxWaitTimeInMs: 100,
    retry: { restartOnFailure: async () => false },
  });
  const records = [];
  const result = await new Promise((resolve) => {
    const end = (how) => resolve({ id: read.id, records: [...records], end: how });
    setTimeout(end, plan.patience_ms, 'hangs').unref();
    consume(consumer, read, records, end).catch((error) => end(`raises ${error.message}`));
  });
  await consumer.disconnect();
  return result;
}

async function main() {
  const plan = JSON.parse(fs.readFileSync(0, 'utf8'));
  const work = async () => {
    for (let read = plan.reads.shift(); read; read = plan.reads.shift()) {
      console.log(JSON.stringify(await outcome(plan, read)));
    }
  };
  await Promise.all(Array.from({ length: plan.concurrency }, work));
}

main();
