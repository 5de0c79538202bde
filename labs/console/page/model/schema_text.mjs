// A schema's text as lines, and how two texts differ. Pure.

/** @typedef {{ change: ' ' | '+' | '-', text: string }} Line */

// If the comparison's table would be larger, all lines after the common beginning count as
// replaced.
const cells_max = 4_000_000;

// The registry stores JSON in one line. Avro gets a line for each field, JSON Schema for each key.
// It is not parsed, which would round a long number.
/** @type {(schema: { type: string, text: string }) => string[]} */
export function linesOf({ type, text }) {
  if (type === 'PROTOBUF') return text.trimEnd().split('\n');
  const tokens = text.match(/"(?:[^"\\]|\\.)*"|[^"\s]/g) ?? [];
  const lines = [''];
  /** @type {boolean[]} */
  const open = []; // For each open bracket, whether its items get their own lines.
  let depth = 0;
  const newLine = () => lines.push('  '.repeat(Math.min(depth, 20)));
  tokens.forEach((token, at) => {
    if ((token === ']' || token === '}') && open.pop()) {
      --depth;
      newLine();
    }
    lines[lines.length - 1] += token === ':' || token === ',' ? `${token} ` : token;
    if (token === '[' || token === '{') {
      open.push(type === 'AVRO' ? tokens[at - 2] === '"fields"' : token === '{');
      depth += open.at(-1) ? 1 : 0;
    }
    if (open.at(-1) && '[{,'.includes(token)) newLine();
  });
  return lines.map((line) => line.trimEnd());
}

// Compares the lines by their longest common subsequence. A comma at a line's end is no difference.
/** @type {(before: string[], after: string[]) => Line[]} */
export function differences(before, after) {
  const [was, is] = [before, after].map((lines) => lines.map((line) => line.replace(/,$/, '')));
  let first = 0;
  while (first < was.length && was[first] === is[first]) ++first;
  const width = is.length - first + 1;
  const isSmall = (was.length - first + 1) * width <= cells_max;
  const common = new Uint32Array(isSmall ? (was.length - first + 1) * width : 0);
  /** @type {(i: number, j: number) => number} */
  const from = (i, j) => common[(i - first) * width + j - first] ?? 0;
  for (let i = was.length - 1; isSmall && i >= first; --i) {
    for (let j = is.length - 1; j >= first; --j) {
      common[(i - first) * width + j - first] =
        was[i] === is[j] ? from(i + 1, j + 1) + 1 : Math.max(from(i + 1, j), from(i, j + 1));
    }
  }
  /** @type {Line[]} */
  const lines = [];
  for (let [i, j] = [0, 0]; i < was.length || j < is.length;) {
    if (was[i] === is[j]) {
      lines.push({ change: ' ', text: after[j++] });
      ++i;
    } else if (j === is.length || (i < was.length && from(i + 1, j) >= from(i, j + 1))) {
      lines.push({ change: '-', text: before[i++] });
    } else lines.push({ change: '+', text: after[j++] });
  }
  return lines;
}
