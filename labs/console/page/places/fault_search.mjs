// The last step of "Ship a service": /course/fault-search. The learner runs the fault search on the sample service in
// a terminal. The search itself stores that the step is done (labs/testing/sample_search.h).
import { allPaths, loadPath, onwardFrom } from '../course/path.mjs';
import { t, withCode } from '../labels.mjs';
import { copyable } from '../parts/copyable.mjs';
import { Refresh } from '../refresh.mjs';
import { h } from '../view.mjs';

const step_id = 'fault-search';
const every_ms = 3000;

const setup = `python3 -m venv .venv && . .venv/bin/activate && pip install pytest confluent-kafka
pytest test_totals.py::test_totals`;
const search = 'pytest --every-fault test_totals.py::test_totals';
const sample_entry = `BROKEN   A second copy of the service took over the partitions of orders ...
  said   AssertionError: a total is wrong
  saw    The second copy read totals, and wrote to it. The first copy then ...`;
const comparison = `diff totals.py fixed_totals.py
pytest --every-fault test_totals.py::test_fixed_totals`;

/** @type {(text: string) => unknown} */
const paragraph = (text) => h('p', null, withCode(text));

/** @type {(title: string, ...content: unknown[]) => unknown} */
const stage = (title, ...content) => h('li', null, h('h2', null, title), content);

/** @type {(question: string, answer: string) => unknown} */
const selfCheck = (question, answer) => [
  paragraph(question),
  h('details', null, h('summary', null, t('Show the answer')), paragraph(answer)),
];

const stages = () => [
  stage(
    t('Run the test'),
    paragraph(t('In a terminal, go to the folder in which you ran `./lab up`, and copy the sample.')),
    copyable('./lab example'),
    paragraph(t('Go to the copy with the `cd` command that this prints. There, run the test. It passes.')),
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
        '`BROKEN` marks a fault that made the test fail, also when the search repeated the run to rule out chance. The line `said` is the message of the test, and the line `saw` is what the broker recorded. Find this entry in your report:',
      ),
    ),
    h('pre', { lang: 'en' }, sample_entry),
    selfCheck(
      t('What did the first copy not do when its partitions came back?'),
      t('It did not read `totals` again, so it continued from outdated totals. You fixed this bug in lab 31.'),
    ),
    paragraph(
      t(
        '`RISK` marks a run that passed, although its requests show a danger. The search also runs the test without a fault, and the second bug is visible even there. Find the entry that says "There was no fault".',
      ),
    ),
    selfCheck(
      t('What did the service commit too early?'),
      t(
        'It committed the offset after later orders while a slow order had no total yet. A crash at that moment would lose the slow order. You fixed this bug in lab 30.',
      ),
    ),
    paragraph(
      t(
        'The `BROKEN` entries that say "an order has no total" show this second bug, too. In those runs, the service stopped after such a commit, and the slow order was lost.',
      ),
    ),
    paragraph(
      t(
        'Then open `totals.py`. The comments `Bug 1` and `Bug 2` mark the two places. You need not fix them, but if you do, search again.',
      ),
    ),
  ),
];

const afterwards = () => [
  paragraph(t('If you like, compare the repaired service, and search it too. The search finds nothing there.')),
  copyable(comparison),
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
            'The sample service `totals.py` keeps a running total for each customer. It is in Python, whichever language you use for the labs. Its test passes, but it has two bugs that do harm only when something goes wrong. A fault search makes things go wrong on purpose.',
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
      h('p', null, h('a', { href: '/notes/manual/your_tests.md' }, t('Search your own service, in any language'))),
    );
  }
}
