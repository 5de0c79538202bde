// Runs: /runs. The labs with the reader's progress, and the graded runs. A file of evidence that is
// dropped here opens as a run; the server does not keep it.
import { get, listen, path, upload } from '../api.mjs';
import { clock, day } from '../model/text.mjs';
import { h } from '../view.mjs';

const signs = { PASS: '✓', FAIL: '✕', INCONCLUSIVE: '?' };
const progress = { passed: ['✓', 'passed'], tried: ['–', 'tried'], new: ['', 'not started'] };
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
      const [response, { default: RunPlace }, { readRun }] = await Promise.all(
        [upload('/api/runs/read', file), import('./run.mjs'), import('../model/unpack.mjs')]);
      const document = await readRun(response);
      this.close();
      this.app.place = new RunPlace(this.app, [file.name], { file, document });
      this.app.redraw();
    });
  }

  drop(event) {
    event.preventDefault();
    this.isOver = false;
    const [file] = event.dataTransfer.files;
    if (file) this.read(file);
  }

  view() {
    if (!this.answer) return this.app.waiting('Asking for the runs …');
    const { labs, runs } = this.answer;
    const passed = labs.filter((lab) => lab.state === 'passed').length;
    return h('main', { class: `list-place ${this.isOver ? 'over' : ''}`, ondragover: this.over(true),
                       ondragleave: this.over(false), ondrop: (event) => this.drop(event) },
      h('h1', null, 'Labs', h('small', null, `${passed} of ${labs.length} passed`)),
      h('ul', { class: 'labs' }, labs.map((lab) => this.lab(lab, runs))),
      h('h1', null, 'Runs', h('small', null, `${runs.length}`), h('label', { class: 'plain aside file' },
        'Open an evidence file', h('input', {
          type: 'file', onchange: ({ target }) => target.files[0] && this.read(target.files[0]) }))),
      runs.length === 0 ? h('p', { class: 'empty' }, 'No runs yet. ', h('code', null, './lab start 01'),
                            ' begins the first lab.')
        : this.table(runs.slice(0, runs_shown)));
  }

  lab({ id, title, state }, runs) {
    const [sign, word] = progress[state] ?? progress.new;
    const latest = runs.find((run) => run.lab === id);
    const name = [h('b', null, id), ` ${title}`];
    return h('li', { key: id, class: state },
      latest ? h('a', { href: path('run', latest.id), title: 'The latest run' }, name)
        : h('span', null, name),
      h('span', { class: 'soft' }, !(latest && state === 'new') && `${sign} ${word}`),
      latest ? h('span', { class: 'soft latest' },
                 `latest run: ${signs[latest.outcome] ?? ''} ${latest.outcome}`)
        : h('code', null, `./lab ${state === 'new' ? 'start' : 'grade'} ${id}`));
  }

  table(runs) {
    return h('table', { class: 'plain-table' },
      h('thead', null, h('tr', null, ['Verdict', 'Lab', 'Time', 'Seed', 'Run'].map((title) =>
        h('th', { scope: 'col' }, title)))),
      h('tbody', null, runs.map(({ id, lab, outcome, time_ms: time, seed }) => h('tr', { key: id },
        h('td', { class: outcome === 'FAIL' ? 'bad' : '' }, `${signs[outcome] ?? ''} ${outcome}`),
        h('td', null, lab), h('td', { class: 'soft' }, `${day(time)} ${clock(time).slice(0, 8)}`),
        h('td', { class: 'soft' }, `${seed}`), h('td', null, h('a', { href: path('run', id) }, id))))));
  }
}
