// The learner's answers.txt as questions. Each is a line KEY=VALUE with the comment above it, and the
// file stays the only place of the answers.
import { t } from '../labels.mjs';
import { h } from '../view.mjs';

export const answers_file = 'answers.txt';

/** @typedef {{ key: string, line: number, value: string, text: string, choices: string[][] }} Entry */

/** @type {(lines: string[]) => Entry[]} */
function entriesIn(lines) {
  const entries = [];
  let comment = '';
  let choices = [];
  for (const [line, content] of lines.map((each) => each.trimStart()).entries()) {
    const choice = /^# {2,}(\S+) {2,}(.+)/.exec(content);
    const [, key, value] = /^([\w.-]+)\s*=\s*(.*)/.exec(content) ?? [];
    if (choice) choices.push(choice.slice(1));
    else if (content.startsWith('#')) comment += content.slice(1).trimEnd();
    else {
      if (comment.endsWith('yes or no')) choices.push(['yes', t('Yes')], ['no', t('No')]);
      const text = comment.replace(/(yes or no|One of:)$/, '').trim() || key;
      if (key) entries.push({ key, line, value, text, choices });
      comment = '';
      choices = [];
    }
  }
  return entries;
}

/** @param {import('./editor.mjs').Editor | null} editor */
const fileOf = (editor) => editor?.workspace.files.find(({ name }) => name === answers_file);

/** @type {(editor: import('./editor.mjs').Editor | null) => boolean} */
export const lacksAnswer = (editor) =>
  entriesIn(fileOf(editor)?.text.split('\n') ?? []).some(({ value }) => !value.trim());

/**
 * @param {import('./editor.mjs').Editor} editor
 * @param {import('./types.mjs').Lab} lab
 */
export function answersForm(editor, { wrong_answers: wrong, starter_comments: comments }) {
  const file = fileOf(editor);
  if (!file) return undefined;
  // The file is in English if the learner started the lab in English.
  const translated = (/** @type {string} */ line) =>
    Object.entries(comments).reduceRight((text, [english, own]) => text.replaceAll(english, () => own), line);
  /** @type {(entry: Entry) => unknown} */
  const field = ({ key, line, value, text, choices }) => {
    const write = (/** @type {string} */ answer) => {
      const lines = file.text.split('\n');
      lines[line] = lines[line].replace(/=.*/, () => `=${answer}`);
      file.text = lines.join('\n');
      editor.save();
    };
    const choice = (/** @type {string[]} */ [answer, words]) =>
      h(
        'label',
        { class: 'choice' },
        h('input', {
          type: 'radio',
          name: key,
          checked:
            answer ===
            value
              .trim()
              .replace(/^(["'])(.*)\1$/, '$2')
              .toLowerCase(),
          onchange: () => write(answer),
        }),
        words,
      );
    const oninput = (/** @type {{ target: HTMLInputElement }} */ { target }) => write(target.value);
    return h(
      'fieldset',
      { class: wrong.includes(key) ? 'wrong-answer' : !value.trim() && 'unanswered' },
      h('legend', { lang: !/[^\P{L}a-z]/iu.test(text) && 'en' }, text),
      wrong.includes(key) && h('p', { class: 'bad' }, `✕ ${t('This answer was wrong in the latest run.')}`),
      choices.length > 0 ? choices.map(choice) : h('input', { 'aria-label': text, value, oninput }),
    );
  };
  return h(
    'section',
    { key: answers_file, class: 'question' },
    h('p', { class: 'question-status' }, t('Answers are saved in {}', answers_file)),
    entriesIn(file.text.split('\n').map(translated)).map(field),
  );
}
