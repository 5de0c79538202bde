// The picture of a group in the experiment: a row for each partition, and a card for each consumer.
import { path } from '../api.mjs';
import { clientIdOf, lengthOf } from '../model/group_experiment.mjs';
import { count, number, offsets } from '../model/text.mjs';
import { hue, who } from '../parts/who.mjs';
import { h } from '../view.mjs';

/**
 * @typedef {import('../model/group_experiment.mjs').Group} Group
 * @typedef {import('../model/group_experiment.mjs').Member} Member
 * @typedef {import('../model/group_experiment.mjs').Partition} Partition
 * @typedef {import('../model/group_experiment.mjs').Range} Range
 * @typedef {(title: string, command: string, body: object) => unknown} Button
 */

const hues = 5;
const smallest_scale = 200;
const columns = ['End offset', 'Committed', 'Lag', 'Not processed', 'Processed twice'];

/** @param {{ name: string }} consumer */
const actorOf = ({ name }) => ({
  name: `consumer ${name}`,
  short: name,
  hue: (name.charCodeAt(0) - 'A'.charCodeAt(0)) % hues,
  isClient: true,
});

// The scale doubles when a log outgrows it, so the bars rarely jump.
/** @type {(partitions: Partition[]) => number} */
function scaleOf(partitions) {
  const longest = Math.max(smallest_scale, ...partitions.map(({ end, position }) => end ?? position));
  return smallest_scale * 2 ** Math.ceil(Math.log2(longest / smallest_scale));
}

/** @type {(partition: Partition, scale: number) => unknown} */
function logView({ end, committed, processed, repeated }, scale) {
  const percent = (/** @type {number} */ offset) => `${(100 * offset) / scale}%`;
  /** @type {(range: Range, kind: string, words: string, letter?: string) => ReturnType<typeof h>} */
  const bar = ({ from, to }, kind, words, letter) =>
    h(
      'i',
      {
        class: kind,
        title: `${words}: ${offsets(from, to)}`,
        style: { left: percent(from), width: percent(to - from) },
      },
      letter && h('span', null, letter),
    );
  const bars = [
    ...processed.map(({ consumer, ...range }) =>
      bar(range, `processed ${hue(actorOf(consumer))}`, `Processed by ${consumer.name}`, consumer.name),
    ),
    ...repeated.map((range) => bar(range, 'repeated', 'Processed twice')),
  ];
  const label = bars.map(({ props }) => props.title).join('. ') || 'Nothing is processed yet';
  return h(
    'div',
    { class: 'order-log', role: 'img', 'aria-label': label },
    end ? bar({ from: 0, to: end }, 'stored', 'Stored') : undefined,
    bars,
    committed !== null && h('b', { style: { left: percent(committed) } }, '▲'),
  );
}

/** @type {(partition: Partition, group: Group) => unknown} */
function partitionRow(partition, group) {
  const { index, owner, end, committed, lag, waiting, repeated } = partition;
  const consumer = group.consumers.find((each) => clientIdOf(each) === owner);
  return h(
    'tr',
    null,
    h('th', { scope: 'row' }, `${index}`),
    h(
      'td',
      null,
      consumer ? who(actorOf(consumer)) : (owner ?? '–'),
      consumer?.state === 'killed' && h('span', { class: 'bad' }, ' ✕ killed'),
    ),
    h('td', null, logView(partition, scaleOf(group.partitions))),
    [end, committed, lag, waiting].map((value) => h('td', { class: 'n' }, value === null ? '–' : number(value))),
    h('td', { class: `n ${repeated.length > 0 ? 'bad' : ''}` }, number(lengthOf(repeated))),
  );
}

/** @type {(consumer: Member, group: Group) => string} */
function statusOf({ state, isMember, owned }, group) {
  if (state === 'stopped') return state;
  if (state !== 'running') return `✕ ${state}${isMember ? ', but still a member' : ''}`;
  if (!isMember) return 'joining …';
  if (group.state !== 'Stable') return 'rebalancing …';
  if (owned.length === 0) return 'idle: owns no partition';
  return `owns ${owned.length > 1 ? 'partitions' : 'partition'} ${owned.join(', ')}`;
}

/** @type {(consumer: Member, group: Group, button?: Button) => unknown} */
function consumerCard(consumer, group, button) {
  const { name, state, slow, processed, problem } = consumer;
  return h(
    'li',
    { key: name, 'data-state': state, 'aria-label': `Consumer ${name}` },
    h('div', null, who(actorOf(consumer)), ' ', statusOf(consumer, group)),
    h('div', { class: 'soft' }, `processed ${count(lengthOf(processed), 'order')}`, slow && ' · slow'),
    problem && h('div', { class: 'bad' }, problem),
    state === 'running' &&
      button &&
      h(
        'div',
        { class: 'buttons' },
        button('Stop', 'stop', { consumer: name }),
        button('Kill', 'kill', { consumer: name }),
        button(slow ? 'Speed up' : 'Slow down', 'slow', { consumer: name, slow: !slow }),
      ),
  );
}

/** @type {(group: Group, button?: Button) => unknown} without `button`, the picture has no controls */
export function groupPicture(group, button) {
  const { id, name, state, partitions, consumers } = group;
  return h(
    'section',
    { key: name, class: 'group-picture', 'aria-label': `Group ${name}` },
    h(
      'h2',
      null,
      `Group ${name}`,
      state && h('small', null, h('a', { href: path('groups', id) }, id), ` · ${state}`),
      button?.('Add a consumer', 'add', { group: name }),
    ),
    h(
      'table',
      null,
      h(
        'thead',
        null,
        h(
          'tr',
          null,
          ['Partition', 'Owner', 'Orders'].map((title) => h('th', null, title)),
          columns.map((title) => h('th', { class: 'n' }, title)),
        ),
      ),
      h(
        'tbody',
        null,
        partitions.map((partition) => partitionRow(partition, group)),
      ),
    ),
    h(
      'ul',
      null,
      consumers.map((consumer) => consumerCard(consumer, group, button)),
    ),
  );
}

export const legend = h(
  'p',
  { class: 'order-legend soft' },
  h('span', null, h('i', { class: 'processed by-0' }, 'A'), ' processed by A'),
  h('span', null, h('i', { class: 'repeated' }), ' processed twice'),
  h('span', null, h('i', { class: 'stored' }), ' not processed'),
  h('span', null, '▲ committed offset'),
  h('span', null, 'The lag is the end offset minus the committed offset.'),
);
