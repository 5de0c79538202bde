// What a page of messages says about itself: what is missing, what is unknown, and how far a search has looked.
import { plural, t } from '../labels.mjs';
import { lengthOf } from '../model/pages.mjs';
import { number } from '../model/text.mjs';
import { h } from '../view.mjs';

/** @typedef {import('../places/topic.mjs').default} TopicPlace */

/** @type {(place: TopicPlace) => string | undefined} */
function whyChosenIsMissing({ partition, chosen, reader, find, isCommittedOnly }) {
  if (partition === undefined || chosen === undefined || find) return undefined;
  const { start, end } = reader.topic.partitions[partition] ?? {};
  const isShown = reader.records.some((/** @type {{ offset: number }} */ { offset }) => offset === chosen);
  if (isShown || typeof start !== 'number' || typeof end !== 'number') return undefined;
  const missing = t('Partition {} has no message at offset {}.', partition, number(chosen));
  if (chosen >= end) return `${missing} ${t('Its end offset is {}.', number(end))}`;
  if (chosen < start) return `${missing} ${t('The records before offset {} were deleted.', number(start))}`;
  const gap = t('Compaction has removed that record, or the offset belongs to a transaction marker.');
  return `${missing} ${gap} ${isCommittedOnly ? t('It can also be in an open or aborted transaction.') : ''}`;
}

/** @type {(place: TopicPlace) => unknown} */
export function pageNotes(place) {
  const { unavailable, undecoded } = place.reader;
  return [
    whyChosenIsMissing(place),
    unavailable.length > 0 &&
      t(
        'The messages of these partitions are unknown, because no leader responds for them: {}.',
        unavailable.join(', '),
      ),
    undecoded > 0 &&
      plural(
        '{} message could not be decoded, so only its bytes were searched.',
        '{} messages could not be decoded, so only their bytes were searched.',
        undecoded,
      ),
  ].map((text) => text && h('p', { class: 'note' }, text));
}

/** @type {(place: TopicPlace) => boolean} */
const hasSearchedAll = ({ reader, older, newer }) => !older && !newer && reader.unavailable.length === 0;

/** @type {(place: TopicPlace) => string | undefined} */
export function whyEmpty(place) {
  const { scanned, ranges, asked, isSearching } = place.reader;
  if (ranges.length === 0 || isSearching) return undefined;
  if (place.find) {
    return hasSearchedAll(place)
      ? t('Nothing found in {} messages.', number(scanned))
      : t('No match in the part that was searched.');
  }
  if (place.reader.unavailable.length > 0) return t('The other partitions have no messages here.');
  return asked && 'at' in asked ? t('No message is from this time or later.') : t('No messages here.');
}

/** @type {(place: TopicPlace) => unknown} */
export function searchProgress(place) {
  const { reader, partition } = place;
  const matches = plural('{} match', '{} matches', reader.records.length);
  if (hasSearchedAll(place)) return t('{} in {}', matches, plural('{} message', '{} messages', reader.scanned));
  const all = lengthOf(
    reader.topic.partitions.filter((/** @type {{ index: number }} */ { index }) => (partition ?? index) === index),
  );
  const searched = reader.ranges.reduce(
    (/** @type {number} */ sum, /** @type {{ from: number, to: number }} */ { from, to }) => sum + to - from,
    0,
  );
  return [
    t('{}; searched {} of {} offsets', matches, number(searched), all === null ? '?' : number(all)),
    reader.isSearching && [' … ', h('button', { class: 'link', onclick: () => reader.stop() }, t('Stop the search'))],
  ];
}
