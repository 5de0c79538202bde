// A lab's steps with their questions, and which steps the latest grade found done (labs/cli/checklist.h).
import { t, withCode } from '../labels.mjs';
import { question, statusOf } from '../parts/question.mjs';
import { h } from '../view.mjs';
import { answers_file, answersForm } from './answers_form.mjs';
import { folding } from './folding.mjs';

/** @typedef {import('./types.mjs').Lab} Lab */
/** @typedef {import('./types.mjs').LabQuestion} LabQuestion */
/** @typedef {import('../places/lab.mjs').default} LabPlace */

/** @type {(place: LabPlace, lab: Lab, asked: LabQuestion) => unknown} */
function questionView(place, lab, asked) {
  const { id, run, rows } = asked;
  const view = question(place.repeated === id ? { ...asked, chosen: null } : asked, {
    choose: (choice) => place.answerQuestion(id, choice),
    retry: () => place.repeatQuestion(id),
    evidence:
      run &&
      (rows || asked.kind === 'predict') &&
      h('a', { href: `/lab/${lab.id}/result?${new URLSearchParams({ run, rows })}` }, t('See it in your run')),
  });
  if (asked.step >= lab.steps_done || run === lab.runs[0]?.id) return view;
  const summary = h('summary', null, asked.chosen === null ? t('A question is open') : statusOf(asked));
  return folding({ key: id, class: 'earlier-question' }, false, summary, view);
}

/** @type {(place: LabPlace, lab: Lab) => unknown} */
export function checklist(place, lab) {
  const { steps, steps_done: done, next_graded_step: reached } = lab;
  const questions = place.takesOrders ? lab.questions : [];
  const withAnswers = steps.findIndex((text) => text.includes(answers_file));
  /** @type {(part: string, index: number) => unknown} */
  const withControl = (part, index) => (index % 2 ? (place.controlFor(part, lab) ?? h('code', null, part)) : part);
  /** @type {(text: string, at: number) => unknown} */
  const step = (text, at) => {
    const own = questions.filter((asked) => asked.step === at + 1);
    const isOpen = own.some(({ chosen }) => chosen === null);
    const isNear = at + 1 >= done && at < reached;
    const [sign, state] =
      at >= done ? [at === done ? '→' : '○', t('To do')] : isOpen ? ['?', t('A question is open')] : ['✓', t('Done')];
    return h(
      'li',
      { key: at, class: at < done ? 'done' : '', 'aria-current': at === done && 'step' },
      h(
        'p',
        isNear ? null : { class: 'distant', title: text },
        h('i', { role: 'img', 'aria-label': state }, sign),
        `${at + 1}. `,
        isNear ? text.split('`').map(withControl) : withCode(text),
      ),
      sign === '?' && h('small', { class: 'soft' }, t('? = the step is done, but has an unanswered question')),
      own.map((asked) => questionView(place, lab, asked)),
      at === withAnswers && at < reached && place.editor && answersForm(place.editor, at + 1 < done),
    );
  };
  return h(
    'div',
    { key: 'steps', lang: lab.language },
    lab.steps_error && h('p', { class: 'note' }, lab.steps_error),
    steps.length > 0 && h('ol', { key: 'list', class: 'checklist', 'aria-label': t('Steps') }, steps.map(step)),
    questions.filter((asked) => asked.step > steps.length).map((asked) => questionView(place, lab, asked)),
  );
}
