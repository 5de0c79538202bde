// The columns of the quorum's picture: equal offsets are in one column. Those that do not fit
// become narrow gaps. Pure.
import { wordsOf } from './quorum.mjs';

/**
 * @typedef {import('./quorum.mjs').Picture} Picture
 * @typedef {import('./quorum.mjs').Span} Span
 * @typedef {{ from: number, to: number, width: number, isGap: boolean }} Column
 */

const gap_width = 24;
const width_min = 84;
const width_max = 170;
// This width fits "✕ never committed", or the count of the voters that have the record.
const open_width = 132;
const misses_max = 3; // The search for a column that still fits ends after this many that do not.
const letter_width = 7.2;

/** @type {(part: Span) => boolean} */
export const isOpenDecision = ({ kind, state }) => kind === 'decision' && state !== 'committed';

/** @type {(part: Span) => number} */
function widthOf(part) {
  const least = isOpenDecision(part) || part.state === 'removed' ? open_width : width_min;
  return Math.min(Math.max(wordsOf(part).length * letter_width + 20, least), width_max);
}

// Rates how much a reader needs the column. One point outweighs one column of distance from the end
// of the logs.
/** @type {(picture: Picture, from: number, to: number) => number} */
function importanceOf({ nodes }, from, to) {
  const starting = nodes.flatMap(({ log }) => log.filter((part) => part.from === from));
  const decision = starting.find(({ kind }) => kind === 'decision');
  if (starting.some(isOpenDecision)) return 1000;
  if (nodes.every(({ log_end: end }) => end <= to)) return 500;
  if (starting.some(({ state }) => state === 'removed')) return 100;
  if (decision && nodes.some(({ log_end: end, log }) => log.length > 0 && end <= from)) return 20;
  if (nodes.some(({ log_end: end }) => end === to)) return 12;
  return decision ? 8 : starting.some(({ kind }) => kind === 'change') ? 1.5 : 0;
}

/** @type {(all: Column[], shown: Set<Column>) => Column[]} */
function withGaps(all, shown) {
  /** @type {Column[]} */
  const columns = [];
  for (const column of all) {
    const last = columns.at(-1);
    if (shown.has(column)) columns.push(column);
    else if (last?.isGap) last.to = column.to;
    else columns.push({ ...column, width: gap_width, isGap: true });
  }
  return columns;
}

/** @type {(picture: Picture, width: number) => Column[]} */
export function columnsOf(picture, width) {
  const parts = picture.nodes.flatMap(({ log }) => log);
  const edges = [...new Set(parts.flatMap(({ from, to }) => [from, to]))].sort((a, b) => a - b);
  const all = edges.slice(1).map((to, place) => {
    const from = edges[place];
    const widths = parts
      .filter((part) => (part.text ? part.from === from : part.from <= from && to <= part.to))
      .map((part) => widthOf({ ...part, from, to }));
    return { from, to, width: Math.max(width_min, ...widths), isGap: false };
  });
  const ranked = all
    .map((column, place) => ({ column, rank: importanceOf(picture, column.from, column.to) + place }))
    .sort((a, b) => b.rank - a.rank);
  const shown = new Set();
  let misses = 0;
  for (const { column } of ranked) {
    shown.add(column);
    if (shown.size > 1 && withGaps(all, shown).reduce((sum, each) => sum + each.width, 0) > width) {
      shown.delete(column);
      if (++misses === misses_max) break;
    }
  }
  return withGaps(all, shown);
}

/**
 * Folded records are cut at the columns' edges, so that each count matches the offsets above it.
 * @type {(part: Span, columns: Column[]) => Span[]}
 */
export const piecesOf = (part, columns) =>
  part.text
    ? [part]
    : columns
        .filter(({ from, to }) => part.from <= from && to <= part.to)
        .map(({ from, to }) => ({ ...part, from, to }));

/**
 * The first and the last column that draw the records; nothing if they are all in gaps.
 * @type {(part: Span, columns: Column[]) => [number, number] | undefined}
 */
export function placeOf({ from, to }, columns) {
  const own = columns.filter((column) => from <= column.from && column.to <= to);
  const first = columns.indexOf(own[0]);
  return own.every(({ isGap }) => isGap) ? undefined : [first, first + own.length - 1];
}
