// The shop's numbers, and how its two backlogs have developed.
import { t } from '../labels.mjs';
import { number } from '../model/text.mjs';
import { h } from '../view.mjs';

/** @typedef {import('./types.mjs').Sample} Sample */

// A backlog counts as bad from this size on, because a healthy shop always has a few orders on
// their way.
const backlog_min = 10;
const span_s_min = 60;

/** @type {(value: number, label: string, series?: string) => unknown} */
function tile(value, label, series) {
  const isBad = series && value >= backlog_min;
  return h(
    'p',
    null,
    h(
      'b',
      { class: isBad ? 'bad' : '' },
      isBad && '! ',
      number(value),
      series && h('i', { class: `swatch ${series}` }),
    ),
    ' ',
    label,
  );
}

/** @type {(history: Sample[]) => unknown} */
function chart(history) {
  const span_s = Math.max(history[0]?.ago_s ?? 0, span_s_min);
  const most = Math.max(...history.flatMap(({ failing, waiting }) => [failing, waiting]), backlog_min);
  /** @type {(series: 'failing' | 'waiting') => unknown} */
  const line = (series) =>
    h('polyline', {
      class: series,
      points: history.map((sample) => `${span_s - sample.ago_s},${most - sample[series]}`).join(' '),
    });
  const caption = t('The last {} min, on a scale of 0 to {} orders', Math.round(span_s / 60), number(most));
  return h(
    'figure',
    null,
    h('figcaption', null, caption),
    h(
      'svg',
      { viewBox: `0 0 ${span_s} ${most}`, preserveAspectRatio: 'none', 'aria-hidden': 'true' },
      line('waiting'),
      line('failing'),
    ),
  );
}

/** @type {(status: import('./types.mjs').Status) => unknown} */
export const shopView = ({ numbers, history }) =>
  h(
    'section',
    { key: 'shop', class: 'shop', 'aria-label': t('The shop') },
    h(
      'div',
      { class: 'shop-numbers' },
      tile(numbers.confirmed, t('orders confirmed')),
      tile(numbers.failing, t('stuck at checkout'), 'failing'),
      tile(numbers.waiting, t('waiting to be shipped'), 'waiting'),
    ),
    chart(history),
  );
