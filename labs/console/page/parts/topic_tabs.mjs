// The two pages of a topic.
import { path } from '../api.mjs';
import { h } from '../view.mjs';

/**
 * @param {string} name
 * @param {string} here
 */
export const topicTabs = (name, here) =>
  h(
    'nav',
    { class: 'topic-tabs', 'aria-label': 'Topic' },
    [
      ['Messages', path('t', name)],
      ['Configuration', path('t', name, 'config')],
    ].map(([title, href]) => h('a', { href, 'aria-current': title === here ? 'page' : undefined }, title)),
  );
