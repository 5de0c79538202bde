// How numbers, times and offsets are written, everywhere on the page.
import { t } from '../labels.mjs';

export const number = (value) =>
  (value < 1000 ? `${value}` : `${value}`.replace(/\B(?=(\d{3})+$)/g, ','));
export const count = (value, one, many = `${one}s`) =>
  `${number(value)} ${value === 1 ? one : many}`;

// Offsets from `from` up to, but not including, `to`.
export const offsets = (from, to) => (to - from > 1 ? `${from}–${to - 1}` : `${from}`);

/**
 * Returns the text as one word of a POSIX shell, in quotes if it needs them.
 * @type {(text: string) => string}
 */
export const shellWord = (text) => (/^[\w./-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`);

export function span(us) {
  const ms = us / 1000;
  if (ms < 10) return t('{} ms', ms.toFixed(1));
  if (ms < 1000) return t('{} ms', Math.round(ms));
  if (ms < 60_000) return t('{} s', (ms / 1000).toFixed(ms < 10_000 ? 2 : 1));
  if (ms < 3_600_000) return t('{} min {} s', Math.floor(ms / 60_000), Math.floor(ms / 1000) % 60);
  return t('{} h {} min', Math.floor(ms / 3_600_000), Math.floor(ms / 60_000) % 60);
}

const two = (value) => String(value).padStart(2, '0');

// The time of day on the reader's clock, with milliseconds.
export function clock(ms) {
  const date = new Date(ms);
  return `${two(date.getHours())}:${two(date.getMinutes())}:${two(date.getSeconds())}.` +
    String(date.getMilliseconds()).padStart(3, '0');
}

export function day(ms) {
  const date = new Date(ms);
  return `${date.getFullYear()}-${two(date.getMonth() + 1)}-${two(date.getDate())}`;
}

// The time of day, with its date unless that is today.
export const moment = (ms) => (day(ms) === day(Date.now()) ? clock(ms) : `${day(ms)} ${clock(ms)}`);

// The value of a datetime-local field as a Kafka timestamp. Date cannot read a year with five digits.
export const timeIn = (value) => (/^\d{5}/.test(value) ? Number.MAX_SAFE_INTEGER : Math.max(new Date(value).getTime(), 0));

export const cut = (text, length) =>
  (text.length > length ? `${text.slice(0, length - 1)}…` : text);

export const isInternal = (topic) => topic.startsWith('__');
