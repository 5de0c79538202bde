// One step of a lab with its example, checks, questions and hints, and the row of all steps
// (labs/cli/checklist.h).
import { t } from '../labels.mjs';
import { question } from '../parts/question.mjs';
import { correctionOf } from '../parts/verdict.mjs';
import { h } from '../view.mjs';
import { answers_file, answersForm, lacksAnswer } from './answers_form.mjs';
import { codeBlock } from './article.mjs';
import { checksView } from './checklist.mjs';
import { detailOf } from './finding_view.mjs';
import { hintsPanel } from './panels.mjs';
import { onward } from './path.mjs';
import { openQuestion } from './step_cursor.mjs';

/** @typedef {import('./types.mjs').Lab} Lab */
/** @typedef {import('./types.mjs').LabQuestion} LabQuestion */
/** @typedef {import('../places/lab.mjs').default} LabPlace */

// Returns a step's title, or else that of its stage's heading, such as "Stage 3 · Metadata". A
// teacher's step may have no title.
/** @type {(place: LabPlace, lab: Lab, step: number) => string} */
const titleOf = (place, lab, step) =>
  lab.checklist[step - 1].title.replace(/\p{P}$/u, '') || (place.stages[step]?.title.split(' · ').at(-1) ?? '');

/** @type {(place: LabPlace, lab: Lab) => unknown} */
export function stepRow(place, lab) {
  const { cursor } = place;
  /** @type {(entry: Lab['checklist'][0], at: number) => unknown} */
  const dot = (entry, at) => {
    const step = at + 1;
    const isAhead = cursor.awaitsLook(lab) && step >= cursor.current(lab);
    const state = isAhead && openQuestion(lab, step, 'look') ? 'todo' : entry.state;
    const isAsking =
      entry.state === 'done' && lab.questions.some((asked) => asked.step === step && asked.chosen === null);
    const name = [
      t('Step {}', step),
      titleOf(place, lab, step),
      { done: t('Done'), broken: t('Step {} no longer works', step), todo: '' }[state],
      isAsking && t('A question is open'),
    ]
      .filter(Boolean)
      .join(' · ');
    const isNext = cursor.isFinished(lab) && step === lab.steps_done + 1;
    return h(
      'li',
      { class: `${state} ${isAsking ? 'asking' : ''}`, 'aria-current': step === cursor.current(lab) && 'step' },
      h(
        'button',
        {
          'aria-label': name,
          title: name,
          'aria-pressed': `${cursor.tab === 'step' && step === cursor.shown(lab)}`,
          onclick: () => (isNext ? place.workOn(lab, step) : place.show(step === cursor.current(lab) ? 0 : step)),
        },
        { done: '✓', broken: '✕', todo: `${step}` }[state],
      ),
    );
  };
  return lab.steps.length > 0 && h('ol', { class: 'step-row', 'aria-label': t('Steps') }, lab.checklist.map(dot));
}

/** @type {(place: LabPlace, lab: Lab, asked: LabQuestion) => unknown} */
function questionView(place, lab, asked) {
  const { id, run, rows } = asked;
  return question(place.repeated === id ? { ...asked, chosen: null } : asked, {
    choose: (choice) => place.answerQuestion(asked, choice),
    // A prediction is not repeated, because its run has shown the answer.
    retry: asked.kind === 'predict' ? undefined : () => place.repeatQuestion(id),
    evidence:
      run &&
      (rows || asked.kind !== 'explain') &&
      h('a', { href: `/lab/${lab.id}/result?${new URLSearchParams({ run, rows })}` }, t('See it in your run')),
  });
}

const question_order = ['look', 'predict', 'explain'];

// Draws a step's questions. The last step also has those that come after it. An open question keeps
// the following ones folded, and an open form for answers.txt keeps all of them folded.
/** @type {(place: LabPlace, lab: Lab, step: number, hasForm?: boolean) => unknown[]} */
function questionsOf(place, lab, step, hasForm = false) {
  const offered = place.takesOrders && lab.folder ? lab.questions : [];
  const questions = offered
    .filter((asked) => Math.min(asked.step, lab.steps.length) === step)
    .sort((a, b) => question_order.indexOf(a.kind) - question_order.indexOf(b.kind));
  const open = questions.findIndex(({ chosen }) => chosen === null);
  return questions.map((asked, at) =>
    hasForm || (open >= 0 && at > open)
      ? h(
          'details',
          { key: `later ${asked.id}` },
          h('summary', null, t('Another question')),
          questionView(place, lab, asked),
        )
      : questionView(place, lab, asked),
  );
}

/** @type {(place: LabPlace, lab: Lab, step: number) => unknown} */
const goOn = (place, lab, step) =>
  h('button', { class: 'plain strong go-on', onclick: () => place.workOn(lab, step) }, t('Go on to step {}', step));

/** @type {(place: LabPlace, lab: Lab, step: number) => unknown} */
function finishedView(place, lab, step) {
  const hasPassed = step === lab.steps.length;
  const { proved, findings = [] } = (hasPassed && place.result.playerOf(lab, place.own)?.run.verdict) || {};
  const isLooking = place.takesOrders && place.cursor.awaitsLook(lab);
  const heading = hasPassed ? t('You have passed lab {}', lab.id) : t('Step {} is done', step);
  return h(
    'section',
    { key: 'finished', class: 'finished', 'aria-label': isLooking ? t('Look at your run') : t('Done') },
    h('h3', { role: 'status' }, isLooking ? t('Look at your run') : [h('i', { 'aria-hidden': 'true' }, '✓'), heading]),
    h(
      'div',
      { key: 'body', class: 'finished-body' },
      proved && h('p', { class: 'proved' }, proved),
      findings.map(correctionOf).map((/** @type {string=} */ text) => text && h('p', { class: 'correction' }, text)),
      questionsOf(place, lab, step),
    ),
    !isLooking && h('p', { key: 'ways', class: 'ways' }, hasPassed ? onward(lab) : goOn(place, lab, step + 1)),
  );
}

// Draws the step's text, and its example. A prediction comes between them.
/** @type {(place: LabPlace, lab: Lab, step: number, predictions?: unknown) => unknown} */
function taskOf(place, lab, step, predictions) {
  const { title, example, example_language: language } = lab.checklist[step - 1];
  const text = lab.steps[step - 1].slice(title.length);
  // The page of another text of the lab has the steps only as plain lines.
  const formatted = place.text?.steps.length === lab.steps.length ? place.text.steps[step - 1] : undefined;
  /** @type {(part: string, index: number) => unknown} */
  const withControl = (part, index) => (index % 2 ? (place.controlFor(part, lab) ?? h('code', null, part)) : part);
  return h(
    'div',
    { key: 'task', class: 'article' },
    step === 1 && place.text?.beforeSteps,
    place.stages[step]?.goal[0] ?? h('div', { class: 'step-text' }, formatted ?? text.split('`').map(withControl)),
    predictions,
    example && [h('h3', null, t('Example')), codeBlock(example, language)],
  );
}

// Draws a step's checks. The details of the failed rule are left to the result below the editor.
/** @type {(place: LabPlace, lab: Lab, step: number) => unknown} */
function checksOf(place, lab, step) {
  const explained = place.isEditing && place.result.explainedRule(lab, place.own);
  const { state, checks } = lab.checklist[step - 1];
  const [latest] = lab.runs;
  const isUntried =
    state === 'todo' &&
    (step > lab.next_graded_step || Boolean(latest && lab.step_runs[latest.id]) || place.isRunUntried(lab));
  /** @type {{ rule: string, correction?: string }[]} */
  const findings = place.result.playerOf(lab, place.own)?.run.findings ?? [];
  // A wrong prediction meets its check, but a tick would suggest that it was right.
  const shown = checks.filter(({ id }) => !findings.some(({ rule, correction }) => rule === id && correction));
  return checksView(
    shown.map((check) => {
      const detail = detailOf(check);
      if (check.state !== 'not-met') return { ...check, detail };
      if (isUntried && lab.wrong_answers.length === 0) {
        // If the result is about a later step, the check says what this step lacks.
        const isNeeded = lab.earlier_step_first && step === lab.steps_done + 1;
        const isBegun = isNeeded && checks.some((other) => other.state === 'met');
        return { ...check, state: isBegun ? 'not-met' : 'not-reached', detail: isNeeded ? detail : '' };
      }
      return { ...check, detail: check.id === explained ? '' : detail };
    }),
  );
}

/** @type {(place: LabPlace, lab: Lab, step: number) => unknown[]} */
function workView(place, lab, step) {
  const { steps, steps_done: done, next_graded_step: graded, wrong_answers: wrong } = lab;
  const current = place.cursor.current(lab);
  const hasForm = step === steps.findIndex((text) => text.includes(answers_file)) + 1;
  const form = (hasForm || (step === current && wrong.length > 0)) && place.editor && answersForm(place.editor, lab);
  const checks = checksOf(place, lab, step);
  const stage = place.stages[step];
  const questions = [form, questionsOf(place, lab, step, Boolean(form) && lacksAnswer(place.editor))];
  const isPredicting =
    step > done && (form || lab.questions.some((asked) => asked.step === step && asked.kind === 'predict'));
  const action = place.firstAction(lab);
  return [
    lab.checklist[step - 1].state === 'broken' && h('p', { class: 'bad' }, `✕ ${t('Step {} no longer works', step)}`),
    taskOf(place, lab, step, isPredicting && questions),
    checks && [h('h3', { key: 'checks' }, t('Checks')), checks],
    place.isEditing &&
      lab.runs.length === 0 &&
      step === current &&
      step >= Math.min(graded, steps.length) &&
      !/`\S*lab grade/.test(steps[step - 1]) &&
      h(
        'p',
        { key: 'how', class: 'soft how' },
        lab.checklist[step - 1].needs_edit
          ? t('When you have changed the program, click Grade to run it and check this step.')
          : t('Click Grade to run your program and check this step.'),
      ),
    !isPredicting && questions,
    stage &&
      h(
        'div',
        { key: 'stage', class: 'article stage', lang: lab.stages[step].language },
        stage.goal.slice(1),
        stage.body,
      ),
    lab.folder && step > done && step <= graded && hintsPanel(place, lab),
    step !== current
      ? h(
          'p',
          { key: 'back', class: 'ways' },
          h('button', { class: 'plain', onclick: () => place.show() }, t('Back to step {}', current)),
        )
      : !action &&
        step < Math.min(graded, steps.length) &&
        h('p', { key: 'on', class: 'ways next-action' }, goOn(place, lab, step + 1)),
  ];
}

/** @type {(place: LabPlace, lab: Lab) => unknown} */
export function stepView(place, lab) {
  const { cursor } = place;
  const step = cursor.shown(lab);
  const error = lab.steps_error && h('p', { class: 'note' }, lab.steps_error);
  const frame = { key: `step ${step}`, class: 'step', lang: lab.language, 'aria-label': t('Step') };
  if (step === 0) {
    const rest = lab.state === 'passed' ? finishedView(place, lab, 0) : questionsOf(place, lab, 0);
    return h('section', frame, error, rest, lab.folder && hintsPanel(place, lab));
  }
  const position = t('Step {} of {}', step, lab.steps.length);
  const title = titleOf(place, lab, step);
  return h(
    'section',
    frame,
    error,
    title && h('p', { class: 'position' }, position),
    h('h2', { key: 'title', tabindex: -1 }, title || position),
    cursor.isFinished(lab) && step === cursor.current(lab)
      ? [
          checksOf(place, lab, step),
          finishedView(place, lab, step),
          h('details', { key: 'text' }, h('summary', null, t("This step's text")), taskOf(place, lab, step)),
        ]
      : workView(place, lab, step),
  );
}
