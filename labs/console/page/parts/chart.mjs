// Chart: the last minutes of a topic, a group or the cluster (labs/console/cluster/charts.h). Its numbers are
// also there as text: the latest and the highest above the drawing, all of them in a table.
import { get, groupPath, path } from '../api.mjs';
import { plural, t } from '../labels.mjs';
import { amount, ceilingOf, gapsOf, stepsOf } from '../model/chart.mjs';
import { clock, number } from '../model/text.mjs';
import { Refresh } from '../refresh.mjs';
import { h, measured, sizeOf } from '../view.mjs';

/**
 * @typedef {import('../model/chart.mjs').Readings} Readings
 * @typedef {import('../place.mjs').App} App
 * @typedef {{ address: string, title: string, isRate?: boolean, lines: string[][], counts: string }} Plan
 */

const every_ms = 2500;
const left = 52;
const top = 6;
const tall = 56;
const foot = 18;
const minute_ms = 60_000;

// Each entry of `lines` is [field, name, CSS class]. The second line is dashed, so color is not
// needed to tell them apart.
export const clusterChart = () => ({
  address: '/api/charts/cluster',
  title: t('Under-replicated partitions'),
  lines: [
    ['under_replicated', t('under-replicated'), 'by-ink'],
    ['offline', t('without a leader'), 'by-3'],
  ],
  counts: t(
    'Partitions with a replica out of sync or without a leader, without internal topics. These numbers come from the controller, so they do not change while the quorum has no leader.',
  ),
});

/** @param {string} name */
export const topicChart = (name) => () => ({
  address: path('api', 'charts', 'topics', name),
  title: t('Offsets a second'),
  isRate: true,
  lines: [
    ['in', t('written'), 'by-ink'],
    ['out', t('committed by groups'), 'by-3'],
  ],
  counts: t(
    "In is the growth of the high watermarks, with transaction markers and aborted records. Out is the growth of the offsets that groups commit, so two groups count a record twice. A reset to a later offset counts too. A group's first commit does not count, nor does a consumer that never commits.",
  ),
});

/** @param {string} id */
export const groupChart = (id) => () => ({
  address: groupPath(id, ['api', 'charts']),
  title: t('Lag'),
  lines: [['lag', t('offsets behind'), 'by-ink']],
  counts: t(
    'The high watermark minus the committed offset, summed over the partitions. It is unknown while a partition with records has no commit. For a share group, the lag that the broker reports.',
  ),
});

/** @param {number} ms */
const second = (ms) => clock(ms).slice(0, 8);

export class Chart {
  /** @type {Readings | null} */
  data = null;
  problem = '';
  isOpen = false;

  /**
   * @param {App} app
   * @param {() => Plan} planOf Returns the chart's plan in the reader's language.
   */
  constructor(app, planOf) {
    this.app = app;
    this.planOf = planOf;
    this.refresh = new Refresh(app, () => this.load(), every_ms);
    this.refresh.now();
  }

  get plan() {
    return this.planOf();
  }

  close() {
    this.refresh.stop();
  }

  // Loads the readings. An error is shown in the chart only, so that it does not hide the page's
  // own error.
  async load() {
    try {
      this.data = await get(this.plan.address);
      this.problem = '';
    } catch (error) {
      this.problem = /** @type {Error} */ (error).message;
    }
    this.app.redraw();
  }

  view() {
    const {
      plan: { title, lines },
      data,
      problem,
    } = this;
    const { width } = sizeOf('chart');
    return h(
      'figure',
      { key: 'chart', class: 'chart', 'aria-label': title },
      h(
        'figcaption',
        null,
        h('b', null, title),
        problem
          ? h('span', { class: 'bad' }, `✕ ${problem}`)
          : data && lines.map((line, place) => this.legend(data, line, place)),
      ),
      h(
        'div',
        { drawn: measured('chart'), style: { height: `${top + tall + foot}px` } },
        data && !problem && width > left && this.drawing(data, width),
      ),
      data && this.details(data),
    );
  }

  /**
   * @param {Readings} data
   * @param {string[]} line
   * @param {number} place
   */
  legend({ series }, [field, name, hue], place) {
    const values = series[field];
    const known = values.flatMap((value) => value ?? []);
    return h(
      'span',
      { class: hue },
      h('i', { class: place > 0 ? 'second' : '' }),
      `${name}: `,
      h('b', null, amount(values.at(-1))),
      ` ${t('now')}`,
      known.length > 0 && `, ${t('at most {}', amount(Math.max(...known)))}`,
    );
  }

  /**
   * @param {Readings} data
   * @param {number} width
   */
  drawing(data, width) {
    const { lines, isRate, title } = this.plan;
    const { now_ms: now, span_ms: span, series, times } = data;
    // The time axis starts at two minutes, and grows as the console collects readings.
    const minutes = [2, 5].find((each) => now - (times[0] ?? now) <= each * minute_ms) ?? span / minute_ms;
    const ceiling = ceilingOf(Object.values(series).flat());
    /** @param {number} time */
    const x = (time) => left + Math.max(1 - (now - time) / (minutes * minute_ms), 0) * (width - left - 1);
    /** @param {number} value */
    const y = (value) => top + (1 - value / ceiling) * tall;
    const runs = lines.map(([field]) => stepsOf(data, series[field], isRate));
    const gaps = gapsOf(runs[0], series[lines[0][0]], now);
    const label = t('{} in the last {} minutes, with {}', title, minutes, plural('{} gap', '{} gaps', gaps.length));
    return h(
      'svg',
      { width, height: top + tall + foot, role: 'img', 'aria-label': label },
      gaps.map(([from, to]) =>
        h(
          'g',
          null,
          h('rect', { class: 'gap', x: x(from), y: top, width: Math.max(x(to) - x(from), 0), height: tall }),
          x(to) - x(from) > 48 && note((x(from) + x(to)) / 2, t('no data')),
        ),
      ),
      [0, ceiling].map((value) => [
        h('path', { class: 'hair', d: `M${left} ${y(value)}H${width}` }),
        h('text', { class: 'ink3', x: left - 6, y: y(value) + 4, 'text-anchor': 'end' }, short(value)),
      ]),
      ticks(minutes).map((ago) =>
        h(
          'text',
          {
            class: 'ink3',
            x: x(now - ago * minute_ms),
            y: top + tall + 14,
            'text-anchor': ago === 0 ? 'end' : ago === minutes ? 'start' : 'middle',
          },
          ago === 0 ? t('now') : t('{} min ago', ago),
        ),
      ),
      lines.map(([field, , hue], place) =>
        runs[place].map((run) =>
          h('path', {
            class: `${hue} ${place > 0 ? 'thick dashed' : 'stroke'} of-${field}`,
            d: run
              .map(
                ([from, to, value], at) =>
                  `${at > 0 ? 'L' : 'M'}${x(from).toFixed(1)} ${y(value).toFixed(1)}H${x(to).toFixed(1)}`,
              )
              .join(''),
          }),
        ),
      ),
      runs.flat().length === 0 &&
        note(
          (left + width) / 2,
          data.omitted ? t('No chart: the console keeps 1,000 topics and 1,000 groups') : t('No samples yet'),
        ),
    );
  }

  /** @param {Readings} data */
  details({ times, series, every_ms: every }) {
    const { lines, counts } = this.plan;
    /** @param {{ target: HTMLDetailsElement }} event */
    const toggle = ({ target }) => {
      this.isOpen = target.open;
      this.app.redraw();
    };
    return h(
      'details',
      { ontoggle: toggle },
      h('summary', null, t('What this counts, and its numbers')),
      this.isOpen && [
        h(
          'p',
          null,
          counts,
          every && ` ${t('The console takes a sample every {} s.', number(every / 1000))}`,
          ` ${t('A gap means that the data of a broker was missing.')}`,
        ),
        h(
          'div',
          { class: 'readings', tabindex: 0, role: 'group', 'aria-label': t('Readings') },
          h(
            'table',
            null,
            h(
              'thead',
              null,
              h(
                'tr',
                null,
                h('th', { scope: 'col' }, t('Time')),
                lines.map(([, name]) => h('th', { scope: 'col', class: 'n' }, name)),
              ),
            ),
            h(
              'tbody',
              null,
              times
                .map((time, at) =>
                  h(
                    'tr',
                    { key: time },
                    h('td', null, second(time)),
                    lines.map(([field]) => h('td', { class: 'n' }, amount(series[field][at]))),
                  ),
                )
                .reverse(),
            ),
          ),
        ),
      ],
    );
  }
}

/**
 * @param {number} x
 * @param {string} text
 */
const note = (x, text) => h('text', { class: 'ink2', x, y: top + tall / 2 + 4, 'text-anchor': 'middle' }, text);

/** @param {number} value */
const short = (value) => (value >= 1e6 ? `${number(value / 1e6)} M` : number(value));

/** @param {number} minutes */
const ticks = (minutes) =>
  Array.from({ length: minutes + 1 }, (_, ago) => ago).filter((ago) => minutes <= 5 || ago % 2 === 0);
