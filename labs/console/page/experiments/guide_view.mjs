// The screens of an experiment: its opening, its rounds, and its ending. Each has one blue button, which leads on.
// While a question is asked, its choices lead on instead.
import { onwardFrom } from '../course/path.mjs';
import { t, withCode } from '../labels.mjs';
import { copyable } from '../parts/copyable.mjs';
import { question } from '../parts/question.mjs';
import { h } from '../view.mjs';
import { experiments } from './catalog.mjs';
import { termsView } from './terms.mjs';

/**
 * @typedef {import('./guide.mjs').Guide} Guide
 * @typedef {import('./guide.mjs').Step} Step
 */

// The button is never `disabled`, so that it keeps the keyboard's focus between steps.
/** @type {(guide: Guide, step: Step, ...more: unknown[]) => unknown} */
function stepView(guide, step, ...more) {
  const isOff = Boolean(guide.taken) || !step.act;
  const onclick = () => isOff || guide.taken || (step.isInstant ? step.act?.() : guide.take(step));
  return [
    h(
      'p',
      { key: 'step', class: `next-step ${guide.progress.notes.interruption ? 'interrupted' : ''}` },
      !step.command &&
        !step.isBlocked &&
        h(
          'button',
          { key: 'next', class: 'plain strong', 'aria-disabled': `${isOff}`, onclick },
          step.button ?? t('Wait …'),
        ),
      more,
      h('span', { key: 'words', role: 'status' }, withCode(step.words)),
    ),
    step.command && copyable(step.command),
  ];
}

/** @type {(guide: Guide, revealed: boolean) => unknown} */
function questionView(guide, revealed) {
  const { question: text, choices } = guide.round;
  const { round, prediction = null } = guide.progress;
  return question(
    { id: `${guide.script.id}-${round}`, kind: 'predict', text, choices, chosen: prediction, revealed },
    { choose: (index) => guide.save({ prediction: index }) },
  );
}

/** @type {(guide: Guide) => unknown} */
function reminderView({ round, progress: { prediction, notes } }) {
  const isOpen = notes.stage >= (round.setup ?? 0) && !round.stages.slice(0, notes.stage).some(({ result }) => result);
  if (prediction === undefined || !isOpen) return undefined;
  return h(
    'p',
    { class: 'soft' },
    withCode(round.question),
    prediction !== null && [` ${t('Your prediction:')} `, h('b', null, withCode(round.choices[prediction].text))],
  );
}

/** @type {(guide: Guide, finding: import('./guide.mjs').Finding) => unknown} */
function answerView(guide, { isAsPlanned }) {
  if (!isAsPlanned) {
    return h(
      'p',
      { class: 'bad' },
      `! ${t('The round took another course than planned.')} `,
      guide.isAtAnswer && t('It does not answer the question, so no prediction is marked.'),
    );
  }
  if (!guide.isAtAnswer) return undefined;
  return guide.progress.prediction === null
    ? h('p', null, withCode(guide.round.choices.find((choice) => choice.correct)?.why ?? ''))
    : questionView(guide, true);
}

/** @type {(guide: Guide) => unknown} */
function roundView(guide) {
  const step = guide.taken ?? guide.nextStep();
  const { round, finding, progress } = guide;
  if (step && finding) {
    return [
      answerView(guide, finding),
      stepView(guide, step, h('button', { class: 'plain', onclick: () => guide.repeat() }, t('Repeat the round'))),
    ];
  }
  const skip = () => guide.save({ prediction: null });
  return [
    round.intro && !progress.notes.hasActed && h('p', { key: 'intro' }, withCode(round.intro)),
    step
      ? [reminderView(guide), stepView(guide, step)]
      : [questionView(guide, false), h('button', { class: 'link', onclick: skip }, t('Skip the question'))],
  ];
}

/** @type {(guide: Guide) => unknown} */
function runningView(guide) {
  const { rounds, terms } = guide.script;
  return [
    h(
      'h2',
      null,
      t('Round {} of {}: {}', guide.progress.round + 1, rounds.length, guide.round.title),
      terms && h('button', { class: 'aside', popovertarget: 'terms' }, t('Terms')),
      h('button', { class: 'aside', onclick: () => guide.leave() }, t('Leave the experiment')),
    ),
    roundView(guide),
    terms && h('div', { key: 'terms', id: 'terms', popover: true }, termsView(terms)),
  ];
}

/** @type {(guide: Guide) => unknown} */
function openingView(guide) {
  const { title, intro, terms } = guide.script;
  const start = { words: intro, button: t('Start the experiment'), act: () => guide.begin(), isInstant: true };
  return [
    h('h2', null, title, h('a', { class: 'aside', href: '/experiments' }, t('All experiments'))),
    terms && termsView(terms),
    stepView(guide, guide.obstacle ?? start),
  ];
}

/** @type {(guide: Guide, playground: unknown) => unknown} */
function taskView({ script: { task }, scene, taken }, playground) {
  const { isSolved, facts } = task.check(scene);
  return h(
    'section',
    { class: 'your-turn', 'aria-label': t('Your turn'), 'aria-busy': `${Boolean(taken)}` },
    h('h2', null, t('Your turn: {}', task.title(scene))),
    h('p', { class: 'soft' }, withCode(task.text), ' ', t('You can go on without this task.')),
    h(
      'p',
      { class: `task-state ${isSolved ? 'solved' : ''}`, role: 'status' },
      withCode(isSolved ? `✓ ${t('Solved: {}', facts)}` : `○ ${t('Not yet: {}', facts)}`),
    ),
    playground,
  );
}

/** @type {(guide: Guide, playground: unknown) => unknown} */
function endingView(guide, playground) {
  const { id, rules } = guide.script;
  const { note, lab } = experiments().filter((each) => each.id === id)[0];
  return [
    h(
      'div',
      { class: 'takeaways' },
      h('h2', null, t('What you have seen')),
      h(
        'ol',
        null,
        rules.map((rule) => h('li', null, withCode(rule))),
      ),
      h(
        'p',
        { class: 'ways' },
        onwardFrom(id),
        h('button', { class: 'link', onclick: () => guide.taken || guide.leave() }, t('Start over')),
      ),
      h(
        'p',
        { class: 'ways' },
        guide.app.console.labs !== false && [
          h('a', { href: `/notes/${note}.md` }, t('Read the note')),
          h('a', { href: `/lab/${lab}` }, t('Related lab: {}', lab)),
        ],
        h('a', { href: '/experiments' }, t('All experiments')),
      ),
    ),
    !guide.obstacle && taskView(guide, playground),
  ];
}

/** @type {Element | null} The guide's control that was last used, or that last had the focus. */
let lastControl = null;

// When a drawing removes the control that has the keyboard's focus, the guide's next control gets it.
const focusKeeping = {
  onclick: (/** @type {{ target: Element }} */ { target }) => {
    lastControl = target.closest('button');
  },
  drawn: (/** @type {Element} */ section) => {
    if (lastControl?.isConnected === false && document.activeElement === document.body) {
      const next = section.querySelector('.question:not(.revealed) .choice, .strong, .copyable button');
      if (next instanceof HTMLElement) next.focus({ preventScroll: true });
    }
    if (section.contains(document.activeElement)) lastControl = document.activeElement;
  },
};

/**
 * Draws the experiment. `playground` draws the page's own picture and buttons, which follow the
 * guide during the rounds, and are part of the task at the ending.
 * @type {(guide: Guide, playground: () => unknown) => unknown}
 */
export function guideView(guide, playground) {
  /** @type {(look: string, content: unknown) => unknown} */
  const section = (look, content) =>
    h(
      'section',
      { key: 'experiment', class: `experiment ${look}`, 'aria-label': t('Experiment'), ...focusKeeping },
      content,
    );
  if (guide.progress.isFinished) return section('ending', endingView(guide, playground()));
  // The guide comes first, because its step may capture the moment that the page draws.
  const guidance = section('', guide.isRunning ? runningView(guide) : openingView(guide));
  const picture = playground();
  const caption = h(
    'p',
    { key: 'moment', class: 'result-moment soft' },
    t('The picture shows the moment of this result.'),
  );
  return [guidance, guide.finding && picture && caption, picture];
}
