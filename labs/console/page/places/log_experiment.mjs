// The experiments on one log: /experiments/NAME. The guide's notes have the topic and the consumers, also
// while the learner plays freely.
import { path, send } from '../api.mjs';
import { ClusterState } from '../cluster/cluster_state.mjs';
import { script as delivery } from '../experiments/delivery_rounds.mjs';
import { Guide } from '../experiments/guide.mjs';
import { hour_ms, nextNumber, valuesOf } from '../experiments/log_actions.mjs';
import { script as partitions } from '../experiments/partition_rounds.mjs';
import { script as retention } from '../experiments/removal_rounds.mjs';
import { t, withCode } from '../labels.mjs';
import { LiveLog, topicNames } from '../live_log.mjs';
import { copyable } from '../parts/copyable.mjs';
import { logPicture } from '../parts/log_picture.mjs';
import { Refresh } from '../refresh.mjs';
import { h } from '../view.mjs';

/**
 * @typedef {import('../experiments/log_script.mjs').Scene} Scene
 * @typedef {import('../experiments/log_actions.mjs').Action} Action
 */

const every_ms = 500;
/** @type {Record<string, () => import('../experiments/log_script.mjs').LogScript>} */
const scripts = { partitions, retention, delivery };

/** @type {(cell: { timestamp_ms: number }) => string} */
function ageOf({ timestamp_ms: time }) {
  const hours = Math.floor((Date.now() - time) / hour_ms);
  return hours > 0 ? t('{} h old', hours) : t('new');
}

export default class LogExperimentPlace {
  orders = new LiveLog();
  shipments = new LiveLog();
  /** @type {number | undefined} for new topics; undefined while the broker's state is unknown */
  next;
  typed = { key: 'ann', value: 'eggs' };
  pointed = 0; // the button whose command is shown
  /** @type {Promise<unknown>} */
  queue = Promise.resolve();

  /**
   * @param {import('../place.mjs').App} app
   * @param {string[]} parts
   */
  constructor(app, [name]) {
    this.app = app;
    this.script = scripts[name];
    this.state = new ClusterState(app);
    /** @type {Guide} */
    this.guide = new Guide({
      script: this.script,
      state: this.state,
      observe: () => ({ next: this.next, log: this.orders.log, shipped: this.shipments.log }),
      isBlind: () => this.next === undefined,
      refresh: () => app.try(() => this.look(), this.refresh),
      onLeave: () => this.guide.save({ notes: {} }),
    });
    this.refresh = new Refresh(app, () => this.look(), every_ms);
    this.ready = Promise.all([this.refresh.now(), this.state.refresh.now()]);
  }

  get title() {
    return this.script().heading;
  }

  /** @returns {Scene} */
  get scene() {
    return /** @type {Scene} */ (this.guide.scene);
  }

  close() {
    this.state.close();
    this.refresh.stop();
  }

  // Requests take turns, so that an older state never replaces a newer one.
  look() {
    const load = () => this.load().finally(this.app.redraw);
    return (this.queue = this.queue.then(load, load));
  }

  async load() {
    const { topic, shipments } = this.scene;
    try {
      const names = await topicNames();
      const existing = (/** @type {string} */ name) => (names.includes(name) ? name : null);
      await Promise.all([this.orders.load(existing(topic)), this.shipments.load(existing(shipments))]);
      this.next = nextNumber(names);
    } catch (error) {
      this.next = undefined;
      throw error;
    }
    if (this.script().cleansUp && this.ownLog && !this.guide.taken && !this.app.console.read_only) {
      await send('POST', path('api', 'topics', topic, 'cleanup'));
    }
  }

  get ownLog() {
    const { log, topic_id: id } = this.scene;
    return log && log.topic_id === id ? log : undefined;
  }

  /** @returns {[string, Action][]} */
  get buttons() {
    const { playground, buttons } = this.script();
    return this.ownLog
      ? [...buttons(this.typed), [t('New topic'), playground]]
      : [[t('Create a topic for your own ideas'), playground]];
  }

  controls() {
    const { guide } = this;
    /** @type {(name: 'key' | 'value', title: string) => unknown} */
    const field = (name, title) => {
      const oninput = (/** @type {{ target: HTMLInputElement }} */ { target }) => {
        this.typed[name] = target.value.replaceAll('\t', ' '); // the console producer splits at a tab
        this.app.redraw();
      };
      return h('label', { key: name }, `${title} `, h('input', { size: 8, value: this.typed[name], oninput }));
    };
    /** @type {(button: [string, Action], index: number) => unknown} */
    const button = ([title, { act }], index) => {
      const point = () => {
        this.pointed = index;
        this.app.redraw();
      };
      const onclick = () =>
        guide.taken || guide.take({ words: '', act: async () => guide.note((await act(this.scene)) ?? {}) });
      const state = { 'aria-disabled': `${Boolean(guide.taken)}` };
      return h(
        'button',
        { key: index, class: 'plain', ...state, onclick, onfocus: point, onpointerenter: point },
        title,
      );
    };
    return h(
      'div',
      { key: 'tools', class: 'tools', role: 'group', 'aria-label': t('Your own run') },
      this.ownLog && [field('key', t('Key')), field('value', t('Value'))],
      this.buttons.map(button),
    );
  }

  /** @param {import('../model/log_cells.mjs').Log} log */
  picture(log) {
    const { cleansUp } = this.script();
    const { shipped, consumers } = this.scene;
    /** @type {(partition: number) => import('../parts/log_picture.mjs').Mark[]} */
    const marks = (partition) =>
      Object.entries(consumers).flatMap(
        ([
          group,
          {
            positions: { [partition]: offset },
          },
        ]) =>
          offset === undefined
            ? []
            : { offset, sign: '△', words: t('the consumer of {} has position {}', group, offset) },
      );
    /** @type {(topic: import('../model/log_cells.mjs').Log) => unknown} */
    const heading = ({ name, config = {} }) => {
      const settings = Object.entries(config).map((pair) => [' ', h('code', null, pair.join('='))]);
      return h('h3', null, t('Topic'), ' ', h('a', { href: path('t', name), translate: 'no' }, name), settings);
    };
    const received = Object.entries(consumers).map(([name, { got, isCrashed }]) =>
      h(
        'li',
        null,
        withCode(
          isCrashed ? t('✕ The consumer of `{}` has crashed.', name) : t('`{}` last got {}.', name, valuesOf(got)),
        ),
      ),
    );
    return [
      heading(log),
      logPicture(log, {
        cellWidth: cleansUp ? 72 : 64,
        marks,
        hasSegments: cleansUp,
        remark: cleansUp ? ageOf : undefined,
      }),
      h('ul', { key: 'received', class: 'received', 'aria-label': t('What the consumers got') }, received),
      shipped && [heading(shipped), logPicture(shipped, { cellWidth: 64 })],
    ];
  }

  /** @type {(button: string, command: string) => unknown} */
  inTerminal(button, command) {
    const preparation =
      this.app.console.labs === false
        ? t("`$BOOTSTRAP` is a broker's address.")
        : t('Prepare your shell with `eval "$(./lab env)"`.');
    return h(
      'section',
      { key: 'terminal', class: 'in-terminal', 'aria-label': t('The same in a terminal') },
      h(
        'p',
        null,
        command
          ? [t('If you prefer a terminal, this does the same as "{}".', button), ' ', withCode(preparation)]
          : t('"{}" sends no request.', button),
      ),
      command && copyable(command),
    );
  }

  terminal() {
    const { guide, scene, buttons } = this;
    if (this.next === undefined || guide.taken || this.app.console.read_only) return undefined;
    if (!guide.isRunning) {
      const [title, { terminal }] = buttons[this.pointed] ?? buttons[0];
      return this.inTerminal(title, terminal(scene));
    }
    const { button, terminal } = guide.stage ?? {};
    return button && terminal && (scene.stage === 0 || this.ownLog) && this.inTerminal(button(scene), terminal(scene));
  }

  view() {
    const { app, guide, ownLog: log } = this;
    if (!this.state.isLoaded) return app.waiting(t('Loading the experiment …'));
    return h(
      'main',
      { class: 'list-place log-place' },
      h('h1', null, this.title),
      guide.view(h('a', { class: 'aside', href: '/experiments' }, t('All experiments'))),
      !guide.isRunning && !app.console.read_only && this.next !== undefined && this.controls(),
      log && this.picture(log),
      log &&
        this.script().cleansUp &&
        h(
          'p',
          { key: 'switch', class: 'soft' },
          t(
            'Apache Kafka checks retention every five minutes, and compaction every 15 seconds. While this page is open, it asks the broker for both checks at once, for this topic alone. Only kraftlab allows that.',
          ),
        ),
      this.terminal(),
    );
  }
}
