// The last step of "Ship a service": /course/fault-search. The learner runs the fault search on the sample service in
// a terminal. The search itself stores that the step is done (labs/testing/sample_search.h).
import { allPaths, loadPath, onwardFrom } from '../course/path.mjs';
import { t, withCode } from '../labels.mjs';
import { copyable } from '../parts/copyable.mjs';
import { Refresh } from '../refresh.mjs';
import { h } from '../view.mjs';

const step_id = 'fault-search';
const every_ms = 3000;

const setup = `./lab example
cd work/example
python3 -m venv .venv && . .venv/bin/activate && pip install pytest confluent-kafka
pytest test_totals.py::test_totals`;
const search = 'pytest --every-fault test_totals.py::test_totals';
const comparison = `diff totals.py fixed_totals.py
pytest --every-fault test_totals.py::test_fixed_totals`;

/** @type {(text: string) => unknown} */
const paragraph = (text) => h('p', null, withCode(text));

/** @type {(title: string, ...content: unknown[]) => unknown} */
const stage = (title, ...content) => h('li', null, h('h2', null, title), content);

const stages = () => [
  stage(
    t('Run the test'),
    paragraph(
      t('In a terminal, go to the folder in which you ran `./lab up`, and run these commands. The test passes.'),
    ),
    copyable(setup),
  ),
  stage(
    t('Run it again with each fault'),
    paragraph(
      t(
        'The search repeats the test on a new broker, with one fault each time: a rejected write, a lost response, a crash, or a second copy of the service that takes over its partitions. It takes several minutes.',
      ),
    ),
    copyable(search),
  ),
  stage(
    t('Read the report'),
    paragraph(
      t(
        '`BROKEN` marks a fault that made the test fail twice. Find the entry about a second copy of the service. Its line `saw` says what the first copy did not do when its partitions came back. You fixed this bug in lab 31.',
      ),
    ),
    paragraph(
      t(
        '`RISK` marks a run that passed, although its requests show a danger. Find the entry that says "There was no fault". What did the service commit too early? You fixed this bug in lab 30.',
      ),
    ),
    paragraph(t('Then open `totals.py`. The comments `Bug 1` and `Bug 2` mark the two places.')),
  ),
];

const afterwards = () => [
  paragraph(t('If you like, compare the repaired service, and search it too. The search finds nothing there.')),
  copyable(comparison),
  h('p', null, h('a', { href: '/notes/manual/your_tests.md' }, t('Search your own service, in any language'))),
];

export default class FaultSearchPlace {
  /** @param {import('../place.mjs').App} app */
  constructor(app) {
    this.app = app;
    this.refresh = new Refresh(app, async () => this.step?.done || loadPath(app), every_ms);
    this.ready = this.refresh.now();
  }

  get title() {
    return t('Find two bugs that a test misses');
  }

  // The step is missing where the console has no labs, and in a class's copy.
  get step() {
    return allPaths()
      .flatMap(({ steps }) => steps)
      .find(({ id }) => id === step_id);
  }

  close() {
    this.refresh.stop();
  }

  view() {
    const isDone = this.step?.done;
    return h(
      'main',
      { class: 'welcome path fault-search' },
      h('div', { class: 'path-head' }, h('h1', null, this.title), isDone && onwardFrom(step_id)),
      h(
        'p',
        { class: 'lead' },
        withCode(
          t(
            'The sample service `totals.py` keeps a running total for each customer. Its test passes, but it has two bugs that appear only when something goes wrong. A fault search makes things go wrong on purpose.',
          ),
        ),
      ),
      h(
        'p',
        { role: 'status', class: isDone ? 'done' : '' },
        isDone
          ? `✓ ${t('This step is done: your search found a fault that breaks the test.')}`
          : `○ ${t('This step is done when your search has found a fault that breaks the test. This page notices that by itself.')}`,
      ),
      h('ol', null, stages()),
      isDone && afterwards(),
    );
  }
}
