// A question with choices. It has no state: a lab keeps its answers with the progress, an experiment in the page.
import { t, withCode } from '../labels.mjs';
import { h } from '../view.mjs';

/**
 * @typedef {{ text: string, why?: string, correct?: boolean }} Choice
 * @typedef {object} Question
 * @property {string} id
 * @property {string} kind One of "predict", "explain" and "look".
 * @property {string} text
 * @property {Choice[]} choices
 * @property {number | null} chosen
 * @property {boolean} revealed Whether the correct answer is shown. Until then, the choice can be
 *   changed.
 * @property {boolean} [isSending] True while the choice is on its way to the server.
 * @typedef {{ choose: (index: number) => void, retry?: () => void, evidence?: unknown }} Actions
 */

/** @type {(asked: Question) => boolean} */
export const isCorrect = ({ choices, chosen }) => chosen !== null && Boolean(choices[chosen].correct);

/** @type {(asked: Question) => string} */
export function statusOf(asked) {
  const isPrediction = asked.kind === 'predict';
  if (asked.chosen === null || asked.isSending) return isPrediction ? t('What do you predict?') : t('Question');
  if (!asked.revealed) return t('Your prediction is noted. The run will show the answer.');
  if (isCorrect(asked)) return `✓ ${isPrediction ? t('Your prediction was correct.') : t('That is correct.')}`;
  return `✕ ${isPrediction ? t('Your prediction was not correct.') : t('That is not correct.')}`;
}

/** @type {(asked: Question, actions: Actions) => unknown} */
export function question(asked, { choose, retry, evidence }) {
  const { id, text, choices, chosen } = asked;
  const revealed = asked.revealed && chosen !== null;
  /** @type {(choice: Choice, index: number) => unknown} */
  const choice = ({ text: words, why = '', correct }, index) => {
    const isChosen = index === chosen;
    const isExplained = revealed && (isChosen || correct);
    const sign = isExplained ? (correct ? '✓' : '✕') : isChosen ? '●' : '○';
    return h(
      'div',
      { class: isExplained ? (correct ? 'correct' : 'incorrect') : '' },
      h(
        'button',
        {
          class: 'choice',
          'aria-pressed': `${isChosen}`,
          'aria-disabled': `${revealed}`,
          onclick: () => revealed || choose(index),
        },
        h('i', { 'aria-hidden': `${!isExplained}` }, sign),
        h('span', null, withCode(words)),
      ),
      isExplained && h('p', { class: 'explanation' }, withCode(why)),
    );
  };
  return h(
    'section',
    { key: id, class: `question ${revealed ? 'revealed' : ''} ${chosen === null ? 'unanswered' : ''}` },
    h('p', { class: 'question-status', 'aria-live': 'polite' }, statusOf(asked)),
    h('p', { id: `question-${id}` }, withCode(text)),
    h('div', { role: 'group', 'aria-describedby': `question-${id}` }, choices.map(choice)),
    (revealed || asked.kind === 'look') &&
      h(
        'div',
        { class: 'question-links' },
        evidence,
        revealed && retry && !isCorrect(asked) && h('button', { class: 'link', onclick: retry }, t('Answer again')),
      ),
  );
}
