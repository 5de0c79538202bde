// Indents pasted code. An example starts at the left margin, but the learner pastes it into a function.

const todo_comment = /^\s*(#|\/\/) TODO/;

/** @type {(line: string) => string} */
const indentOf = (line) => line.slice(0, line.length - line.trimStart().length);

/** @type {(text: string) => boolean} */
const isExample = (text) =>
  [...document.querySelectorAll('.copyable pre')].some(({ textContent }) =>
    `\n${textContent}\n`.includes(`\n${text.trimEnd()}\n`),
  );

/**
 * Returns the text to insert between `before` and `after`, which are the rest of the file.
 * @type {(text: string, before: string, after: string) => string}
 */
export function indentedPaste(text, before, after) {
  if (!/^\S/.test(text)) return text;
  const above = before.split('\n');
  const left = above.pop() ?? '';
  /** @type {(indent: string) => string} */
  const indented = (indent) => text.replace(/\n(?=.)/g, `\n${indent}`);
  // Code that was copied from the middle of an indented line has its indentation in all later lines.
  if (!isExample(text)) return /\n\S/.test(text) ? indented(indentOf(left)) : text;

  if (todo_comment.test(left)) return `\n${indentOf(left)}${indented(indentOf(left))}`;
  if (left !== '') return indented(indentOf(left));
  const right = after.split('\n', 1)[0];
  const indent = indentOf(right === '' && todo_comment.test(above.at(-1) ?? '') ? (above.at(-1) ?? '') : right);
  return indent + indented(indent) + (right.trim() === '' || text.endsWith('\n') ? '' : '\n');
}
