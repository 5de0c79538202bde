// Places pasted code. An example starts at the left margin, but the learner pastes it into a function,
// and often into the comment that marks the place.

/**
 * @typedef {object} Paste
 * @property {string} text
 * @property {number} back How many characters before the cursor or the selection `text` replaces.
 * @property {number} ahead How many characters after it `text` replaces.
 */

const todo_comment = /(?:^|\s)(?:#|\/\/|\/?\*+|--|<!--)\s*TODO\b/;
const comment_line = /^\s*(?:#(?!include)|\/\/|\*[\s/]|--\s)/;
const trailing_comment = /(?:^|\s)(?:#|\/\/)\s.*/;
// The code above such a line is indented more deeply than the line itself.
const end_of_block = /^\s*(?:[)\]}]|(?:def|class|else|elif|except|finally|done|fi)\b)/;

/** @type {(line: string) => string} */
const indentOf = (line) => line.slice(0, line.length - line.trimStart().length);

/** @type {(line: string) => boolean} */
const isBlank = (line) => line.trim() === '';

/** @type {(text: string) => boolean} */
const isExample = (text) =>
  [...document.querySelectorAll('.copyable pre')].some(({ textContent }) =>
    `\n${textContent}\n`.includes(`\n${text.trimEnd()}\n`),
  );

// Returns the index of the line that begins the TODO comment to which line `at` belongs, or -1.
/** @type {(lines: string[], at: number) => number} */
function todoAround(lines, at) {
  if (at < 0) return -1;
  if (todo_comment.test(lines[at])) return at;
  return comment_line.test(lines[at]) ? todoAround(lines, at - 1) : -1;
}

// Whether line `at` continues a TODO comment or a shell command of the line above it.
/** @type {(lines: string[], at: number) => boolean} */
function isContinuation(lines, at) {
  if (at < 1 || at >= lines.length) return false;
  const todo = todoAround(lines, at);
  return lines[at - 1].endsWith('\\') || (todo >= 0 && todo < at);
}

// Returns the indentation for code that is inserted above line `at`.
/** @type {(lines: string[], at: number) => string} */
function indentAbove(lines, at) {
  const above = lines.findLastIndex((line, index) => index < at && !isBlank(line));
  const below = lines.slice(at).find((line) => !isBlank(line));
  if (above < 0) return indentOf(below ?? '');
  const todo = todoAround(lines, above);
  const previous = lines[todo >= 0 ? todo : above];
  const opensBlock = /[:{([]$/.test(previous.replace(trailing_comment, '').trimEnd());
  const isBlockOver = below === undefined || end_of_block.test(below);
  if (opensBlock && isBlockOver) return indentOf(previous) + (previous.startsWith('\t') ? '\t' : '    ');
  return indentOf(isBlockOver || (todo >= 0 && !opensBlock) ? previous : below);
}

/**
 * Returns what to insert between `before` and `after`, which are the rest of the file. An example
 * gets lines of its own: above the cursor's line if the cursor is at its start, and otherwise below it.
 * @type {(text: string, before: string, after: string, replacesSelection: boolean) => Paste}
 */
export function placedPaste(text, before, after, replacesSelection) {
  const inPlace = (/** @type {string} */ inserted) => ({ text: inserted, back: 0, ahead: 0 });
  if (!/^\S/.test(text)) return inPlace(text);
  const left = before.slice(before.lastIndexOf('\n') + 1);
  /** @type {(code: string, indent: string) => string} */
  const indented = (code, indent) => code.replace(/\n(?=.)/g, `\n${indent}`);
  // Code that was copied from the middle of an indented line has its indentation in all later lines.
  if (!isExample(text)) return inPlace(/\n\S/.test(text) ? indented(text, indentOf(left)) : text);

  const example = text.trimEnd();
  const lines = (before + after).split('\n');
  const at = before.split('\n').length - 1;
  if (replacesSelection && !isBlank(left) && !example.includes('\n') && todoAround(lines, at) < 0) {
    return inPlace(example);
  }
  const block = (/** @type {string} */ indent) => indent + indented(example, indent);
  if (isBlank(lines[at])) {
    return { text: block(left || indentAbove(lines, at)), back: left.length, ahead: lines[at].length - left.length };
  }
  if (isBlank(left) && !isContinuation(lines, at)) {
    const indent = todoAround(lines, at) < 0 ? indentAbove(lines, at) : indentOf(lines[at]);
    return { text: `${block(indent)}\n${left}`, back: left.length, ahead: 0 };
  }
  let end = at + 1;
  while (isContinuation(lines, end)) ++end;
  const rest = lines.slice(at, end).join('\n').slice(left.length);
  return { text: `${rest}\n${block(indentAbove(lines, end))}`, back: 0, ahead: rest.length };
}
