// Runs: /runs. The graded runs of all labs. A file of evidence that is dropped here opens as a run;
// the server does not keep it.
import { get, listen, path } from '../api.mjs';
import { clock, day } from '../model/text.mjs';
import { h } from '../view.mjs';

const signs = { PASS: '✓', FAIL: '✕', INCONCLUSIVE: '?' };
const runs_shown = 200;

export default class RunsPlace {
  constructor(app) {
    Object.assign(this, { app, title: 'Runs', layout: 'of-list', answer: null, isOver: false });
    this.ready = this.load();
    this.stopListening = listen('/api/runs/latest', { message: () => this.load() });
  }

  close() { this.stopListening(); }

  load() {
    return this.app.try(async () => {
      this.answer = await get('/api/runs');
      this.app.redraw();
    });
  }

  over(isOver) {
    return (event) => {
      event.preventDefault();
      if (this.isOver === isOver) return;
      this.isOver = isOver;
      this.app.redraw();
    };
  }

  async read(file) {
    await this.app.try(async () => {
      const { default: RunPlace } = await import('./run.mjs');
      const place = new RunPlace(this.app, [file.name], { file });
      place.shown = () => {  // a file that is refused leaves the list
        if (this.app.place !== this) return;
        this.close();
        this.app.place = place;
      };
    });
  }

  drop(event) {
    event.preventDefault();
    this.isOver = false;
    const [file] = event.dataTransfer.files;
    if (file) this.read(file);
  }

  view() {
    if (!this.answer) return this.app.waiting('Loading the runs …');
    const { runs } = this.answer;
    const counted = runs.length < runs_shown ? `${runs.length}` : `the latest ${runs_shown}`;
    return h('main', { class: `list-place ${this.isOver ? 'over' : ''}`, ondragover: this.over(true),
                       ondragleave: this.over(false), ondrop: (event) => this.drop(event) },
      h('h1', null, 'Runs', h('small', null, counted), h('label', { class: 'plain aside file' },
        'Open an evidence file', h('input', {
          type: 'file', onchange: ({ target }) => target.files[0] && this.read(target.files[0]) }))),
      runs.length === 0 ? h('p', { class: 'empty' }, 'No runs yet. ', h('a', { href: '/labs' }, 'The labs'),
                            ' record a run each time you grade.')
        : this.table(runs.slice(0, runs_shown)));
  }

  table(runs) {
    return h('table', { class: 'plain-table' },
      h('thead', null, h('tr', null, ['Verdict', 'Lab', 'What went wrong', 'Time', 'Seed', 'Run'].map((title) =>
        h('th', { scope: 'col' }, title)))),
      h('tbody', null, runs.map(({ id, lab, outcome, headline, time_ms: time, seed }) => h('tr', { key: id },
        h('td', { class: outcome === 'FAIL' ? 'bad' : '' }, `${signs[outcome] ?? ''}\u00a0${outcome}`),
        h('td', null, h('a', { href: path('lab', lab) }, lab)),
        h('td', null, headline),
        h('td', { class: 'soft' }, `${day(time)} ${clock(time).slice(0, 8)}`),
        h('td', { class: 'soft' }, `${seed}`), h('td', null, h('a', { href: path('run', id) }, id))))));
  }
}
