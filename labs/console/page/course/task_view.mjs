// The tab Task of a lab: one step or its text, beside the editor and the result.
import { t, withCode } from '../labels.mjs';
import { h } from '../view.mjs';
import { briefResult } from './brief_result.mjs';
import { divider, dividerPosition } from './divider.mjs';
import { folderPanel, runsPanel, startPanel } from './panels.mjs';
import { stepView } from './step_view.mjs';

/** @typedef {import('./types.mjs').Lab} Lab */
/** @typedef {import('../places/lab.mjs').default} LabPlace */

// Links to the previous and the next text in the lab's folder, in the order of their names.
/** @param {Lab} lab */
function neighbors({ id, text, texts }) {
  const own = texts.filter(({ address }) => address.startsWith(`/lab/${id}/`));
  const place = own.findIndex((each) => each.path === text.path);
  return h(
    'p',
    { class: 'ways' },
    place > 0 && h('a', { href: own[place - 1].address }, t('← Previous')),
    h('a', { href: `/lab/${id}` }, t('Overview')),
    place + 1 < own.length && h('a', { href: own[place + 1].address }, t('Next →')),
  );
}

/** @type {(place: LabPlace, lab: Lab) => unknown} */
function tabs(place, lab) {
  const { cursor, query, text } = place;
  /** @type {(tab: 'step' | 'goal' | 'text', name: string) => unknown} */
  const tab = (which, name) =>
    h('button', { key: which, 'aria-pressed': `${cursor.tab === which}`, onclick: () => place.openTab(which) }, name);
  return h(
    'div',
    { class: 'tabs' },
    (lab.folder || lab.steps.length > 0) && tab('step', lab.steps.length > 0 ? t('Step') : t('Hints')),
    !query.text && tab('goal', t('Goal and background')),
    (query.text || text?.background) && tab('text', t('Whole text')),
  );
}

/** @type {(place: LabPlace, lab: Lab) => unknown} */
function textView(place, lab) {
  const { cursor, query, text } = place;
  const language = lab.text.language;
  return h(
    'div',
    { key: cursor.tab },
    !query.text &&
      h(
        'section',
        { class: 'article goal', lang: language, 'aria-label': t('Goal') },
        text?.goal.length ? text.goal : h('p', null, withCode(lab.goal)),
      ),
    language !== lab.language &&
      lab.languages.includes(lab.language) &&
      h('p', { class: 'soft untranslated' }, t('This text has no translation into your language.')),
    h(
      'article',
      { key: 'text', class: 'article', lang: language },
      query.text && text?.heading,
      (cursor.tab === 'goal' && text?.background) || text?.body,
    ),
    query.text && neighbors(lab),
  );
}

// Draws the blue button below the text, unless Grade or a button of the step leads on.
/** @type {(place: LabPlace, lab: Lab) => unknown} */
function nextAction(place, lab) {
  const { cursor } = place;
  if (!lab.folder || lab.steps.length === 0) return undefined;
  /** @type {(words: string, onclick: () => void) => unknown} */
  const button = (words, onclick) =>
    h('p', { key: 'next', class: 'ways next-action' }, h('button', { class: 'plain strong', onclick }, words));
  const action = place.firstAction(lab);
  if (cursor.tab === 'goal' || (action && cursor.tab === 'text')) {
    return button(t('Go to step {}', cursor.current(lab)), () => place.show());
  }
  if (action === 'predict') return button(t('Make your prediction'), () => place.askPrediction());
  return action === 'edit' && button(t('Go to the editor'), () => place.startEditing(lab));
}

/** @type {(place: LabPlace, lab: Lab) => unknown} */
export function taskView(place, lab) {
  const { cursor, isEditing } = place;
  const result = isEditing && briefResult(place, lab);
  const texts = h(
    'div',
    { key: 'texts', class: 'texts' },
    tabs(place, lab),
    h(
      'div',
      { key: `${cursor.tab} ${cursor.shown(lab)}`, class: 'pane' },
      cursor.tab === 'step' ? stepView(place, lab) : textView(place, lab),
    ),
    nextAction(place, lab),
  );
  const work = h(
    'aside',
    { key: 'work' },
    lab.folder && place.editor?.view(),
    result && [divider('horizontal', t('The height of the editor'), place.app.redraw), result],
    !isEditing && [lab.folder ? folderPanel(place, lab) : startPanel(place, lab), runsPanel(lab, 5)],
  );
  const looks = [isEditing && 'editing', place.editor?.hasTyped && 'typing', place.stages[1] && 'in-stages'];
  return h(
    'div',
    {
      class: ['task', ...looks].filter(Boolean).join(' '),
      style: { '--text-width': dividerPosition('vertical'), '--editor-height': dividerPosition('horizontal') },
    },
    isEditing ? [texts, divider('vertical', t('The width of the text'), place.app.redraw), work] : [work, texts],
  );
}
