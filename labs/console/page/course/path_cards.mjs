// What the Course page and a path's last page offer besides the path: the other paths, and everything else.
import { t } from '../labels.mjs';
import { h } from '../view.mjs';
import { loadedPath } from './path.mjs';
import { duration } from './words.mjs';

/** @typedef {import('./path.mjs').Path} Path */

/** @type {(steps: Path['steps']) => number} */
export const minutesLeft = (steps) => steps.reduce((sum, { done, minutes }) => sum + (done ? 0 : minutes), 0);

/** @type {(path: Path) => unknown} */
function pathCard({ id, title, goal, steps }) {
  const position = loadedPath();
  const first = position?.paths[0];
  const minutes = minutesLeft(steps);
  const facts = [
    id === position?.path && t('Your path'),
    t('{} of {} done', steps.filter(({ done }) => done).length, steps.length),
    minutes > 0 && t('about {} to go', duration(minutes)),
    first && first.id !== id && !first.steps.every(({ done }) => done) && t('builds on “{}”', t(first.title)),
  ];
  return h(
    'li',
    { key: id },
    h(
      'a',
      { href: `/course?${new URLSearchParams({ path: id })}` },
      h('h3', null, title),
      h('p', null, goal),
      h('small', null, facts.filter(Boolean).join(' · ')),
    ),
  );
}

/** @type {(paths: Path[]) => unknown} */
export const pathCards = (paths) =>
  paths.length > 0 &&
  h(
    'section',
    { key: 'others', class: 'other-paths', 'aria-label': t('Other paths') },
    h('h2', null, t('Other paths')),
    h('ul', { class: 'ways-on' }, paths.map(pathCard)),
  );

/** @type {(hasLabs: boolean) => unknown} */
export const deeper = (hasLabs) =>
  h(
    'p',
    { key: 'deeper', class: 'path-ways deeper' },
    h('b', null, t('Go deeper')),
    hasLabs && h('a', { href: '/labs' }, t('All labs')),
    h('a', { href: '/experiments' }, t('All experiments')),
    hasLabs && h('a', { href: '/drills' }, t('All drills')),
  );
