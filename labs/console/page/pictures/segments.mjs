// Days and segments: each log as a row of records, with the days above it and its segments below.
import { count, cut, offsets } from '../model/text.mjs';
import { hue } from '../parts/who.mjs';
import { h } from '../view.mjs';
import { classes, ifPast, isQuoted, latest, past, valueText } from './scene.mjs';

/**
 * @typedef {import('./scene.mjs').Scene} Scene
 * @typedef {import('./scene.mjs').Timed} Timed
 * @typedef {import('./scene.mjs').LogRecord & { day: number, removed?: Timed & { by: string } }} Cell
 * @typedef {{ topic: string, partition: number, records: Cell[],
 *             settings: (Timed & { config: Record<string, string> })[],
 *             layouts: (Timed & { bases: number[] })[],
 *             bounds: (Timed & { start: number, end: number })[] }} Log
 * @typedef {{ cell: number, bar: number, hasKeys: boolean }} Scale
 */

const top = 22;
const end_width = 26;
const letter_width = 6.4;
const day_ms = 86_400_000;

/** @type {(picture: { days: (Timed & { day: number })[], logs: Log[] }, scene: Scene) => unknown} */
export function segments({ days, logs }, scene) {
  const today = latest(days, scene)?.day ?? 1;
  return [
    days.length > 1 &&
      h(
        'div',
        { class: 'days' },
        h('span', null, "The broker's clock"),
        days.map(({ day }, at) =>
          h(
            'button',
            {
              'aria-current': day === today && 'date',
              onclick: () => scene.seek(scene.place((days[at + 1]?.time_us ?? Infinity) - 1)),
            },
            `day ${day}`,
          ),
        ),
      ),
    logs.map((log) => [
      h('h2', null, `${log.topic}[${log.partition}]`, h('small', null, settingsOf(log, scene))),
      drawing(log, today, scene),
      h('p', { class: 'soft' }, summaryOf(log, scene)),
    ]),
  ];
}

/** @type {(log: Log, scene: Scene) => string} */
function settingsOf(log, scene) {
  const own = Object.entries(latest(log.settings, scene)?.config ?? {}).map(([name, value]) => {
    const days = Number(value) / day_ms;
    return `${name} ${name.endsWith('.ms') && days > 0 && Number.isInteger(days) ? count(days, 'day') : value}`;
  });
  return own.join(' · ') || 'default settings';
}

/** @type {(log: Log, scene: Scene) => string} */
function summaryOf(log, scene) {
  const records = past(log.records, scene);
  const graders = records.filter(({ frame }) => scene.sender(frame)?.isLab).length;
  const causes = records.flatMap(({ removed }) => ifPast(removed, scene)?.by ?? []);
  return [
    `Log start ${latest(log.bounds, scene)?.start ?? 0}`,
    `${count(records.length - causes.length, 'record')} kept`,
    ...[...new Set(causes)].map((by) => `${causes.filter((each) => each === by).length} removed by ${by}`),
    ...(graders > 0 ? [`${graders} in gray written by the grader`] : []),
    ...(records.some(({ value }) => value === null) ? ['∅ tombstone'] : []),
    ...(log.layouts.length === 0 ? ['segments not recorded'] : []),
  ].join(' · ');
}

/** @type {(log: Log, today: number, scene: Scene) => object} */
function drawing(log, today, scene) {
  const furthest = log.bounds.reduce((most, { end }) => Math.max(most, end), log.records.length);
  const cell = Math.min((scene.width - end_width) / furthest, 40);
  const hasKeys = cell >= 11 && log.records.some(({ key }) => key);
  const scale = { cell, hasKeys, bar: hasKeys ? 68 : 24 };
  const records = past(log.records, scene);
  const { start, end } = latest(log.bounds, scene) ?? { start: 0, end: 0 };
  const bases = latest(log.layouts, scene)?.bases ?? [];
  const foot = top + scale.bar + 17;
  return h(
    'svg',
    {
      width: scene.width,
      height: foot + 5,
      role: 'img',
      'aria-label': `${log.topic}: log start offset ${start}, log end offset ${end}`,
    },
    dayLabels(records, today, cell),
    records.map((record) => recordCell(record, scale, scene)),
    start > 0 && fitting(0, start * cell, foot, [`${offsets(0, start)} deleted`, 'deleted']),
    bases.map((base, at) => {
      const to = bases[at + 1] ?? end;
      const from = Math.max(base, start);
      const isActive = at === bases.length - 1;
      const starts = [`segment from offset ${base}`, `from offset ${base}`, `from ${base}`];
      const names = isActive ? [...starts.map((name) => `${name} · active`), 'active'] : starts;
      return (
        (to > from || isActive) && [
          h('rect', {
            class: classes('segment', isActive && 'active'),
            x: from * cell,
            y: top - 2,
            rx: 3,
            width: Math.max((to - from) * cell, 3),
            height: scale.bar + 4,
          }),
          fitting(from * cell, isActive ? scene.width : to * cell, foot, [...names, `${base}`]),
        ]
      );
    }),
    h('text', { class: 'ink2', x: end * cell + 7, y: top + scale.bar / 2 + 4 }, end),
  );
}

/**
 * The first of the texts that fits between two points.
 * @type {(left: number, right: number, y: number, texts: string[]) => object}
 */
const fitting = (left, right, y, texts) =>
  h(
    'text',
    { class: 'ink2', x: left + 2, y },
    texts.find((text) => text.length * letter_width < right - left),
  );

/** @type {(records: Cell[], today: number, cell: number) => unknown} */
const dayLabels = (records, today, cell) =>
  [...new Set(records.map(({ day }) => day))].map((day) => {
    const own = records.filter((record) => record.day === day).map(({ offset }) => offset * cell);
    const [left, right] = [Math.min(...own), Math.max(...own) + cell];
    const age = day === today ? 'today' : `${count(today - day, 'day')} old`;
    return [
      h('path', { class: 'thin by-soft', d: `M${left + 2} 18v-3H${right - 2}v3` }),
      fitting(left, right, 10, [`day ${day} · ${age}`, `day ${day}`, `${day}`]),
    ];
  });

/** @type {(record: Cell, scale: Scale, scene: Scene) => object} */
function recordCell({ offset, key, value, frame, removed }, { cell, bar, hasKeys }, scene) {
  const by = ifPast(removed, scene)?.by;
  const middle = (offset + 0.5) * cell;
  const kind = classes(
    'cell',
    hue(scene.sender(frame)),
    by && 'removed',
    scene.frames.has(frame) && 'current',
    isQuoted([key, value], scene) && 'quoted',
  );
  return h(
    'g',
    { class: kind, onclick: () => scene.go(frame) },
    h(
      'title',
      null,
      `offset ${offset}: ${key === null ? '' : `${key} → `}${valueText(value)}`,
      by && `, removed by ${by}`,
    ),
    h('rect', { x: offset * cell + 1, y: top, width: Math.max(cell - 2, 1), height: bar, rx: 1.5 }),
    hasKeys &&
      h(
        'text',
        { class: 'key', transform: `translate(${middle + 3.5} ${top + bar - 4}) rotate(-90)` },
        cut(key ?? '', 8),
      ),
    value === null && h('text', { class: 'strong', x: middle, y: top + 11, 'text-anchor': 'middle' }, '∅'),
  );
}
