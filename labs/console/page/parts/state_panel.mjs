// The state at the cursor: each partition as a rail, the quorum, the groups, and the request itself.
import { emptyLog } from '../model/state.mjs';
import { cut, isInternal, shellWord } from '../model/text.mjs';
import { picturedIn } from '../model/result_parts.mjs';
import { pictures } from '../pictures/pictures.mjs';
import { quorumAtCursor } from '../quorum/in_recording.mjs';
import { h, measured, sizeOf } from '../view.mjs';
import { copyable } from './copyable.mjs';
import { headOf, rail, withTwins } from './rail.mjs';
import { who } from './who.mjs';

const label_width = 108;
const rails_max = 60;  // of all topics; the topic's own page has them all

export function statePanel(player, live) {
  const { run, beat } = player;
  const state = run.stateAt(beat.settled);
  return h('section', { class: 'state', 'aria-label': 'State at the cursor' },
    h('div', { class: 'bar' }, `State ${run.isLive ? 'at' : 'after'} ${run.when(beat.settled, true)}`,
      h('span', { class: 'aside' }, h('kbd', null, '←'), ' ', h('kbd', null, '→'), ' step  ',
        h('kbd', null, '?'), ' keys')),
    stateView(player),
    denialPanel(player, live),
    errorPanel(player, live),
    requestPanel(player, state));
}

function stateView(player) {
  const { run, beat } = player;
  const state = run.stateAt(beat.settled);
  const marked = marksOf(beat);
  const topics = topicsOf(run, state);
  return h('div', { drawn: measured('state') },
    pictures(player, marked.marked, sizeOf('state').width),
    run.cast.isCluster && quorumAtCursor(player, state),
    topics.length + run.pictures.length === 0 && h('p', { class: 'soft' }, 'No topic has records.'),
    topics.map(([topic, partitions]) =>
      topicRails(player, state, marked, topic, partitions)),
    !run.isPlain && [...state.groups.values()].map((group) => groupMembers(run, group)));
}

// The records that the cursor's beat is about.
const marks = new WeakMap();  // a beat may have many requests

function marksOf(beat) {
  if (!marks.has(beat)) marks.set(beat, readMarks(beat));
  return marks.get(beat);
}

function readMarks(beat) {
  const known = beat.steps.filter((step) => step.tone === 'known' && step.retryOf)
    .map((step) => step.retryOf.frame);
  const marked = new Set(known);
  beat.steps.forEach(({ frame }) => frame && marked.add(frame));
  return { marked, known: new Set(known) };
}

// A topic that is deleted later is only in the state at the cursor.
function topicsOf(run, state = run.last) {
  const topics = new Map();
  const pictured = picturedIn(run);
  let rails = 0;
  for (const partition of new Map([...state.partitions, ...run.last.partitions]).values()) {
    if (pictured.has(partition.place)) continue;
    const isWritten = [...partition.logs.values()].some((log) => log.end > 0);
    if (isInternal(partition.topic) || !isWritten || ++rails > rails_max) continue;
    topics.set(partition.topic, [...(topics.get(partition.topic) ?? []), partition]);
  }
  for (const partitions of topics.values()) partitions.sort((a, b) => a.index - b.index);
  return [...topics];
}

// What the error at the cursor means, and its cause if the live recording has a diagnosis.
function errorPanel({ beat }, { diagnoses } = {}) {
  const step = beat.steps.find(({ row }) => row?.meaning);
  return step && h('div', { class: 'meaning' }, h('h2', null, 'What this error means'),
    h('p', null, step.row.meaning, diagnoses?.causeOf(step)));
}

// The scale: from the first known record, when a long log was there before the recording.
function extentOf(run, partitions) {
  const to = Math.max(...partitions.map((partition) => run.extents.get(partition.place) ?? 1));
  const known = partitions.flatMap((partition) => [...partition.logs.values()])
    .flatMap((log) => log.segments.find((segment) => segment.frame)?.from ?? []);
  const from = known.length > 0 ? Math.min(...known) : 0;
  return { from: from > to - from ? from : 0, to };
}

// Room above the rail for what is said there at some moment of the recording.
function hasRoof(run, { place, logs }) {
  const tried = run.steps.some((step) =>
    step.tone === 'known' && step.parts?.some((part) => part.place === place));
  return tried || [...logs.values()].some((log) =>
    withTwins(run, run.last, log).segments.some((segment) => segment.twin));
}

function topicRails(player, state, marked, topic, partitions) {
  const { run } = player;
  const isCluster = run.cast.isCluster;
  const isLone = !isCluster && partitions.length === 1;
  const heading = (only) => h('h2', null, topic, only && h('small', null, `partition ${only.index}`));
  const shared = {
    run,
    extent: extentOf(run, partitions),
    isTall: partitions.length < 3,
    hasFlags: partitions.some((partition) => partition.commits.size > 0),
    isReplica: isCluster,
    width: sizeOf('state').width - (isLone ? 0 : label_width),
    fateOf: (segment) => state.fateOf(segment),
    open: (frame) => player.go(frame),
    ...marked,
  };
  return [
    !isCluster && heading(isLone && partitions[0]),
    partitions.map((final) => {
      const now = state.partitions.get(final.place) ??
        { ...final, logs: new Map(), commits: new Map(), leader: null };
      const nodes = isCluster ? [...final.logs.keys()].sort((a, b) => a - b) : [0];
      return [isCluster && heading(final),
              nodes.map((node) => replicaRail(shared, state, player, { final, now, node, isLone }))];
    }),
  ];
}

function replicaRail(shared, state, { run, beat }, { final, now, node, isLone }) {
  if (shared.width < 20) return undefined;
  const log = withTwins(run, state, now.logs.get(node) ?? emptyLog(node));
  const segments = final.logs.get(node)?.segments ?? [];
  const hasLetters = shared.isReplica ||
    segments.some((segment) => segment.who !== segments[0].who || segment.transaction);
  const options = { ...shared, partition: now, log, hasLetters, hasRoof: hasRoof(run, final),
                    hasFoot: hasLetters || (shared.isTall && !shared.hasFlags) };
  const label = shared.isReplica ? { class: 'label deep' }
    : { class: 'label', style: { 'padding-top': `${headOf(options)}px` } };
  return h('div', { class: `rail ${isLone ? 'lone' : ''}` },
    !isLone && h('div', label, shared.isReplica
      ? nodeLabel(run.nodeAt(node, beat.settled), now, node)
      : partitionLabel(run, state, now)),
    rail(options));
}

function nodeLabel(life, partition, node) {
  const role = partition.leader === null ? 'role not known' : partition.leader === node ? 'leader' : 'follower';
  const isGone = /dead|offline/.test(life);
  const word = isGone ? `✕ ${life}` : `${role}${/cut/.test(life) ? ', cut off' : ''}`;
  return [h('b', null, `node ${node}`), h('span', { class: isGone ? 'bad' : '' }, word)];
}

// Which member of a group has the partition.
function partitionLabel(run, state, { topic, index }) {
  const owners = [...state.groups.values()].flatMap((group) => group.members.filter((member) =>
    member.partitions.some(([name, indexes]) => name === topic && indexes.includes(index))));
  return [h('b', null, index), owners.map((member) => [
    who(run.cast.of(member.who)), member.isDead && h('span', { class: 'bad' }, 'dead')])];
}

const listed = (partitions) =>
  partitions.map(([topic, indexes]) => `${topic} ${indexes.join(', ')}`).join(' · ');

function groupMembers(run, { id, isConsumer, generation, members }) {
  return [
    h('h2', null, id, h('small', null, `${isConsumer ? 'epoch' : 'generation'} ${generation}`)),
    members.length === 0 && h('p', { class: 'soft' }, 'No members.'),
    h('div', { class: 'members' }, members.map((member) => {
      const actor = run.cast.of(member.who);
      return [who(actor), h('span', null, actor?.name ?? member.id),
              h('span', { class: 'soft' }, listed(member.partitions) || 'no partitions',
                member.revoking?.length > 0 && ` · gives up ${listed(member.revoking)}`,
                isConsumer && member.epoch < generation && ` · still at epoch ${member.epoch}`,
                member.isDead && h('span', { class: 'bad' },
                  ' · dead, still a member until its session times out'))];
    })),
  ];
}

// The request at the cursor: who sent it to whom, its facts, its records, and all of it as JSON.
const records_shown = 4;
const facts_max = 5;
const dull = /throttle|timeout|error_message|^error_code$/;

// Of several requests the one that a rule or a fault is about; in a live recording the newest records.
function chosen(steps, isLive) {
  const calls = steps[0].type === 'call' ? steps : [];  // a beat has calls or a mark
  const worth = calls.find((step) => step.rules?.length > 0 || step.fault) ??
    (isLive ? calls.findLast((step) => step.parts) ?? calls.at(-1) : calls[0]);
  return worth?.call ?? worth;
}

const plain = (message) => Object.entries(message ?? {}).filter(([name, value]) =>
  value !== null && typeof value !== 'object' && value !== '' && value !== -1 && !dull.test(name));

function factsOf(step) {
  const { request, response } = step.exchange;
  const batch = step.parts?.[0]?.batch;
  if (batch) {
    const isIdempotent = batch.producer_id >= 0;
    return [['producer id', isIdempotent ? batch.producer_id : 'none'],
            ...(isIdempotent ? [['sequence', batch.sequence]] : []),
            ['acks', request.acks === -1 ? 'all' : request.acks],
            ...(batch.codec && batch.codec !== 'none' ? [['compression', batch.codec]] : []),
            ...(step.retryOf ? [['retry of', `frame ${step.retryOf.frame}`]] : [])];
  }
  if (step.got) {
    return [['from offset', step.got[0].from], ['bytes', step.got[0].bytes],
            ['high watermark', step.got[0].highWatermark]];
  }
  const both = new Map([...plain(request).slice(0, facts_max), ...plain(response)]);
  return [...both].slice(0, facts_max + 2).map(([name, value]) =>
    [name.replaceAll('_', ' '), cut(String(value), 26)]);
}

// The records of a Produce at the offsets they got; the log knows them when the answer did not.
function records(step, state, run) {
  const [part] = step.parts ?? [];
  if (!part || part.records.length === 0) return undefined;
  const logs = [...(state.partitions.get(part.place)?.logs.values() ?? [])];
  const segment = logs.map((log) => withTwins(run, state, log).segments
    .find((each) => each.frame === step.frame)).find(Boolean);
  const base = segment?.from ?? part.base;
  const rest = part.count - records_shown;
  return h('table', null, h('tbody', null,
    part.records.slice(0, records_shown).map((record, place) => h('tr', null,
      h('td', null, base === null ? '–' : base + place),
      h('td', null, valueOf(record[3]),
        place < segment?.twin?.count &&
          h('span', { class: 'bad' }, ` also at ${segment.twin.from + place}`),
        record[4]?.map(([name, value]) => h('div', { class: 'soft' }, valueOf(name), ': ', valueOf(value)))))),
    rest > 0 && h('tr', null, h('td'), h('td', { class: 'soft' }, `and ${rest} more`))));
}

const not_text = /[\uFFFD\u0000-\u0008\u000E-\u001F]/g;

function valueOf(value) {
  if (value === null) return h('span', { class: 'tag' }, 'null');
  if (value === '') return h('span', { class: 'tag' }, 'empty');
  const text = cut(value, 400);
  return text.search(not_text) < 0 ? text
    : [h('span', { class: 'tag' }, 'not text'),
       h('span', { class: 'soft' }, ` ${text.replace(not_text, '·')}`)];
}

// A batch's records are above already.
const withoutBatches = (name, value) => (name === 'batches' ? undefined : value);

function jsonOf(exchange, player) {
  const { request, response = null } = exchange.is_brief ? exchange.whole ?? {} : exchange;
  if (!request) player.complete(exchange);
  return request ? JSON.stringify({ request, response }, withoutBatches, 2) : '…';
}

// The denial at the cursor, or the one that the cursor's request got.
function denialPanel({ run, beat }, { bootstrap, command_config: properties } = {}) {
  const isAt = (step) => beat.steps.some((here) => here === step || (here.tone === 'error' &&
    here.exchange.time_us <= step.time && step.time <= here.exchange.response_time_us));
  const denial = run.steps.find((step) => step.icon === 'denied' && isAt(step));
  if (!denial) return undefined;
  return h('div', { class: 'request denial' },
    h('h2', null, 'Denied'),
    h('p', null, `${denial.text}: ${denial.more}.`),
    denial.command && [
      h('p', { class: 'soft' }, 'An administrator can allow what this client is trying to do:'),
      copyable(denial.command.replace('HOST:PORT', () => bootstrap ?? 'HOST:PORT')
        .replace('admin.properties', (usual) => (properties ? shellWord(properties) : usual)))]);
}

function loginFacts({ exchange: { login } }) {
  return Object.entries({ principal: login?.principal, SASL: login?.mechanism, TLS: login?.tls })
    .filter(([, value]) => value);
}

function requestPanel(player, state) {
  const step = chosen(player.beat.steps, player.run.isLive);
  if (!step || step.who === 'lab') return undefined;
  const { run } = player;
  return h('div', { class: 'request' },
    h('h2', null, step.api, h('small', null,
      `frame ${step.frame} · ${run.cast.nameOf(step.who)} → ${run.cast.nameOf(step.to)}`)),
    h('div', { class: 'fact-list' }, [...loginFacts(step), ...run.isPlain && step.parts ? [] : factsOf(step)].map(([name, value]) =>
      h('span', null, `${name} `, h('b', null, value)))),
    records(step, state, run),
    h('details', { open: player.showsJson,
                   ontoggle: (event) => player.showJson(event.currentTarget.open) },
      h('summary', null, `Version ${step.exchange.version} as JSON`),
      player.showsJson && h('pre', null, jsonOf(step.exchange, player))));
}
