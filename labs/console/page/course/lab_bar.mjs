// The row at the top of a lab: its title, its steps, and the buttons that run the program.
import { t } from '../labels.mjs';
import { menu } from '../parts/menu.mjs';
import { h } from '../view.mjs';
import { folderPanel } from './panels.mjs';
import { nextStep, wayTo } from './path.mjs';
import { stepRow } from './step_view.mjs';
import { duration, outcomeOf, stateWord } from './words.mjs';

/** @typedef {import('./types.mjs').Lab} Lab */
/** @typedef {import('../places/lab.mjs').default} LabPlace */

/** @type {(place: LabPlace, lab: Lab) => unknown[]} */
const pages = (place, lab) =>
  [
    ['task', '', t('Task')],
    ['result', '/result', t('Result')],
    ['solutions', '/solutions', t('Solutions')],
  ]
    .filter(([tab]) => tab !== 'task' || place.tab !== 'task')
    .map(([tab, end, name]) =>
      h('a', { href: `/lab/${lab.id}${end}`, 'aria-current': tab === place.tab && 'page' }, name),
    );

/** @type {(place: LabPlace, lab: Lab) => unknown} */
function status({ own }, lab) {
  const latest = lab.runs[0] && outcomeOf(lab, lab.runs[0]);
  const isBad = !own?.running && latest?.isBad;
  const running = own?.trying ? t('Running …') : t('Grading …');
  const words = own?.running ? running : latest && t('Latest grade: {}', latest.words);
  return h(
    'span',
    { key: 'status', class: 'status', role: 'status' },
    words && h('a', { class: isBad ? 'bad' : 'soft', href: `/lab/${lab.id}/result` }, words),
  );
}

/** @type {(place: LabPlace) => unknown} */
const watchBox = (place) =>
  h(
    'label',
    { key: 'watch' },
    h('input', {
      type: 'checkbox',
      checked: place.willWatch ?? place.own?.watching ?? false,
      onchange: (/** @type {{ target: HTMLInputElement }} */ { target }) => place.watch(target.checked),
    }),
    ` ${place.isEditing ? t('Grade on each save') : t('on each save')}`,
  );

// Whether Grade is the highlighted button. It is, unless the page highlights another one, which
// leads to a prediction, to the editor, to a step or beyond a passed lab.
/** @type {(place: LabPlace, lab: Lab) => boolean} */
function isGradeNext(place, lab) {
  const { tab, cursor } = place;
  if (tab !== 'task' || lab.steps.length === 0) return lab.state !== 'passed';
  if (place.firstAction(lab)) return false;
  if (cursor.tab !== 'step') return cursor.tab === 'text';
  const step = cursor.current(lab);
  const leadsOn = cursor.isFinished(lab) || step < Math.min(lab.next_graded_step, lab.steps.length);
  return cursor.shown(lab) !== step || !leadsOn;
}

/** @type {(place: LabPlace, lab: Lab) => unknown} */
function controls(place, lab) {
  const { running = false } = place.own ?? {};
  const isBusy = running || place.isBehind || place.result.requested !== '';
  return h(
    'span',
    { key: 'controls', class: 'controls' },
    running &&
      h(
        'button',
        { key: 'stop', class: 'plain', 'aria-disabled': `${place.busy === 'stop'}`, onclick: () => place.stop() },
        t('Stop'),
      ),
    lab.can_try &&
      h(
        'button',
        {
          key: 'try',
          class: 'plain',
          title: t('Run your program without faults or a verdict'),
          onclick: () => place.grade('try'),
        },
        t('Run'),
      ),
    h(
      'button',
      {
        key: 'grade',
        class: `plain grade ${isGradeNext(place, lab) ? 'strong' : ''}`,
        title: 'g, Ctrl-Enter',
        'aria-disabled': `${isBusy}`,
        onclick: () => place.grade(),
      },
      t('Grade'),
    ),
    place.isEditing
      ? menu(
          'lab-menu',
          { sign: '⋯', class: 'plain', 'aria-label': t('More about this lab') },
          pages(place, lab),
          watchBox(place),
          folderPanel(place, lab),
        )
      : watchBox(place),
  );
}

/** @type {(place: LabPlace, lab: Lab) => unknown} */
export function labBar(place, lab) {
  const next = lab.state === 'passed' && place.tab !== 'task' && wayTo(nextStep(lab.ahead));
  const fact = lab.state === 'passed' ? stateWord(lab.state) : !lab.folder && lab.minutes > 0 && duration(lab.minutes);
  return h(
    'div',
    { class: 'lab-bar' },
    h('h1', null, h('span', { lang: lab.language }, `${lab.id} ${lab.title}`), fact && h('small', null, fact)),
    place.tab === 'task' && stepRow(place, lab),
    !place.isEditing && lab.folder && h('nav', { key: 'pages', 'aria-label': t('This lab') }, pages(place, lab)),
    h('span', { key: 'room', class: 'room' }),
    next && h('a', { class: 'onward', href: next.address }, next.words),
    !place.isEditing && !next && status(place, lab),
    place.languageChoice(),
    place.takesOrders
      ? lab.folder && controls(place, lab)
      : h('span', { class: 'soft' }, t('Grade in a terminal:'), ' ', h('code', null, `./lab grade ${lab.id}`)),
  );
}
