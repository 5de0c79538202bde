// The tab Task of a lab: its steps and text, beside the editor with the verdict and the hints.
import { t } from '../labels.mjs';
import { h } from '../view.mjs';
import { checklist } from './checklist.mjs';
import { divider, dividerPosition } from './divider.mjs';
import { folderPanel, hintsPanel, runsPanel, startPanel } from './panels.mjs';

/** @typedef {import('./types.mjs').Lab} Lab */
/** @typedef {import('../places/lab.mjs').default} LabPlace */

// The other texts of the lab's folder, in the order of their names.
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
function underEditor(place, lab) {
  const endedEarly = place.result.playerOf(lab, place.own)?.run.verdict?.ended_early;
  return [
    divider('horizontal', t('The height of the editor'), place.app.redraw),
    h(
      'div',
      { key: `under ${place.own?.began_ms}`, class: 'under-editor' }, // a new run scrolls to the top
      place.result.brief(lab, place.own),
      (!endedEarly || place.wantsHint) && hintsPanel(place, lab),
      folderPanel(place, lab),
    ),
  ];
}

/** @type {(place: LabPlace, lab: Lab) => unknown} */
export const taskView = (place, lab) =>
  h(
    'div',
    {
      class: `task ${place.isEditing ? 'editing' : ''}`,
      style: { '--text-width': dividerPosition('vertical'), '--editor-height': dividerPosition('horizontal') },
    },
    h(
      'aside',
      null,
      lab.folder && place.editor?.view(),
      place.isEditing
        ? underEditor(place, lab)
        : [lab.folder ? folderPanel(place, lab) : startPanel(place, lab), hintsPanel(place, lab), runsPanel(lab, 5)],
    ),
    place.isEditing && divider('vertical', t('The width of the text'), place.app.redraw),
    h(
      'div',
      null,
      lab.folder && checklist(place, lab),
      lab.text.language !== lab.language &&
        lab.languages.includes(lab.language) &&
        h('p', { class: 'soft untranslated' }, t('This text has no translation into your language.')),
      place.article,
      place.query.text && neighbors(lab),
    ),
  );
