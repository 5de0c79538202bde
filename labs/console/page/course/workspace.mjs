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

// A browser finishes a request after its page has closed only if such requests have 64 KiB in all.
const parting_bytes_max = 60_000;

// Saves the latest changes when the page is closed. The browser warns if one may not be saved.
addEventListener('beforeunload', (event) => {
  const changes = [...workspaces.values()].flatMap((workspace) =>
    workspace.unsaved.map((file) => ({ workspace, file })),
  );
  const bytes = new Blob([JSON.stringify(changes.map(({ file }) => file.text))]).size;
  const isBlocked = changes.some(({ workspace, file }) => workspace.isSaving || workspace.hasFailed || file.theirs);
  if (isBlocked || bytes > parting_bytes_max) event.preventDefault();
  else for (const { workspace, file } of changes) workspace.store(file, { keepalive: true });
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
  hasFailed = false; // Whether a request for the files has failed since the latest save.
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
      this.hasFailed = true;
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
  has(name) {
    return this.files.some((file) => file.name === name);
  }

  // Reads the files after one was added, renamed or deleted, and opens the file `name`.
  /** @param {string} name */
  async reopen(name) {
    ++this.saves;
    this.chosen = name;
    await this.saving.catch(() => {}); // Whoever began that save reports its error.
    await this.read();
  }

  /** @param {string} name */
  async add(name) {
    if (!this.has(name)) await send('POST', this.address, { name, text: '', version: '' });
    await this.reopen(name);
  }

  /** @type {(file: WorkFile, name: string) => Promise<void>} */
  async rename(file, name) {
    if (!(await this.save())) return;
    await send('POST', this.address, { name: file.name, version: file.stored.version, new_name: name });
    await this.reopen(name);
  }

  /** @param {WorkFile} file */
  async remove(file) {
    if (!(await this.save())) return;
    await send(
      'DELETE',
      `${this.address}?${new URLSearchParams({ name: file.name, version: file.stored.version ?? '' })}`,
    );
    await this.reopen('');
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
  // resolve a conflict first, and then opens that file.
  save() {
    return this.inTurn(async () => {
      for (const file of this.unsaved) {
        if (await this.store(file)) continue;
        this.chosen = file.name;
        await this.read();
        return false;
      }
      return true;
    });
  }

  // Saves the changed files that have no conflict, and leaves the open file as it is.
  autosave() {
    return this.inTurn(async () => {
      for (const file of this.unsaved.filter(({ theirs }) => !theirs)) await this.store(file);
      return true;
    });
  }

  /** @param {() => Promise<boolean>} save */
  inTurn(save) {
    this.saving = this.saving.then(save, save);
    return this.saving;
  }

  // Writes one file. Resolves to false if it has changed on the disk since the editing began.
  /** @type {(file: WorkFile, options?: RequestInit) => Promise<boolean>} */
  async store(file, options) {
    const { name, text } = file;
    this.isSaving = true;
    try {
      const { version } = await send('POST', this.address, { name, text, version: file.stored.version }, options);
      file.stored = { name, text, version };
      this.hasFailed = false;
      return true;
    } catch (error) {
      this.hasFailed = true;
      if (/** @type {{ status?: number }} */ (error).status !== 409) throw error;
      return false;
    } finally {
      this.isSaving = false;
      ++this.saves;
    }
  }
}
