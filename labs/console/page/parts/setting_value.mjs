// A setting's value, what it means, and where it comes from.
import { plural, t } from '../labels.mjs';
import { sizeText } from '../model/preview.mjs';
import { h } from '../view.mjs';

/** @typedef {{ name: string, value: string | null, source: string, sensitive?: boolean }} Value */

/** @type {(source: string) => string} */
export const sourceOf = (source) =>
  ({
    topic: t('this topic'),
    broker: t('this broker (dynamic)'),
    cluster: t('all brokers (dynamic)'),
    static: 'server.properties',
    default: t('built in'),
  })[source] ?? source;

/** @type {[number, (count: number) => string][]} */
const units = [
  [86_400_000, (count) => plural('{} day', '{} days', count)],
  [3_600_000, (count) => plural('{} hour', '{} hours', count)],
  [60_000, (count) => plural('{} minute', '{} minutes', count)],
  [1000, (count) => plural('{} second', '{} seconds', count)],
];
const long_max = '9223372036854775807';

/**
 * Apache Kafka's descriptions are HTML.
 * @param {string} text
 */
export const withoutTags = (text) => text.replace(/<\/?(a|b|br|code|em|i|li|ol|p|strong|ul)\b[^>]*>/g, '');

/**
 * @param {string} name
 * @param {string} value
 */
function meaningOf(name, value) {
  if (value === long_max) return t('no limit');
  if (value === '-1' && /^(log\.)?retention\./.test(name)) return t('no limit');
  if (/^\d+$/.test(value) && name.endsWith('.hours')) return meaningOf('.ms', `${Number(value) * 3_600_000}`);
  if (!/^\d+$/.test(value) || Number(value) < 1000) return undefined;
  if (name.endsWith('.bytes')) return sizeText(Number(value));
  const unit = units.find(([ms]) => Number(value) % ms === 0);
  return name.endsWith('.ms') && unit ? unit[1](Number(value) / unit[0]) : undefined;
}

/** @param {Value} setting */
export function valueView({ name, value, sensitive }) {
  if (value === null || value === '') {
    return h('span', { class: 'tag' }, sensitive ? t('hidden') : value === null ? t('not set') : t('empty'));
  }
  const meaning = meaningOf(name, value);
  return [h('code', null, value), meaning && h('span', { class: 'soft' }, ` (${meaning})`)];
}
