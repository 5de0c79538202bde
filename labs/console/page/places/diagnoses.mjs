// All current diagnoses, and the summary of each client and group: /diagnoses.
import { groupPath } from '../api.mjs';
import { t, withCode } from '../labels.mjs';
import { h } from '../view.mjs';

/** @type {(heading: string, all: import('../diagnoses.mjs').Summary[]) => unknown} */
const summaries = (heading, all) =>
  all.length > 0 && [
    h('h2', null, heading),
    all.map(({ title, text, group }) =>
      h(
        'div',
        { class: 'client-summary' },
        h('p', null, h('b', null, withCode(title))),
        h('p', null, withCode(text), heading === 'Groups' && [' ', h('a', { href: groupPath(group) }, 'Its page')]),
      ),
    ),
  ];

export default class DiagnosesPlace {
  title = 'Diagnoses';
  layout = 'of-list';

  /** @param {import('../place.mjs').App & { diagnoses: import('../diagnoses.mjs').Diagnoses }} app */
  constructor(app) {
    this.app = app;
  }

  view() {
    const { diagnoses, clients, groups, summary } = this.app.diagnoses.report;
    if (this.app.console.drill) return h('p', { class: 'empty' }, t('The console shows no diagnoses during a drill.'));
    if (!summary) return this.app.waiting('Examining the recording …');
    return h(
      'main',
      { class: 'list-place' },
      h('h1', null, 'Diagnoses', h('small', null, `${diagnoses.length}`)),
      this.app.diagnoses.list(() => true),
      h('p', { class: 'soft' }, withCode(summary)),
      summaries('Clients', clients),
      summaries('Groups', groups),
    );
  }
}
