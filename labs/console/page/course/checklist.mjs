// A lab's steps, and which of them the latest grade found done (labs/cli/checklist.h).
import { t, withCode } from '../labels.mjs';
import { h } from '../view.mjs';

// The finding stands below the step that comes next.
/** @type {(lab: import('./types.mjs').Lab, finding: unknown) => unknown} */
export function checklist({ steps, steps_done: done, language }, finding) {
  /** @type {(text: string, at: number) => unknown} */
  const step = (text, at) =>
    h(
      'li',
      { key: at, class: at < done ? 'done' : '', 'aria-current': at === done && 'step' },
      h(
        'p',
        { title: text },
        h(
          'i',
          { role: 'img', 'aria-label': at < done ? t('Done') : t('To do') },
          at < done ? '✓' : at === done ? '→' : '○',
        ),
        `${at + 1}. `,
        withCode(text),
      ),
      at === done && finding,
    );
  return h(
    'div',
    { key: 'steps', lang: language },
    done >= steps.length && finding,
    steps.length > 0 && h('ol', { key: 'list', class: 'checklist', 'aria-label': t('Steps') }, steps.map(step)),
  );
}
