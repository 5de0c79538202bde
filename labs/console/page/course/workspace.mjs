// Workspace: the learner's files of one lab, as the page has them. It outlives the page of the lab, so
// unsaved text survives a look at another one, and a reload. A file that another editor has saved is taken over if
// it has no unsaved change here. Otherwise the learner chooses (labs/console/course/work_files.h).
import { get, path, send } from '../api.mjs';

/**
 * @typedef {{ name: string, text?: string, version?: string, why_not?: string }} StoredFile
 * @typedef {object} WorkFile
 * @property {string} name
 * @property {string} text The file's current text in the editor.
 * @property {StoredFile} stored The stored version that the editing began from.
 * @property {StoredFile} [theirs] The version on the disk, if it has changed since. It has no text
 *   if the file was deleted.
 */

/** @type {Map<string, Workspace>} */
const workspaces = new Map();

/** @type {(file: WorkFile) => boolean} */
export const isUnsaved = ({ text, stored }) => text !== (stored.text ?? '');

addEventListener('beforeunload', (event) => {
  if ([...workspaces.values()].some(({ unsaved }) => unsaved.length > 0)) event.preventDefault();
});

// Ranks a file for sorting: the program first, then its other files, then the `run` script, and
// last generated or uneditable files.
/** @type {(file: WorkFile) => number} */
function rankOf({ name, stored }) {
  if (stored.why_not || /^go\.(mod|sum)$/.test(name)) return 4;
  if (/^(main\.|compose)/i.test(name)) return 0;
  if (/^src\/.*\.(java|kt|py|go|[cm]?js|ts)$/.test(name)) return 1;
  return name === 'run' ? 3 : 2;
}

export class Workspace {
  /** @type {WorkFile[]} */
  files = [];
  omitted = 0;
  chosen = '';
  step = -1; // The step at whose TODO the editor was last opened.
  lacksToken = false;
  saves = 0; // Counts the finished saves. A response from before a save is out of date.
  isSaving = false;
  saving = Promise.resolve(true);

  /** @param {string} lab */
  constructor(lab) {
    this.address = path('api', 'labs', lab, 'files');
    this.files = JSON.parse(sessionStorage.getItem(this.address) ?? '[]');
    addEventListener('pagehide', () => sessionStorage.setItem(this.address, JSON.stringify(this.unsaved)));
  }

  /** @param {string} lab */
  static of(lab) {
    const workspace = workspaces.get(lab) ?? new Workspace(lab);
    workspaces.set(lab, workspace);
    return workspace;
  }

  get unsaved() {
    return this.files.filter(isUnsaved);
  }
  /** @returns {WorkFile | undefined} */
  get current() {
    return this.files.find(({ name }) => name === this.chosen) ?? this.files[0];
  }

  async read() {
    const { saves } = this;
    const answer = await get(this.address).catch((error) => {
      if (error.status !== 401) throw error;
    });
    this.lacksToken = !answer;
    if (!answer || saves !== this.saves || this.isSaving) return;
    /** @type {Map<string, StoredFile>} */
    const stored = new Map(answer.files.map((/** @type {StoredFile} */ file) => [file.name, file]));
    const added = [...stored.values()].filter(({ name }) => !this.files.some((file) => file.name === name));
    this.files = [
      ...this.files.filter((file) => stored.has(file.name) || isUnsaved(file)),
      ...added.map((file) => ({ name: file.name, text: file.text ?? '', stored: file })),
    ];
    for (const file of this.files) {
      const theirs = stored.get(file.name) ?? { name: file.name, version: '' };
      file.theirs = theirs.version === file.stored.version ? undefined : theirs;
      if (!isUnsaved(file) || file.text === theirs.text) this.takeTheirs(file);
    }
    this.files.sort((a, b) => rankOf(a) - rankOf(b));
    this.omitted = answer.omitted;
  }

  /** @param {string} name */
  async add(name) {
    if (!this.files.some((file) => file.name === name))
      await send('POST', this.address, { name, text: '', version: '' });
    ++this.saves;
    this.chosen = name;
    await this.read();
  }

  /** @param {WorkFile} file */
  takeTheirs(file) {
    if (file.theirs) Object.assign(file, { text: file.theirs.text ?? '', stored: file.theirs, theirs: undefined });
  }

  /** @param {WorkFile} file */
  keepMine(file) {
    Object.assign(file, { stored: file.theirs ?? file.stored, theirs: undefined });
  }

  // Saves the changed files, after any save in progress. Resolves to false if the learner must
  // resolve a conflict first.
  save() {
    const next = () => this.saveNow();
    this.saving = this.saving.then(next, next);
    return this.saving;
  }

  async saveNow() {
    for (const file of this.unsaved) {
      const { name, text } = file;
      this.isSaving = true;
      const saved = await send('POST', this.address, { name, text, version: file.stored.version })
        .catch((error) => {
          if (error.status !== 409) throw error;
        })
        .finally(() => {
          this.isSaving = false;
          ++this.saves;
        });
      if (!saved) {
        this.chosen = name;
        await this.read();
        return false;
      }
      file.stored = { name, text, version: saved.version };
    }
    return true;
  }
}
