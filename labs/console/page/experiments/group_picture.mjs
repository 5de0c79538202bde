// The picture of a group in the experiment: a row for each partition, and a card for each consumer.
import { path } from '../api.mjs';
import { plural, t } from '../labels.mjs';
import { clientIdOf, lengthOf } from '../model/group_experiment.mjs';
import { number, offsets } from '../model/text.mjs';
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
const columns = () => [t('End offset'), t('Committed'), t('Lag'), t('Not processed'), t('Processed twice')];

/** @param {{ name: string }} consumer */
const actorOf = ({ name }) => ({
  name: t('consumer {}', name),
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
      bar(range, `processed ${hue(actorOf(consumer))}`, t('Processed by {}', consumer.name), consumer.name),
    ),
    ...repeated.map((range) => bar(range, 'repeated', t('Processed twice'))),
  ];
  const label = bars.map(({ props }) => props.title).join('. ') || t('Nothing is processed yet');
  return h(
    'div',
    { class: 'order-log', role: 'img', 'aria-label': label },
    end ? bar({ from: 0, to: end }, 'stored', t('Stored')) : undefined,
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
      consumer?.state === 'killed' && h('span', { class: 'bad' }, ` ✕ ${t('killed')}`),
    ),
    h('td', null, logView(partition, scaleOf(group.partitions))),
    [end, committed, lag, waiting].map((value) => h('td', { class: 'n' }, value === null ? '–' : number(value))),
    h('td', { class: `n ${repeated.length > 0 ? 'bad' : ''}` }, number(lengthOf(repeated))),
  );
}

/** @type {(consumer: Member, group: Group) => string} */
function statusOf({ state, isMember, owned }, group) {
  if (state === 'stopped') return t('stopped');
  if (state !== 'running') {
    const word = state === 'killed' ? t('killed') : t('failed');
    return `✕ ${isMember ? t('{}, but still a member', word) : word}`;
  }
  if (!group.state) return t('? state unknown');
  if (!isMember) return t('joining …');
  if (group.state !== 'Stable') return t('rebalancing …');
  if (owned.length === 0) return t('idle: owns no partition');
  return owned.length > 1 ? t('owns partitions {}', owned.join(', ')) : t('owns partition {}', owned[0]);
}

/** @type {(consumer: Member, group: Group, button?: Button) => unknown} */
function consumerCard(consumer, group, button) {
  const { name, state, slow, processed, problem } = consumer;
  return h(
    'li',
    { key: name, 'data-state': state, 'aria-label': t('Consumer {}', name) },
    h('div', null, who(actorOf(consumer)), ' ', statusOf(consumer, group)),
    h(
      'div',
      { class: 'soft' },
      t('processed {}', plural('{} order', '{} orders', lengthOf(processed))),
      slow && ` · ${t('slow')}`,
    ),
    problem && h('div', { class: 'bad' }, problem),
    state === 'running' &&
      button &&
      h(
        'div',
        { class: 'buttons' },
        button(t('Stop'), 'stop', { consumer: name }),
        button(t('Kill'), 'kill', { consumer: name }),
        button(slow ? t('Speed up') : t('Slow down'), 'slow', { consumer: name, slow: !slow }),
      ),
  );
}

/**
 * Draws a group. Without `button`, the picture has no controls.
 * @type {(group: Group, button?: Button) => unknown}
 */
export function groupPicture(group, button) {
  const { id, name, state, partitions, consumers } = group;
  return h(
    'section',
    { key: name, class: 'group-picture', 'aria-label': t('Group {}', name) },
    h(
      'h2',
      null,
      t('Group {}', name),
      state && h('small', { translate: 'no' }, h('a', { href: path('groups', id) }, id), ` · ${state}`),
      button?.(t('Add a consumer'), 'add', { group: name }),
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
          [t('Partition'), t('Owner'), t('Orders')].map((title) => h('th', null, title)),
          columns().map((title) => h('th', { class: 'n' }, title)),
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

export const legend = () =>
  h(
    'p',
    { class: 'order-legend soft' },
    h('span', null, h('i', { class: 'processed by-0' }, 'A'), ` ${t('processed by A')}`),
    h('span', null, h('i', { class: 'repeated' }), ` ${t('processed twice')}`),
    h('span', null, h('i', { class: 'stored' }), ` ${t('not processed')}`),
    h('span', null, `▲ ${t('committed offset')}`),
    h('span', null, t('The lag is the end offset minus the committed offset.')),
  );
