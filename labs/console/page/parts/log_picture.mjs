// The picture of a topic: a row for each partition, a cell for each of its newest records, and below
// them the offsets of groups and consumers.
import { plural, t } from '../labels.mjs';
import { isOpen, textOf } from '../model/log_cells.mjs';
import { number } from '../model/text.mjs';
import { h, measured, sizeOf } from '../view.mjs';

/**
 * @typedef {import('../model/log_cells.mjs').Log} Log
 * @typedef {import('../model/log_cells.mjs').Partition} Partition
 * @typedef {import('../model/log_cells.mjs').Cell} Cell
 * @typedef {{ offset: number, sign: string, words: string }} Mark
 * @typedef {object} Options
 * @property {number} cellWidth the least, in pixels
 * @property {number} [chosen] only this partition has a row
 * @property {(partition: number | null) => string} [link] chooses a partition, or all
 * @property {boolean} [hasLabels] false leaves out the word "partition" if there is only one
 * @property {boolean} [hasSegments] also while there is only one
 * @property {(cell: Cell) => string} [remark] on a record that needs no other word
 * @property {(partition: number) => Mark[]} [marks]
 */

const rows_max = 6; // as many as have records in the response
const links_max = 100;
const groups_max = 3;
const label_width = 112;
const fold_width = 64;

/** @type {(key: string) => string} */
const colorOf = (key) => `by-${[...key].reduce((hash, sign) => (hash * 4 + (sign.codePointAt(0) ?? 0)) % 5, 0)}`;

/** @type {(log: Log, partition: Partition, cell: Cell) => [string, string] | undefined} its class, and its word */
function kindOf(log, partition, cell) {
  if (cell.removed) return ['removed', cell.removed === 'deleted' ? t('deleted') : t('compacted')];
  if (cell.marker) return ['marker', t('marker')];
  if (cell.aborted) return ['aborted', t('aborted')];
  if (isOpen(cell, partition)) return ['open', t('still open')];
  const isTombstone = cell.value === null && log.config?.['cleanup.policy']?.includes('compact');
  return isTombstone ? ['tombstone', t('tombstone')] : undefined;
}

/** @type {(log: Log, partition: Partition, cell: Cell, column: number, options: Options) => unknown} */
function cellView(log, partition, cell, column, { remark, hasLabels }) {
  const [kind, word] = kindOf(log, partition, cell) ?? ['', remark?.(cell)];
  const key = cell.marker ? '' : textOf(cell.key);
  const value = cell.marker ?? (cell.value === null ? 'null' : textOf(cell.value));
  return h(
    'li',
    {
      key: cell.offset,
      class: `${key ? colorOf(key) : 'by-soft'} ${kind}`,
      style: { 'grid-column': column },
      title: key ? `${key}: ${value}` : value,
    },
    h('small', null, hasLabels === false ? t('offset {}', cell.offset) : `${cell.offset}`),
    h('b', { translate: 'no' }, key),
    h('span', { translate: 'no', class: cell.value === null && 'soft' }, value),
    word && h('em', null, word),
  );
}

/** @type {(partition: Partition, cells: Cell[]) => unknown} */
function segmentViews({ segments = [] }, cells) {
  const bases = [...new Set(cells.flatMap(({ segment }) => segment ?? []))];
  return bases.map((base) => {
    const isIn = (/** @type {Cell} */ { segment }) => segment === base;
    const isActive = base === segments.at(-1);
    const words = isActive ? t('active segment') : t('segment {}', base);
    const columns = `${cells.findIndex(isIn) + 2} / ${cells.findLastIndex(isIn) + 3}`;
    return h(
      'div',
      { class: `segment ${isActive ? 'active' : ''}`, style: { 'grid-column': columns }, title: words },
      words,
    );
  });
}

/** @type {(log: Log, partition: Partition) => Mark[]} */
function marksOf({ groups }, { index, stable, end }) {
  const readers = groups.filter(({ offsets }) => offsets[index] !== undefined);
  const marks = readers.slice(0, groups_max).map(({ id, offsets: { [index]: offset } }) => ({
    offset,
    sign: '▲',
    words: t('{} committed {}, lag {}', id, number(offset), number(Math.max(end - offset, 0))),
  }));
  if (readers.length > groups_max) {
    marks.push({ offset: -1, sign: '', words: plural('{} more group', '{} more groups', readers.length - groups_max) });
  }
  if (stable < end) marks.push({ offset: stable, sign: '◆', words: t('last stable offset {}', number(stable)) });
  return marks;
}

// A mark stands at the left edge of its record. Its words go to the side that has room.
/** @type {(mark: Mark, cells: Cell[], room: number, row: number) => unknown} */
function markView({ offset, sign, words }, cells, room, row) {
  const before = cells.filter((cell) => cell.offset < offset).length;
  const isLeft = before > room / 2;
  const columns = isLeft ? `1 / ${before + 2}` : `${offset < cells[0]?.offset ? 1 : before + 2} / -1`;
  return h(
    'p',
    { class: `mark ${isLeft ? 'leftward' : ''}`, style: { 'grid-column': columns, 'grid-row': row + 3 } },
    h('i', { 'aria-hidden': 'true' }, sign),
    h('span', null, words),
  );
}

/** @type {(partition: Partition, options: Options) => unknown} */
function labelView({ index, leader, isr, replicas, end }, { link, chosen }) {
  const name = t('partition {}', index);
  const isChosen = chosen === index;
  const title = isChosen ? t('Show all partitions') : t('Show only partition {}', index);
  return h(
    'div',
    { class: 'row-head' },
    link
      ? h('a', { href: link(isChosen ? null : index), 'aria-current': isChosen && 'true', title }, name)
      : h('b', null, name),
    leader < 0 ? h('small', { class: 'bad' }, t('✕ no leader')) : h('small', null, t('next offset {}', number(end))),
    leader >= 0 && replicas.length > 1 && h('small', null, t('leader {}', leader)),
    isr.length < replicas.length && h('small', { class: 'bad' }, t('! {} of {} in sync', isr.length, replicas.length)),
  );
}

/** @type {(log: Log, partition: Partition, width: number, options: Options) => unknown} */
function rowView(log, partition, width, options) {
  const { index, start, from = start, leader, segments = [], cells: all = [] } = partition;
  const hasLabel = options.hasLabels !== false;
  const free = width - (hasLabel ? label_width : 0);
  const isWhole = from <= start && all.length * options.cellWidth <= free;
  const room = Math.max(Math.floor((free - (isWhole ? 0 : fold_width)) / options.cellWidth), 1);
  const cells = all.slice(-room);
  const folded = isWhole ? 0 : (cells[0]?.offset ?? from) - start;
  const marks = leader < 0 ? [] : [...marksOf(log, partition), ...(options.marks?.(index) ?? [])];
  const widths = cells.map(() => `minmax(0, ${options.cellWidth * 1.5}px)`).join(' ');
  return h(
    'div',
    { key: index, class: 'log-row', role: 'group', 'aria-label': t('partition {}', index) },
    hasLabel && labelView(partition, options),
    h(
      'div',
      {
        class: 'track',
        style: { 'grid-template-columns': `${folded > 0 ? fold_width : 0}px ${widths} minmax(0, 1fr)` },
      },
      folded > 0 && h('p', { class: 'fold' }, plural('{} earlier offset', '{} earlier offsets', folded)),
      (options.hasSegments || segments.length > 1) && segmentViews(partition, cells),
      h(
        'ol',
        { key: 'cells', 'aria-label': t('Records') },
        cells.map((cell, at) => cellView(log, partition, cell, at + 2, options)),
      ),
      partition.cells?.length === 0 && h('p', { class: 'nothing' }, t('no records')),
      marks.map((mark, row) => markView(mark, cells, room, row)),
    ),
  );
}

/** @type {(others: Partition[], options: Options) => unknown} */
function othersView(others, { link }) {
  /** @type {(partition: Partition) => unknown} */
  const other = ({ index, leader, isr, replicas }) => {
    const sign = leader < 0 ? '✕ ' : isr.length < replicas.length ? '! ' : '';
    return h(
      'a',
      { href: link?.(index), class: sign && 'bad', title: t('Show only partition {}', index) },
      sign,
      `${index}`,
    );
  };
  return h(
    'p',
    { key: 'others', class: 'others' },
    plural('{} more partition', '{} more partitions', others.length),
    link && others.slice(0, links_max).map(other),
    link && others.length > links_max && ' …',
  );
}

/** @type {(log: Log, options: Options) => unknown} */
export function logPicture(log, options) {
  const { partitions, name } = log;
  const isShown = (/** @type {Partition} */ { index }) =>
    options.chosen === undefined ? index < rows_max : index === options.chosen;
  const others = partitions.filter((partition) => !isShown(partition));
  const forRows = { ...options, hasLabels: options.hasLabels !== false || partitions.length > 1 };
  const { width } = sizeOf(`log ${name}`);
  return h(
    'section',
    {
      key: `log ${name}`,
      class: 'log-picture',
      'aria-label': t('The log of {}', name),
      drawn: measured(`log ${name}`),
    },
    partitions.filter(isShown).map((partition) => rowView(log, partition, width, forRows)),
    others.length > 0 && othersView(others, options),
  );
}
