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

/** @param {number} total_ms */
function durationText(total_ms) {
  if (total_ms < 1000) return t('less than a second');
  const [ms, words] = units.find(([ms]) => total_ms % ms === 0 || total_ms >= 10 * ms) ?? units[units.length - 1];
  const text = words(Math.round(total_ms / ms));
  return total_ms % ms === 0 ? text : `≈ ${text}`;
}

/**
 * @param {string} name
 * @param {string} value
 */
function meaningOf(name, value) {
  if (value === long_max) return t('no limit');
  if (value === '-1' && name.startsWith('retention.')) return t('no limit');
  if (!/^\d{1,19}$/.test(value) || Number(value) === 0) return undefined;
  if (name.endsWith('.ms')) return durationText(Number(value));
  return name.endsWith('.bytes') && Number(value) >= 1000 ? sizeText(Number(value)) : undefined;
}

/**
 * The words that follow a typed value: the setting's unit, and what the value means.
 * @type {(name: string, value: string) => string | undefined}
 */
export function unitAndMeaning(name, value) {
  const unit = name.endsWith('.ms') ? t('in milliseconds') : name.endsWith('.bytes') ? t('in bytes') : undefined;
  const meaning = meaningOf(name, value.trim());
  return unit && meaning ? `${unit}: ${meaning}` : unit;
}

/**
 * Converts a broker's setting, such as log.retention.hours, to the topic's setting `name` and its unit.
 * @type {(name: string, setting: Value) => Value}
 */
export function inUnitOf(name, setting) {
  const unit_ms = setting.name.endsWith('.hours') ? 3_600_000 : setting.name.endsWith('.minutes') ? 60_000 : 0;
  const value = unit_ms && setting.value ? `${Math.max(Number(setting.value) * unit_ms, -1)}` : setting.value;
  return { ...setting, name, value };
}

/** @param {Value} setting */
export function valueView({ name, value, sensitive }) {
  if (value === null || value === '') {
    return h('span', { class: 'tag' }, sensitive ? t('hidden') : value === null ? t('not set') : t('empty'));
  }
  const meaning = meaningOf(name, value);
  return [h('code', null, value), meaning && h('span', { class: 'soft' }, ` (${meaning})`)];
}
