// Labs: /labs. All labs by chapter, with the reader's progress.
import { CoursePlace } from '../course/course_place.mjs';
import { duration, stateWord } from '../course/words.mjs';
import { t } from '../labels.mjs';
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
    const { chapters, language } = this.answer;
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
          h('a', { href: '/course' }, t('New to Kafka? Follow the course')),
          this.languageChoice(),
        ),
        h(
          'ol',
          { class: 'chapters' },
          chapters.map((chapter) => this.chapter(chapter, language)),
        ),
      ),
    );
  }

  /** @type {(chapter: { title: string, labs: Summary[] }, language: string) => unknown} */
  chapter({ title, labs }, language) {
    const passed = labs.length - notPassed(labs).length;
    return h(
      'li',
      { class: passed === labs.length ? 'passed' : '' },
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
    return h(
      'a',
      {
        class: `lab-card ${state}`,
        href: `/lab/${id}`,
        title: goal.replaceAll('`', ''),
      },
      h('b', { lang: language }, title),
      h(
        'span',
        { class: 'facts' },
        h('span', null, t('Lab {}', id), minutes > 0 && ` · ${duration(minutes)}`),
        ' ',
        h('span', { class: 'state-word' }, stateWord(state)),
      ),
    );
  }
}
