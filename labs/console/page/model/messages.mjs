// What a recorded request and its answer say, in the words of the page. An exchange is an entry of
// kind "exchange" (labs/grader/story/run_entries.h).

const nobody = { error_code: 0 };
export const topicOf = (topic) => topic.name || topic.topic || topic.topic_id || '?';

// "orders[0]". Each is made once: it is the key of many maps.
const places = new Map();
export function placeOf(topic, partition) {
  if (!places.has(topic)) places.set(topic, []);
  return places.get(topic)[partition] ??= `${topic}[${partition}]`;
}

// Each partition of a Produce request, read once:
//   { topic, partition, place, batch, count, records, error, base }
// base: the first offset that the broker answered, or null.
export const producedIn = (exchange) => exchange.parts ??= readProduced(exchange);

function readProduced(exchange) {
  const answers = new Map();
  for (const topic of exchange.response?.responses ?? []) {
    for (const each of topic.partition_responses ?? []) {
      answers.set(placeOf(topicOf(topic), each.index), each);
    }
  }
  const produced = [];
  for (const topic of exchange.request?.topic_data ?? []) {
    for (const each of topic.partition_data ?? []) {
      produced.push(producedTo(topicOf(topic), each, answers));
    }
  }
  return produced;
}

function producedTo(topic, data, answers) {
  const place = placeOf(topic, data.index);
  const answer = answers.get(place) ?? nobody;
  const batches = data.batches ?? [];
  const base = answer.base_offset ?? -1;
  const records = batches.length === 1 ? batches[0].records ?? []
    : batches.flatMap((batch) => batch.records ?? []);
  return {
    topic,
    partition: data.index,
    place,
    batch: batches[0],
    count: batches.reduce((sum, batch) => sum + batch.count, 0),
    records,
    error: answer.error_code,
    base: answer.error_code === 0 && base >= 0 ? base : null,
  };
}

// Each partition of a Fetch answer that has records or an error.
export const fetchedIn = (exchange) => exchange.parts ??= readFetched(exchange);

function readFetched(exchange) {
  const wanted = new Map();
  for (const topic of exchange.request?.topics ?? []) {
    for (const each of topic.partitions ?? []) {
      wanted.set(placeOf(topicOf(topic), each.partition), each.fetch_offset);
    }
  }
  const fetched = [];
  for (const topic of exchange.response?.responses ?? []) {
    for (const each of topic.partitions ?? []) {
      if (!each.records && !each.error_code) continue;
      const place = placeOf(topicOf(topic), each.partition_index);
      fetched.push({
        topic: topicOf(topic),
        partition: each.partition_index,
        place,
        from: wanted.get(place) ?? each.batches?.[0]?.base_offset ?? 0,
        bytes: each.records ?? 0,  // a recording has only the first batch's header, so the records cannot be counted
        highWatermark: each.high_watermark,
        error: each.error_code,
      });
    }
  }
  return fetched;
}

// Each partition of an OffsetCommit: { topic, partition, place, offset, error }.
export function committedIn(exchange) {
  const errors = new Map();
  for (const topic of exchange.response?.topics ?? []) {
    for (const each of topic.partitions ?? []) {
      errors.set(placeOf(topicOf(topic), each.partition_index), each.error_code);
    }
  }
  return (exchange.request?.topics ?? []).flatMap((topic) =>
    (topic.partitions ?? []).map((each) => {
      const place = placeOf(topicOf(topic), each.partition_index);
      return {
        topic: topicOf(topic),
        partition: each.partition_index,
        place,
        offset: each.committed_offset,
        error: errors.get(place),
      };
    }));
}

// The topics that a DeleteTopics request has deleted.
export const deletedIn = (exchange) =>
  (exchange.response?.responses ?? []).filter((topic) => !topic.error_code).map(topicOf);

// A follower or a controller says which replica it is; a client is none: -1.
export const replicaOf = (exchange) =>
  exchange.request?.replica_state?.replica_id ?? exchange.request?.replica_id ?? -1;

// What only the clients of a group can read:
//   assignment     version int16 | topics int32 x (name string16 | partitions int32 x int32) | ...
//   subscription   version int16 | names int32 x string16 | user data int32 x byte |
//                  topics that the member still owns, as above (from version 1 on) | ...
function partitionsIn(base64, placeOfTopics) {
  try {
    const view = new DataView(Uint8Array.from(atob(base64 || ''), (char) => char.charCodeAt(0)).buffer);
    return view.byteLength < 6 ? [] : topicsIn(view, placeOfTopics(view));
  } catch {
    return [];  // another kind of group, as Kafka Connect's
  }
}

// [[topic, [partitions]]]
function topicsIn(view, at) {
  const assigned = [];
  let topics = view.getInt32(at);
  for (at += 4; topics > 0; --topics) {
    const length = view.getInt16(at);
    const name = new TextDecoder().decode(new Uint8Array(view.buffer, at + 2, length));
    at += 2 + length;
    const partitions = [];
    const end = at + 4 + 4 * view.getInt32(at);
    for (at += 4; at < end; at += 4) partitions.push(view.getInt32(at));
    assigned.push([name, partitions]);
  }
  return assigned;
}

function behindSubscription(view) {
  let at = 6;
  for (let names = view.getInt32(2); names > 0; --names) at += 2 + view.getInt16(at);
  return at + 4 + Math.max(view.getInt32(at), 0);
}

// What a member keeps while its group rebalances: nothing, unless its assignor is a cooperative one.
export const ownedIn = (request) => partitionsIn(request.protocols?.[0]?.metadata, behindSubscription);

// The members that a group's leader assigned partitions to, in its SyncGroup request.
export function assignedIn(exchange) {
  if (exchange.api !== 'SyncGroup' || exchange.response?.error_code !== 0) return [];
  return (exchange.request.assignments ?? []).map((each) => ({
    id: each.member_id,
    partitions: partitionsIn(each.assignment, () => 2),
  }));
}
