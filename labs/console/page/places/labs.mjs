// Labs: /labs. The chapters of the course, the reader's progress, and the lab to do next.
import { CoursePlace } from '../course/course_place.mjs';
import { choosing } from '../course/path.mjs';
import { duration, stateWord } from '../course/words.mjs';
import { t, withCode } from '../labels.mjs';
import { h } from '../view.mjs';

/** @typedef {import('../course/types.mjs').Summary} Summary */

/** @type {(labs: Summary[]) => number} */
const minutesOf = (labs) => labs.reduce((sum, lab) => sum + lab.minutes, 0);
/** @type {(labs: Summary[]) => Summary[]} */
const notPassed = (labs) => labs.filter((lab) => lab.state !== 'passed');

/** @extends {CoursePlace<import('../course/types.mjs').Chapters>} */
export default class LabsPlace extends CoursePlace {
  title = 'Labs';

  /** @param {import('../course/types.mjs').App} app */
  constructor(app) {
    super(app, '/api/labs');
  }

  about() {
    return this.busyLab();
  }

  view() {
    if (!this.answer) return this.waiting('Loading the labs …');
    const { chapters, next, language } = this.answer;
    const labs = chapters.flatMap((chapter) => chapter.labs);
    const left = notPassed(labs);
    return this.main(
      h(
        'div',
        { class: 'map' },
        h(
          'div',
          { class: 'title-row' },
          h(
            'h1',
            null,
            t('Labs'),
            h(
              'small',
              null,
              t('{} of {} passed', labs.length - left.length, labs.length),
              minutesOf(left) > 0 && ` · ${t('about {} to go', duration(minutesOf(left)))}`,
            ),
          ),
          h('a', { href: '/start' }, t('New to Kafka? Send a first message')),
          this.languageChoice(),
        ),
        next ? this.nextLab(next, language) : h('p', { class: 'next-lab' }, t('✓ You have passed every lab.')),
        this.shortPath(
          labs.filter((lab) => lab.short),
          language,
        ),
        h('h2', null, t('All labs')),
        h(
          'ol',
          { class: 'chapters', onclick: choosing(false) },
          chapters.map((chapter) => this.chapter(chapter, language)),
        ),
      ),
    );
  }

  /** @type {(lab: Summary, language: string) => unknown} */
  nextLab({ id, title, goal, state }, language) {
    return h(
      'section',
      { class: 'next-lab', 'aria-label': t('Next lab') },
      h('div', { lang: language }, h('h2', null, title), h('p', null, withCode(goal))),
      h(
        'a',
        { class: 'plain strong', href: `/lab/${id}` },
        state === 'new' ? t('Open lab {}', id) : t('Continue lab {}', id),
      ),
    );
  }

  /** @type {(labs: Summary[], language: string) => unknown} */
  shortPath(labs, language) {
    return (
      labs.length > 0 &&
      h(
        'section',
        { class: 'short-path', 'aria-label': t('The short path') },
        h(
          'h2',
          null,
          t('The short path'),
          h('small', null, t('About {}. Each lab needs only those before it', duration(minutesOf(labs)))),
        ),
        h(
          'ol',
          { onclick: choosing(true) },
          labs.map((lab) => h('li', { key: lab.id }, this.lab(lab, language))),
        ),
      )
    );
  }

  /** @type {(chapter: { title: string, labs: Summary[] }, language: string) => unknown} */
  chapter({ title, labs }, language) {
    const passed = labs.length - notPassed(labs).length;
    const isHere = labs.some((lab) => lab.id === this.answer?.next?.id);
    return h(
      'li',
      { class: `${passed === labs.length ? 'passed' : ''} ${isHere ? 'current' : ''}` },
      h(
        'div',
        null,
        h('h2', { lang: language }, title),
        h('span', { class: 'soft' }, t('{} of {} passed', passed, labs.length)),
      ),
      h(
        'ol',
        null,
        labs.map((lab) => h('li', { key: lab.id }, this.lab(lab, language))),
      ),
    );
  }

  /** @type {(lab: Summary, language: string) => unknown} */
  lab({ id, title, goal, state, minutes }, language) {
    const isNext = id === this.answer?.next?.id;
    return h(
      'a',
      {
        class: `lab-card ${state}`,
        href: `/lab/${id}`,
        title: goal.replaceAll('`', ''),
        'aria-current': isNext ? 'step' : undefined,
      },
      h('b', { lang: language }, title),
      h(
        'span',
        { class: 'facts' },
        h('span', null, t('Lab {}', id), minutes > 0 && ` · ${duration(minutes)}`),
        ' ',
        h('span', { class: 'state-word' }, stateWord(state) || (isNext && t('Next'))),
      ),
    );
  }
}
