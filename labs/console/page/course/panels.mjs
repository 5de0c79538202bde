// Beside a lab's text: starting it, its folder, its hints and its runs.
import { t, withCode } from '../labels.mjs';
import { clock, day } from '../model/text.mjs';
import { h } from '../view.mjs';
import { folding } from './folding.mjs';
import { outcomeOf } from './words.mjs';

/** @typedef {import('./types.mjs').Lab} Lab */
/** @typedef {import('../places/lab.mjs').default} LabPlace */

/** @type {(name: string, ...children: unknown[]) => unknown} */
const panel = (name, ...children) => h('section', { class: 'panel', 'aria-label': name }, children);

/**
 * @param {LabPlace} place
 * @param {Lab} lab
 * @param {'start' | 'reset'} what
 */
function starterForm(place, lab, what) {
  const { starters, starter: chosen, preferred_starters: preferred, lacks_python: lacksPython } = lab;
  const submit = (/** @type {Event} */ event) => {
    event.preventDefault();
    return place.start(what);
  };
  const isBusy = `${place.busy === what}`;
  const { name: chosenName = '', trouble } = starters.find(({ id }) => id === chosen) ?? {};
  // A learner who has chosen a language is not asked again.
  const isSettled = what === 'start' && chosenName && chosen === preferred[0] && !trouble && !place.isChoosing;
  const change = () => {
    Object.assign(place, { isChoosing: true, focused: '.starters :checked' });
    place.app.redraw();
  };
  return h(
    'form',
    { onsubmit: submit },
    isSettled &&
      h(
        'p',
        null,
        t('Your programs are in {}.', chosenName),
        ' ',
        h('button', { type: 'button', class: 'link', onclick: change }, t('Change it')),
      ),
    !isSettled &&
      starters.length > 0 &&
      h(
        'div',
        { class: 'starters', role: 'radiogroup', 'aria-label': t('Programming language') },
        starters.map(({ id, name }) =>
          h(
            'label',
            null,
            h('input', { type: 'radio', name: 'starter', checked: id === chosen, onchange: () => place.choose(id) }),
            name,
          ),
        ),
      ),
    trouble && h('p', { class: 'bad' }, `! ${trouble}`),
    what === 'start' &&
      lacksPython &&
      h(
        'p',
        { class: 'soft' },
        t("The start also downloads Python's Kafka client with pip, into kraftlab's own folder."),
      ),
    what === 'start'
      ? h('button', { class: 'plain strong', 'aria-disabled': isBusy }, t('Start the lab'))
      : h('button', { class: 'plain', 'aria-disabled': isBusy }, t('Move my files aside and start over')),
  );
}

/** @type {(place: LabPlace, lab: Lab) => unknown} */
export const startPanel = (place, lab) =>
  panel(
    t('Start'),
    h('h2', null, t('Start')),
    place.takesOrders
      ? [h('p', { class: 'soft' }, t('You get a program to complete.')), starterForm(place, lab, 'start')]
      : h(
          'p',
          { class: 'soft' },
          withCode(
            t(
              'This page is read-only: {}. In a terminal, run `./lab start {}`.',
              place.app.console.why_no_grading ?? '',
              lab.id,
            ),
          ),
        ),
  );

/** @type {(place: LabPlace, lab: Lab) => unknown} */
export const folderPanel = (place, lab) =>
  panel(
    t('Your folder'),
    h('h2', null, t('Your folder')),
    place.notice && h('p', { role: 'status' }, place.notice),
    folding(
      { key: `folder ${place.isEditing}`, class: '' },
      !place.isEditing,
      h('summary', null, t('For your own editor')),
      h(
        'p',
        { class: 'folder' },
        h(
          'code',
          null,
          lab.folder?.split(/(?<=\/)/).map((part) => h('span', null, part)),
        ),
      ),
      h(
        'p',
        { class: 'files' },
        lab.files.slice(0, 12).map((name) => [h('code', null, name), ' ']),
        lab.files.length > 12 && '…',
      ),
    ),
    place.takesOrders &&
      h(
        'details',
        { key: `again ${place.notice}` },
        h('summary', null, t('Start over, or change the language')),
        starterForm(place, lab, 'reset'),
      ),
  );

/** @type {(place: LabPlace, lab: Lab) => unknown} */
export function hintsPanel(place, { hints: { length: read }, hint_count: count, hint_step: step, language }) {
  // A new hint closes the ones before it.
  const hint = (/** @type {unknown} */ body, /** @type {number} */ index) =>
    folding(
      { key: `${step} ${index} of ${read}`, class: 'hint' },
      index + 1 === read,
      h('summary', null, t('Hint {}', index + 1)),
      h('div', { class: 'article', lang: language }, body),
    );
  return (
    count > 0 &&
    (read > 0 || place.takesOrders) &&
    panel(
      t('Hints'),
      place.hints.map(hint),
      read < count &&
        place.takesOrders &&
        h(
          'button',
          {
            key: 'more',
            class: 'plain next-hint',
            'aria-disabled': `${place.busy === 'hint'}`,
            title: t('Hints have no penalty'),
            onclick: () => place.hint(),
          },
          t('Show hint {}', read + 1),
        ),
    )
  );
}

/** @type {(lab: Lab, most: number, shown?: string) => unknown} */
export const runsPanel = (lab, most, shown) =>
  lab.runs.length > 0 &&
  panel(
    t('Runs'),
    h('h2', null, t('Runs')),
    h(
      'ul',
      { class: 'lab-runs' },
      lab.runs
        .slice(0, most)
        .map((run) => ({ ...run, ...outcomeOf(lab, run) }))
        .map(({ id, words, isBad, headline, time_ms: time }) =>
          h(
            'li',
            { key: id },
            h(
              'a',
              { href: `/lab/${lab.id}/result?run=${encodeURIComponent(id)}`, 'aria-current': id === shown && 'true' },
              h('span', { class: isBad ? 'bad' : '' }, words),
              ' ',
              h('span', { class: 'what' }, headline),
              ' ',
              h('span', { class: 'soft' }, `${day(time)} ${clock(time).slice(0, 8)}`),
            ),
          ),
        ),
    ),
  );

/** @type {(lab: Lab) => unknown} */
export const missingPackages = ({ id, missing }) =>
  h(
    'div',
    { class: 'note lacking' },
    h(
      'p',
      null,
      h('b', null, t('! This lab needs packages that are not installed.')),
      ' ',
      withCode(t('In a terminal, `./lab start {}` offers to install them:', id)),
    ),
    h(
      'ul',
      null,
      missing.map((line) => h('li', null, line)),
    ),
  );
