// The small picture of an experiment, from rows of signs: a digit is a record of that color, x a removed
// one, o a program, * a leader, ! a dead program, and > an arrow.
import { h } from '../view.mjs';

const step = 17;

/** @type {(sign: string) => unknown} */
function shapeOf(sign) {
  const cross = h('path', { d: 'M4 4l6 6m0-6l-6 6' });
  const square = { x: 1, y: 1, width: 12, height: 12, rx: 2 };
  const circle = { cx: 7, cy: 7, r: 6.5 };
  if (/\d/.test(sign)) return h('rect', { ...square, class: `filled by-${sign}` });
  return {
    x: h('g', { class: 'by-soft' }, h('rect', { ...square, 'stroke-dasharray': 2 }), cross),
    o: h('circle', circle),
    '*': h('circle', { ...circle, class: 'filled' }),
    '!': h('g', { class: 'by-bad' }, h('circle', circle), cross),
    '>': h('path', { d: 'M1 7h12m-4-4l4 4l-4 4' }),
  }[sign];
}

/** @type {(rows: string[]) => unknown} */
export const sketchView = (rows) =>
  h(
    'svg',
    { width: 10 * step, height: 3 * step, 'aria-hidden': 'true' },
    rows.map((row, y) =>
      [...row].map((sign, x) => h('g', { transform: `translate(${x * step + 1} ${y * step + 1})` }, shapeOf(sign))),
    ),
  );
