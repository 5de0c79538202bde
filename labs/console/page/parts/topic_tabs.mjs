// The two pages of a topic.
import { path } from '../api.mjs';
import { t } from '../labels.mjs';
import { h } from '../view.mjs';

/**
 * @param {string} name
 * @param {string} here
 */
export const topicTabs = (name, here) =>
  h(
    'nav',
    { class: 'topic-tabs', 'aria-label': t('Topic') },
    [
      ['Messages', t('Messages'), path('t', name)],
      ['Configuration', t('Configuration'), path('t', name, 'config')],
    ].map(([id, title, href]) => h('a', { href, 'aria-current': id === here ? 'page' : undefined }, title)),
  );
