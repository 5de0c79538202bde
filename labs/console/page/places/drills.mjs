// All drills: /drills. They are grouped by complaint, and nothing here names a cause.
import { path } from '../api.mjs';
import { loadPath, nextStep } from '../course/path.mjs';
import { read } from '../drills/drill_state.mjs';
import { effortOf, method_note } from '../drills/text.mjs';
import { t } from '../labels.mjs';
import { Refresh } from '../refresh.mjs';
import { h } from '../view.mjs';

const every_ms = 2000;
// The drills that need only what "First steps" and "Run a cluster" teach.
const of_cluster_path = ['oslo', 'cairo', 'hanoi', 'lima', 'perth', 'quito', 'dakar'];

export default class DrillsPlace {
  /** @type {import('../drills/types.mjs').List | undefined} */
  list;

  /** @param {import('../place.mjs').App} app */
  constructor(app) {
    this.app = app;
    const load = async () => {
      await app.translated;
      this.list = await read('drills');
      app.redraw();
    };
    this.refresh = new Refresh(app, load, every_ms);
    this.ready = Promise.all([this.refresh.now(), app.place && loadPath(app)]);
  }

  get title() {
    return t('Drills');
  }

  close() {
    this.refresh.stop();
  }

  view() {
    if (!this.list) return this.app.waiting(t('Loading the drills …'));
    const { drills, complaints, running } = this.list;
    const passed = drills.filter((drill) => drill.passed).length;
    return h(
      'main',
      { class: 'drills' },
      h('h1', null, this.title, h('small', null, t('{} of {} passed', passed, drills.length))),
      h(
        'p',
        null,
        t(
          'A drill starts three nodes and a small shop in which something is wrong. You get only a complaint. Find the cause, and repair it without losing an order.',
        ),
        ' ',
        h('a', { href: method_note }, t('How to find a cause')),
      ),
      h(
        'p',
        { class: 'drill-actions' },
        nextStep()?.address === '/drills' && suggestion(drills),
        h('a', { class: 'plain', href: '/drill' }, running ? t('Open the running drill') : t('A random drill')),
      ),
      h(
        'div',
        { class: 'complaints' },
        complaints.map(({ id, title }) =>
          h(
            'section',
            { 'aria-label': title },
            h('h2', null, title),
            h(
              'ul',
              null,
              drills.filter(({ complaint }) => complaint === id).map((drill) => item(drill, running)),
            ),
          ),
        ),
      ),
    );
  }
}

// For a learner whose path asks for a drill of their choice: the shortest one that suits the path.
/** @type {(drills: import('../drills/types.mjs').Listed[]) => unknown} */
function suggestion(drills) {
  const open = drills.filter(({ passed, name }) => !passed && of_cluster_path.includes(name));
  const [drill] = open.toSorted((a, b) => a.minutes - b.minutes);
  const words = drill && t('Take the drill {}, or choose below →', drill.name);
  return drill && h('a', { key: 'suggestion', class: 'plain strong', href: path('drill', drill.name) }, words);
}

/** @type {(drill: import('../drills/types.mjs').Listed, running: string | null) => unknown} */
const item = (drill, running) =>
  h(
    'li',
    null,
    h(
      'span',
      { role: 'img', 'aria-label': drill.passed ? t('passed') : t('not passed yet') },
      drill.passed ? '✓' : '○',
    ),
    h('a', { href: path('drill', drill.name) }, drill.name),
    h('span', { class: 'soft' }, effortOf(drill)),
    drill.ends_course && h('span', { class: 'tag' }, t('ends “First steps”')),
    drill.name === running && h('span', { class: 'tag' }, t('running now')),
  );
