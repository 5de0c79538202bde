// The course: /course. The steps of the learner's path, the one to take next, and the ways to everything else.
// /course?path=ID shows another path, and offers to take it.
import { allPaths, chooseStarter, kindOf, loadPath, loadedPath, nextStep, takePathButton } from '../course/path.mjs';
import { deeper, minutesLeft, pathCards } from '../course/path_cards.mjs';
import { duration } from '../course/words.mjs';
import { t } from '../labels.mjs';
import { h } from '../view.mjs';

/** @typedef {import('../course/path.mjs').Step} Step */

/** @type {(step: Step, next?: Step) => unknown} */
const stepView = (step, next) =>
  h(
    'li',
    { key: step.id },
    h(
      'a',
      { href: step.address, class: step.done ? 'done' : '', 'aria-current': step.id === next?.id && 'step' },
      h('i', { role: 'img', 'aria-label': step.done ? t('Done') : t('Not done yet') }, step.done && '✓'),
      h('b', null, step.title),
      h('small', null, `${kindOf(step)} · ${duration(step.minutes)}`),
    ),
  );

/** @type {(steps: Step[], next?: Step) => unknown} */
const partsView = (steps, next) =>
  h(
    'div',
    { class: 'path-parts' },
    [...Map.groupBy(steps, ({ part }) => part)].map(([part, own]) =>
      h(
        'section',
        { key: part, 'aria-label': part },
        h('h2', null, part),
        h(
          'ol',
          null,
          own.map((step) => stepView(step, next)),
        ),
      ),
    ),
  );

export default class CourseOverview {
  /** @param {import('../place.mjs').App} app */
  constructor(app) {
    this.app = app;
    this.wanted = new URLSearchParams(location.search).get('path');
    this.reload = () => loadPath(app); // a terminal or another tab may have finished a step
    addEventListener('focus', this.reload);
    if (loadedPath()) this.ready = this.reload();
  }

  get title() {
    return t('Course');
  }

  close() {
    removeEventListener('focus', this.reload);
  }

  /** @type {(starters: { id: string, name: string }[], shown?: string) => unknown} */
  starterChoice(starters, shown) {
    const onchange = (/** @type {{ target: HTMLSelectElement }} */ { target }) => chooseStarter(target.value);
    return h(
      'label',
      null,
      ` · ${t('your programs are in')} `,
      h(
        'select',
        { onchange, disabled: Boolean(this.app.console.why_no_grading) },
        starters.map(({ id, name }) => h('option', { value: id, selected: id === shown }, name)),
      ),
    );
  }

  /** @type {(steps: Step[], next?: Step) => unknown} */
  onward(steps, next) {
    const isBegun = steps.some(({ done }) => done);
    return next
      ? h(
          'a',
          { class: 'plain strong', href: next.address },
          isBegun ? t('Continue: {} →', next.title) : t('Start: {} →', next.title),
        )
      : h('a', { class: 'plain strong', href: '/course/end' }, t('See what you can do now →'));
  }

  view() {
    const position = loadedPath();
    if (!position) return this.app.waiting(t('Loading the course …'));
    const { starter, starters = [] } = position;
    const hasLabs = this.app.console.labs !== false;
    const paths = allPaths();
    const path = paths.find(({ id }) => id === this.wanted) ?? paths.at(0);
    if (!path) return h('main', { class: 'welcome path' }, h('h1', null, this.title), deeper(hasLabs));
    const { steps } = path;
    const isOwn = path.id === position.path;
    const next = isOwn ? nextStep() : undefined;
    const minutes = minutesLeft(steps);
    return h(
      'main',
      { class: 'welcome path' },
      h(
        'div',
        { class: 'path-head' },
        h(
          'div',
          null,
          h('h1', null, path.title),
          h('p', { class: 'goal' }, path.goal),
          h(
            'p',
            { class: 'lead' },
            t('{} of {} done', steps.filter(({ done }) => done).length, steps.length),
            minutes > 0 && ` · ${t('about {} to go', duration(minutes))}`,
            starters.length > 0 && this.starterChoice(starters, starter),
          ),
        ),
        isOwn ? this.onward(steps, next) : takePathButton(path, t('Take this path →')),
      ),
      partsView(steps, next),
      pathCards(paths.filter((other) => other !== path)),
      deeper(hasLabs),
    );
  }
}
