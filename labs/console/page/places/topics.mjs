// All topics: /t, or /t?name=pay&internal=1 with only some of them. Another is made here.
import { get, path, send } from '../api.mjs';
import { sizeText } from '../model/preview.mjs';
import { number } from '../model/text.mjs';
import { LongList } from '../parts/long_list.mjs';
import { h } from '../view.mjs';

const columns = [['Topic', 'wide'], ['Partitions', 'n'], ['Replicas', 'n'], ['Records', 'n'],
                 ['Size', 'n']];

const known = (value, shown) => (value === undefined ? '…' : value === null ? 'unknown' : shown(value));

export default class TopicsPlace {
  constructor(app) {
    const query = new URLSearchParams(location.search);
    Object.assign(this, { app, title: 'Topics', layout: 'of-list', topics: null, isCreating: false,
                          wanted: query.get('name') ?? '', showsInternal: query.has('internal') });
    this.list = new LongList(app.redraw);
    this.ready = this.load();
  }

  // The names are there at once; to count the records of thousands of topics takes longer.
  async load() {
    await this.app.try(() => this.take('/api/topics?names'));
    if (this.topics) this.app.try(() => this.take('/api/topics'));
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
    event.preventDefault();
    const { name, partitions, replicas } = event.currentTarget.elements;
    await this.app.try(async () => {
      await send('POST', '/api/topics', { name: name.value, partitions: Number(partitions.value),
                                          replication_factor: Number(replicas.value), config: {} });
      this.app.go(path('t', name.value));
    });
  }

  view() {
    if (!this.topics) return this.app.waiting('Loading the topics …');
    const shown = this.shown();
    return h('main', { class: 'list-place' },
      h('h1', null, 'Topics', h('small', null,
        `${shown.length}${this.wanted ? ` of ${this.topics.length}` : ''}`)),
      this.tools(),
      this.isCreating && this.form(),
      shown.length === 0 ? h('p', { class: 'soft' }, this.wanted ? 'No topic matches.'
        : 'No topics yet.')
        : this.list.view('Topics', columns, shown, (topic) => [
          h('a', { href: path('t', topic.name) }, topic.name), number(topic.partitions),
          number(topic.replication_factor), known(topic.records, number), known(topic.size_bytes, sizeText)]));
  }

  tools() {
    const internal = this.topics.filter((topic) => topic.internal).length;
    return h('div', { class: 'tools' },
      h('input', { type: 'search', placeholder: 'Name', 'aria-label': 'Find topics by name',
                   value: this.wanted, oninput: (event) => this.set({ wanted: event.target.value }) }),
      internal > 0 && h('label', null, h('input', {
        type: 'checkbox', checked: this.showsInternal,
        onchange: (event) => this.set({ showsInternal: event.target.checked }),
      }), ` ${internal} internal`),
      !this.app.console.read_only && h('button', {
        class: 'plain aside', 'aria-expanded': `${this.isCreating}`,
        onclick: () => this.set({ isCreating: !this.isCreating }),
      }, 'Create a topic'));
  }

  form() {
    const field = (name, title, more) => h('label', null, `${title} `, h('input', { name, ...more }));
    return h('form', { class: 'box', onsubmit: (event) => this.create(event) },
      field('name', 'Name', { required: true, pattern: '[a-zA-Z0-9._\\-]+', maxlength: 249,
                              title: 'Letters, digits, dot, underscore and hyphen' }),
      field('partitions', 'Partitions', { type: 'number', min: 1, max: 1000, value: '1' }),
      field('replicas', 'Replication factor', { type: 'number', min: 1, max: 9, value: '1' }),
      h('button', { class: 'plain strong' }, 'Create'));
  }
}
