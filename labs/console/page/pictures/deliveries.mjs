// A share partition: each record in its state, and the history of those that were not simply accepted.
import { hue, who } from '../parts/who.mjs';
import { h } from '../view.mjs';
import { classes, frameLink, isQuoted, latest, past, valueText } from './scene.mjs';

/**
 * @typedef {import('./scene.mjs').Scene} Scene
 * @typedef {import('./scene.mjs').Timed & { frame: number, state: string, count: number, why: string }} Change
 * @typedef {import('./scene.mjs').LogRecord & { changes: Change[] }} Shared
 */

/** @type {Record<string, string>} */
const signs = { available: '', acquired: '●', released: '↺', acknowledged: '✓', archived: '✕' };

/** @type {(record: Shared, scene: Scene) => string} */
const stateOf = ({ changes }, scene) => latest(changes, scene)?.state ?? 'available';

/** @type {(picture: { group: string, topic: string, partition: number, records: Shared[] }, scene: Scene) => unknown} */
export function deliveries({ group, topic, partition, records }, scene) {
  const states = past(records, scene).map((record) => stateOf(record, scene));
  return [
    h('h2', null, `${topic}[${partition}]`, h('small', null, `share group ${group}`)),
    h(
      'div',
      { class: 'queue' },
      records.map((record) => card(record, scene)),
    ),
    h(
      'p',
      { class: 'totals' },
      Object.entries(signs).map(([state, sign]) =>
        h('span', null, `${sign} `, h('b', null, states.filter((each) => each === state).length), ` ${state}`),
      ),
    ),
    histories(records, scene),
  ];
}

/** @type {(record: Shared, scene: Scene) => object} */
function card(record, scene) {
  if (record.time_us > scene.time) {
    return h('span');
  }
  const state = stateOf(record, scene);
  const changes = past(record.changes, scene);
  const delivery = changes.findLast(({ why }) => why === 'acquired');
  const member = delivery && scene.sender(delivery.frame);
  const label = `offset ${record.offset}: ${state}${delivery ? `, delivery ${delivery.count}` : ''}`;
  return frameLink(
    changes.at(-1)?.frame || (delivery ?? record).frame,
    scene,
    {
      class: classes(
        `is-${state}`,
        hue(member),
        isQuoted([record.value], scene) && 'quoted',
        changes.some(({ frame }) => scene.frames.has(frame)) && 'current',
      ),
      'aria-label': label,
      title: `${label}\n${valueText(record.value)}`,
    },
    h('small', null, record.offset, delivery && delivery.count > 1 && h('b', null, `×${delivery.count}`)),
    h('b', null, `${signs[state]} ${state === 'released' ? '' : (member?.short ?? '')}`),
  );
}

/** @type {(records: Shared[], scene: Scene) => object} */
function histories(records, scene) {
  /** @type {(record: Shared) => number} */
  const rank = ({ value, changes }) =>
    isQuoted([value], scene) ? scene.time + 1 : (latest(changes, scene)?.time_us ?? 0);
  const notable = past(records, scene).filter(
    ({ value, changes }) =>
      isQuoted([value], scene) || past(changes, scene).some(({ why }) => why !== 'acquired' && why !== 'accepted'),
  );
  return h(
    'div',
    { class: 'histories' },
    h(
      'table',
      null,
      h(
        'thead',
        null,
        h(
          'tr',
          null,
          ['offset', 'value', 'deliveries'].map((name) => h('th', null, name)),
        ),
      ),
      h(
        'tbody',
        null,
        notable
          .sort((a, b) => rank(b) - rank(a))
          .map(({ offset, value, changes }) =>
            h(
              'tr',
              { class: classes(isQuoted([value], scene) && 'quoted') },
              h('td', null, offset),
              h('td', { title: value }, valueText(value)),
              h('td', null, deliveryTexts(past(changes, scene), scene)),
            ),
          ),
      ),
    ),
  );
}

/**
 * A line may break between two deliveries, but not between a member and what it did.
 * @type {(changes: Change[], scene: Scene) => object[]}
 */
function deliveryTexts(changes, scene) {
  /** @type {unknown[][]} */
  const deliveries = [];
  changes.forEach((change, at) => {
    if (at === 0 || change.why === 'acquired') deliveries.push([]);
    deliveries[deliveries.length - 1].push(changeText(change, at > 0, scene), ' ');
  });
  return deliveries.map((parts) => h('span', { class: 'delivery' }, parts));
}

/** @type {(change: Change, isLater: boolean, scene: Scene) => object} */
function changeText({ frame, why, state }, isLater, scene) {
  const member = who(scene.sender(frame));
  if (why === 'acquired') {
    return frameLink(frame, scene, {}, isLater && '→ ', member);
  }
  if (why.endsWith('refused')) {
    return frameLink(frame, scene, { class: 'bad' }, '(', member, ` ${why})`);
  }
  return frameLink(frame, scene, {}, why, state === 'archived' && h('b', { class: 'bad' }, ' ✕ archived'));
}
