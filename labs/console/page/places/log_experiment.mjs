// The experiments on one log: /experiments/NAME. The guide's notes have the topic and the consumers, also
// while the learner plays freely.
import { path, send } from '../api.mjs';
import { ClusterState } from '../cluster/cluster_state.mjs';
import { script as delivery } from '../experiments/delivery_rounds.mjs';
import { Guide } from '../experiments/guide.mjs';
import { guideView } from '../experiments/guide_view.mjs';
import { hour_ms, nextNumber, valuesOf } from '../experiments/log_actions.mjs';
import { script as partitions } from '../experiments/partition_rounds.mjs';
import { script as retention } from '../experiments/removal_rounds.mjs';
import { commandFor, LastCommand } from '../experiments/terminal.mjs';
import { t, withCode } from '../labels.mjs';
import { LiveLog, topicNames } from '../live_log.mjs';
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
  /**
   * The number in the next new topic's name, or undefined while the broker's state is unknown.
   * @type {number | undefined}
   */
  next;
  /** @type {Promise<unknown>} */
  queue = Promise.resolve();

  /**
   * @param {import('../place.mjs').App} app
   * @param {string[]} parts
   */
  constructor(app, [name]) {
    this.app = app;
    this.script = scripts[name];
    this.typed = this.script().typed;
    this.terminal = new LastCommand(app);
    this.state = new ClusterState(app);
    /** @type {Guide} */
    this.guide = new Guide({
      script: this.script,
      state: this.state,
      observe: () => ({ next: this.next, log: this.orders.log, shipped: this.shipments.log, perform: this.perform }),
      capture: ({ log, shipped }) => ({ log, shipped }),
      isBlind: () => this.next === undefined,
      refresh: () => app.try(() => this.look(), this.refresh),
      onAct: () => this.terminal.clear(),
      onFinish: () => this.play(this.script().playground),
      onLeave: () => this.terminal.clear(),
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

  /** @type {Scene['perform']} */
  perform = async ({ terminal, act }) => {
    const { scene } = this;
    const command = commandFor(this.state, (shell) => terminal(scene, shell));
    const notes = await act(scene);
    this.terminal.command = command;
    return notes;
  };

  /** @param {Action} action The action of a button outside the guided rounds. */
  async play(action) {
    this.guide.note((await this.perform(action)) ?? {});
  }

  get ownLog() {
    const { log, topic_id: id } = this.scene;
    return log && log.topic_id === id ? log : undefined;
  }

  // While the topics are unknown, the fields stay as they were.
  get hasFields() {
    const { remembered } = this.orders;
    return Boolean(this.next === undefined ? remembered && remembered.topic_id === this.scene.topic_id : this.ownLog);
  }

  /** @returns {[string, Action][]} */
  get buttons() {
    const { playground, buttons } = this.script();
    return this.hasFields
      ? [...buttons(this.typed), [t('New topic'), playground]]
      : [[t('Create a topic for your own ideas'), playground]];
  }

  controls() {
    const { guide } = this;
    /** @type {(name: 'key' | 'value', title: string) => unknown} */
    const field = (name, title) => {
      const oninput = (/** @type {{ target: HTMLInputElement }} */ { target }) => {
        // Tabs are replaced, because the console producer would split the line there.
        this.typed[name] = target.value.replaceAll('\t', ' ');
        this.app.redraw();
      };
      return h('label', { key: name }, `${title} `, h('input', { size: 8, value: this.typed[name], oninput }));
    };
    const isOff = Boolean(guide.taken) || this.next === undefined;
    /** @type {(action: Action) => unknown} */
    const take = (action) => isOff || guide.taken || guide.take({ words: '', act: () => this.play(action) });
    // The first button submits the form, so Enter in a field presses it.
    /** @type {(button: [string, Action], index: number) => unknown} */
    const button = ([title, action], index) => {
      const own = index > 0 && { type: 'button', onclick: () => take(action) };
      return h('button', { key: index, class: 'plain', 'aria-disabled': `${isOff}`, ...own }, title);
    };
    const onsubmit = () => take(this.buttons[0][1]);
    return h(
      'form',
      { key: 'tools', class: 'tools', role: 'group', 'aria-label': t('Your own run'), onsubmit },
      this.hasFields && [field('key', t('Key')), field('value', t('Value'))],
      this.buttons.map(button),
    );
  }

  /** @param {Pick<Scene, 'log' | 'shipped'>} logs */
  picture({ log, shipped }) {
    const { cleansUp } = this.script();
    const { consumers } = this.scene;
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

  playground() {
    const { app, guide } = this;
    const logs = guide.finding?.moment ?? (this.ownLog && this.scene);
    return [
      !guide.isRunning && !app.console.read_only && (this.next !== undefined || this.hasFields) && this.controls(),
      logs && this.picture(logs),
      this.terminal.view(),
      logs &&
        this.script().cleansUp &&
        h(
          'p',
          { key: 'switch', class: 'soft cleanup' },
          t(
            'Apache Kafka checks retention every five minutes, and compaction every 15 seconds. While this page is open, it asks the broker for both checks at once, for this topic alone. Only kraftlab allows that.',
          ),
        ),
    ];
  }

  view() {
    if (!this.state.isLoaded) return this.app.waiting(t('Loading the experiment …'));
    return h(
      'main',
      { class: 'list-place log-place' },
      h('h1', null, this.title),
      guideView(this.guide, () => this.playground()),
    );
  }
}
