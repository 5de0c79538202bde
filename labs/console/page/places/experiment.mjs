// The consumer group experiment: /experiment. During the guided rounds, the guide has the only controls.
import { get, path, send } from '../api.mjs';
import { groupPicture, legend } from '../experiments/group_picture.mjs';
import { script, snapshotOf } from '../experiments/group_rounds.mjs';
import { Guide } from '../experiments/guide.mjs';
import { groupOf } from '../model/group_experiment.mjs';
import { Refresh } from '../refresh.mjs';
import { h } from '../view.mjs';

/** @typedef {import('../model/group_experiment.mjs').Run} Run */

const every_ms = 400;
const keyChoices = Object.entries({ many: 'many customers', hot: 'one hot key', none: 'no key' });
const partitionChoices = [...'123456'].map((digit) => [digit, digit]);

/** @type {(title: string, choices: string[][], value: string, choose?: (value: string) => unknown) => unknown} */
const select = (title, choices, value, choose) =>
  h(
    'label',
    null,
    `${title} `,
    h(
      'select',
      {
        value,
        disabled: !choose,
        onchange: (/** @type {{ target: HTMLSelectElement }} */ { target }) => choose?.(target.value),
      },
      choices.map(([choice, words]) => h('option', { value: choice }, words)),
    ),
  );

export default class ExperimentPlace {
  title = 'Consumer group experiment';
  layout = 'of-list';
  /** @type {Run | null | undefined} undefined until the console has responded */
  run;
  wanted = { partitions: 3, keys: 'many', consumers: 1 };
  /** @type {Promise<unknown>} */
  queue = Promise.resolve();

  /** @param {import('../place.mjs').App} app */
  constructor(app) {
    this.app = app;
    this.guide = new Guide(app, script, () => this.run && this.execute('finish', {}));
    this.refresh = new Refresh(app, () => this.update(() => get('/api/experiment')), every_ms);
    this.ready = this.refresh.now();
  }

  close() {
    this.refresh.stop();
  }

  // Requests take turns, so that an older state never replaces the result of a command.
  /** @type {(request: () => Promise<Run>) => Promise<Run>} */
  async update(request) {
    const response = this.queue.then(request, request);
    this.queue = response;
    const run = await response;
    this.run = run.state === 'none' ? null : run;
    this.app.redraw();
    return run;
  }

  /** @type {(command: string, body: object) => Promise<Run | undefined>} */
  execute(command, body) {
    return this.app.try(() => this.update(() => send('POST', path('api', 'experiment', command), body)));
  }

  /** @type {import('../experiments/group_picture.mjs').Button} */
  button = (title, command, body) => h('button', { class: 'plain', onclick: () => this.execute(command, body) }, title);

  // The run, if the current round started it.
  get guidedRun() {
    return this.run?.started_ms === this.guide.progress.notes.started_ms ? this.run : null;
  }

  // A round starts over if its run has finished or was replaced.
  /** @returns {import('../experiments/guide.mjs').Step} */
  nextStep() {
    const { guide, guidedRun: run } = this;
    const { steps, result } = script.rounds[guide.progress.round];
    const { seen = [], before = null } = run?.state === 'running' ? guide.progress.notes : {};
    if (seen.length === steps.length) return guide.finishRound(result(seen));
    const { words, button, command, during, observe } = steps[seen.length];
    if (run && before) {
      const observation = observe(groupOf(run, 'packing'), before);
      if (observation) guide.note({ seen: [...seen, observation], before: null });
      return { words: during };
    }
    const act = async () => {
      const changed = await this.execute(...command);
      if (changed)
        guide.note({ started_ms: changed.started_ms, seen, before: snapshotOf(groupOf(changed, 'packing')) });
    };
    return { words: words(seen), button, act };
  }

  controls() {
    const { run, wanted, button } = this;
    const tools = { class: 'tools', role: 'group', 'aria-label': 'Your own run' };
    if (run?.state !== 'running') {
      return h(
        'div',
        tools,
        button('Start your own run', 'start', wanted),
        select('Partitions', partitionChoices, `${wanted.partitions}`, (value) =>
          Object.assign(wanted, { partitions: Number(value) }),
        ),
        select('Keys', keyChoices, wanted.keys, (keys) => Object.assign(wanted, { keys })),
        'Customers send 30 orders a second, and each consumer can process 20.',
      );
    }
    return h(
      'div',
      tools,
      button('Stop this run', 'finish', {}),
      select('Partitions', partitionChoices, `${run.ends.length}`),
      select('Keys', keyChoices, run.keys, (keys) => this.execute('orders', { keys })),
      button(run.paused ? 'Resume the orders' : 'Pause the orders', 'orders', { paused: !run.paused }),
      groupOf(run, 'billing').consumers.length === 0 && button('Add a second group', 'add', { group: 'billing' }),
    );
  }

  /** @type {(run: Run, hasControls: boolean) => unknown} */
  picture(run, hasControls) {
    return [
      run.problem && h('p', { class: 'bad', role: 'alert' }, `✕ ${run.problem}`),
      ['packing', 'billing']
        .map((name) => groupOf(run, name))
        .filter(({ consumers }) => consumers.length > 0)
        .map((group) => groupPicture(group, hasControls && run.state === 'running' ? this.button : undefined)),
      legend,
      run.keys === 'none' &&
        h(
          'p',
          { class: 'soft' },
          "Without a key, this producer changes the partition only after 16 KiB, as Java's does.",
        ),
    ];
  }

  view() {
    const { app, guide } = this;
    if (this.run === undefined) return app.waiting('Loading the experiment …');
    const { read_only: isReadOnly, layout } = app.console;
    const isGuided = guide.progress.isRunning && !isReadOnly;
    const isFree = !isGuided && !isReadOnly;
    const run = isGuided ? this.guidedRun : this.run;
    const topic = (/** @type {string} */ name) => h('a', { href: path('t', name) }, name);
    return h(
      'main',
      { class: 'list-place' },
      h(
        'h1',
        null,
        'Consumer groups',
        run && h('small', null, 'The consumers read ', topic(run.topic), ', and write to ', topic(run.receipts), '.'),
      ),
      isReadOnly &&
        h('p', { class: 'soft' }, 'The experiment creates topics, so it needs a console without --read-only.'),
      isGuided && guide.runningView(() => this.nextStep()),
      isFree && [
        guide.summaryView(layout && h('a', { class: 'aside', href: '/cluster' }, 'Another experiment: kill a leader')),
        this.controls(),
      ],
      run && this.picture(run, isFree),
    );
  }
}
