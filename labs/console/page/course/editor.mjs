// Editor: the learner's files beside a lab's text. It saves them by itself.
import { t, withCode } from '../labels.mjs';
import { menu } from '../parts/menu.mjs';
import { Refresh } from '../refresh.mjs';
import { h } from '../view.mjs';
import { codeArea } from './code_area.mjs';
import { isUnsaved, Workspace } from './workspace.mjs';

/**
 * @typedef {import('./workspace.mjs').WorkFile} WorkFile
 * @typedef {import('./types.mjs').SourceLine} SourceLine
 */

const look_ms = 1500; // How often the editor saves, and checks for files that another editor has saved.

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
  unlisted = ''; // The name of a file that the learner has just made, and that the editor does not list.

  /**
   * @param {import('./types.mjs').App} app
   * @param {string} lab
   * @param {() => void} grade
   * @param {() => boolean} isInUse Whether the grader runs the files, or grades each save. A restarted
   *   program would then get a half-typed line, so the editor does not save by itself.
   */
  constructor(app, lab, grade, isInUse) {
    this.app = app;
    this.isInUse = isInUse;
    this.workspace = Workspace.of(lab);
    const changed = () => {
      this.hasTyped = true;
      this.unlisted = '';
      app.redraw();
    };
    this.handlers = { changed, save: () => this.save(), grade };
    this.refresh = new Refresh(app, () => this.synchronize(), look_ms);
    // A hidden page does not refresh, and the learner may have gone to a terminal to grade.
    document.addEventListener('visibilitychange', this.saveAside);
    this.ready = Promise.all([
      this.refresh.now(),
      codeArea().then((area) => {
        this.area = area;
      }),
    ]);
  }

  async autosave() {
    if (!this.isInUse() && !this.workspace.lacksToken) await this.workspace.autosave();
  }

  saveAside = () => this.app.try(() => this.autosave(), this.refresh);

  async synchronize() {
    await this.workspace.read();
    this.app.redraw();
    await this.autosave();
    this.app.redraw();
  }

  close() {
    document.removeEventListener('visibilitychange', this.saveAside);
    this.saveAside();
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

  /** @type {(name: string | undefined, make: (name: string) => Promise<void>) => Promise<void>} */
  async makeFile(name, make) {
    if (!name) return;
    this.unlisted = '';
    await this.app.try(async () => {
      await make(name);
      if (this.workspace.chosen === name && !this.workspace.has(name)) this.unlisted = name;
    });
    this.app.redraw();
  }

  add() {
    this.makeFile(prompt(t('The name of the new file:'))?.trim(), (name) => this.workspace.add(name));
  }

  /** @param {WorkFile} file */
  rename(file) {
    const wanted = prompt(t('The new name of {}:', file.name), file.name)?.trim();
    if (wanted !== file.name) this.makeFile(wanted, (name) => this.workspace.rename(file, name));
  }

  /** @param {WorkFile} file */
  async remove(file) {
    if (!confirm(t('Delete {}? You cannot undo that.', file.name))) return;
    await this.app.try(() => this.workspace.remove(file));
    this.app.redraw();
  }

  /** @param {WorkFile} file */
  fileMenu(file) {
    /** @type {(words: string, action: 'rename' | 'remove') => unknown} */
    const item = (words, action) =>
      h(
        'button',
        { popovertarget: 'file-menu', popovertargetaction: 'hide', onclick: () => this[action](file) },
        words,
      );
    const label = t('Rename or delete the file');
    return menu(
      'file-menu',
      { sign: '⋯', class: 'plain', 'aria-label': label, title: label },
      item(t('Rename {}', file.name), 'rename'),
      item(t('Delete {}', file.name), 'remove'),
    );
  }

  /**
   * Opens the program's error, or the line that the advice names. Otherwise it opens the TODO of a new
   * step, unless the learner is typing.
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
        file && !file.stored.why_not && this.fileMenu(file),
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
      this.unlisted &&
        h(
          'p',
          { class: 'note', role: 'status' },
          t('{} is in your folder, but this editor does not show such files.', this.unlisted),
        ),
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
