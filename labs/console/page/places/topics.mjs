// All topics: /t, or /t?name=pay&internal=1 with only some of them. Another is made here.
import { get, path, send } from '../api.mjs';
import { t } from '../labels.mjs';
import { sizeText } from '../model/preview.mjs';
import { number } from '../model/text.mjs';
import { LongList } from '../parts/long_list.mjs';
import { Refresh } from '../refresh.mjs';
import { h } from '../view.mjs';

const columns = () => [[t('Topic'), 'wide'], [t('Partitions'), 'n'], [t('Replicas'), 'n'], [t('Offsets'), 'n'],
                       [t('Size'), 'n']];

const every_ms = 3000;

const known = (value, shown) => (value === undefined ? '…' : value === null ? t('unknown') : shown(value));

export default class TopicsPlace {
  constructor(app) {
    const query = new URLSearchParams(location.search);
    Object.assign(this, { app, layout: 'of-list', topics: null, isCreating: false,
                          wanted: query.get('name') ?? '', showsInternal: query.has('internal') });
    this.list = new LongList(app.redraw);
    this.refresh = new Refresh(app, () => this.take('/api/topics'), every_ms);
    this.ready = this.load();
  }

  get title() { return t('Topics'); }

  close() { this.refresh.stop(); }

  // The names are there at once; to read the offsets of thousands of topics takes longer.
  async load() {
    await this.app.try(() => this.take('/api/topics?names'), this.refresh);
    this.refresh.now();
  }

  async take(address) {
    const { topics } = await get(address);
    this.topics = topics.sort((a, b) => (a.name < b.name ? -1 : 1));
    this.app.redraw();
  }

  shown() {
    return this.topics.filter((topic) =>
      (this.showsInternal || !topic.internal) && topic.name.includes(this.wanted));
  }

  set(values) {
    Object.assign(this, values);
    const query = new URLSearchParams({ ...(this.wanted && { name: this.wanted }),
                                        ...(this.showsInternal && { internal: 1 }) });
    history.replaceState(null, '', query.size > 0 ? `/t?${query}` : '/t');
    this.app.redraw();
  }

  key(key) {
    if (key !== '/') return false;
    document.querySelector('input[type=search]').focus();
    return true;
  }

  async create(event) {
    const { name, partitions, replicas } = event.currentTarget.elements;
    const wanted = { name: name.value, partitions: Number(partitions.value),
                     replication_factor: Number(replicas.value), config: {} };
    const isCreated = await this.app.try(() => send('POST', '/api/topics', wanted));
    if (isCreated && this.app.place === this) await this.app.go(path('t', wanted.name));
  }

  view() {
    if (!this.topics) return this.app.waiting(t('Loading the topics …'));
    const shown = this.shown();
    return h('main', { class: 'list-place' },
      h('h1', null, this.title, this.topics.length > 0 && h('small', null,
        this.wanted ? t('{} of {}', shown.length, this.topics.length) : `${shown.length}`)),
      this.tools(),
      this.isCreating && this.form(),
      shown.length === 0 ? h('p', { class: 'soft' }, this.app.doubt ?? (this.wanted ? t('No topic matches.')
        : t('No topics yet.')))
        : this.list.view(this.title, columns(), shown, (topic) => [
          h('a', { href: path('t', topic.name), translate: 'no' }, topic.name), number(topic.partitions),
          number(topic.replication_factor), known(topic.records, number), known(topic.size_bytes, sizeText)]));
  }

  tools() {
    const internal = this.topics.filter((topic) => topic.internal).length;
    return h('div', { class: 'tools' },
      h('input', { type: 'search', placeholder: t('Name'), 'aria-label': t('Find topics by name'),
                   value: this.wanted, oninput: (event) => this.set({ wanted: event.target.value }) }),
      internal > 0 && h('label', null, h('input', {
        type: 'checkbox', checked: this.showsInternal,
        onchange: (event) => this.set({ showsInternal: event.target.checked }),
      }), ` ${t('{} internal', internal)}`),
      !this.app.console.read_only && h('button', {
        class: 'plain aside', 'aria-expanded': `${this.isCreating}`,
        onclick: () => this.set({ isCreating: !this.isCreating }),
      }, t('Create a topic')));
  }

  form() {
    const field = (name, title, more) => h('label', null, `${title} `, h('input', { name, required: true, ...more }));
    return h('form', { class: 'box', onsubmit: (event) => this.create(event) },
      field('name', t('Name'), { pattern: '[a-zA-Z0-9._\\-]+', maxlength: 249,
                              title: t('Letters, digits, dot, underscore and hyphen') }),
      field('partitions', t('Partitions'), { type: 'number', min: 1, max: 1000, value: '1' }),
      field('replicas', t('Replication factor'), { type: 'number', min: 1, max: 9, value: '1' }),
      h('button', { class: 'plain strong' }, t('Create')));
  }
}
