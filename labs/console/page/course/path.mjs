// Where the course goes on. Who has chosen a lab from the short path is led along it, until they choose
// one from the whole course.
import { t } from '../labels.mjs';
import { h } from '../view.mjs';

/** @typedef {import('./types.mjs').Lab} Lab */

/** @type {(isShort: boolean) => () => void} */
export const choosing = (isShort) => () => localStorage.setItem('path', isShort ? 'short' : 'whole');

const isOnShortPath = () => localStorage.getItem('path') === 'short';

/** @type {(lab: Lab) => import('./types.mjs').Summary | null} */
export const nextAfter = (lab) => (isOnShortPath() && lab.next_on_short_path) || lab.next;

// After a pass.
/** @type {(lab: Lab) => unknown[]} */
export function onward(lab) {
  const { id, next, next_on_short_path: short } = lab;
  /** @type {(to: { id: string }, words: string, isShort: boolean) => unknown} */
  const way = (to, words, isShort) =>
    h(
      'a',
      {
        class: `plain ${to.id === nextAfter(lab)?.id ? 'strong' : ''}`,
        href: `/lab/${to.id}`,
        onclick: short?.id === next?.id ? undefined : choosing(isShort),
      },
      words,
    );
  return [
    lab.short &&
      !short &&
      h(
        'a',
        { class: 'plain', href: '/cluster?experiment' },
        t('The short path ends here. Now kill a leader yourself'),
      ),
    next && way(next, t('Go on: {}', next.title), false),
    short && short.id !== next?.id && way(short, t('On the short path: {}', short.title), true),
    h('a', { class: 'plain', href: `/lab/${id}/solutions` }, t('Compare with the solutions')),
  ];
}
