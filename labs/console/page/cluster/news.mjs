// What happened to nodes, leaders and logs, from the live recording: the lines of ./lab cluster watch.
import { Follower } from '../follower.mjs';
import { t, translated } from '../labels.mjs';
import { moment } from '../model/text.mjs';
import { h } from '../view.mjs';
import { Traffic } from './flows.mjs';

/**
 * @typedef {{ time_us: number, text: string, more?: string, is_bad?: boolean, isTranslated?: boolean }} Row
 * @typedef {import('../model/quorum.mjs').Step} Step
 */

// Rows with these icons are no cluster news. live/live_feed.cc makes the same choice.
const other_icons = new Set(['note', 'group', 'denied']);
const lines_max = 200;
const burst_us = 1_000_000;
// Only this many rows of a burst are shown, because one death can change hundreds of partitions.
const burst_shown = 3;

/** @param {{ icon?: string, kind?: string, event?: string }} [each] */
const isWanted = (each = {}) =>
  (each.icon && !other_icons.has(each.icon)) ||
  each.kind === 'deed' ||
  each.event === 'leader' ||
  each.event === 'quorum';

/**
 * Groups consecutive rows about partitions that arrived within a second of each other.
 * @param {Row[]} rows
 */
function burstsOf(rows) {
  /** @type {Row[][]} */
  const bursts = [];
  for (const row of rows) {
    const last = bursts.at(-1)?.at(-1);
    const goesOn = last && row.time_us - last.time_us < burst_us && [row, last].every(({ text }) => text.includes('['));
    if (goesOn) bursts.at(-1)?.push(row);
    else bursts.push([row]);
  }
  return bursts;
}

/** @param {Row} row */
const rowView = ({ time_us: time, text, more, is_bad: isBad, isTranslated }) =>
  h(
    'li',
    { key: `${time} ${text}` },
    h('a', { href: `/#t${time}`, title: t('Show this moment on the Wire page') }, moment(time / 1000)),
    h(
      'span',
      { lang: isTranslated ? undefined : 'en' },
      h('span', { class: isBad ? 'bad' : '' }, isBad ? `✕ ${text}` : text),
      more && h('span', { class: 'soft' }, ` · ${more}`),
    ),
  );

/** @param {Row[]} rows */
function burstView(rows) {
  const shown = rows.length > burst_shown + 1 ? rows.slice(-burst_shown) : rows;
  return [
    shown.length < rows.length &&
      h(
        'li',
        { key: `${rows[0].time_us}+` },
        h('span'),
        h('span', { class: 'soft' }, t('and {} more changes to partitions', rows.length - shown.length)),
      ),
    ...shown.map(rowView),
  ];
}

// The quorum's steps have a translation. The other rows are the lines of the terminal, in English.
/** @type {(row: Row, steps: Step[]) => Row} */
function inLanguage(row, steps) {
  const step = steps.find(({ time_us: time, text }) => time === row.time_us && text === row.text);
  if (!step?.text_phrase) return row;
  return {
    ...row,
    text: translated(step.text_phrase),
    more: row.more && translated(step.why_phrase ?? ''),
    isTranslated: true,
  };
}

export class News {
  traffic = new Traffic();

  /** @param {import('../place.mjs').App} app */
  constructor(app) {
    this.follower = new Follower(
      app,
      (/** @type {number} */ added) => {
        if (added !== 0) app.redraw();
      },
      isWanted,
      /** @type {any} */ (this.traffic.take.bind(this.traffic)),
    );
  }

  close() {
    this.follower.stop();
  }

  /** @param {Step[]} steps */
  view(steps = []) {
    /** @type {Row[]} */
    const told = [...(this.follower.news ?? []), ...(this.follower.live?.rows.values() ?? [])];
    const rows = [...new Map(told.map((row) => [`${row.time_us} ${row.text}`, row])).values()].sort(
      (a, b) => a.time_us - b.time_us,
    );
    const lines = burstsOf(rows.map((row) => inLanguage(row, steps)))
      .slice(-lines_max)
      .flatMap(burstView)
      .filter(Boolean)
      .slice(-lines_max);
    return h(
      'section',
      { class: 'news', 'aria-label': t('What happened') },
      h('h2', null, t('What happened'), h('small', null, t('newest first'))),
      lines.length === 0
        ? h('p', { class: 'soft' }, t('Elections and changes to the in-sync replicas appear here.'))
        : h('ol', null, lines.reverse()),
    );
  }
}
