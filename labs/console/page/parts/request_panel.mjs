// The request at the cursor: who sent it to whom, its facts, its records, and all of it as JSON.
import { cut } from '../model/text.mjs';
import { h } from '../view.mjs';
import { withTwins } from './rail.mjs';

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
    return [['from offset', step.got[0].from], ['records', step.count],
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
        segment?.twin && h('span', { class: 'bad' }, ` also at ${segment.twin.from + place}`)))),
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

export function requestPanel(player, state) {
  const step = chosen(player.beat.steps, player.run.isLive);
  if (!step || step.who === 'lab') return undefined;
  const { run } = player;
  return h('div', { class: 'request' },
    h('h2', null, step.api, h('small', null,
      `frame ${step.frame} · ${run.cast.nameOf(step.who)} → ${run.cast.nameOf(step.to)}`)),
    h('div', { class: 'fact-list' }, factsOf(step).map(([name, value]) =>
      h('span', null, `${name} `, h('b', null, value)))),
    records(step, state, run),
    h('details', { open: player.showsJson,
                   ontoggle: (event) => player.showJson(event.currentTarget.open) },
      h('summary', null, `Version ${step.exchange.version} as JSON`),
      player.showsJson && h('pre', null, jsonOf(step.exchange, player))));
}
