// The picture of a topic: a row for each partition, a cell for each of its newest records or of those
// that a text is about, and below them the offsets of groups and consumers.
import { plural, t } from '../labels.mjs';
import { huesOf } from '../model/key_colors.mjs';
import { isOpen, textOf } from '../model/log_cells.mjs';
import { number } from '../model/text.mjs';
import { h, measured, sizeOf } from '../view.mjs';

/**
 * @typedef {import('../model/log_cells.mjs').Log} Log
 * @typedef {import('../model/log_cells.mjs').Partition} Partition
 * @typedef {import('../model/log_cells.mjs').Cell} Cell
 * @typedef {{ offset: number, sign: string, words: string }} Mark
 * @typedef {{ offset: number, folded: number }} Fold Stands for `folded` offsets without a cell,
 *   from `offset` on. It is Infinity if their number is unknown.
 * @typedef {Cell | Fold} Column
 * @typedef {{ name: string, lines: (string | false)[], problem: string }} Label
 * @typedef {object} Options
 * @property {number} cellWidth The minimum width of a cell, in pixels.
 * @property {number} [chosen] If set, only this partition is drawn.
 * @property {(partition: number | null) => string} [link] Returns the address that shows one
 *   partition, or all for null.
 * @property {boolean} [hasLabels] If false, the word "partition" is left out when there is only
 *   one.
 * @property {boolean} [hasSegments] If true, segments are drawn even while there is only one.
 * @property {boolean} [foldsRecords] If true, a fold counts records, because each offset has one.
 * @property {(cell: Cell) => string} [remark] Returns a remark for a record that has no other
 *   label.
 * @property {(partition: number) => Mark[]} [marks]
 * @property {(partition: number) => Label} [label] Returns a label that replaces the partition's
 *   number and state.
 * @property {number} [rowsMax]
 * @typedef {Options & { hues: Map<string, number>, width: number, room: number }} RowOptions
 *   `room` is the number of cells that fit into a row.
 */

const rows_max = 6; // The server sends records for only this many partitions.
const links_max = 100;
const groups_max = 3;
const label_width = 112;
const fold_width = 64;
const quoted_share = 0.8; // A cell that the text quotes may be this much narrower, so that all of them fit.

/** @type {(cell: Cell) => string} */
const keyOf = (cell) => (cell.marker ? '' : textOf(cell.key));

/**
 * @param {Column} column
 * @returns {column is Cell}
 */
const isCell = (column) => !('folded' in column);

/**
 * Adds a fold for each range of offsets without cells. The first column is always a fold, which may
 * be empty.
 * @type {(partition: Partition, cells: Cell[]) => Column[]}
 */
function withFolds({ start, from = start, end, cells: all = [] }, cells) {
  const isWhole = from <= start && cells[0] === all[0];
  /** @type {Column[]} */
  const columns = [
    { offset: start, folded: isWhole ? 0 : (cells[0]?.offset ?? (all.length > 0 ? end : from)) - start },
  ];
  cells.forEach((cell, at) => {
    const next = cells[at + 1];
    const folded = cell.isMissing ? Infinity : (next?.offset ?? end) - cell.offset - 1;
    columns.push(cell);
    if (cell.isBeforeGap || all[all.indexOf(cell) + 1] !== next) columns.push({ offset: cell.offset + 1, folded });
  });
  return columns;
}

/**
 * Chooses as many cells as fit: the subjects and their neighbors, or without a subject the newest
 * cells.
 * @type {(partition: Partition, width: number, cellWidth: number) => Column[]}
 */
function columnsOf(partition, width, cellWidth) {
  const { cells: all = [], layout } = partition;
  if (layout) {
    const offsets = columnsOf(layout, width, cellWidth).flatMap((column) => (isCell(column) ? column.offset : []));
    return withFolds(
      partition,
      all.filter(({ offset }) => offsets.includes(offset)),
    );
  }
  const room = Math.max(Math.floor(width / cellWidth), 1);
  const subjects = all
    .flatMap((cell, at) => (cell.isSubject ? at : []))
    .sort((a, b) => Number(all[b].isQuoted ?? false) - Number(all[a].isQuoted ?? false))
    .slice(0, room);
  const anchors = subjects.length > 0 ? subjects : [all.length - 1];
  const near = Array.from({ length: room + 1 }, (_, distance) =>
    anchors.flatMap((at) => [at - distance, at + distance]),
  );
  const wanted = [...new Set(near.flat())].filter((at) => at in all);
  /** @type {(column: Column) => number} */
  const widthOf = (column) =>
    isCell(column) ? cellWidth * (column.isQuoted ? quoted_share : 1) : Math.sign(column.folded) * fold_width;
  for (let count = Math.min(room, wanted.length); ; --count) {
    const chosen = wanted.slice(0, count).sort((a, b) => a - b);
    const columns = withFolds(
      partition,
      chosen.map((at) => all[at]),
    );
    if (count <= 1 || columns.reduce((sum, column) => sum + widthOf(column), 0) <= width) return columns;
  }
}

/**
 * Returns a special cell's CSS class and label, or undefined for an ordinary record.
 * @type {(log: Log, partition: Partition, cell: Cell) => [string, string] | undefined}
 */
function kindOf(log, partition, cell) {
  if (cell.removed) return ['removed', cell.removed === 'deleted' ? t('deleted') : t('compacted')];
  if (cell.marker) return ['marker', t('marker')];
  if (cell.aborted) return ['aborted', t('aborted')];
  if (isOpen(cell, partition)) return ['open', t('still open')];
  const isTombstone = cell.value === null && log.config?.['cleanup.policy']?.includes('compact');
  return isTombstone ? ['tombstone', t('tombstone')] : undefined;
}

/** @type {(log: Log, partition: Partition, cell: Cell, column: number, options: RowOptions) => unknown} */
function cellView(log, partition, cell, column, { remark, hasLabels, hues }) {
  const [kind, word] = kindOf(log, partition, cell) ?? ['', remark?.(cell)];
  const key = keyOf(cell);
  const value = cell.marker ?? (cell.value === null ? 'null' : textOf(cell.value));
  const color = hues.has(key) ? 'keyed' : 'by-soft';
  return h(
    'li',
    {
      key: cell.offset,
      class: `${color} ${kind} ${cell.isMissing ? 'missing' : cell.isSubject ? 'subject' : ''}`,
      style: { 'grid-column': column, '--hue': hues.get(key) ?? 0 },
      title: key ? `${key}: ${value}` : value,
    },
    !cell.isMissing && h('small', null, hasLabels === false ? t('offset {}', cell.offset) : `${cell.offset}`),
    h('b', { translate: 'no' }, key),
    h('span', { translate: 'no', class: cell.value === null && 'soft' }, value),
    word && h('em', null, word),
  );
}

/** @type {(fold: Fold, at: number, options: Options) => unknown} */
function foldView({ folded }, at, { foldsRecords }) {
  const [earlier, more] = foldsRecords
    ? [plural('{} earlier record', '{} earlier records', folded), plural('{} more record', '{} more records', folded)]
    : [plural('{} earlier offset', '{} earlier offsets', folded), plural('{} more offset', '{} more offsets', folded)];
  const words = at === 0 ? earlier : more;
  return folded > 0 && h('p', { class: 'fold', style: { 'grid-column': at + 1 } }, folded === Infinity ? '…' : words);
}

/** @type {(partition: Partition, columns: Column[]) => unknown} */
function segmentViews({ segments = [] }, columns) {
  const bases = [...new Set(columns.filter(isCell).flatMap(({ segment }) => segment ?? []))];
  return bases.map((base) => {
    const isIn = (/** @type {Column} */ column) => isCell(column) && column.segment === base;
    const isActive = base === segments.at(-1);
    const words = isActive ? t('active segment') : t('segment {}', base);
    const span = `${columns.findIndex(isIn) + 1} / ${columns.findLastIndex(isIn) + 2}`;
    return h(
      'div',
      { class: `segment ${isActive ? 'active' : ''}`, style: { 'grid-column': span }, title: words },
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
/** @type {(mark: Mark, columns: Column[], room: number, row: number) => unknown} */
function markView({ offset, sign, words }, columns, room, row) {
  const endOf = (/** @type {Column} */ column) => column.offset + (isCell(column) ? 1 : column.folded);
  const before = columns.filter((column) => endOf(column) <= offset).length;
  const isLeft = before - 1 > room / 2;
  const span = isLeft ? `1 / ${before + 1}` : `${before + 1} / -1`;
  return h(
    'p',
    { class: `mark ${isLeft ? 'leftward' : ''}`, style: { 'grid-column': span, 'grid-row': row + 3 }, title: words },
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
    leader < 0
      ? h('small', { class: 'bad' }, t('✕ no leader'))
      : h('small', null, t('end offset {}', end === null ? t('unknown') : number(end))),
    leader >= 0 && replicas.length > 1 && h('small', null, t('leader {}', leader)),
    isr.length < replicas.length && h('small', { class: 'bad' }, t('! {} of {} in sync', isr.length, replicas.length)),
  );
}

/** @type {(label: Label) => unknown} */
const ownLabelView = ({ name, lines, problem }) =>
  h(
    'div',
    { class: 'row-head' },
    h('b', { translate: 'no', title: name }, name),
    lines.map((line) => line && h('small', null, line)),
    problem ? h('small', { class: 'bad' }, problem) : undefined,
  );

/** @type {(log: Log, partition: Partition, columns: Column[], options: RowOptions) => unknown} */
function rowView(log, partition, columns, options) {
  const { index, leader, segments = [] } = partition;
  const label = options.label?.(index);
  const name = label
    ? [label.name, ...label.lines, label.problem].filter(Boolean).join(', ')
    : t('partition {}', index);
  const marks =
    leader < 0 || partition.end === null ? [] : [...marksOf(log, partition), ...(options.marks?.(index) ?? [])];
  const shared = partition.layout ? columnsOf(partition.layout, options.width, options.cellWidth) : [];
  const widths = (shared.length >= columns.length ? shared : columns).map((column) =>
    isCell(column) ? `minmax(0, ${options.cellWidth * 1.5}px)` : `${column.folded > 0 ? fold_width : 0}px`,
  );
  return h(
    'div',
    { key: index, class: 'log-row', role: 'group', 'aria-label': name },
    label ? ownLabelView(label) : options.hasLabels && labelView(partition, options),
    h(
      'div',
      { class: 'track', style: { 'grid-template-columns': `${widths.join(' ')} minmax(0, 1fr)` } },
      columns.map((column, at) => !isCell(column) && foldView(column, at, options)),
      (options.hasSegments || segments.length > 1) && segmentViews(partition, columns),
      h(
        'ol',
        { key: 'cells', 'aria-label': t('Records') },
        columns.map((column, at) => isCell(column) && cellView(log, partition, column, at + 1, options)),
      ),
      partition.cells?.length === 0 && h('p', { class: 'nothing' }, t('no records')),
      marks.map((mark, row) => markView(mark, columns, options.room, row)),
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
    options.chosen === undefined ? index < (options.rowsMax ?? rows_max) : index === options.chosen;
  const others = partitions.filter((partition) => !isShown(partition));
  const hasLabels = options.hasLabels !== false || partitions.length > 1;
  const width = sizeOf(`log ${name}`).width - (hasLabels ? label_width : 0);
  const shown = partitions.filter(isShown);
  const columns = shown.map((partition) => columnsOf(partition, width, options.cellWidth));
  const cells = columns.flat().filter(isCell);
  const keysOf = (/** @type {Cell[]} */ some) => some.map(keyOf).filter(Boolean);
  const hues = huesOf(name, keysOf(cells), keysOf(cells.filter(({ isSubject }) => isSubject)));
  const forRows = { ...options, hasLabels, hues, width, room: Math.floor((width - fold_width) / options.cellWidth) };
  return h(
    'section',
    {
      key: `log ${name}`,
      class: 'log-picture',
      'aria-label': t('The log of {}', name),
      drawn: measured(`log ${name}`),
    },
    shown.map((partition, at) => rowView(log, partition, columns[at], forRows)),
    others.length > 0 && othersView(others, options),
  );
}
