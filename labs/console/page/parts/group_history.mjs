// What the live recording has about a group: who read each partition, and what happened to the members.
// Here the two protocols differ: one stops everybody, the other only the partitions that move.
import { Follower } from '../follower.mjs';
import { plural, t } from '../labels.mjs';
import { axisOf, Run } from '../model/run.mjs';
import { cut, moment, span } from '../model/text.mjs';
import { h, measured, sizeOf } from '../view.mjs';
import { hue } from './who.mjs';

const apis = new Set(['JoinGroup', 'SyncGroup', 'LeaveGroup', 'ConsumerGroupHeartbeat']);
const left = 130;  // for the names of partitions
const head = 18;
const foot = 20;
const row_height = 18;
const rows_max = 24;
const news_max = 12;

export class GroupHistory {
  // actorOf: (member id, name) => letter and colour
  constructor(app, group, actorOf) {
    Object.assign(this, { group, actorOf, run: null, isStale: false });
    this.follower = new Follower(app, () => { this.isStale = true; }, (entry) =>
      entry.kind === 'more' || entry.group === group ||
      (apis.has(entry.api) && entry.request?.group_id === group));
  }

  close() { this.follower.stop(); }

  // Whoever draws the page again and again calls this: it takes over what has come.
  view() {
    if (this.isStale) {
      this.run = new Run(this.follower.live.document(), this.run?.cast);
      this.isStale = false;
    }
    const places = this.run?.readers.get(this.group);
    if (!places || places.size === 0) return undefined;
    const rows = [...places].sort(([a], [b]) => a.localeCompare(b, 'en', { numeric: true }));
    this.spans = [...places.values()].flat().sort((a, b) => a.from - b.from);
    for (const { member } of this.spans) this.readerOf(member);  // letters in the order of coming
    return [
      h('h2', null, t('Who read what'), h('small', null, lastStop(places))),
      h('div', { drawn: measured('readers') }, sizeOf('readers').width > left &&
        this.drawing(rows.slice(0, rows_max), sizeOf('readers').width)),
      rows.length > rows_max &&
        h('p', { class: 'soft' }, plural('and {} more partition', 'and {} more partitions', rows.length - rows_max)),
      this.newsTable(),
    ];
  }

  // No request tells a classic group's generation: only the recording has it.
  get generation() { return this.run?.entries.findLast((entry) => entry.event === 'group')?.generation; }

  get news() { return this.run.steps.filter((step) => step.icon === 'group'); }

  readerOf({ id, who }) { return this.actorOf(id, this.run.cast.nameOf(who) ?? id); }

  drawing(rows, width) {
    this.now = Math.max(this.run.finish, Date.now() * 1000);
    const edges = this.spans.flatMap(({ from, to }) => [from, Math.min(to, this.now)]);
    const place = axisOf(edges, this.spans[0].from, this.now, 0);
    const x = (time) => left + place(time) * (width - left - 10);
    const bottom = head + rows.length * row_height;
    return h('svg', { width, height: bottom + foot, role: 'img', 'aria-label': t('Who read each partition') },
      this.rebalances(x, bottom),
      rows.map(([place, spans], row) => {
        const y = head + row * row_height;
        return h('g', null,
          h('text', { class: 'ink2', x: 0, y: y + 12 }, cut(place, 20), h('title', null, place)),
          spans.map((each) => this.reading(place, each, x, y)));
      }));
  }

  reading(place, { from, to, member }, x, y) {
    const actor = this.readerOf(member);
    const width = Math.max(x(Math.min(to, this.now)) - x(from), 1);
    return h('g', { class: hue(actor) }, h('title', null, t('{} read {}', actor.name, place)),
      h('rect', { class: 'read', x: x(from), y: y + 1, width, height: row_height - 3, rx: 2 }),
      width > 14 && h('text', { class: 'strong', x: x(from) + 5, y: y + 12 }, actor.short));
  }

  // Each generation or epoch, and when it began.
  rebalances(x, bottom) {
    let edge = 0;
    return this.run.steps.filter((step) => step.word).map((step) => {
      const at = x(step.time);
      const hasRoom = at >= edge && at < sizeOf('readers').width - 70;
      if (hasRoom) edge = at + 84;
      return h('g', null, h('path', { class: 'hair', d: `M${at} ${head - 4}V${bottom + 4}` }),
        hasRoom && [h('text', { class: 'ink2', x: at, y: 11, lang: 'en' }, step.word),
                    h('text', { class: 'ink3', x: at, y: bottom + 15 }, this.run.when(step.time))]);
    });
  }

  newsTable() {
    const marks = this.news.slice(-news_max).reverse();
    return h('table', { class: 'plain-table' }, h('tbody', null, marks.map((mark) =>
      h('tr', { key: mark.time, lang: 'en' },
        h('td', null, h('a', { href: `/#t${mark.time}`, title: t('Show this moment') },
                        moment(mark.time / 1000))),
        h('td', null, mark.word ? h('b', null, mark.word) : mark.text),
        h('td', { class: 'soft' }, mark.word ? mark.more : '')))));
  }
}

// The last time that partitions lost their reader and got one again.
function lastStop(places) {
  const gaps = [...places.values()].flatMap((spans) =>
    spans.slice(1).map((next, before) => ({ from: spans[before].to, to: next.from })));
  const last = gaps.reduce((latest, gap) => (latest && latest.to > gap.to ? latest : gap), null);
  if (!last) return '';
  const together = gaps.filter(({ to }) => to > last.from);
  const longest = Math.max(...together.map(({ from, to }) => to - from));
  return t('the last rebalance stopped {} of {}, for up to {}', together.length,
           plural('{} partition', '{} partitions', places.size), span(longest));
}
