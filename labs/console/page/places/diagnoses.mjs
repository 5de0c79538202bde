// All current diagnoses: /diagnoses.
import { h } from '../view.mjs';

export default class DiagnosesPlace {
  title = 'Diagnoses';
  layout = 'of-list';

  /** @param {import('../place.mjs').App & { diagnoses: import('../diagnoses.mjs').Diagnoses }} app */
  constructor(app) {
    this.app = app;
  }

  view() {
    const { diagnoses, summary } = this.app.diagnoses.report;
    if (!summary) return this.app.waiting('Examining the recording …');
    return h(
      'main',
      { class: 'list-place' },
      h('h1', null, 'Diagnoses', h('small', null, `${diagnoses.length}`)),
      this.app.diagnoses.list(() => true),
      h('p', { class: 'soft' }, summary),
    );
  }
}
