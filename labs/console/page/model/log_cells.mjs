// The cells of a topic's picture: the newest records of each partition, and those that were removed
// since the page first saw them.
import { isBinary, shortHex } from './preview.mjs';

/**
 * @typedef {{ text?: string, base64?: string, size: number, decoded?: Preview } | null} Preview
 * @typedef {object} LogRecord
 * @property {number} offset
 * @property {number} timestamp_ms
 * @property {Preview} key
 * @property {Preview} value
 * @property {number | null} producer_id
 * @property {boolean} transactional
 * @property {boolean} aborted
 * @property {string} [marker] The kind of a control record: commit, abort or control.
 * @typedef {LogRecord & { segment?: number, removed?: 'deleted' | 'compacted', isSubject?: boolean,
 *           isQuoted?: boolean, isMissing?: boolean, isBeforeGap?: boolean }} Cell
 *   `isSubject` marks a record that the text beside the picture is about, and `isQuoted` one whose
 *   value that text quotes. `isBeforeGap` means that records follow whose contents are unknown.
 * @typedef {object} Partition
 * @property {number} index
 * @property {number} leader
 * @property {number[]} replicas
 * @property {number[]} isr
 * @property {number} start
 * @property {number} stable
 * @property {number} end
 * @property {LogRecord[]} [records] All records from the offset `from` on. Only some partitions
 *   have them.
 * @property {number} [from]
 * @property {number[]} [segments] The segments' base offsets, if a recording has them.
 * @property {Cell[]} [cells]
 * @property {Partition} [layout] The log whose columns this row uses, so that replicas line up by offset.
 * @typedef {object} Log The response of /api/topics/NAME/log.
 * @property {string} name
 * @property {string} topic_id
 * @property {Record<string, string>} [config]
 * @property {Partition[]} partitions
 * @property {{ id: string, offsets: Record<number, number> }[]} groups
 */

const cells_max = 40;

/** @type {(partition: Partition, before: Cell[]) => Cell[] | undefined} */
function cellsOf({ records, start, end, from = start, segments = [] }, before) {
  if (!records) return undefined;
  const isPresent = (/** @type {Cell} */ cell) => records.some(({ offset }) => offset === cell.offset);
  /** @type {Cell[]} */
  const removed = before
    .filter((cell) => !isPresent(cell) && cell.offset < end && (cell.offset >= from || from <= start))
    .map((cell) => ({ ...cell, removed: cell.removed ?? (cell.offset < start ? 'deleted' : 'compacted') }));
  // A deleted record stays in the segment that it had.
  const segmentOf = (/** @type {Cell} */ { offset }) =>
    segments.findLast((base) => base <= offset) ?? before.find((cell) => cell.offset === offset)?.segment;
  return [...removed, ...records]
    .sort((a, b) => a.offset - b.offset)
    .slice(-cells_max)
    .map((cell) => ({ ...cell, segment: segmentOf(cell) }));
}

/** @type {(log: Log, before?: Log | null) => Log} */
export function withCells(log, before) {
  const earlier = before?.topic_id === log.topic_id ? before.partitions : [];
  return {
    ...log,
    partitions: log.partitions.map((partition) => ({
      ...partition,
      cells: cellsOf(partition, earlier[partition.index]?.cells ?? []),
    })),
  };
}

/** @type {(preview: Preview) => string} */
export function textOf(preview) {
  if (preview === null) return '';
  const shown = preview.decoded ?? preview;
  return isBinary(shown) ? shortHex(shown, 8) : (shown.text ?? '').slice(0, 200);
}

// Whether the record's transaction has no marker yet.
/** @type {(cell: Cell, partition: Partition) => boolean} */
export const isOpen = (cell, { stable, cells = [] }) =>
  cell.transactional &&
  cell.offset >= stable &&
  !cells.some(({ marker, offset, producer_id: id }) => marker && offset >= cell.offset && id === cell.producer_id);
