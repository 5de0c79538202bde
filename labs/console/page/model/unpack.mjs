// Unpack: the packed entries of a run (labs/grader/story/packer.h) become the objects that the
// model reads.
// An exchange that `is_brief` has little of its messages, and what messages.mjs would read in them.
import { placeOf } from './messages.mjs';

const nameOf = (topic) => topic.topic_id ?? topic;
const answered = {};

// Where a list says something about this partition; -1 if it does not.
function find(row, first, width, topic, partition) {
  for (let at = first; at < row?.length; at += width) {
    if (row[at + 1] === partition && nameOf(row[at]) === topic) return at;
  }
  return -1;
}

function producedAt(asked, at, told) {
  const topic = nameOf(asked[at]);
  const partition = asked[at + 1];
  const answer = find(told, 0, 4, topic, partition);
  const error = answer < 0 ? 0 : told[answer + 2];
  const base = answer >= 0 && error === 0 && told[answer + 3] >= 0 ? told[answer + 3] : null;
  const batch = asked[at + 7] && { producer_id: asked[at + 3], producer_epoch: asked[at + 4],
                                   sequence: asked[at + 5], time_ms: asked[at + 6], codec: asked[at + 7] };
  return { topic, partition, place: placeOf(topic, partition), batch, count: asked[at + 2],
           records: asked[at + 8], error, base };
}

function fetchedAt(told, at, asked) {
  const topic = nameOf(told[at]);
  const partition = told[at + 1];
  const wanted = find(asked, 6, 3, topic, partition);
  return { topic, partition, place: placeOf(topic, partition),
           from: wanted < 0 ? told[at + 4] : asked[wanted + 2], count: told[at + 5],
           highWatermark: told[at + 3], error: told[at + 2] };
}

function partsOf(row, first, width, partAt, other) {
  const parts = new Array(row?.length > first ? (row.length - first) / width : 0);
  for (let i = 0; i < parts.length; ++i) parts[i] = partAt(row, first + i * width, other);
  return parts;
}

const readers = {
  Produce(exchange, asked, told) {
    exchange.request = { acks: asked[0], transactional_id: asked[1] };
    exchange.response = told && answered;
    exchange.parts = partsOf(asked, 2, 9, producedAt, told);
  },
  Fetch(exchange, asked, told) {
    exchange.request = { replica_id: asked[0], max_wait_ms: asked[1], min_bytes: asked[2],
                         max_bytes: asked[3], isolation_level: asked[4], session_id: asked[5] };
    exchange.response = told && { error_code: told[0] };
    exchange.parts = partsOf(told, 1, 6, fetchedAt, asked);
  },
};

// All exchanges have the same fields, also those that the model adds: a browser reads them fastest so.
function exchangeOf({ asks, gets, cut, fault, sent_time_us, is_unsent }, time, sender) {
  const { node, connection, listener, peer, process, process_group, client_id, api, version, login } = sender;
  const exchange = {
    kind: 'exchange', time_us: time, frame: asks[1], correlation_id: asks[3],
    node, connection, listener, peer, process, process_group, client_id, api, version,
    request: asks[4], response: gets?.[1], response_time_us: gets && time + gets[0],
    is_brief: api in readers, cut, fault, sent_time_us, is_unsent, speaker: '', who: '', to: '',
    parts: undefined,
  };
  // A message that could not be read is an object that says so.
  if (Array.isArray(asks[4])) readers[api](exchange, asks[4], gets?.[1]);
  return exchange;
}

const logOf = (row, time) => ({ kind: 'event', event: 'log', time_us: time, node: row[1],
                                topic: row[2], partition: row[3], log_end: row[4],
                                high_watermark: row[5], log_start: row[6] });

// A function for each entry of one run, in their order.
function unpacker() {
  const senders = [];
  let time = 0;
  return (entry) => {
    const { asks, log } = entry;
    if (!asks && !log) return entry;
    time += (asks ?? log)[0];
    if (log) return logOf(log, time);
    const isNew = typeof asks[2] === 'object';
    if (isNew) senders.push(asks[2]);
    return exchangeOf(entry, time, isNew ? asks[2] : senders[asks[2]]);
  };
}

export const unpack = (document, next = unpacker(), before = []) =>
  ({ ...document, entries: before.concat(document.entries.map(next)) });

// Each entry is a line. Lines are unpacked as they come, so the packed run is never in memory as a
// whole. What is left in the end is a document with the last entries.
const entries_begin = '"entries":[\n';

export async function readRun(response) {
  const reader = response.body.getReader();
  const decoder = new TextDecoder();
  const next = unpacker();
  const entries = [];
  let text = '';
  for (;;) {
    const { value, done } = await reader.read();
    if (done) return unpack(JSON.parse(text), next, entries);
    const more = decoder.decode(value, { stream: true });
    text += more;
    if (!more.includes('\n')) continue;  // the story is one long line
    const from = text.indexOf(entries_begin) + entries_begin.length;
    const to = text.lastIndexOf(',\n');
    if (from < entries_begin.length || to < from) continue;
    JSON.parse(`[${text.slice(from, to)}]`).forEach((entry) => entries.push(next(entry)));
    text = text.slice(0, from) + text.slice(to + 2);
  }
}
