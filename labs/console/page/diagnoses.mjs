// The diagnoses of the live recording (notes/manual/diagnoses.md). Every page shows their number, and
// the page of a group or topic shows its own. During a drill, a link to the drill takes the number's place.
import { get, groupPath, path } from './api.mjs';
import { plural, t, withCode } from './labels.mjs';
import { moment } from './model/text.mjs';
import { copyable } from './parts/copyable.mjs';
import { h } from './view.mjs';

/**
 * @typedef {object} Diagnosis
 * @property {string} code
 * @property {'problem' | 'info'} level
 * @property {string} title
 * @property {string} text The full text, which begins with the title.
 * @property {string} note
 * @property {{ api: string, time_us: number }[]} requests
 * @property {string} [topic]
 * @property {string} [group]
 * @property {string} [error]
 * @property {string} [command]
 */

/** @typedef {{ title: string, text: string, group: string, count: number }} Summary */
/** @typedef {{ diagnoses: Diagnosis[], past: Diagnosis[], clients: Summary[], groups: Summary[], summary: string, drill?: boolean }} Report */

const refresh_ms = 3000;

/** @type {(summary: string) => Report} */
const emptyReport = (summary) => ({ diagnoses: [], past: [], clients: [], groups: [], summary });

export class Diagnoses {
  report = emptyReport('');

  /** @param {import('./place.mjs').App} app */
  constructor(app) {
    this.app = app;
  }

  async follow(isFirst = true) {
    const { live, drill } = this.app.console;
    if (!document.hidden && (isFirst || live || drill)) await this.load();
    setTimeout(() => this.follow(false), refresh_ms);
  }

  // Loads the report. An error is shown only in place of the summary, so that it does not cover a
  // page about something else.
  async load() {
    const shown = () => JSON.stringify([this.report.diagnoses, this.report.past, this.clientCount()]);
    const before = shown();
    try {
      this.report = await get('/api/diagnoses');
      // Another tab or a terminal has started or ended a drill.
      if (Boolean(this.report.drill) !== Boolean(this.app.console.drill)) await this.app.inform();
    } catch (error) {
      this.report = emptyReport(/** @type {Error} */ (error).message);
    }
    if (shown() !== before || location.pathname === '/diagnoses') this.app.redraw();
  }

  clientCount() {
    return this.report.clients.reduce((sum, one) => sum + one.count, 0);
  }

  // The course's pages have no counter, because it would count the experiments' own clients and planned faults.
  /** @param {string} tab the address of the marked tab */
  counter(tab) {
    if (this.app.console.drill) {
      const isThere = location.pathname.split('/')[1] === 'drill';
      return !isThere && h('a', { key: 'drill', class: 'counter', href: '/drill' }, `← ${t('Back to the drill')}`);
    }
    if (tab === '/course') return false;
    const all = this.report.diagnoses;
    const problems = all.filter(({ level }) => level === 'problem').length;
    const clients = this.clientCount();
    const calm =
      all.length > 0 ? plural('{} diagnosis', '{} diagnoses', all.length) : plural('{} client', '{} clients', clients);
    const text = problems > 0 ? `✕ ${plural('{} problem', '{} problems', problems)}` : calm;
    const props = { key: 'diagnoses', class: `counter ${problems > 0 ? 'bad' : ''}`, href: '/diagnoses' };
    return all.length + clients > 0 && h('a', props, text);
  }

  // Draws the matching diagnoses. The element has a key, so that a form below it keeps its input
  // when a diagnosis appears.
  /** @param {(one: Diagnosis) => boolean} isShown */
  list(isShown) {
    const cards = this.report.diagnoses.filter(isShown).map((one) => this.card(one));
    return !this.app.console.drill && cards.length > 0 && h('div', { key: 'diagnoses' }, cards);
  }

  /** @param {Diagnosis} one */
  card({ code, level, title, text, note, requests, topic, group, command }) {
    const link = (/** @type {string} */ href, /** @type {string} */ name) =>
      href !== location.pathname && h('a', { href }, name);
    const hasTopicPage = !['unknown-topic', 'replication-factor'].includes(code);
    return h(
      'div',
      { class: `diagnosis ${level}`, 'data-code': code, lang: 'en' },
      h('p', null, h('b', null, level === 'problem' && '✕ ', withCode(title)), withCode(text.slice(title.length))),
      command && copyable(command),
      h(
        'p',
        { class: 'sources' },
        requests.map(({ api, time_us: time }) => link(`/#r${time}`, `${api} at ${moment(time / 1000)}`)),
        group && link(groupPath(group), t('Its group')),
        topic && hasTopicPage && link(path('t', topic), t('Its topic')),
        this.app.console.labs === false
          ? h('span', null, t('Read on: {}', note))
          : link(`/${note}`, t('Read the note')),
      ),
    );
  }

  // The cause of a request's error, also if it has been fixed since. Of equal errors, only the latest has a diagnosis.
  /** @param {{ row: { error?: string, object: string }, exchange: { time_us: number } }} step */
  causeOf({ row, exchange }) {
    const alike = [...this.report.diagnoses, ...this.report.past].filter(
      ({ error, topic, code }) =>
        error === row.error && code !== 'not-authorized' && (!topic || row.object.split(/[[, ]/).includes(topic)),
    );
    const own = alike.find(({ requests }) => requests.some(({ time_us: time }) => time === exchange.time_us));
    const one = own ?? alike[0];
    return one && [!own && ' About the latest such error:', withCode(one.text.slice(one.title.length))];
  }
}
