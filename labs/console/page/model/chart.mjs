// The arithmetic of a chart. Pure. A value of null is a gap: nothing is drawn across it.
import { t } from '../labels.mjs';
import { number } from './text.mjs';

/**
 * @typedef {(number | null)[]} Values
 * @typedef {{ times: number[], every_ms: number, now_ms: number, span_ms: number, omitted: boolean,
 *             series: Record<string, Values> }} Readings
 * @typedef {[from: number, to: number, value: number][]} Run
 */

/**
 * Returns the top of the axis: the least of 1, 2, 5, 10, 20, ... that is not below any value.
 * @param {Values} values
 */
export function ceilingOf(values) {
  const most = Math.max(1, ...values.map((value) => value ?? 0));
  const power = 10 ** Math.floor(Math.log10(most));
  return power * ([1, 2, 5].find((step) => step * power >= most) ?? 10);
}

/**
 * Splits the values into runs of [from, to, value] without a gap. A rate covers the time since the
 * previous reading, and a level the time until the next one.
 * @param {Readings} readings
 * @param {Values} values
 * @param {boolean} [isRate]
 */
export function stepsOf({ times, every_ms: every, now_ms: now }, values, isRate) {
  /** @type {Run[]} */
  const runs = [];
  values.forEach((value, at) => {
    if (value === null) return;
    if ((values[at - 1] ?? null) === null) runs.push([]);
    runs
      .at(-1)
      ?.push(
        isRate
          ? [times[at - 1] ?? times[at] - every, times[at], value]
          : [times[at], times[at + 1] ?? Math.min(now, times[at] + every), value],
      );
  });
  return runs;
}

/**
 * The stretches [from, to] between runs, and after the last one if the newest value is missing.
 * @param {Run[]} runs
 * @param {Values} values
 * @param {number} now
 */
export function gapsOf(runs, values, now) {
  const ends = runs.map((run) => run[run.length - 1][1]);
  const gaps = runs.slice(1).map((run, before) => [ends[before], run[0][0]]);
  return runs.length > 0 && values.at(-1) === null ? [...gaps, [ends[ends.length - 1], now]] : gaps;
}

/** @param {number | null | undefined} value */
export const amount = (value) =>
  value === null || value === undefined
    ? t('unknown')
    : value >= 100
      ? number(Math.round(value))
      : `${Math.round(value * 10) / 10 || value}`;
