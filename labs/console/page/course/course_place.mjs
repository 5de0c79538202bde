// What the pages of the course share: the reader's language, the state of grading, and staying current
// with what happens in a terminal.
import { get, listen, retry_ms } from '../api.mjs';
import { preferredLanguage, t } from '../labels.mjs';
import { languageMenu } from '../parts/language_menu.mjs';
import { h } from '../view.mjs';

/** @typedef {import('./types.mjs').App} App */
/** @typedef {import('./types.mjs').Grading} Grading */

/** @type {Map<string, number>} The scroll position of each address when the reader left it. */
const scrolled = new Map();

/** @template {import('./types.mjs').Languages} Answer */
export class CoursePlace {
  layout = 'of-course';
  address = location.pathname + location.search;
  /** @type {Answer | null} */
  answer = null;
  /** @type {Grading | null} */
  grading = null;
  isMissing = false;
  isPlaced = false;
  isBehind = false; // Whether a run has ended since `answer` was loaded.
  asked = 0;
  isClosed = false;
  /** @type {ReturnType<typeof setTimeout> | undefined} The next load, after a request has lost its connection. */
  retry;

  /**
   * @param {App} app
   * @param {string} source The API address from which the page loads its data.
   * @param {Record<string, string>} query
   */
  constructor(app, source, query = {}) {
    this.app = app;
    this.source = source;
    this.query = query;
    this.isConnected = true;
    const reload = () => this.load();
    addEventListener('focus', reload);
    this.stops = [
      () => removeEventListener('focus', reload),
      listen('/api/runs/latest', {
        message: (/** @type {{ id: string }} */ { id }) => this.isGradedHere(id) || reload(),
        state: undefined,
      }),
      listen('/api/grading', {
        message: (/** @type {Grading} */ state) => this.graded(state),
        state: (/** @type {boolean} */ isOpen) => this.connected(isOpen),
      }),
    ];
    // The first load is deferred until a subclass's constructor has set its fields.
    this.ready = Promise.resolve().then(reload);
  }

  close() {
    scrolled.set(this.address, scrollY);
    this.stops.forEach((stop) => stop());
    this.isClosed = true;
    clearTimeout(this.retry);
  }

  /**
   * Runs a part of the page's loading. If one of its requests loses its connection, the page loads
   * again until the console responds. The live feeds need not have noticed that loss.
   * @param {() => Promise<void>} work
   * @param {object} owner The error stays at the top of the page until work of the same owner succeeds.
   */
  attempt(work, owner) {
    const again = () => this.load().then(() => this.advanced());
    /** @param {{ status?: number }} error */
    const failed = (error) => {
      if (error.status === 0 && !this.isClosed) {
        clearTimeout(this.retry);
        this.retry = setTimeout(again, retry_ms);
      }
      throw error;
    };
    return this.app.try(() => work().catch(failed), owner);
  }

  load() {
    const turn = ++this.asked;
    const query = new URLSearchParams({ ...this.query, lang: preferredLanguage() });
    return this.attempt(async () => {
      const answer = await get(`${this.source}?${query}`).catch((error) => {
        this.isMissing = error.status === 404;
        throw error;
      });
      await this.app.translated;
      if (turn !== this.asked) return;
      this.answer = answer;
      this.isBehind = false;
      await this.loaded(answer);
      this.app.redraw();
    }, this);
  }

  /** @type {(answer: Answer) => unknown} */
  loaded() {
    return undefined;
  }

  /** @param {Grading} state */
  graded(state) {
    const { running, verdict, progress } = this.grading ?? {};
    const hasTicked = (state.progress?.completed_step ?? 0) > (progress?.completed_step ?? 0);
    const hasEnded = state.verdict ? state.verdict.run !== verdict?.run : running && !state.running;
    this.grading = state;
    if (hasEnded) this.isBehind = true;
    // Reload, so that a verdict is drawn together with the progress that it made.
    if (hasEnded || hasTicked) this.load();
    this.advanced();
    this.app.redraw();
  }

  // Whether this console grades the run. If so, the state of grading says when its progress is
  // stored.
  /** @param {string} run */
  isGradedHere(run) {
    const { running, trying, lab, verdict } = this.grading ?? {};
    return verdict?.run === run || (running && !trying && !verdict && run.startsWith(`${lab}-`));
  }

  advanced() {}

  // Handles a change of the connection. The state of grading is unknown until the feed sends it again.
  // If the console has ended, the reload shows its absence at the top of the page.
  /** @param {boolean} isOpen */
  connected(isOpen) {
    if (isOpen === this.isConnected) return;
    this.isConnected = isOpen;
    this.grading = null;
    this.load();
  }

  /**
   * @param {string} [except] A lab to leave out, because its own page already shows its grading.
   */
  busyLab(except) {
    const { lab, running, watching } = this.grading ?? {};
    return (
      (running || watching) &&
      lab !== except &&
      h(
        'a',
        { href: `/lab/${lab}/result` },
        running ? t('Grading lab {} …', lab ?? '') : t('Lab {} is graded on each save', lab ?? ''),
      )
    );
  }

  languageChoice() {
    const { language = '', languages = [] } = this.answer ?? {};
    return languageMenu(languages, language, (code) => {
      this.app.setLanguage(code);
      if (this.answer) this.answer.language = code;
      this.load();
    });
  }

  moved() {
    const target = [...document.querySelectorAll('.article [id]')].find(({ id }) =>
      [`#${id}`, `#${encodeURIComponent(id)}`].includes(location.hash),
    );
    if (target) target.scrollIntoView();
    else scrollTo(0, scrolled.get(this.address) ?? 0);
  }

  /** @param {unknown[]} children */
  main(...children) {
    const place = () => {
      if (!this.isPlaced) this.moved();
      this.isPlaced = true;
    };
    return h('main', { class: 'course', drawn: place }, children);
  }

  /** @param {string} text */
  waiting(text) {
    return this.isMissing && this.source !== '/api/labs'
      ? h('p', { class: 'empty' }, h('a', { href: '/labs' }, t('All labs')))
      : this.app.waiting(text);
  }
}
