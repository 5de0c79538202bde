// Start: /start, and the Wire page until something is recorded. What kraftlab is, a first message on
// its way through a topic, and the path's next step.
import { get, path, send } from '../api.mjs';
import { isDone, markDone, onwardFrom } from '../course/path.mjs';
import { t, withCode } from '../labels.mjs';
import { LiveLog, patiently, topicNames } from '../live_log.mjs';
import { textOf } from '../model/log_cells.mjs';
import { inOrder } from '../model/pages.mjs';
import { copyable } from '../parts/copyable.mjs';
import { logPicture } from '../parts/log_picture.mjs';
import { Refresh } from '../refresh.mjs';
import { h } from '../view.mjs';

const step = 'start-experiment';
const topic = 'hello';
const records = path('api', 'topics', topic, 'records');
const records_read = 4;
const suggestion = 'Hello, Kafka';

const hasTopic = async () => (await topicNames()).includes(topic);

/** @type {(text: string) => Promise<number>} */
async function sendMessage(text) {
  if (!(await hasTopic())) {
    await send('POST', '/api/topics', { name: topic, partitions: 1, replication_factor: 1, config: {} });
  }
  return (await patiently(() => send('POST', records, { partition: 0, key: null, value: text, headers: {} }))).offset;
}

/** @type {(name: string, role: string, ...children: unknown[]) => unknown} */
const station = (name, role, ...children) =>
  h('section', { class: 'station', 'aria-label': name }, h('h3', null, name), h('p', null, role), children);

/** @type {(isUsed: boolean) => unknown} */
const arrow = (isUsed) => h('i', { class: `arrow ${isUsed ? 'used' : ''}`, 'aria-hidden': 'true' });

/** @typedef {{ key: string, partition: number, offset: number, text: string }} Message */

/** @type {(a: Message, b: Message) => number} */
const byOffset = (a, b) => a.offset - b.offset;

// Returns the topic's newest messages, from all partitions.
/** @type {() => Promise<Message[]>} */
async function newestMessages() {
  const page = await get(`${records}?limit=${records_read}&recorded`);
  const all = inOrder(page.records).reverse();
  if (all.every((/** @type {Message} */ { partition }) => partition === 0)) all.sort(byOffset);
  return all.map((/** @type {any} */ { partition, offset, value, timestamp_ms: time }) => ({
    key: `${partition} ${offset} ${time}`,
    partition,
    offset,
    text: textOf(value),
  }));
}

export default class StartPlace {
  live = new LiveLog();
  /** @type {Message[]} The messages that the consumer got when it last read. */
  read = [];
  status = () => t('This is a real broker. Type a message, or just click Send.');
  busy = '';
  isBegun = false;
  /** @type {Promise<unknown>} */
  queue = Promise.resolve();

  /** @param {import('../place.mjs').App} app */
  constructor(app) {
    this.app = app;
    // Requests take turns, so that an older state never replaces a newer one.
    const load = () => this.load();
    this.refresh = new Refresh(app, () => (this.queue = this.queue.then(load, load)));
    this.refresh.now();
  }

  get title() {
    return t('Start');
  }

  close() {
    this.refresh.stop();
  }

  async load() {
    try {
      await this.live.load((await hasTopic()) ? topic : null);
    } catch (error) {
      this.live.log = undefined;
      throw error;
    }
    this.app.redraw();
  }

  get written() {
    return this.live.log?.partitions.reduce((sum, { end }) => sum + end, 0) ?? 0;
  }

  /** @type {(what: string, work: () => Promise<void>) => Promise<void>} */
  async perform(what, work) {
    if (this.busy === what) return;
    Object.assign(this, { busy: what, isBegun: true });
    this.app.redraw();
    await this.app.try(work);
    await this.refresh.now();
    this.busy = '';
    this.app.redraw();
  }

  /** @param {Event & { currentTarget: HTMLFormElement }} event */
  send(event) {
    event.preventDefault();
    const form = event.currentTarget;
    const text = form.text.value || suggestion;
    return this.perform('send', async () => {
      const offset = await sendMessage(text);
      this.status = () =>
        t('✓ The broker stored it at offset {}. An offset is a place in the list, counted from 0.', offset);
      if (form.text.value === text) form.reset(); // The next message may be half typed.
    });
  }

  readBack() {
    return this.perform('read', async () => {
      this.read = await newestMessages();
      this.status = () => t('Reading removes nothing. The messages stay in the topic.');
      await markDone(step);
    });
  }

  view() {
    const { read_only: isReadOnly, labs } = this.app.console;
    return h(
      'main',
      { class: 'welcome' },
      h('h1', null, t('Learn Kafka by watching it work')),
      h(
        'p',
        { class: 'lead' },
        t('Kafka carries messages from the programs that write them to the programs that need them.'),
        h('br'),
        t('kraftlab is a small Kafka that shows you each request, with labs that check your own programs.'),
      ),
      !isReadOnly && this.journey(),
      h(
        'p',
        { key: 'ways', class: 'path-ways' },
        (isReadOnly || isDone(step)) && onwardFrom(step),
        h('a', { href: '/course' }, t('See the whole course')),
      ),
      labs !== false && this.inTerminal(),
    );
  }

  journey() {
    const { written } = this;
    const next = isDone(step) ? '' : written > 0 ? 'read' : 'send';
    return h(
      'section',
      { key: 'journey', class: 'journey', 'aria-label': t('Send a first message') },
      h('h2', null, t('Send a first message')),
      h(
        'div',
        { class: 'stations' },
        this.producer(next === 'send'),
        arrow(written > 0),
        this.log(),
        arrow(this.read.length > 0),
        this.consumer(next === 'read'),
      ),
      h(
        'p',
        { class: 'journey-status' },
        h('span', { role: 'status' }, this.status()),
        written > 0 && h('a', { href: '/' }, t('See what the server saw')),
      ),
    );
  }

  /** @param {boolean} isNext */
  producer(isNext) {
    return station(
      t('Producer'),
      t('A program that writes messages.'),
      h(
        'form',
        { onsubmit: (/** @type {Event & { currentTarget: HTMLFormElement }} */ event) => this.send(event) },
        h('input', { name: 'text', autocomplete: 'off', placeholder: suggestion, 'aria-label': t('Your message') }),
        h(
          'button',
          { class: `plain ${isNext ? 'strong' : ''}`, 'aria-disabled': `${this.busy === 'send'}` },
          t('Send'),
        ),
      ),
    );
  }

  log() {
    const { log } = this.live;
    return station(
      t('Broker'),
      t('A Kafka server. It appends each message, or record, to a topic: a list with a name.'),
      h('p', { class: 'topic-name' }, withCode(t('Topic `{}`', topic))),
      log && logPicture(log, { cellWidth: 88, hasLabels: false }),
      log === null && h('p', { class: 'no-topic' }, t('Your first message creates this topic.')),
    );
  }

  /** @param {boolean} isNext */
  consumer(isNext) {
    return station(
      t('Consumer'),
      t('A program that reads them, at its own pace.'),
      h(
        'button',
        {
          class: `plain ${isNext ? 'strong' : ''}`,
          disabled: this.written === 0,
          'aria-disabled': this.busy === 'read' && 'true',
          onclick: () => this.readBack(),
        },
        t('Read the topic'),
      ),
      h(
        'ol',
        { class: 'received' },
        this.read.map(({ key, offset, text }) => h('li', { key }, h('small', null, `${offset}`), text)),
      ),
    );
  }

  inTerminal() {
    const { bootstrap = '127.0.0.1:9092' } = this.app.console;
    const tool = (/** @type {string} */ name) =>
      `kafka-console-${name}.sh --bootstrap-server ${bootstrap} --topic ${topic}`;
    return h(
      'details',
      { key: 'terminal' },
      h('summary', null, t('The same in a terminal')),
      h(
        'p',
        null,
        t('In the folder where you started the broker, these lines prepare your shell, send a message, and read it:'),
      ),
      copyable(`eval "$(./lab env)"\necho '${suggestion}' | ${tool('producer')}\n${tool('consumer')} --from-beginning`),
    );
  }
}
