// Lag, fetched records and throttling over time, on the strip's axis. What follows the cursor is faint.
import { count, number, span } from '../model/text.mjs';
import { h } from '../view.mjs';
import { latest, past } from './scene.mjs';

/**
 * @typedef {import('./scene.mjs').Scene} Scene
 * @typedef {import('./scene.mjs').Timed & { value: number, committed?: number | null }} Point
 * @typedef {import('./scene.mjs').Timed & { until_us: number, frame: number }} Throttle
 * @typedef {{ topic: string, records: number, fetched: Point[], throttles: Throttle[],
 *             groups: { group: string, partitions: { partition: number, lag: Point[] }[] }[] }} Lag
 */

// The total width of the labels on both sides. It must match pictures.css.
const labels_width = 190;
const height = 28;

/** @type {(time: number, scene: Scene) => number} */
const xOf = (time, scene) => Math.round(scene.place(time) * (scene.width - labels_width));

/** @type {(points: Point[]) => number} */
const peakOf = (points) => points.reduce((most, { value }) => Math.max(most, value), 1);

/** @type {(point?: Point) => number} */
const endOf = (point) => (point?.value ?? 0) + (point?.committed ?? 0);

/** @type {(picture: Lag, scene: Scene) => unknown} */
export function lag(picture, scene) {
  const whole = { ...scene, time: scene.until };
  const records = (picture.groups[0]?.partitions ?? []).reduce((sum, each) => sum + endOf(latest(each.lag, scene)), 0);
  const lags = picture.groups.map(({ group, partitions }) => {
    const peak = peakOf(partitions.flatMap((each) => past(each.lag, whole)));
    const total = partitions.reduce((sum, each) => sum + (latest(each.lag, scene)?.value ?? 0), 0);
    return [
      h('h2', null, group ? `Lag of ${group}` : 'Lag', h('small', null, count(total, 'offset'))),
      partitions.map(({ partition, lag: points }) => {
        const { value = 0, committed = null } = latest(points, scene) ?? {};
        const words = [`lag ${number(value)}`, committed === null ? 'no commit' : `committed ${committed}`];
        return chart(`${picture.topic}[${partition}]`, words, area(past(points, whole), peak, scene), scene);
      }),
    ];
  });
  const reads = [
    h('h2', null, 'What the program has read', h('small', null, `${picture.topic} has ${count(records, 'record')}`)),
    fetchedChart(past(picture.fetched, whole), records, scene),
    throttleChart(past(picture.throttles, whole), scene),
  ];
  return [
    // If the quota was ever exceeded, the reads explain the lag.
    past(picture.throttles, whole).length > 0 ? [reads, lags] : [lags, reads],
    h(
      'div',
      { class: 'lag-chart' },
      h('span'),
      h(
        'svg',
        { height: 14, width: scene.width - labels_width },
        h('text', { class: 'now', x: xOf(scene.time, scene), y: 11, 'text-anchor': 'middle' }, scene.when(scene.time)),
      ),
    ),
  ];
}

/** @type {(name: string, words: string[], shapes: unknown, scene: Scene) => object} */
function chart(name, [value, detail], shapes, scene) {
  const width = scene.width - labels_width;
  /** @type {(event: MouseEvent) => void} */
  const onclick = (event) => scene.seek(event.offsetX / width);
  return h(
    'div',
    { class: 'lag-chart' },
    h('span', { class: 'soft', title: name }, name),
    h(
      'svg',
      { width, height: height + 4, role: 'img', 'aria-label': `${name}: ${value}`, onclick },
      h('path', { class: 'hair', d: `M0 ${height + 0.5}H${width}` }),
      shapes,
      h('path', { class: 'now', d: `M${xOf(scene.time, scene)} 0v${height + 4}` }),
    ),
    h('span', null, h('b', null, value), h('i', null, detail)),
  );
}

/** @type {(value: number, peak: number) => number} */
const yOf = (value, peak) => height - (value / peak) * (height - 2);

/** @type {(points: Point[], peak: number, scene: Scene) => unknown} */
function area(points, peak, scene) {
  /** @type {(some: Point[], until: number) => string} */
  const line = (some, until) => {
    const pixels = new Map(some.map(({ time_us: time, value }) => [xOf(time, scene), yOf(value, peak)]));
    return `M0 ${height}${[...pixels].map(([x, y]) => `H${x}V${y.toFixed(1)}`).join('')}H${xOf(until, scene)}`;
  };
  const known = line(past(points, scene), scene.time);
  return [
    h('path', { class: 'dotted by-soft', d: line(points, Infinity) }),
    h('path', { class: 'area', d: `${known}V${height}` }),
    h('path', { class: 'stroke by-ink', d: known }),
  ];
}

/** @type {(fetched: Point[], records: number, scene: Scene) => object} */
function fetchedChart(fetched, records, scene) {
  const total = latest(fetched, scene)?.value ?? 0;
  const words = [count(total, 'offset'), `${(total / Math.max(records, 1)).toFixed(1)} × the topic`];
  return chart('fetched', words, area(fetched, Math.max(peakOf(fetched), records), scene), scene);
}

/** @type {(throttles: Throttle[], scene: Scene) => object} */
function throttleChart(throttles, scene) {
  const begun = past(throttles, scene);
  const total = begun.reduce((sum, each) => sum + Math.min(each.until_us, scene.time) - each.time_us, 0);
  const left = (begun.at(-1)?.until_us ?? 0) - scene.time;
  const words =
    left > 0 ? ['! throttled', `${span(left)} to go`] : ['not throttled', total > 0 ? `${span(total)} so far` : ''];
  return chart(
    'quota',
    words,
    throttles.map(({ time_us: from, until_us: to, frame }, at) => {
      const x = xOf(from, scene);
      const width = Math.max(xOf(to, scene) - x - 1, 6);
      return h(
        'g',
        { class: from <= scene.time ? 'throttle' : 'throttle later' },
        h('title', null, `frame ${frame}: throttled for ${span(to - from)}`),
        h('rect', { x, width, y: height - 22, height: 22, rx: 2 }),
        at === 0 &&
          x > 170 &&
          h('text', { class: 'strong by-bad', x: x - 6, y: height - 7, 'text-anchor': 'end' }, 'first throttled'),
        width > 46 && h('text', { class: 'ink', x: x + 4, y: height - 7 }, span(to - from)),
      );
    }),
    scene,
  );
}
