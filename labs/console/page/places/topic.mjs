// One topic: /t/NAME, /t/NAME/PARTITION, and /t/NAME/PARTITION/OFFSET with that record on top. A page
// of other messages is in the #hash, as offsets or as a time (model/pages.mjs). How
// messages are shown, and which are open, is in the ?query. So each of these can be a link.
import { get, path, send } from '../api.mjs';
import { plural, t, withCode } from '../labels.mjs';
import { LiveLog } from '../live_log.mjs';
import { after, before, encode, endingWith, hasNewer, hasOlder, lengthOf } from '../model/pages.mjs';
import { views } from '../model/preview.mjs';
import { timeIn } from '../model/text.mjs';
import { Chart, topicChart } from '../parts/chart.mjs';
import { logPicture } from '../parts/log_picture.mjs';
import { messages } from '../parts/messages.mjs';
import { pageNotes, searchProgress, whyEmpty } from '../parts/page_notes.mjs';
import { deletionQuestion } from '../parts/removal_question.mjs';
import { sendForm } from '../parts/send_form.mjs';
import { topicTabs } from '../parts/topic_tabs.mjs';
import { Refresh } from '../refresh.mjs';
import { TopicReader } from '../topic_reader.mjs';
import { h } from '../view.mjs';

export default class TopicPlace {
  constructor(app, [name, partition, offset]) {
    Object.assign(this, { app, name, title: name, layout: 'of-list' });
    // Another page of the same topic keeps the forms on the screen, also while it loads.
    const previous = app.place instanceof TopicPlace && app.place.name === name ? app.place : undefined;
    this.sending = previous?.sending ?? { isOpen: false, subjects: [] };
    this.knownTopic = previous?.topic;
    this.partition = partition === undefined ? undefined : Number(partition);
    this.chosen = offset === undefined ? undefined : Number(offset);
    this.query = new URLSearchParams(location.search);
    const open = this.query.get('open') ?? (offset === undefined ? '' : `${partition}/${offset}`);
    this.open = new Set(open.split(' ').filter(Boolean));
    this.reader = new TopicReader(app, this, location.hash.slice(1));
    this.chart = new Chart(app, topicChart(name));
    this.ready = this.reader.start();
    this.live = Object.assign(new LiveLog(), { log: previous?.live.log });
    this.refresh = new Refresh(app, () => this.live.load(name, this.partition).finally(app.redraw));
    this.ready.then(() => this.refresh.isStopped || this.refresh.now())  // the table comes first
      .then(() => this.reader.listen());
  }

  close() {
    this.reader.stop();
    this.refresh.stop();
    this.chart.close();
  }

  get format() { return this.query.get('view') ?? 'text'; }
  get find() { return this.query.get('find') ?? ''; }
  get isCommittedOnly() { return this.query.get('isolation') === 'read_committed'; }
  get topic() { return this.live.log ?? this.reader.topic ?? this.knownTopic; }

  // The address of this topic with something else about it.
  link({ partition = this.partition, page, ...query } = {}) {
    const all = new URLSearchParams(this.query);
    for (const [key, value] of Object.entries({ open: '', ...query })) {
      if (value) all.set(key, value);
      else all.delete(key);
    }
    const place = partition === undefined || partition === null ? [] : [partition];
    return path('t', this.name, ...place) + (all.size > 0 ? `?${all}` : '') +
      (page ? `#${encode(page)}` : '');
  }

  // The address of the messages that are shown now, in another way.
  linkHere(query) {
    const { ranges } = this.reader;
    return location.hash ? this.link(query) + location.hash
      : this.link({ ...query, page: ranges?.length && endingWith(ranges) });
  }

  toggle(id) {
    if (!this.open.delete(id)) this.open.add(id);
    const open = [...this.open].join(' ');
    this.reader.follows = false;  // nothing moves while somebody reads
    history.replaceState(null, '', this.linkHere({ open }));
    this.app.redraw();
  }

  key(key) {
    const step = { ArrowLeft: this.newer, ArrowRight: this.older }[key];
    if (key === '/') document.querySelector('input[type=search]')?.focus();
    else if (step) this.app.go(this.link({ page: step }));
    else return false;
    return true;
  }

  get older() {
    const { ranges, topic } = this.reader;
    return ranges && hasOlder(ranges, topic.partitions) && before(ranges);
  }

  get newer() {
    const { ranges, topic } = this.reader;
    return ranges && hasNewer(ranges, topic.partitions, this.isCommittedOnly ? 'stable' : 'end') && after(ranges);
  }

  // A response can come after the reader has left the topic.
  goOn(address) {
    return this.app.place.sending === this.sending ? this.app.go(address) : undefined;
  }

  async remove() {
    if (!confirm(deletionQuestion(this.topic))) return;
    if (await this.app.try(() => send('DELETE', path('api', 'topics', this.name)))) await this.goOn('/t');
  }

  // The form opens once the subjects are known, so that nobody sends plain text to a topic with a schema.
  async openForm() {
    const answer = await this.app.try(() => get('/api/schemas'));
    Object.assign(this.sending, { isOpen: true, subjects: answer?.subjects.filter(({ deleted }) => !deleted) });
    this.app.redraw();
  }

  closeForm() {
    this.sending.isOpen = false;
    this.app.redraw();
  }

  sent({ partition, offset }) {
    this.closeForm();
    return this.goOn(path('t', this.name, partition, offset));
  }

  view() {
    const { topic } = this;
    if (!topic) {  // the configuration can be read even if the messages cannot
      return this.app.waiting(t('Loading the messages …')) ?? (this.app.error.status > 500 &&
        h('main', { class: 'topic-place' }, h('h1', null, this.name), topicTabs(this.name, 'Messages')));
    }
    // Compaction and transaction markers leave fewer records than offsets.
    const length = lengthOf(topic.partitions);
    const offsets = length === null ? t('unknown number of offsets') : plural('{} offset', '{} offsets', length);
    return h('main', { class: 'topic-place' },
      h('h1', null, this.name, h('small', null,
        `${plural('{} partition', '{} partitions', topic.partitions.length)} · ${offsets}`,
        Object.entries(topic.config ?? {}).map(([key, value]) => ` · ${key}=${value}`)),
      this.buttons()),
      topicTabs(this.name, 'Messages'),
      this.app.diagnoses.list((one) => one.topic === this.name),
      this.sending.isOpen && sendForm(this.app, topic, this.sending.subjects, (at) => this.sent(at)),
      logPicture(topic, { cellWidth: 88, chosen: this.partition, link: (partition) => this.link({ partition }) }),
      this.chart.view(),
      !this.app.console.drill && this.transactions(topic),
      this.tools(),
      this.reader.records ? this.table() : this.app.waiting(t('Loading the messages …')));
  }

  // Only the brokers write to an internal topic, and they need it.
  buttons() {
    if (this.app.console.read_only || this.topic.internal) return undefined;
    const { isOpen } = this.sending;
    return h('span', { class: 'aside buttons' },
      h('button', { class: 'plain', 'aria-expanded': `${isOpen}`, onclick: () => (isOpen ? this.closeForm() : this.openForm()) },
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
    const form = (go, title, ...fields) =>
      h('form', { onsubmit: ({ currentTarget }) => go(currentTarget.elements) }, fields, h('button', { class: 'plain' }, title));
    const { partitions } = this.topic;
    const committed = this.isCommittedOnly;
    return h('div', { class: 'tools' },
      h('button', { class: 'plain', 'aria-pressed': `${this.reader.follows}`,
                    onclick: () => this.app.go(this.link({ find: '' })) },
      `${this.reader.follows ? '● ' : ''}${t('newest')}`),
      form(({ offset, where }) => this.goToOffset(Number(offset.value), where?.value), t('Go'),
        h('label', null, `${t('offset')} `,
          h('input', { name: 'offset', inputmode: 'numeric', size: 8, required: true, pattern: '\\s*[0-9]{1,15}\\s*' })),
        partitions.length > 1 && h('select', { name: 'where', 'aria-label': t('Partition of the offset'), value: `${this.partition ?? ''}` },
          h('option', { value: '' }, t('any partition')),
          partitions.map(({ index }) => h('option', { value: `${index}` }, t('partition {}', index))))),
      form(({ time }) => this.app.go(this.link({ page: { at: timeIn(time.value) } })), t('Go'),
        h('label', null, `${t('time')} `, h('input', { name: 'time', type: 'datetime-local', step: 1, required: true }))),
      form(({ find }) => this.app.go(this.link({ find: find.value.trim() })), t('Find'),
        h('input', { type: 'search', name: 'find', placeholder: t('text, or $.customer.id = 7'), value: this.find,
                     'aria-label': t('Find messages by text or by a JSON path'), size: 22 })),
      h('label', { title: t('What a consumer with isolation.level=read_committed gets') },
        h('input', { type: 'checkbox', checked: committed, onchange: () => this.app.go(
          this.link({ isolation: committed ? '' : 'read_committed' })) }), ` ${t('committed only')}`),
      h('span', { class: 'choices aside', role: 'group', 'aria-label': t('Show values as') },
        views().map(([name, title]) => h('button', {
          'aria-pressed': `${this.format === name}`,
          onclick: () => this.app.go(this.linkHere({ view: name === 'text' ? '' : name })),
        }, title))));
  }

  // Without a partition, it takes the first one whose log has the offset, or else the longest one.
  goToOffset(offset, where) {
    const { partitions } = this.topic;
    const found = partitions.find(({ start, end }) => start <= offset && offset < end) ??
      partitions.toSorted((a, b) => b.end - a.end)[0];
    const query = new URLSearchParams(this.query);
    for (const name of ['find', 'open']) query.delete(name);
    return this.app.go(path('t', this.name, where || found.index, offset) + (query.size > 0 ? `?${query}` : ''));
  }

  table() {
    const step = (page, title) => (page ? h('a', { href: this.link({ page }) }, title) : h('span', { class: 'soft' }, title));
    return [this.find && h('p', { class: 'soft' }, searchProgress(this)),
            pageNotes(this),
            this.reader.records.length === 0 ? h('p', { class: 'empty' }, whyEmpty(this)) : messages(this),
            h('p', { class: 'pages' }, step(this.newer, t('← newer')), step(this.older, t('older →')))];
  }
}
