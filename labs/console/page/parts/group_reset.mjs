// GroupReset: moves all offsets of a group to the start, the end or a time. A preview comes first, and
// the button then commits exactly the offsets that it shows.
import { get, groupPath, send } from '../api.mjs';
import { plural, t } from '../labels.mjs';
import { number, timeIn } from '../model/text.mjs';
import { h } from '../view.mjs';

/**
 * @typedef {{ topic: string, partition: number }} Partition
 * @typedef {Partition & { committed: number | null, offset: number }} Move
 * @typedef {{ offsets: Move[], omitted: Partition[] }} Plan
 * @typedef {{ members: unknown[], offsets: Partition[] }} Group
 */

/** @type {(partition: Partition) => string} */
const nameOf = ({ topic, partition }) => `${topic}[${partition}]`;

/** @type {(move: Move) => string} */
function effectOf({ committed, offset }) {
  if (committed === null) return t('gets its first offset');
  if (offset === committed) return t('stays');
  return offset < committed
    ? plural('reads {} offset again', 'reads {} offsets again', committed - offset)
    : plural('skips {} offset', 'skips {} offsets', offset - committed);
}

export class GroupReset {
  choice = { to: 'earliest', topic: '', time: '' };
  /** @type {Plan | undefined} */
  plan;
  resetCount = 0; // The number of partitions that the last reset changed.

  /**
   * @param {import('../place.mjs').App} app
   * @param {string} id The group's id.
   * @param {() => Promise<void>} onReset
   */
  constructor(app, id, onReset) {
    this.app = app;
    this.id = id;
    this.onReset = onReset;
  }

  /** @param {{ target: HTMLInputElement }} event */
  choose({ target }) {
    this.choice = { ...this.choice, [target.name]: target.value };
    this.show(undefined);
  }

  /** @type {(plan: Plan | undefined, resetCount?: number) => void} */
  show(plan, resetCount = 0) {
    Object.assign(this, { plan, resetCount });
    this.app.redraw();
  }

  async preview() {
    const { choice } = this;
    const query = new URLSearchParams({ to: choice.to, topic: choice.topic });
    if (choice.to === 'time') query.set('at_ms', `${timeIn(choice.time)}`);
    const address = groupPath(this.id, ['api'], ['reset']);
    const plan = await this.app.try(() => get(`${address}${address.includes('?') ? '&' : '?'}${query}`));
    if (choice === this.choice) this.show(plan);
  }

  /** @param {Plan} plan */
  async execute({ offsets }) {
    const done = await this.app.try(() => send('POST', groupPath(this.id, ['api'], ['offsets']), { offsets }));
    await this.onReset();
    if (done) this.show(undefined, offsets.length);
  }

  /** @param {Group} group */
  view({ members, offsets }) {
    if (members.length > 0) {
      // Discard the preview, because the members move the offsets that it was computed from.
      this.plan = undefined;
      return h('p', { class: 'soft after' }, t('To reset an offset, stop the members first.'));
    }
    return (
      offsets.length > 0 &&
      h(
        'section',
        { key: 'reset', 'aria-label': t('Reset the group') },
        h('h2', null, t('Reset the group')),
        this.form([...new Set(offsets.map(({ topic }) => topic))]),
        this.plan && this.planView(this.plan),
        this.resetCount > 0 &&
          h('p', { role: 'status' }, '✓ ', plural('Reset {} partition.', 'Reset {} partitions.', this.resetCount)),
      )
    );
  }

  /** @param {string[]} topics */
  form(topics) {
    const oninput = this.choose.bind(this);
    /** @type {(name: 'to' | 'topic', label: string, options: string[][]) => unknown} */
    const select = (name, label, options) =>
      h(
        'select',
        { name, oninput, 'aria-label': label, value: this.choice[name] },
        options.map(([value, title]) => h('option', { value }, title)),
      );
    return h(
      'form',
      { class: 'tools', onsubmit: this.preview.bind(this) },
      select('topic', t('Partitions to reset'), [
        ['', t('All committed offsets')],
        ...topics.map((topic) => [topic, t('All partitions of {}', topic)]),
      ]),
      select('to', t('New position'), [
        ['earliest', t('to the start')],
        ['latest', t('to the end')],
        ['time', t('to a time')],
      ]),
      this.choice.to === 'time' &&
        h(
          'label',
          null,
          h('input', { name: 'time', type: 'datetime-local', step: 1, required: true, oninput, drawn: this.fillTime }),
          ` ${t('in your time zone')}`,
        ),
      h('button', { key: 'preview', class: 'plain' }, t('Preview')),
    );
  }

  // A half-typed time has no value, and assigning that would clear the field.
  fillTime = (/** @type {HTMLInputElement} */ input) => {
    if (input.value !== this.choice.time) input.value = this.choice.time;
  };

  /** @param {Plan} plan */
  planView(plan) {
    /** @type {(title: string, look?: string) => unknown} */
    const column = (title, look) => h('th', { scope: 'col', class: look }, title);
    const rows = plan.offsets.map((move) =>
      h(
        'tr',
        null,
        h('td', null, nameOf(move)),
        h('td', { class: 'n' }, move.committed === null ? '–' : number(move.committed)),
        h('td', { class: 'n' }, number(move.offset)),
        h('td', null, effectOf(move)),
      ),
    );
    const head = [column(t('Partition')), column(t('Now'), 'n'), column(t('New offset'), 'n'), column(t('The group'))];
    return [
      h('table', { class: 'plain-table' }, h('thead', null, h('tr', null, head)), h('tbody', null, rows)),
      plan.omitted.length > 0 &&
        h(
          'p',
          { class: 'soft after' },
          t(
            'These partitions have no committed offset: {}. To reset them too, choose their topic.',
            plan.omitted.map(nameOf).join(', '),
          ),
        ),
      h(
        'p',
        { class: 'buttons after' },
        h('button', { class: 'plain strong', onclick: () => this.execute(plan) }, t('Commit these offsets')),
        h('button', { class: 'plain', onclick: () => this.show(undefined) }, t('Cancel')),
      ),
    ];
  }
}
