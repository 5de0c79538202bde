// One worker's transactions: a mark for each, and a table of the latest ones with the crashes between.
import { count, offsets } from '../model/text.mjs';
import { hue, who } from '../parts/who.mjs';
import { h } from '../view.mjs';
import { classes, frameLink, ifPast, past, valueText } from './scene.mjs';

/**
 * @typedef {import('./scene.mjs').Scene} Scene
 * @typedef {import('./scene.mjs').Timed & { frame: number }} Request
 * @typedef {{ topic: string, partition: number, offset: number }} Position
 * @typedef {import('./scene.mjs').LogRecord & Position & { also_at?: number }} Written
 * @typedef {Request & { type: string, records: Written[], offsets: (Request & Position & { group: string })[],
 *                       number?: number, id?: string, epoch?: number, text?: string,
 *                       end?: Request & { how: string } }} Item
 */

const rows_shown = 5;
const marks_max = 120;

/** @type {Record<string, [string, string]>} */
const ends = {
  open: ['', 'open'],
  committed: ['✓', 'committed'],
  aborted: ['✕', 'aborted'],
  fenced: ['✕', 'aborted, fenced'],
  plain: ['!', 'no transaction'],
  fault: ['◆', ''],
};

/** @type {(item: Item, scene: Scene) => string} */
const stateOf = (item, scene) => (item.type === 'transaction' ? (ifPast(item.end, scene)?.how ?? 'open') : item.type);

/**
 * Whether the verdict quotes one of the transaction's values. Aborted transactions do not count,
 * because they do no harm.
 * @type {(item: Item, scene: Scene) => boolean}
 */
const isNamed = (item, scene) =>
  !['aborted', 'fenced'].includes(stateOf(item, scene)) &&
  past(item.records, scene).some(({ value }) => scene.quoted.includes(value ?? ''));

/** @type {(picture: { items: Item[] }, scene: Scene) => unknown} */
export function transactions({ items }, scene) {
  const begun = past(items, scene);
  const newest = begun.findLast(({ id }) => id) ?? items.find(({ id }) => id);
  /** @type {(...states: string[]) => number} */
  const total = (...states) => begun.filter((item) => states.includes(stateOf(item, scene))).length;
  const markWidth = Math.min(scene.width / Math.min(items.length, marks_max), 18);
  return [
    h(
      'h2',
      null,
      `Transactions of ${newest?.id}`,
      h(
        'small',
        null,
        `${total('committed')} committed · ${total('aborted', 'fenced')} aborted · ${total('open')} open`,
        total('fault') > 0 && ' · ◆ the program crashes or is frozen',
      ),
    ),
    h(
      'div',
      { class: 'ends', 'aria-hidden': 'true' },
      begun.slice(-marks_max).map((item) => mark(item, markWidth, scene)),
    ),
    h(
      'div',
      { class: 'recent' },
      h(
        'table',
        null,
        h(
          'thead',
          null,
          h(
            'tr',
            null,
            ['#', 'records', 'consumer offset', 'end'].map((name) => h('th', null, name)),
          ),
        ),
        h(
          'tbody',
          null,
          begun.slice(-rows_shown).map((item) => row(item, scene)),
        ),
      ),
    ),
  ];
}

/** @type {(item: Item, width: number, scene: Scene) => object} */
function mark(item, width, scene) {
  const state = stateOf(item, scene);
  const [sign, word] = ends[state];
  return frameLink(
    item.end?.frame ?? item.frame,
    scene,
    {
      class: classes(`is-${state}`, hue(scene.sender(item.frame)), isNamed(item, scene) && 'quoted'),
      tabindex: -1,
      style: { width: `${width - 2}px` },
      title: item.text ?? `${item.number ?? ''} ${word}`,
    },
    sign,
  );
}

/** @type {(item: Item, scene: Scene) => object} */
function row(item, scene) {
  const state = stateOf(item, scene);
  const end = ifPast(item.end, scene);
  const isCurrent = [end ?? item, ...item.records, ...item.offsets].some(({ frame }) => scene.frames.has(frame));
  const props = { class: classes(`is-${state}`, isCurrent && 'current') };
  if (item.type === 'fault') {
    return h('tr', props, h('td', { colspan: 4 }, frameLink(item.frame, scene, {}, `◆ The program ${item.text}`)));
  }
  const none = h('i', null, state === 'open' ? '…' : 'none');
  const records = past(item.records, scene);
  const commits = [...new Map(past(item.offsets, scene).map((each) => [nameOf(each), each.offset]))]
    .map(([name, offset]) => `${name} → ${offset}`)
    .join(', ');
  return h(
    'tr',
    props,
    h('td', { title: item.id && `${item.id}, epoch ${item.epoch}` }, who(scene.sender(item.frame)), ' ', item.number),
    h(
      'td',
      { class: 'effect', title: records.map(({ value }) => valueText(value)).join('\n') },
      records.length > 0 ? written(records, isNamed(item, scene)) : none,
    ),
    h('td', { class: 'effect', title: commits }, commits || none),
    h('td', null, frameLink((end ?? item).frame, scene, {}, ends[state].join(' '))),
  );
}

/** @type {(position: Position) => string} */
const nameOf = ({ topic, partition }) => `${topic}[${partition}]`;

/** @type {(records: Written[], isMarked: boolean) => unknown} */
function written(records, isMarked) {
  /** @type {{ name: string, from: number, to: number }[]} */
  const ranges = [];
  for (const record of records) {
    const range = ranges.findLast(({ name }) => name === nameOf(record));
    if (range?.to === record.offset) {
      ++range.to;
    } else {
      ranges.push({ name: nameOf(record), from: record.offset, to: record.offset + 1 });
    }
  }
  const twice = records.find((record) => record.also_at !== undefined);
  return [
    h(
      'span',
      { class: classes(isMarked && 'quoted') },
      ranges.map(({ name, from, to }) => `${name} ${offsets(from, to)}`).join(', '),
    ),
    ' ',
    twice
      ? h('b', { class: 'bad' }, `! ${records.length > 1 ? `${twice.offset} ` : ''}repeats ${twice.also_at}`)
      : h('i', null, '· ', records.length > 1 ? count(records.length, 'record') : valueText(records[0].value)),
  ];
}
