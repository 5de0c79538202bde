// A lane for each key on the axis of event time: its windows with their results, and its records.
import { count } from '../model/text.mjs';
import { h } from '../view.mjs';
import { classes, past } from './scene.mjs';

/**
 * @typedef {import('./scene.mjs').Scene} Scene
 * @typedef {import('./scene.mjs').LogRecord} LogRecord
 * @typedef {LogRecord & { timestamp_ms: number, window_ms: number, stream_time_ms: number,
 *                         is_late: boolean }} TimedRecord
 * @typedef {{ topic: string, size_ms: number, grace_ms: number, records: TimedRecord[],
 *             results: LogRecord[] }} Windows
 */

const labels_width = 56;
const lane_height = 42;
const top = 16;

/** @type {(ms: number) => string} */
const timeOfDay = (ms) => new Date(ms).toISOString().slice(11, 19);

/** @type {(picture: Windows, scene: Scene) => unknown} */
export function windows(picture, scene) {
  const { topic, size_ms: size, grace_ms: grace, records } = picture;
  const keys = [...new Set(records.map(({ key }) => key))];
  const starts = [...new Set(records.map((record) => record.window_ms))].sort((a, b) => a - b);
  const span = (starts.at(-1) ?? 0) + size - starts[0];
  /** @type {(ms: number) => number} */
  const xOf = (ms) => Math.round(labels_width + ((ms - starts[0]) / span) * (scene.width - labels_width - 2));
  const sent = past(records, scene);
  const results = new Map(past(picture.results, scene).map((result) => [result.key, result]));
  const now = sent.at(-1)?.stream_time_ms;
  const bottom = top + keys.length * lane_height;

  /** @type {(key: string | null, start: number, y: number) => object} */
  function box(key, start, y) {
    const result = results.get(`${key} ${start}`);
    const isClosed = now !== undefined && start + size + grace <= now;
    return h(
      'g',
      {
        class: classes('window', isClosed && 'closed', result && scene.frames.has(result.frame) && 'current'),
        onclick: result && (() => scene.go(result.frame)),
      },
      h('rect', { x: xOf(start), y, width: xOf(start + size) - xOf(start) - 2, height: lane_height - 4, rx: 3 }),
      result && h('text', { class: 'ink', x: xOf(start) + 4, y: y + 14 }, `Σ ${result.value?.slice(0, 9)}`),
    );
  }

  const late = sent.filter((record) => record.is_late);
  return [
    h('h2', null, `${topic} by event time`, h('small', null, now ? `stream time ${timeOfDay(now)}` : 'no record yet')),
    h(
      'svg',
      {
        width: scene.width,
        height: bottom + 2,
        role: 'img',
        'aria-label': `${count(sent.length, 'record')} in windows, ${late.length} late`,
      },
      starts.map((start) => h('text', { class: 'ink2', x: xOf(start), y: 10 }, timeOfDay(start).slice(0, 5))),
      keys.map((key, lane) => {
        const y = top + lane * lane_height;
        return h(
          'g',
          null,
          h('text', { class: 'ink2', x: 0, y: y + 23 }, key?.slice(0, 8)),
          starts.map((start) => box(key, start, y)),
          sent.filter((record) => record.key === key).map((record) => dot(record, xOf, y + 27, scene)),
        );
      }),
      now !== undefined && h('path', { class: 'now', d: `M${xOf(now)} ${top - 3}V${bottom}` }),
    ),
    h(
      'p',
      { class: 'legend' },
      h('span', null, '● in order'),
      h('span', null, '○ out of order'),
      h('span', { class: 'bad' }, '✕ late'),
      h('span', null, `gray: closed, ${grace / 1000} s after its end`),
    ),
  ];
}

/**
 * A record that came out of order has a line to the stream time at which it came.
 * @type {(record: TimedRecord, xOf: (ms: number) => number, y: number, scene: Scene) => object}
 */
function dot({ timestamp_ms: time, stream_time_ms: now, is_late: isLate, offset, value, frame }, xOf, y, scene) {
  const x = xOf(time);
  return h(
    'g',
    { class: classes('event', isLate && 'late', time < now && 'delayed'), onclick: () => scene.go(frame) },
    h(
      'title',
      null,
      `offset ${offset}: ${value} at ${timeOfDay(time)}`,
      time < now ? `, came at stream time ${timeOfDay(now)}` : '',
    ),
    time < now && h('path', { class: 'delay', d: `M${x} ${y}v7H${xOf(now)}v-4` }),
    isLate ? h('path', { d: `M${x - 4} ${y - 4}l8 8m0 -8l-8 8` }) : h('circle', { cx: x, cy: y, r: 3 }),
  );
}
