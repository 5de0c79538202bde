// Calls: one request and its answer as a sentence, "Produce payments[0] · 10 records ... stored at
// 0–9". Each describer returns what differs from the defaults in callOf():
//
//   verb, object, facts, answer   the words
//   tone    ok, wait, known (a retry that the broker recognized), error, lost, silent, twice
//   quiet   routine: hidden until somebody asks for it
//   key     calls with the same key fold into one line; '' stands alone
import { errorName } from './errors.mjs';
import { committedIn, fetchedIn, producedIn } from './messages.mjs';
import { count, isInternal, offsets } from './text.mjs';

// Clients ask again, and it works: the coordinator loads, the last transaction is still being ended,
// the first JoinGroup has no member id yet.
const passing = new Set([14, 15, 51, 79]);
const not_coordinator = 16;
const rebalance_in_progress = 27;

const failed = (code) => ({ tone: 'error', quiet: false, answer: errorName(code) });
const placesOf = (parts) => (parts.length === 1 && parts[0].place) ||
  `${parts[0].topic}[${parts.map((part) => part.partition).join(',')}]`;
const sum = (parts) => parts.reduce((total, part) => total + part.count, 0);

const isSame = (a, b) => a.place === b.place && a.records.length === b.records.length &&
  a.records.at(-1)[3] === b.records.at(-1)[3];

// Sent batches by what is in them, to find retries and records that were written twice. The same batch
// sent again has the same time and records.
export class SentBatches {
  constructor() { this.byTime = new Map(); }  // time -> first value -> { produced, step, earlier }

  // The try before this one, by the same client; null if it is the first.
  before(produced, who) {
    let sent = this.byTime.get(produced.batch?.time_ms)?.get(produced.records[0]?.[3]);
    while (sent && !isSame(sent.produced, produced)) sent = sent.earlier;
    return sent?.step.who === who ? sent : null;
  }
  add(produced, step) {
    const { batch, records } = produced;
    if (records.length === 0) return;
    let byValue = this.byTime.get(batch.time_ms);
    if (!byValue) this.byTime.set(batch.time_ms, byValue = new Map());
    byValue.set(records[0][3], { produced, step, earlier: byValue.get(records[0][3]) });
  }
}

function produceAnswer(produced, before, { response, recognized }) {
  const at = produced.base === null
    ? '' : ` at ${offsets(produced.base, produced.base + produced.count)}`;
  if (produced.error) return { tone: 'error', answer: errorName(produced.error) };
  if (recognized) return { tone: 'known', answer: `already stored${at}` };
  if (!response) return { tone: 'silent', answer: 'no answer' };
  const stored = before?.produced.base ?? null;
  if (stored === null || produced.base === null) return { tone: 'ok', answer: `stored${at}` };
  return stored === produced.base
    ? { tone: 'known', answer: `already stored${at}` }
    : { tone: 'twice', answer: `stored again${at}` };
}

function describeProduce(exchange, { sent }) {
  const parts = producedIn(exchange);
  if (parts.length === 0) return { quiet: false };
  const [first] = parts;
  const before = sent.before(first, exchange.who);
  const total = sum(parts);
  const facts = [count(total, 'record')];
  if (first.batch?.producer_id >= 0) facts.push(`seq ${first.batch.sequence}`);
  if (exchange.request.acks !== -1) facts.push(`acks=${exchange.request.acks}`);
  if (exchange.request.transactional_id) facts.push(`in ${exchange.request.transactional_id}`);
  const { tone, answer } = exchange.request.acks === 0 && !exchange.response
    ? { tone: 'ok', answer: 'no answer asked for' } : produceAnswer(first, before, exchange);
  return {
    quiet: parts.every((part) => isInternal(part.topic)),
    object: placesOf(parts),
    count: total,
    facts,
    parts,
    retryOf: before?.step,
    from: first.base,
    till: first.base === null ? null : first.base + first.count,
    key: `Produce ${first.topic}`,
    tone,
    answer,
  };
}

const askedPlaces = ({ request }) => (request.topics ?? []).filter((topic) => topic.name)
  .map((topic) => `${topic.name}[${topic.partitions.map((each) => each.partition).join(',')}]`).join(', ');

function describeFetch(exchange, { isNode }) {
  const parts = fetchedIn(exchange).filter((part) => !isInternal(part.topic));
  const wrong = parts.find((part) => part.error);
  if (!isNode && (wrong || exchange.response?.error_code)) {
    return { ...failed(wrong?.error ?? exchange.response.error_code),
             object: wrong?.place ?? '', facts: wrong ? [`from ${wrong.from}`] : [] };
  }
  const got = parts.filter((part) => part.count > 0);
  if (got.length === 0) return { object: askedPlaces(exchange), answer: 'no records' };
  return {
    verb: isNode ? 'Replicate' : 'Fetch',
    quiet: exchange.listener === 'CONTROLLER',
    object: placesOf(got),
    facts: [`from ${got[0].from}`],
    count: sum(got),
    got,
    answer: count(sum(got), 'record'),
    key: `Fetch ${placesOf(got)}`,
  };
}

function describeCommit(exchange) {
  const parts = committedIn(exchange);
  if (parts.length === 0) return {};
  const wrong = parts.find((part) => part.error);
  const [first] = parts;
  return {
    verb: 'Commit',
    quiet: false,
    object: placesOf(parts),
    from: first.offset,
    till: first.offset,
    facts: [`offset ${first.offset}`],
    key: `Commit ${first.place}`,
    ...(wrong ? failed(wrong.error) : { answer: exchange.response ? '' : 'no answer' }),
  };
}

function describeCreate({ request, response }, { isNode }) {
  const made = response?.topics?.[0];
  // Old versions of the answer do not say what the broker chose.
  const { num_partitions: partitions, replication_factor: replicas } = { ...request.topics[0], ...made };
  const facts = made && !made.error_code
    ? [...(partitions > 0 ? [count(partitions, 'partition')] : []),
       ...(replicas > 1 ? [count(replicas, 'replica')] : [])]
    : [];
  return {
    verb: 'Create',
    quiet: isNode,
    object: request.topics.map((topic) => topic.name).join(', '),
    facts,
    ...(made?.error_code ? failed(made.error_code) : { answer: made ? 'created' : 'no answer' }),
  };
}

function describeDelete({ request, response }) {
  const wrong = response?.responses?.find((topic) => topic.error_code);
  const names = (request.topics?.map((topic) => topic.name ?? topic.topic_id) ??
    request.topic_names ?? []);
  return { verb: 'Delete', quiet: false, object: names.join(', '),
           ...(wrong ? failed(wrong.error_code) : { answer: response ? 'deleted' : 'no answer' }) };
}

function describeProducerId({ request, response }) {
  const code = response?.error_code;
  return { verb: 'Ask', object: 'for a producer id', quiet: false,
           facts: request.transactional_id ? [`as ${request.transactional_id}`] : [],
           ...(code ? failed(code) : { answer: `producer ${response?.producer_id ?? '?'}` }) };
}

function describeMetadata({ response }) {
  const topics = (response?.topics ?? []).filter((topic) => topic.partitions?.length);
  if (topics.length === 0) {
    const brokers = (response?.brokers ?? []).map(({ host, port }) => `${host}:${port}`);
    return { verb: 'Ask', object: 'where the brokers are', answer: brokers.join(', ') };
  }
  const [{ partitions }] = topics;
  const answer = topics.length > 1 ? count(topics.length, 'topic')
    : partitions.length > 1 ? count(partitions.length, 'partition')
      : `leader ${partitions[0].leader_id}, replicas ${partitions[0].replica_nodes.join(', ')}`;
  const object = topics.length > 3 ? '' : `about ${topics.map((t) => t.name).join(', ')}`;
  return { verb: 'Ask', object: object || 'about topics', answer, key: `Metadata ${object}` };
}

function describeJoin(exchange, { joined }) {
  const code = exchange.response?.error_code ?? 0;
  const again = joined.has(exchange.who);  // each later generation has a mark of its own
  if (!code) joined.add(exchange.who);
  return { verb: 'Join', object: exchange.request.group_id, quiet: passing.has(code) || again,
           ...(code && !passing.has(code) ? failed(code) : {}) };
}

function describeHeartbeat({ request, response }) {
  const code = response?.error_code ?? 0;
  if (code === rebalance_in_progress) return { object: request.group_id, answer: errorName(code) };
  return { object: request.group_id, ...(code ? failed(code) : {}) };
}

// A member of a share group or a streams group joins and leaves with a heartbeat.
function describeMembership(exchange) {
  const { group_id: object, member_epoch: epoch } = exchange.request;
  const code = exchange.response?.error_code;
  if (passing.has(code) || code === not_coordinator) return { object, answer: errorName(code) };
  return { ...(epoch <= 0 && { verb: epoch < 0 ? 'Leave' : 'Join', quiet: false, key: '' }),
           ...describeHeartbeat(exchange) };
}

const outcomes = ['Skip', 'Accept', 'Release', 'Reject', 'Renew'];
const partitionsOf = (topics = []) => topics.flatMap((topic) => topic.partitions.map((part) =>
  ({ ...part, topic: topic.name ?? topic.topic_id, partition: part.partition_index })));
const rangeOf = ({ first_offset: from, last_offset: last }) => ({ from, count: last - from + 1 });
const offsetsOf = (range) => offsets(range.from, range.from + range.count);

// A batch has one type for all of its offsets, or one for each.
const acknowledgedIn = (part) => part.acknowledgement_batches.flatMap((batch) =>
  batch.acknowledge_types.map((type, index, types) => ({ verb: outcomes[type],
    ...(types.length > 1 ? { from: batch.first_offset + index, count: 1 } : rangeOf(batch)) })));

// A ShareFetch can acknowledge, too. Only first deliveries and accepted records fold.
function describeShare({ api, request, response }) {
  const asked = partitionsOf(request.topics);
  const told = partitionsOf(response?.responses);
  const said = asked.flatMap(acknowledgedIn);
  const got = told.flatMap((part) => part.acquired_records ?? [])
    .map((range) => ({ ...rangeOf(range), delivery: range.delivery_count }));
  const code = [response, ...told].map((each) => each?.error_code || each?.acknowledge_error_code)
    .find(Boolean);
  if (said.length + got.length === 0) return { object: request.group_id, ...(code && failed(code)) };
  const verb = got.length === 0 && said.every((each) => each.verb === said[0].verb) ? said[0].verb : api;
  const object = placesOf(got.length > 0 ? told : asked);
  const folds = said.every((each) => each.verb === 'Accept') && got.every((each) => each.delivery === 1);
  const acquired = got.map((each) =>
    `${each.delivery > 1 ? `delivery ${each.delivery} of` : 'acquired'} offset ${offsetsOf(each)}`);
  return { verb, object, quiet: false, isShared: true, key: folds ? `${verb} ${object}` : '',
           count: sum(got.length > 0 ? got : said),
           facts: said.map((each) => `${verb === api ? each.verb : 'offset'} ${offsetsOf(each)}`),
           answer: response ? acquired.join(', ') || 'acknowledged' : 'no answer',
           ...(code && failed(code)) };
}

function describeVote({ request, response }) {
  const asked = request.topics?.[0]?.partitions?.[0];
  const told = response?.topics?.[0]?.partitions?.[0];
  return {
    verb: 'Ask',
    object: `for a vote in epoch ${asked?.replica_epoch ?? asked?.candidate_epoch ?? '?'}`,
    quiet: Boolean(asked?.pre_vote),
    answer: !response ? 'no answer' : told?.vote_granted ? 'granted' : 'rejected',
    key: '',
  };
}

function describeQuorum({ response }) {
  const quorum = response?.topics?.[0]?.partitions?.[0];
  const known = quorum && !quorum.error_code;
  return { verb: 'Ask', object: 'who leads the quorum', quiet: false, tone: known ? 'ok' : 'error',
           answer: known ? `node ${quorum.leader_id}, epoch ${quorum.leader_epoch}` : 'no answer' };
}

const transactionOf = (request) => `transaction of ${request.transactional_id}`;

function describeEnd({ request, response }) {
  const answer = !response ? 'no answer' : request.committed ? 'committed' : 'aborted';
  return { verb: request.committed ? 'Commit' : 'Abort', object: transactionOf(request), quiet: false,
           key: '', ...(response?.error_code ? failed(response.error_code) : { answer }) };
}

// Brokers ask the same, before they append: routine.
function describeAddedPartitions({ request, response }, { isNode }) {
  const old = { transactional_id: request.v3_and_below_transactional_id,
                topics: request.v3_and_below_topics };
  const [added] = request.transactions?.length > 0 ? request.transactions : [old];
  const results = response?.results_by_transaction?.[0]?.topic_results ??
    response?.results_by_topic_v3_and_below ?? [];
  const wrong = results.flatMap((topic) => topic.results_by_partition)
    .find((partition) => partition.partition_error_code)?.partition_error_code;
  const places = (added.topics ?? []).map((topic) => `${topic.name}[${topic.partitions.join(',')}]`);
  return { verb: 'Add', object: places.join(', '), facts: [`to the ${transactionOf(added)}`],
           quiet: isNode || Boolean(added.verify_only) || passing.has(wrong),
           ...(wrong && !isNode && !passing.has(wrong) ? failed(wrong) : {}) };
}

// The offsets count when the transaction commits.
function describeCommitInTransaction(exchange, context) {
  const described = describeCommit(exchange, context);
  return { ...described, facts: [...(described.facts ?? []), `in ${exchange.request.transactional_id}`],
           key: `Txn${described.key}` };
}

function describeOther({ request, response }, { isNode }) {
  const code = response?.error_code ?? 0;
  const topics = (request?.topics ?? []).map((topic) => topic?.name).filter(Boolean);
  return { object: topics.slice(0, 3).join(', ') || request?.group_id || request?.key || '',
           ...(code && !isNode && !passing.has(code) ? failed(code)
             : { answer: code ? errorName(code) : '' }) };
}

const describers = {
  Produce: describeProduce,
  Fetch: describeFetch,
  OffsetCommit: describeCommit,
  CreateTopics: describeCreate,
  DeleteTopics: describeDelete,
  InitProducerId: describeProducerId,
  Metadata: describeMetadata,
  JoinGroup: describeJoin,
  LeaveGroup: ({ request, response }) => ({ verb: 'Leave', object: request.group_id, quiet: false,
    ...(response?.error_code ? failed(response.error_code) : {}) }),
  Heartbeat: describeHeartbeat,
  ConsumerGroupHeartbeat: describeHeartbeat,
  ShareGroupHeartbeat: describeMembership,
  StreamsGroupHeartbeat: describeMembership,
  ShareFetch: describeShare,
  ShareAcknowledge: describeShare,
  Vote: describeVote,
  DescribeQuorum: describeQuorum,
  AddPartitionsToTxn: describeAddedPartitions,
  TxnOffsetCommit: describeCommitInTransaction,
  EndTxn: describeEnd,
};

// What a planned fault did to an answer.
function faultOf(fault, step) {
  if (/^lose/.test(fault)) return { tone: 'lost', answer: `${step.answer}, answer lost` };
  if (/^refuse/.test(fault)) return { tone: 'lost', answer: 'connection closed' };
  if (/^(mute|stall)/.test(fault)) {
    return { tone: 'silent', answer: step.api === 'Produce' && /^mute/.test(fault)
      ? 'stored, never answered' : 'never answered' };
  }
  return {};
}

function describe(exchange, context) {
  try {
    return (describers[exchange.api] ?? describeOther)(exchange, context);
  } catch {  // a version of the message that has other fields
    return { answer: exchange.cut ? 'too long to record whole' : '' };
  }
}

// context: { sent: SentBatches, joined: Set of actors, isNode }
export function callOf(exchange, context) {
  const { api, frame, who, to, time_us: time } = exchange;
  const { verb = api, object = '', facts = [], answer = '', tone = 'ok', quiet = true, key = api,
          count, parts, got, from, till, retryOf, isShared } = describe(exchange, context);
  const end = exchange.sent_time_us ?? exchange.response_time_us ?? time;
  const step = { type: 'call', time, end, frame, who, to, api, exchange, verb, object, facts, answer,
                 tone, quiet, key, count, parts, got, from, till, retryOf, isShared, rules: null };
  if (exchange.fault && !/^mark/.test(exchange.fault)) {
    Object.assign(step, { fault: exchange.fault, quiet: false }, faultOf(exchange.fault, step));
  }
  if (exchange.is_unsent && !exchange.fault) {
    Object.assign(step, { tone: 'lost', answer: `${step.answer}, never sent: the client had left` });
  }
  for (const part of parts ?? []) context.sent.add(part, step);
  if (step.retryOf) step.retryOf.retried = true;
  return step;
}
