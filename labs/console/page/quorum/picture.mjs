// The picture of the quorum: one row for each node, with its role, its vote and its metadata log.
import { t, translated } from '../labels.mjs';
import { isGone, listed, majorityOf, roleOf, termOf, titleOf, troubleOf, voteOf, wordsOf } from '../model/quorum.mjs';
import { columnsOf, isOpenDecision, piecesOf, placeOf } from '../model/quorum_columns.mjs';
import { offsets } from '../model/text.mjs';
import { h, measured, sizeOf } from '../view.mjs';
import { legend, meaningOfRecords, meaningOfRole } from './legend.mjs';

/**
 * @typedef {import('../model/quorum.mjs').Member} Member
 * @typedef {import('../model/quorum.mjs').Picture} Picture
 * @typedef {import('../model/quorum.mjs').Span} Span
 * @typedef {import('../model/quorum.mjs').Step} Step
 * @typedef {import('../model/quorum_columns.mjs').Column} Column
 * @typedef {object} Options
 * @property {Step} [step] The step that led to this picture.
 * @property {(id: number) => unknown} [aside] Returns further content for a node's row.
 */

/** @type {(part: Span, picture: Picture) => string} */
function detailOf(part, { nodes, voters }) {
  if (part.state === 'removed') return `✕ ${t('never committed')}`;
  if (part.epoch === null) return termOf(part.state);
  if (!isOpenDecision(part)) return t('epoch {}', part.epoch);
  const isSame = (/** @type {Span} */ other) => other.from === part.from && other.epoch === part.epoch;
  const holders = nodes.filter(({ id, log }) => voters.includes(id) && log.some(isSame));
  return t('epoch {} · on {} of {}', part.epoch, holders.length, voters.length);
}

/** @type {(part: Span, node: Member, picture: Picture, columns: Column[]) => unknown} */
function cell(part, node, picture, columns) {
  const place = placeOf(part, columns);
  if (!place) return undefined;
  const { from, to, epoch, kind, state } = part;
  const isReplaced =
    state === 'removed' && node.log.some((other) => other.state === 'removed' && other.from < node.log_end);
  const words = wordsOf(part);
  return h(
    'div',
    {
      class: `records ${kind} ${state} ${(epoch ?? 1) % 2 === 0 ? 'even' : ''}`,
      title: `${t('Offset {}', offsets(from, to))}: ${words}, ${termOf(state)}. ${meaningOfRecords(part)}`.trim(),
      style: { 'grid-column': `${place[0] + 1} / ${place[1] + 2}`, 'grid-row': isReplaced ? 2 : 1 },
    },
    h(state === 'removed' ? 's' : 'span', null, words),
    ' ',
    h('small', null, detailOf(part, picture)),
  );
}

// Returns the number of columns up to the high watermark, including a gap that contains it.
/** @type {(picture: Picture, columns: Column[]) => number} */
const committedColumns = ({ high_watermark: committed }, columns) =>
  columns.filter(({ from }) => from < committed).length;

/** @type {(node: Member, picture: Picture, columns: Column[]) => unknown} */
function logOf(node, picture, columns) {
  if (node.log.length === 0 && node.recorded_us === null) return h('div', { class: 'log soft' }, t('log unknown'));
  const pieces = node.log.flatMap((part) => piecesOf(part, columns));
  const places = pieces.map((part) => placeOf(part, columns));
  if (columns.length > 0 && !places.some(Boolean) && node.log_end < picture.high_watermark) {
    return h('div', { class: 'log soft' }, t('has not copied these records: its log ends at offset {}', node.log_end));
  }
  // This end includes the records that were truncated.
  const end = Math.max(node.log_end, ...node.log.map(({ to }) => to));
  const hides = (/** @type {Column} */ { isGap, from }, /** @type {number} */ at) =>
    isGap && from < end && !places.some((place) => place && place[0] <= at && at <= place[1]);
  const committed = committedColumns(picture, columns);
  return h(
    'div',
    { class: 'log' },
    pieces.map((part) => cell(part, node, picture, columns)),
    columns.map((column, at) => hides(column, at) && h('i', { class: 'gap', style: { 'grid-column': at + 1 } }, '…')),
    committed > 0 && h('i', { class: 'watermark', style: { 'grid-column': committed } }),
  );
}

// The response to a request for a vote is an arrow from the voter to the candidate.
/** @type {(id: number, step?: Step) => unknown} */
function arrowAt(id, step) {
  if (!step || step.candidate < 0 || (id - step.node) * (id - step.candidate) > 0) return h('i');
  const [top, bottom] = [step.node, step.candidate].sort((a, b) => a - b);
  const part = id === top ? 'begins' : id === bottom ? 'ends' : '';
  return h('i', { class: `arrow ${part} ${id === step.candidate ? 'points' : ''} ${step.kind}` });
}

/** @type {(node: Member, picture: Picture, columns: Column[], options: Options) => unknown} */
function row(node, picture, columns, { step, aside }) {
  const { id, role } = node;
  const gone = isGone(node, picture);
  const trouble = troubleOf(node, picture);
  const vote = gone ? '' : voteOf(node, picture);
  const kinds = [role, trouble && 'apart', gone && 'dead', step?.node === id && 'acts'];
  return h(
    'section',
    { key: id, class: `member ${kinds.filter(Boolean).join(' ')}`, 'aria-label': t('Node {}', id) },
    arrowAt(id, step),
    h('b', { class: `id ${picture.voters.includes(id) ? '' : 'observer'}` }, id),
    h(
      'div',
      { class: 'role' },
      h('b', { title: meaningOfRole(roleOf(node, picture)) }, titleOf(node, picture)),
      ' ',
      h('small', null, trouble && h('span', { class: 'bad' }, trouble), trouble && vote && ' · ', vote),
    ),
    logOf(node, picture, columns),
    aside?.(id),
  );
}

/** @type {(picture: Picture, columns: Column[]) => unknown} */
function watermarkLabel(picture, columns) {
  const count = committedColumns(picture, columns);
  const left = columns.slice(0, count).reduce((sum, { width }) => sum + width, 0);
  const words = t('committed: high watermark {}', picture.high_watermark);
  const fitsLeft = left > words.length * 6.5;
  return h(
    'div',
    { class: 'committed-label' },
    count > 0 &&
      h(
        'span',
        {
          class: fitsLeft ? 'at-left' : 'at-right',
          style: fitsLeft ? { width: `${left}px` } : { 'margin-left': `${left}px` },
        },
        words,
      ),
  );
}

/** @type {(picture: Picture, options?: Options) => unknown} */
export function quorumPicture(picture, options = {}) {
  const { voters, nodes } = picture;
  const columns = columnsOf(picture, sizeOf('metadata log').width);
  const hasOpen = nodes.some(({ log }) => log.some(({ state }) => state === 'uncommitted'));
  return h(
    'div',
    {
      class: `quorum-picture ${options.aside ? 'with-aside' : ''}`,
      style: { '--columns': columns.map(({ width }) => `${width}px`).join(' ') || 'none' },
    },
    h(
      'div',
      { class: 'scale' },
      h('span', { class: 'caption' }, legend(), columns.length > 0 && t('metadata log, offset')),
      h(
        'div',
        { class: 'log', drawn: measured('metadata log') },
        columns.map(({ from, to, isGap }) => h('span', null, !isGap && offsets(from, to))),
      ),
    ),
    nodes.map((node) => row(node, picture, columns, options)),
    h(
      'div',
      { class: 'scale' },
      h(
        'span',
        { class: 'caption', title: voters.length > 0 && t('Voters: {}', listed(voters)) },
        voters.length > 0 && t('majority: {} of {}', majorityOf(picture), voters.length),
        hasOpen && ` · ${t('dashed: not committed')}`,
      ),
      watermarkLabel(picture, columns),
    ),
  );
}

/** @type {(step: Step) => unknown[]} */
export const sentenceOf = ({ kind, text, why, text_phrase: textPhrase, why_phrase: whyPhrase }) => [
  h('b', { class: kind === 'resign' || kind === 'truncate' ? 'bad' : '' }, `${translated(textPhrase ?? text)}.`),
  ' ',
  h('span', { class: 'soft' }, translated(whyPhrase ?? why)),
];
