// A page of messages lies before or after an offset of each partition: "to=0:60,1:33" or "from=0:60,1:33".
// So "back" shows what was there before, however much was written meanwhile. The server merges the
// partitions by time, and returns the ranges of offsets that the page covers: { partition, from, to }.
export const page_records = 50;

const offsetsOf = (ranges, edge) => ranges.map((range) => `${range.partition}:${range[edge]}`).join(',');

export const before = (ranges) => ({ to: offsetsOf(ranges, 'from') });
export const after = (ranges) => ({ from: offsetsOf(ranges, 'to') });
export const endingWith = (ranges) => ({ to: offsetsOf(ranges, 'to') });

export const hasOlder = (ranges, partitions) =>
  ranges.some(({ partition, from }) => from > (partitions[partition]?.start ?? from));

// edge: 'end', or 'stable' if only committed records are shown.
export const hasNewer = (ranges, partitions, edge) =>
  ranges.some(({ partition, to }) => to < (partitions[partition]?.[edge] ?? to));

// The number of offsets in the partitions, or null if one of them is unknown.
export const lengthOf = (partitions) => (partitions.some(({ start, end }) => start === null || end === null) ? null
  : partitions.reduce((sum, { start, end }) => sum + end - start, 0));

// For the address, which can also have a time, "at=MS", or whole ranges, "0:10-60,1:5-40".
export const encode = (page) => Object.entries(page).map((pair) => pair.join('=')).join('');

export function decode(text) {
  const [, name, value] = /^(to|from|at)=([\d:,]+)$/.exec(text) ?? [];
  if (name) return { [name]: value };
  const parts = text.split(',').map((part) => /^(\d+):(\d+)-(\d+)$/.exec(part));
  if (parts.includes(null)) return null;
  const ranges = parts.map(([, partition, from, to]) => ({ partition, from, to }));
  return { from: offsetsOf(ranges, 'from'), to: offsetsOf(ranges, 'to') };
}

// Newest first, as one list.
export const inOrder = (records) => records.sort((a, b) =>
  b.timestamp_ms - a.timestamp_ms || a.partition - b.partition || b.offset - a.offset);
