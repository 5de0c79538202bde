// Start: /start, and the Wire page until something is recorded. What kraftlab is, a first message on
// its way through a topic, and the ways on.
import { get, path, send } from '../api.mjs';
import { t, withCode } from '../labels.mjs';
import { inOrder } from '../model/pages.mjs';
import { copyable } from '../parts/copyable.mjs';
import { Refresh } from '../refresh.mjs';
import { h } from '../view.mjs';

const topic = 'hello';
const records = path('api', 'topics', topic, 'records');
const tries_max = 20;
const retry_ms = 100;
const records_shown = 4;
const suggestion = 'Hello, Kafka';

const hasTopic = async () =>
  (await get('/api/topics?names')).topics.some((/** @type {{ name: string }} */ { name }) => name === topic);

// A new topic has its leader a moment later.
/** @type {(error: Error) => boolean} */
const isTransient = ({ message }) => /UNKNOWN_TOPIC|NOT_LEADER|no leader/.test(message);

/** @type {(text: string) => Promise<number>} */
async function sendMessage(text) {
  if (!(await hasTopic())) {
    await send('POST', '/api/topics', { name: topic, partitions: 1, replication_factor: 1, config: {} });
  }
  for (let tries = 1; ; ++tries) {
    try {
      return (await send('POST', records, { partition: 0, key: null, value: text, headers: {} })).offset;
    } catch (/** @type {any} */ error) {
      if (tries === tries_max || !isTransient(error)) throw error;
      await new Promise((done) => setTimeout(done, retry_ms));
    }
  }
}

/** @type {(name: string, role: string, ...children: unknown[]) => unknown} */
const station = (name, role, ...children) =>
  h('section', { key: name, class: 'station', 'aria-label': name }, h('h3', null, name), h('p', null, role), children);

/** @type {(isUsed: boolean) => unknown} */
const arrow = (isUsed) => h('i', { class: `arrow ${isUsed ? 'used' : ''}`, 'aria-hidden': 'true' });

/** @type {(href: string, title: string, text: string, action: string) => unknown} */
const way = (href, title, text, action) =>
  h('li', null, h('a', { href }, h('h2', null, title), h('p', null, text), h('b', null, `${action} →`)));

/** @typedef {{ key: string, partition: number, offset: number, text: string }} Message */

/** @type {(a: Message, b: Message) => number} */
const byOffset = (a, b) => a.offset - b.offset;

// The newest ones, of all partitions. The page's own looks stay out of the recording.
/** @type {(isRecorded: boolean) => Promise<Message[]>} */
async function newestMessages(isRecorded) {
  if (!(await hasTopic())) return [];
  const page = await get(`${records}?limit=${records_shown}${isRecorded ? '&recorded' : ''}`);
  const all = inOrder(page.records).reverse();
  if (all.every((/** @type {Message} */ { partition }) => partition === 0)) all.sort(byOffset);
  return all.map((/** @type {any} */ { partition, offset, value, timestamp_ms: time }) => ({
    key: `${partition} ${offset} ${time}`,
    partition,
    offset,
    text: value?.text ?? '',
  }));
}

export default class StartPlace {
  /** @type {{ id: string } | null} the lab to go on with */
  lab = { id: '01' };
  /** @type {Message[] | undefined} undefined while the broker has not said what the topic holds */
  stored;
  /** @type {Message[]} what the consumer got when it last read */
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
    this.informed();
  }

  get title() {
    return t('Start');
  }

  close() {
    this.refresh.stop();
  }

  async load() {
    try {
      this.stored = await newestMessages(false);
    } catch (/** @type {any} */ error) {
      if (isTransient(error)) return;
      this.stored = undefined;
      throw error;
    }
    this.app.redraw();
  }

  async informed() {
    if (!this.app.console.labs) return;
    const course = await this.app.try(() => get('/api/labs'));
    if (course) this.lab = course.next;
    this.app.redraw();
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
    this.perform('send', async () => {
      const offset = await sendMessage(text);
      this.status = () =>
        t('✓ The broker stored it at offset {}. An offset is a place in the list, counted from 0.', offset);
      form.reset();
    });
  }

  readBack() {
    this.perform('read', async () => {
      this.read = await newestMessages(true);
      this.status = () => t('Reading removes nothing. Send another message, and read again.');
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
        'ul',
        { key: 'ways', class: 'ways-on' },
        labs !== false &&
          way(
            this.lab ? `/lab/${this.lab.id}` : '/labs',
            t('Labs'),
            t('Write programs in Python, Java, Go or C++. A grader crashes them, and shows you what the broker saw.'),
            this.lab ? t('Open lab {}', this.lab.id) : t('All labs'),
          ),
        way(
          '/experiments',
          t('Experiments'),
          t('Kill a broker or a consumer, and see what is lost. You predict the result, and write no code.'),
          t('Choose an experiment'),
        ),
        labs !== false &&
          way(
            '/notes/README.md',
            t('Notes'),
            t('A short book about Kafka. Each note explains one idea, with commands that you can try.'),
            t('All notes'),
          ),
      ),
      labs !== false && this.inTerminal(),
    );
  }

  journey() {
    const { stored = [] } = this;
    const hasUnread = stored.some(({ key }) => !this.read.some((message) => message.key === key));
    return h(
      'section',
      { key: 'journey', class: 'journey', 'aria-label': t('Send a first message') },
      h('h2', null, t('Send a first message')),
      h(
        'div',
        { class: 'stations' },
        this.producer(hasUnread),
        arrow(stored.length > 0),
        this.log(),
        arrow(this.read.length > 0),
        this.consumer(hasUnread),
      ),
      h(
        'p',
        { class: 'journey-status' },
        h('span', { role: 'status' }, this.status()),
        stored.length > 0 && h('a', { href: '/' }, t('See what the server saw')),
      ),
    );
  }

  /** @param {boolean} hasUnread */
  producer(hasUnread) {
    return station(
      t('Producer'),
      t('A program that writes messages.'),
      h(
        'form',
        { onsubmit: (/** @type {Event & { currentTarget: HTMLFormElement }} */ event) => this.send(event) },
        h('input', { name: 'text', autocomplete: 'off', placeholder: suggestion, 'aria-label': t('Your message') }),
        h(
          'button',
          { class: `plain ${hasUnread ? '' : 'strong'}`, 'aria-disabled': `${this.busy === 'send'}` },
          t('Send'),
        ),
      ),
    );
  }

  log() {
    const shown = this.stored ?? [];
    const hasPartitions = shown.some(({ partition }) => partition > 0);
    const next = hasPartitions ? 0 : (shown.at(-1)?.offset ?? -1) + 1;
    const free = Array.from({ length: this.stored ? Math.max(records_shown - shown.length, 0) : 0 }, (_, at) => at);
    /** @type {(message: Message) => string} */
    const placeOf = ({ partition, offset }) =>
      hasPartitions ? t('partition {}, offset {}', partition, offset) : t('offset {}', offset);
    return station(
      t('Broker'),
      t('A Kafka server. It appends each message to a topic: a list with a name.'),
      h('p', { class: 'topic-name' }, withCode(t('Topic `{}`', topic))),
      h(
        'ol',
        { class: 'topic-log', 'aria-label': t('Messages') },
        shown.map((message) =>
          h(
            'li',
            { key: message.key },
            h('span', { title: message.text }, message.text),
            h('small', null, placeOf(message)),
          ),
        ),
        free.map((at) =>
          h('li', { class: 'free', 'aria-hidden': 'true' }, h('span'), h('small', null, next > 0 && `${next + at}`)),
        ),
      ),
    );
  }

  /** @param {boolean} hasUnread */
  consumer(hasUnread) {
    return station(
      t('Consumer'),
      t('A program that reads them, at its own pace.'),
      h(
        'button',
        {
          class: `plain ${hasUnread ? 'strong' : ''}`,
          disabled: !this.stored?.length,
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
