// Editor: the learner's files beside a lab's text.
import { t, withCode } from '../labels.mjs';
import { Refresh } from '../refresh.mjs';
import { h } from '../view.mjs';
import { codeArea } from './code_area.mjs';
import { isUnsaved, Workspace } from './workspace.mjs';

/**
 * @typedef {import('./workspace.mjs').WorkFile} WorkFile
 * @typedef {import('./types.mjs').SourceLine} SourceLine
 */

const look_ms = 1500; // How often the editor checks for files that another editor has saved.

// Returns a file's label: its name without folders, unless another file has the same name.
/** @type {(file: WorkFile, files: WorkFile[]) => string} */
function labelOf({ name }, files) {
  const last = name.slice(name.lastIndexOf('/') + 1);
  return files.filter((file) => `/${file.name}`.endsWith(`/${last}`)).length > 1 ? name : last;
}

export class Editor {
  /** @type {import('./code_area.mjs').CodeArea | null} */
  area = null;
  /** @type {SourceLine | null} The line that the next redraw marks. */
  target = null;
  hasTyped = false; // Whether the learner has typed since the result arrived or was clicked.

  /**
   * @param {import('./types.mjs').App} app
   * @param {string} lab
   * @param {() => void} grade
   */
  constructor(app, lab, grade) {
    this.app = app;
    this.workspace = Workspace.of(lab);
    const changed = () => {
      this.hasTyped = true;
      app.redraw();
    };
    this.handlers = { changed, save: () => this.save(), grade };
    this.refresh = new Refresh(app, () => this.workspace.read().then(app.redraw), look_ms);
    this.ready = Promise.all([
      this.refresh.now(),
      codeArea().then((area) => {
        this.area = area;
      }),
    ]);
  }

  close() {
    this.refresh.stop();
    this.area?.unmark();
  }

  get isUsable() {
    return !this.workspace.lacksToken || this.workspace.unsaved.length > 0;
  }

  async save() {
    const isSaved = await this.app.try(() => this.workspace.save());
    this.app.redraw();
    return isSaved;
  }

  async add() {
    const name = prompt(t('The name of the new file:'))?.trim();
    if (name) await this.app.try(() => this.workspace.add(name));
    this.app.redraw();
  }

  /**
   * Opens the program's error. Otherwise it opens the TODO of a new step, unless the learner is typing.
   * @param {import('./types.mjs').Lab} lab
   * @param {SourceLine | undefined} error
   * @param {boolean} isFinished True if the learner has finished a step, but has not gone on to the
   *   next one.
   */
  point({ todo, steps_done: step, wrong_answers: wrong, lesson_run: lesson, runs }, error, isFinished) {
    const { workspace } = this;
    const isNewStep = !isFinished && step > workspace.step && workspace.unsaved.length === 0;
    const wanted = [error, isNewStep && wrong.length === 0 ? todo : null];
    const target = wanted.find((each) => workspace.files.some(({ name }) => name === each?.file)) ?? null;
    // The TODO is not marked if finding that line is the step's lesson.
    const revealsFix = target === todo && lesson === runs[0]?.id;
    this.area?.unmark();
    this.target = revealsFix ? null : target;
    workspace.chosen = target?.file ?? workspace.chosen;
    if (!isFinished) workspace.step = step;
    this.hasTyped = workspace.unsaved.length > 0;
  }

  /** @param {SourceLine} error */
  reveal(error) {
    this.target = error;
    this.workspace.chosen = error.file;
    this.app.redraw();
  }

  view() {
    const { current: file, files, omitted, unsaved, lacksToken } = this.workspace;
    const note =
      lacksToken &&
      h(
        'p',
        { class: 'note' },
        withCode(t('To edit your files here, run `./lab console`, and open the address with a token that it prints.')),
      );
    if (!this.isUsable) return note;
    const tab = (/** @type {WorkFile} */ each) =>
      h(
        'button',
        {
          key: each.name,
          title: each.name,
          'aria-pressed': `${each === file}`,
          onclick: () => {
            this.workspace.chosen = each.name;
            this.app.redraw();
          },
        },
        labelOf(each, files),
        isUnsaved(each) && ' •',
      );
    return h(
      'section',
      { key: 'editor', class: 'editor', 'aria-label': t('Your files') },
      h(
        'div',
        { class: 'file-tabs' },
        files.map(tab),
        omitted > 0 && h('span', { class: 'soft' }, `+${omitted}`),
        h(
          'button',
          {
            key: '/add',
            class: 'plain',
            'aria-label': t('Add a file'),
            title: t('Add a file'),
            onclick: () => this.add(),
          },
          '+',
        ),
        h('span', { class: 'aside', role: 'status' }, unsaved.length > 0 ? t('Not saved') : t('Saved')),
        h(
          'button',
          {
            key: '/save',
            class: 'plain',
            title: 'Ctrl-S',
            disabled: unsaved.length === 0,
            onclick: this.handlers.save,
          },
          t('Save'),
        ),
      ),
      note,
      file?.theirs && this.conflict(file),
      file &&
        (file.stored.why_not
          ? h('p', { class: 'empty' }, t('You cannot edit this file here: {}.', file.stored.why_not))
          : h('div', {
              key: 'area',
              class: 'code-area',
              drawn: (/** @type {HTMLElement} */ host) => this.mount(host, file),
            })),
      h('small', { key: 'keys', class: 'way-out' }, t('Esc leaves the editor')),
    );
  }

  /** @type {(host: HTMLElement, file: WorkFile) => void} */
  mount(host, file) {
    if (!this.area) return;
    if (this.area.element.parentNode !== host) host.append(this.area.element);
    this.area.show(file, this.handlers);
    if (this.target) this.area.mark(this.target.line, this.target.text);
    this.target = null;
  }

  /** @param {WorkFile} file */
  conflict(file) {
    const choice = (/** @type {string} */ words, /** @type {'keepMine' | 'takeTheirs'} */ what) =>
      h(
        'button',
        {
          class: 'plain',
          onclick: () => {
            this.workspace[what](file);
            this.save();
          },
        },
        words,
      );
    return h(
      'div',
      { class: 'note', role: 'alert' },
      h('p', null, t('{} was changed outside this page, and you have changed it here too.', file.name)),
      h('details', null, h('summary', null, t('The text on the disk')), h('pre', null, file.theirs?.text ?? '')),
      h(
        'p',
        { class: 'buttons' },
        choice(t('Keep my text'), 'keepMine'),
        choice(t('Take the text on the disk'), 'takeTheirs'),
      ),
    );
  }
}
