// The consumer group experiment: /experiment. During the guided rounds, the guide has the only controls.
import { get, path, send } from '../api.mjs';
import { ClusterState } from '../cluster/cluster_state.mjs';
import { groupPicture, legend } from '../experiments/group_picture.mjs';
import { script } from '../experiments/group_rounds.mjs';
import { Guide } from '../experiments/guide.mjs';
import { guideView } from '../experiments/guide_view.mjs';
import { t } from '../labels.mjs';
import { groupOf } from '../model/group_experiment.mjs';
import { Refresh } from '../refresh.mjs';
import { h } from '../view.mjs';

/** @typedef {import('../model/group_experiment.mjs').Run} Run */

const every_ms = 400;
const keyChoices = () => Object.entries({ many: t('many customers'), hot: t('one hot key'), none: t('no key') });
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
  layout = 'of-list';
  /**
   * The experiment's run: null if there is none, and undefined until the console has responded.
   * @type {Run | null | undefined}
   */
  run;
  wanted = { partitions: 3, keys: 'many', consumers: 1 };
  /** @type {Promise<unknown>} */
  queue = Promise.resolve();

  /** @param {import('../place.mjs').App} app */
  constructor(app) {
    this.app = app;
    this.state = new ClusterState(app);
    this.guide = new Guide({
      script,
      state: this.state,
      observe: () => ({ run: this.run, execute: this.command }),
      capture: ({ run }) => run,
      onLeave: () => this.run?.state === 'running' && this.execute('finish', {}),
    });
    this.refresh = new Refresh(app, () => this.update(() => get('/api/experiment')), every_ms);
    this.ready = Promise.all([this.refresh.now(), this.state.refresh.now()]);
  }

  get title() {
    return t('Consumer groups');
  }

  close() {
    this.state.close();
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

  /** @type {(command: string, body: object) => Promise<Run>} */
  command = (command, body) => this.update(() => send('POST', path('api', 'experiment', command), body));

  /** @type {(command: string, body: object) => Promise<Run | undefined>} */
  execute(command, body) {
    return this.app.try(() => this.command(command, body));
  }

  /** @type {import('../experiments/group_picture.mjs').Button} */
  button = (title, command, body) => h('button', { class: 'plain', onclick: () => this.execute(command, body) }, title);

  // Returns the run to draw. During a guided round of the experiment, a run that the round did not start is hidden.
  /** @returns {Run | null | undefined} */
  get shownRun() {
    const { guide, run } = this;
    return (
      guide.finding?.moment ?? (!guide.isRunning || run?.started_ms === guide.progress.notes.started_ms ? run : null)
    );
  }

  controls() {
    const { run, wanted, button } = this;
    const tools = { class: 'tools', role: 'group', 'aria-label': t('Your own run') };
    if (run?.state !== 'running') {
      return h(
        'div',
        tools,
        button(t('Start your own run'), 'start', wanted),
        select(t('Partitions'), partitionChoices, `${wanted.partitions}`, (value) =>
          Object.assign(wanted, { partitions: Number(value) }),
        ),
        select(t('Keys'), keyChoices(), wanted.keys, (keys) => Object.assign(wanted, { keys })),
        t('Customers send 30 orders a second, and each consumer can process 20.'),
      );
    }
    return h(
      'div',
      tools,
      button(t('Stop this run'), 'finish', {}),
      select(t('Partitions'), partitionChoices, `${run.ends.length}`),
      select(t('Keys'), keyChoices(), run.keys, (keys) => this.execute('orders', { keys })),
      button(run.paused ? t('Resume the orders') : t('Pause the orders'), 'orders', { paused: !run.paused }),
      groupOf(run, 'billing').consumers.length === 0 && button(t('Add a second group'), 'add', { group: 'billing' }),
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
      legend(),
      run.keys === 'none' &&
        h(
          'p',
          { class: 'soft' },
          t("Without a key, this producer changes the partition only after 16 KiB, as Java's does."),
        ),
    ];
  }

  playground() {
    const run = this.shownRun;
    const isFree = !this.guide.isRunning && !this.app.console.read_only;
    return [isFree && this.controls(), run && this.picture(run, isFree)];
  }

  view() {
    const { app, guide } = this;
    if (this.run === undefined || !this.state.isLoaded) return app.waiting(t('Loading the experiment …'));
    const run = this.shownRun;
    const topic = (/** @type {string} */ name) => h('a', { href: path('t', name), translate: 'no' }, name);
    return h(
      'main',
      { class: 'list-place' },
      h(
        'h1',
        null,
        t('Consumer groups'),
        run &&
          h(
            'small',
            null,
            t('The consumers read'),
            ' ',
            topic(run.topic),
            t(', and write to'),
            ' ',
            topic(run.receipts),
            '.',
          ),
      ),
      guideView(guide, () => this.playground()),
    );
  }
}
