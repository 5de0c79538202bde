// The words that the pages of the drills share, and the inline Markdown of a drill's texts.
import { t, withCode } from '../labels.mjs';
import { h } from '../view.mjs';

export const method_note = '/notes/troubleshooting.md';

/** @type {(difficulty: number) => string} */
export const difficultyOf = (difficulty) => [t('easy'), t('medium'), t('hard')][difficulty - 1];

/** @type {(drill: import('./types.mjs').Listed) => string} */
export const effortOf = ({ difficulty, minutes }) => `${difficultyOf(difficulty)} · ${t('about {} min', minutes)}`;

// Returns the console's address for a link to a path in the checkout. Only notes and labs have one.
/** @type {(target: string) => string | undefined} */
function addressOf(target) {
  const lab = /^labs\/(\d+)_/.exec(target)?.[1];
  if (lab) return `/lab/${lab}`;
  return target.startsWith('notes/') ? `/${target.replace(/\.[a-z]{2}\.md/, '.md')}` : undefined;
}

/** @type {(text: string) => unknown[]} */
export const inline = (text) =>
  text.split(/(`[^`]*`|\[[^[\]]+\]\([^()\s]+\))/).map((part) => {
    const [, words, target] = /^\[(.+)\]\((.+)\)$/s.exec(part) ?? [];
    if (!target) return withCode(part);
    const href = addressOf(target);
    return href ? h('a', { href }, withCode(words)) : withCode(words);
  });
