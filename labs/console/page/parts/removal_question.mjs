// The questions before an action that removes a topic's records. Their numbers are upper bounds, because
// they count offsets, and because retention removes only whole segments.
import { get, path } from '../api.mjs';
import { plural, t } from '../labels.mjs';
import { lengthOf } from '../model/pages.mjs';

/** @typedef {Record<string, string | null>} Settings */

const cleanup_every_ms = 300_000; // The default of log.retention.check.interval.ms.

/** @type {(count: number | null) => string} */
const lossOf = (count) =>
  count === null
    ? t('This removes an unknown number of records.')
    : plural('This removes up to {} record.', 'This removes up to {} records.', count);

/** @type {(topic: { name: string, partitions: object[] }) => string} */
export const deletionQuestion = ({ name, partitions }) =>
  [
    t('Delete the topic {}?', name),
    lengthOf(partitions) === 0 ? t('It has no records.') : lossOf(lengthOf(partitions)),
    name === '_schemas' ? t('The schema registry keeps all its schemas in this topic.') : '',
  ]
    .join(' ')
    .trim();

// Returns the limit of retention.ms or retention.bytes that applies. A value that is no number removes
// nothing, because the broker refuses it.
/** @type {(settings: Settings, name: string) => number} */
const limitOf = (settings, name) =>
  settings['cleanup.policy']?.includes('delete') && /^\+?\d+$/.test(settings[name] ?? '')
    ? Number(settings[name])
    : Infinity;

/** @type {(topic: string, partitions: { start: number }[], retention_ms: number) => Promise<number | null>} */
async function countExpiring(topic, partitions, retention_ms) {
  const at_ms = Math.max(Date.now() + cleanup_every_ms - retention_ms, 0);
  const { ranges, unavailable } = await get(`${path('api', 'topics', topic, 'records')}?limit=1&at_ms=${at_ms}`);
  /** @type {(sum: number, range: { partition: number, from: number }) => number} */
  const add = (sum, { partition, from }) => sum + from - partitions[partition].start;
  return unavailable.length > 0 ? null : ranges.reduce(add, 0);
}

/** @type {(topic: string, bytes: number) => Promise<boolean>} */
async function fitsInto(topic, bytes) {
  const { topics } = await get('/api/topics');
  return (topics.find((/** @type {{ name: string }} */ { name }) => name === topic)?.size_bytes ?? Infinity) <= bytes;
}

/** @type {(topic: string, before: Settings, after: Settings) => Promise<number | null>} */
async function countRemoved(topic, before, after) {
  const isLower = (/** @type {string} */ name) => limitOf(after, name) < limitOf(before, name);
  const [compacted, compacts] = [before, after].map((settings) => settings['cleanup.policy']?.includes('compact'));
  const beginsToCompact = compacts && !compacted;
  if (!isLower('retention.ms') && !isLower('retention.bytes') && !beginsToCompact) return 0;
  const { partitions } = await get(path('api', 'topics', topic));
  const length = lengthOf(partitions);
  if (!length || beginsToCompact) return length;
  if (isLower('retention.bytes') && !(await fitsInto(topic, limitOf(after, 'retention.bytes')))) return length;
  return isLower('retention.ms') ? countExpiring(topic, partitions, limitOf(after, 'retention.ms')) : 0;
}

/**
 * Returns the question before a change of one setting, or nothing if the next cleanup removes no record
 * because of it.
 * @type {(topic: string, settings: Settings, name: string, value: string | null) => Promise<string | undefined>}
 */
export async function settingQuestion(topic, settings, name, value) {
  // A setting must stay changeable while the records cannot be counted.
  const count = await countRemoved(topic, settings, { ...settings, [name]: value }).catch(() => null);
  if (count === 0) return undefined;
  return `${t('Set {} to {}?', name, `${value}`)} ${lossOf(count)} ${t('The broker does that at its next cleanup.')}`;
}
