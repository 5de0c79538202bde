// One topic: /t/NAME, /t/NAME/PARTITION, and /t/NAME/PARTITION/OFFSET with that record on top. A page
// of other messages is in the #hash, as ranges of offsets (model/pages.mjs) or as a time: #at=MS. How
// messages are shown, and which are open, is in the ?query. So each of these can be a link.
import { get, path, send } from '../api.mjs';
import { plural, t, withCode } from '../labels.mjs';
import { LiveLog } from '../live_log.mjs';
import { encode, isEmpty, newer, older } from '../model/pages.mjs';
import { views } from '../model/preview.mjs';
import { number } from '../model/text.mjs';
import { Chart, topicChart } from '../parts/chart.mjs';
import { logPicture } from '../parts/log_picture.mjs';
import { messages } from '../parts/messages.mjs';
import { sendForm } from '../parts/send_form.mjs';
import { topicTabs } from '../parts/topic_tabs.mjs';
import { Refresh } from '../refresh.mjs';
import { TopicReader } from '../topic_reader.mjs';
import { h } from '../view.mjs';

export default class TopicPlace {
  constructor(app, [name, partition, offset]) {
    Object.assign(this, { app, name, title: name, layout: 'of-list', isSending: false, subjects: [] });
    this.partition = partition === undefined ? undefined : Number(partition);
    this.chosen = offset === undefined ? undefined : Number(offset);
    this.query = new URLSearchParams(location.search);
    const open = this.query.get('open') ?? (offset === undefined ? '' : `${partition}/${offset}`);
    this.open = new Set(open.split(' ').filter(Boolean));
    this.reader = new TopicReader(app, this, location.hash.slice(1));
    this.chart = new Chart(app, topicChart(name));
    this.ready = this.reader.start();
    this.live = new LiveLog();
    this.refresh = new Refresh(app, () => this.live.load(name, this.partition).finally(app.redraw));
    this.ready.then(() => this.refresh.isStopped || this.refresh.now());  // the table comes first
  }

  close() {
    this.reader.stop();
    this.refresh.stop();
    this.chart.close();
  }

  get format() { return this.query.get('view') ?? 'text'; }
  get find() { return this.query.get('find') ?? ''; }

  // The address of this topic with something else about it.
  link({ partition = this.partition, ranges, ...query } = {}) {
    const all = new URLSearchParams(this.query);
    for (const [key, value] of Object.entries({ open: '', ...query })) {
      if (value) all.set(key, value);
      else all.delete(key);
    }
    const place = partition === undefined || partition === null ? [] : [partition];
    return path('t', this.name, ...place) + (all.size > 0 ? `?${all}` : '') +
      (ranges ? `#${encode(ranges)}` : '');
  }

  toggle(id) {
    if (!this.open.delete(id)) this.open.add(id);
    const open = [...this.open].join(' ');
    this.reader.follows = false;  // nothing moves while somebody reads
    history.replaceState(null, '', this.link({ ranges: this.reader.ranges, open }));
    this.app.redraw();
  }

  key(key) {
    const step = { ArrowLeft: this.newerRanges(), ArrowRight: this.olderRanges() }[key];
    if (key === '/') document.querySelector('input[type=search]')?.focus();
    else if (step && !isEmpty(step)) this.app.go(this.link({ ranges: step }));
    else return false;
    return true;
  }

  olderRanges() {
    const { ranges, topic } = this.reader;
    if (!ranges) return [];
    const pages = older(ranges, topic.partitions);
    if (!this.find) return pages;  // a search goes on until it has found enough
    return pages.map((page) =>
      ({ ...page, from: topic.partitions.find((each) => each.index === page.partition).start }));
  }

  newerRanges() {
    const { ranges, topic } = this.reader;
    return ranges ? newer(ranges, topic.partitions) : [];
  }

  async remove() {
    if (!confirm(t('Delete the topic {} and all its records?', this.name))) return;
    await this.app.try(async () => {
      await send('DELETE', path('api', 'topics', this.name));
      this.app.go('/t');
    });
  }

  async toggleForm() {
    this.isSending = !this.isSending;
    this.app.redraw();
    const answer = this.isSending && await this.app.try(() => get('/api/schemas'));
    if (answer) this.subjects = answer.subjects.filter(({ type, deleted }) => !deleted && type !== 'JSON');
    this.app.redraw();
  }

  sent({ partition, offset }) {
    this.isSending = false;
    this.app.go(path('t', this.name, partition, offset));
  }

  // Compaction and transaction markers leave fewer records than offsets.
  summary() {
    const { partitions } = this.reader.topic;
    const offsets = plural('{} offset', '{} offsets', partitions.reduce((sum, each) => sum + each.end - each.start, 0));
    const isOffline = partitions.some(({ leader }) => leader === null || leader < 0);
    return { partitions: partitions.length, offsets: isOffline ? t('unknown number of offsets') : offsets };
  }

  view() {
    const { topic } = this.reader;
    if (!topic) {  // the configuration can be read even if the messages cannot
      return this.app.waiting(t('Loading the messages …')) ?? (this.app.error.status > 500 &&
        h('main', { class: 'topic-place' }, h('h1', null, this.name), topicTabs(this.name, 'Messages')));
    }
    const { partitions, offsets } = this.summary();
    return h('main', { class: 'topic-place' },
      h('h1', null, this.name, h('small', null,
        `${plural('{} partition', '{} partitions', partitions)} · ${offsets}`,
        Object.entries(topic.config ?? {}).map(([key, value]) => ` · ${key}=${value}`)),
      this.buttons()),
      topicTabs(this.name, 'Messages'),
      this.app.diagnoses.list((one) => one.topic === this.name),
      this.isSending && sendForm(this.app, topic, this.subjects, (at) => this.sent(at)),
      logPicture(this.live.log ?? topic,
                 { cellWidth: 88, chosen: this.partition, link: (partition) => this.link({ partition }) }),
      this.chart.view(),
      !this.app.console.drill && this.transactions(topic),
      this.tools(),
      this.reader.records && this.table());
  }

  buttons() {
    if (this.app.console.read_only) return undefined;
    return h('span', { class: 'aside buttons' },
      h('button', { class: 'plain', 'aria-expanded': `${this.isSending}`, onclick: () => this.toggleForm() },
        t('Send a message')),
      h('button', { class: 'plain', onclick: () => this.remove() }, t('Delete the topic')));
  }

  transactions({ producers = [] }) {
    const open = producers.filter((each) => (each.transaction_start ?? -1) >= 0);
    return open.length > 0 && h('p', { class: 'note' }, open.map((each) =>
      h('span', null, withCode(t('Producer {} has an open transaction in partition {} since offset {}. Consumers with `isolation.level=read_committed` wait there.',
                                 each.producer_id, each.partition, each.transaction_start)), ' ')));
  }

  tools() {
    const goTo = (name) => (event) => {
      event.preventDefault();
      const value = event.currentTarget.elements[name].value.trim();
      this.search(name, value);
    };
    const committed = this.query.get('isolation') === 'read_committed';
    return h('div', { class: 'tools' },
      h('button', { class: 'plain', 'aria-pressed': `${this.reader.follows}`,
                    onclick: () => this.app.go(this.link()) },
      `${this.reader.follows ? '● ' : ''}${t('newest')}`),
      h('form', { onsubmit: goTo('offset') }, h('label', null, `${t('offset')} `,
        h('input', { name: 'offset', inputmode: 'numeric', size: 8, pattern: '[0-9]+' }))),
      h('form', { onsubmit: goTo('time') }, h('label', null, `${t('time')} `,
        h('input', { name: 'time', type: 'datetime-local', step: 1 }))),
      h('form', { onsubmit: goTo('find') }, h('input', {
        type: 'search', name: 'find', placeholder: t('text, or $.customer.id = 7'),
        value: this.typed ?? this.find, oninput: ({ target }) => { this.typed = target.value; },
        'aria-label': t('Find messages by text or by a JSON path'), size: 26 })),
      h('label', { title: t('What a consumer with isolation.level=read_committed gets') },
        h('input', { type: 'checkbox', checked: committed, onchange: () => this.app.go(
          this.link({ isolation: committed ? '' : 'read_committed' })) }), ` ${t('committed only')}`),
      h('span', { class: 'choices aside', role: 'group', 'aria-label': t('Show values as') },
        views().map(([name, title]) => h('button', {
          'aria-pressed': `${this.format === name}`,
          onclick: () => this.app.go(this.link({ view: name === 'text' ? '' : name,
                                                 ranges: this.reader.ranges })),
        }, title))));
  }

  search(name, value) {
    if (name === 'find') this.app.go(this.link({ find: value }));
    else if (name === 'offset' && value) {
      this.app.go(path('t', this.name, this.partition ?? this.reader.topic.partitions[0].index, value) +
        location.search);
    } else if (value) this.app.go(`${this.link()}#at=${new Date(value).getTime()}`);
  }

  table() {
    const { records, scanned, more } = this.reader;
    const before = this.olderRanges();
    const after = this.newerRanges();
    const page = (ranges, title) => (isEmpty(ranges) ? h('span', { class: 'soft' }, title)
      : h('a', { href: this.link({ ranges }) }, title));
    const nothing = this.find ? t('Nothing found in {} messages.', number(scanned)) : t('No messages here.');
    return [records.length === 0 ? h('p', { class: 'empty' }, nothing) : messages(this),
            h('p', { class: 'pages' }, page(after, t('← newer')), page(before, t('older →')),
              this.find && h('span', { class: 'soft' },
                t('{} in {}', plural('{} match', '{} matches', records.length), plural('{} message', '{} messages', scanned)),
                more && `; ${t('older messages were not searched yet')}`))];
  }
}
