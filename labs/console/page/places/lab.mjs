// A lab: /lab/01 is its task with the editor, /lab/01/NAME.md another text of its folder, /lab/01/result
// the latest run (?run=ID: an earlier one; ?rows=Join: only these rows), and
// /lab/01/solutions what a pass unlocks.
import { get, path, send } from '../api.mjs';
import { answers_file, lacksAnswer } from '../course/answers_form.mjs';
import { readArticle } from '../course/article.mjs';
import { CoursePlace } from '../course/course_place.mjs';
import { Editor } from '../course/editor.mjs';
import { labBar } from '../course/lab_bar.mjs';
import { hintsPanel, missingPackages } from '../course/panels.mjs';
import { PythonInstallation } from '../course/python_installation.mjs';
import { LabResult } from '../course/result.mjs';
import { solutionsView } from '../course/solutions.mjs';
import { StepBaseline } from '../course/step_baseline.mjs';
import { openQuestion, StepCursor } from '../course/step_cursor.mjs';
import { codeMirror } from '../course/syntax.mjs';
import { taskView } from '../course/task_view.mjs';
import { t } from '../labels.mjs';
import { h } from '../view.mjs';

/** @typedef {import('../course/types.mjs').Lab} Lab */

const command_pattern =
  /^\S*lab (grade|hint|quiz|watch|evidence|replay|explain)(?: (\d\d)| ID)?(?: --rows ['"]?([^'"]+)['"]?)?$/;

/** @extends {CoursePlace<Lab>} */
export default class LabPlace extends CoursePlace {
  title = 'Lab';
  /** @type {ReturnType<typeof readArticle> | null} */
  text = null;
  /**
   * The texts of the lab's stages, by step number.
   * @type {Record<string, ReturnType<typeof readArticle>>}
   */
  stages = {};
  /** @type {unknown[]} */
  hints = [];
  /** @type {import('../course/types.mjs').Solution[] | null} */
  solutions = null;
  /**
   * The reader's choice for grading on each save, until the server responds.
   * @type {boolean | null}
   */
  willWatch = null;
  /** @type {Editor | null} */
  editor = null;
  pointed = ''; // The run, error line and step that the editor last pointed at.
  judged = ''; // The latest run at the time when the lab was last loaded.
  busy = ''; // The command that the server is working on.
  repeated = ''; // The id of the question that the learner is answering again.
  isChoosing = false; // Whether the learner has opened the list of programming languages.
  notice = ''; // The message about what the latest command did.
  focused = ''; // The selector of the element that gets the focus at the next redraw.
  revealed = ''; // The selector of the element that the next redraw scrolls into view.

  /**
   * @param {import('../course/types.mjs').App} app
   * @param {string[]} parts
   */
  constructor(app, [id, ...rest]) {
    const text = rest.join('/');
    const tab = text === 'result' || text === 'solutions' ? text : 'task';
    super(app, path('api', 'labs', id), { text: tab === 'task' ? text : '' });
    this.tab = tab;
    this.cursor = new StepCursor(id);
    this.baseline = new StepBaseline(id);
    if (this.query.text) this.cursor.tab = 'text';
    this.colors = codeMirror();
    this.result = new LabResult(app, new URLSearchParams(location.search));
    this.python = new PythonInstallation(app, path('api', 'labs', id), () => this.load());
  }

  close() {
    this.result.close();
    this.python.follow(false);
    this.editor?.close();
    super.close();
  }

  /** @param {Lab} lab */
  async loaded(lab) {
    const [{ id: latest = '-' } = {}] = lab.runs;
    // While the state of grading is unknown, a grade that was running may still be.
    this.cursor.follow(lab, this.grading ? Boolean(this.own?.running || this.own?.stopped) : this.cursor.isUnjudged);
    if (this.judged && this.judged !== latest) this.cursor.show();
    this.judged = latest;
    if (lab.folder && lab.missing.length === 0 && !lab.lacks_python) this.query.equipped = '1';
    this.python.follow(Boolean(lab.folder && lab.lacks_python));
    await this.colors;
    const origin = {
      path: lab.text.path,
      texts: lab.texts,
      inPlaceOf: (/** @type {string} */ code) => this.controlFor(code, lab),
    };
    this.title = lab.title;
    this.text = readArticle(lab.text.html, origin, { hasGoal: !this.query.text, stepsHeadings: ['Steps', t('Steps')] });
    for (const [step, { html, path: file }] of Object.entries(lab.stages)) {
      this.stages[step] = readArticle(html, { ...origin, path: file }, { hasGoal: true });
    }
    this.hints = lab.hints.map((hint) => readArticle(hint, origin).body);
    sessionStorage.setItem('lab', lab.id);
    if (lab.folder && this.takesOrders) {
      const isInUse = () => Boolean(this.result.requested || this.own?.running || this.own?.watching);
      this.editor ??= new Editor(this.app, lab.id, () => this.grade(), isInUse);
      await this.editor.ready;
    }
    if (this.tab === 'solutions' && lab.state === 'passed') {
      this.solutions = (await get(path('api', 'labs', lab.id, 'solutions'))).solutions;
    }
    this.app.redraw();
    await this.updateResult(lab);
  }

  /** @param {Lab} lab */
  async updateResult(lab) {
    if (this.tab === 'solutions') return;
    await this.result.update(lab, this.own);
    await this.editor?.ready;
    if (this.tab !== 'task' || !this.answer?.folder) return;
    const { answer: newest, result, own } = this;
    const [latest] = newest.runs;
    const isLoaded = !latest || (result.playerOf(newest, own) && result.runOf(newest, own) === latest.id);
    if (isLoaded && !own?.running) this.baseline.follow(newest, this.editor?.workspace.files ?? [], result.versions);
    this.point(newest);
    this.app.redraw();
  }

  // Whether the shown run had the files with which the current step began.
  /** @param {Lab} lab */
  isRunUntried(lab) {
    const files = this.editor?.workspace.files ?? [];
    return Boolean(this.result.playerOf(lab, this.own)) && this.baseline.isUntried(lab, files, this.result.versions);
  }

  // Whether the current step's run needs a prediction that answers.txt does not have.
  /** @param {Lab} lab */
  lacksPrediction(lab) {
    const checks = lab.checklist[lab.next_graded_step - 1]?.checks ?? [];
    return checks.some(({ id }) => id === 'predicted') && lacksAnswer(this.editor);
  }

  /**
   * Returns what the current step needs before a grade is of use.
   * @param {Lab} lab
   * @returns {'predict' | 'edit' | ''}
   */
  firstAction(lab) {
    const { cursor } = this;
    const step = cursor.current(lab);
    if (!this.takesOrders || !lab.folder || cursor.isFinished(lab) || cursor.shown(lab) !== step) return '';
    if (this.own?.running || this.result.requested) return '';
    const isGraded = step === lab.next_graded_step;
    const needsAnswers = isGraded || lab.steps[step - 1]?.includes(answers_file);
    if (openQuestion(lab, step, 'predict') || (needsAnswers && this.lacksPrediction(lab))) return 'predict';
    const files = this.editor?.workspace.files ?? [];
    return isGraded && this.isEditing && this.baseline.isUntried(lab, files) ? 'edit' : '';
  }

  askPrediction() {
    this.cursor.show();
    this.revealed = '.step .unanswered';
    this.focused = `${this.revealed} :is(button, input)`;
    this.app.redraw();
  }

  /** @param {Lab} lab */
  startEditing(lab) {
    if (this.editor) this.editor.workspace.step = -1;
    // The learner has asked for the line, so it is shown even if finding it is the step's lesson.
    this.editor?.point({ ...lab, lesson_run: '' }, undefined, false);
    this.editor?.area?.focus();
    this.app.redraw();
  }

  // Returns the last line of the learner's files that the advice of the shown run names, such as main.py:23.
  /** @param {Lab} lab */
  advisedLine(lab) {
    const player = this.result.playerOf(lab, this.own);
    if (!player || lab.step_runs[player.run.verdict?.run] || player.run.verdict?.run === lab.lesson_run)
      return undefined;
    const { advice = '' } =
      player.run.findings?.find((/** @type {{ rule: string }} */ { rule }) => rule === player.rule) ?? {};
    const [, file, line] = [...advice.matchAll(/([\w./-]+):(\d+)/g)].at(-1) ?? [];
    return file ? { file, line: Number(line) } : undefined;
  }

  // Points the editor at the program's error or the line of the advice, or at the next step's TODO.
  /** @param {Lab} lab */
  point(lab) {
    const ended = this.result.endingOf(lab, this.own);
    // Only this console's own run counts: since any other, the lines may have moved.
    const isOwn = ended && ended.run === (this.own?.verdict ?? this.own?.trial)?.run;
    const error = isOwn ? (ended.first_error.file ? ended.first_error : this.advisedLine(lab)) : undefined;
    const shown = `${this.result.runOf(lab, this.own)} ${error?.line} ${lab.steps_done}`;
    if (shown === this.pointed || (this.pointed && !ended)) return;
    this.pointed = shown;
    this.editor?.point(lab, error, this.cursor.isFinished(lab));
    if (lab.wrong_answers.length > 0) this.revealed = '.wrong-answer';
    this.app.redraw();
  }

  // Shows a step. Without an argument, it shows the current one.
  show(step = 0) {
    this.cursor.show(step);
    if (this.answer?.folder) this.cursor.remember();
    if (!document.activeElement?.closest('.step-row, .tabs')) this.focused = '.step h2';
    this.app.redraw();
  }

  /** @param {'step' | 'goal' | 'text'} tab */
  openTab(tab) {
    if (tab === 'step') this.show();
    this.cursor.tab = tab;
    this.app.redraw();
  }

  /** @type {(lab: Lab, step: number) => void} */
  workOn(lab, step) {
    this.cursor.workOn(lab, step);
    this.pointed = '';
    this.point(lab);
    this.show();
  }

  // Returns the button or link that replaces a ./lab command in a lab's text, if the page has one.
  /** @type {(code: string, lab: Lab) => unknown} */
  controlFor(code, { id, folder }) {
    const [, command, lab, rows] = command_pattern.exec(code) ?? [];
    if (!command || (lab ?? id) !== id || !this.takesOrders) return undefined;
    const button = (/** @type {string} */ words, /** @type {() => void} */ onclick) =>
      h('button', { class: 'plain in-text', title: code, disabled: !folder, onclick }, words);
    if (command === 'grade') return button(t('Grade'), () => this.grade());
    if (command === 'hint') return button(t('Hint'), () => this.hint());
    if (command === 'watch') return button(t('on each save'), () => this.watch(true));
    if (command === 'quiz') return button(t('Questions'), () => this.show());
    const link = (/** @type {string} */ words, query = '') =>
      h('a', { href: `/lab/${id}/result${query}`, title: code }, words);
    if (rows) return link(t('The list of requests'), `?${new URLSearchParams({ rows })}`);
    return link(command === 'replay' ? t('Replay') : t('Result'));
  }

  advanced() {
    const { answer: lab } = this;
    if (lab) this.attempt(() => this.updateResult(lab), this.result);
  }

  // The state of grading, if it is about this lab.
  get own() {
    return this.grading?.lab === this.answer?.id ? this.grading : null;
  }
  get takesOrders() {
    return !this.app.console.why_no_grading;
  }
  get isEditing() {
    return this.tab === 'task' && Boolean(this.answer?.folder && this.editor?.isUsable);
  }

  /** @type {(what: string, body?: object) => Promise<any>} */
  order(what, body) {
    const { id = '', language } = this.answer ?? {};
    return this.app.try(() => send('POST', path('api', 'labs', id, what), { lang: language, ...body }));
  }

  // Sends a command and reloads. Its button looks busy from the click until the page shows the
  // effect.
  /** @type {(what: string, body?: object) => Promise<any>} */
  async orderAndLoad(what, body) {
    if (this.busy === what) return undefined;
    this.busy = what;
    this.app.redraw();
    const done = await this.order(what, body);
    if (done) await Promise.all([this.editor?.refresh.now(), this.load()]);
    this.busy = '';
    this.app.redraw();
    return done;
  }

  /** @param {string} starter */
  choose(starter) {
    this.isChoosing = true;
    this.query.in = starter;
    if (this.answer) this.answer.starter = starter;
    this.load();
  }

  /** @param {'start' | 'reset'} what */
  async start(what) {
    if (this.editor && !(await this.editor.save())) return;
    delete this.query.equipped;
    // A start that names a language stores it. A learner without one has accepted the page's suggestion.
    const isChoice = this.query.in || (what === 'start' && this.answer?.preferred_starters.length === 0);
    const done = await this.orderAndLoad(what, { in: isChoice ? this.answer?.starter : '' });
    if (!done || !this.answer) return;
    delete this.query.in;
    if (this.editor) this.editor.workspace.step = -1;
    this.workOn(this.answer, this.answer.steps_done + 1);
    if (this.answer.steps.length === 0) this.cursor.tab = 'goal';
    this.notice = what === 'reset' ? done.output.split('\n')[0] : '';
    if (this.answer.lacks_python) await this.python.start();
  }

  async hint() {
    const { answer: lab } = this;
    if (!lab) return;
    this.cursor.workOn(lab, Math.max(this.cursor.working, lab.steps_done + 1));
    if (lab.hints.length < lab.hint_count) await this.orderAndLoad('hint', { number: lab.hints.length + 1 });
    this.revealed = '.hint:last-of-type';
    this.focused = `${this.revealed} summary`;
    this.app.redraw();
  }

  /** @type {(asked: import('../course/types.mjs').LabQuestion, choice: number) => Promise<void>} */
  async answerQuestion(asked, choice) {
    Object.assign(asked, { chosen: choice, revealed: false, isSending: true });
    this.repeatQuestion('');
    const stored = await this.order('answer', { question: asked.id, choice });
    if (stored && this.answer) this.answer.questions = stored.questions;
    else await this.load();
    this.revealed = `.question:has(#question-${asked.id})`;
    this.app.redraw();
  }

  /** @param {string} question */
  repeatQuestion(question) {
    this.repeated = question;
    this.focused = question && `#question-${question} + * .choice`;
    this.app.redraw();
  }

  /** @param {'grade' | 'try'} what */
  async grade(what = 'grade') {
    const { answer: lab } = this;
    if (!lab) return;
    const result = `/lab/${lab.id}/result`;
    if (what === 'grade' && this.isEditing && this.lacksPrediction(lab)) {
      this.workOn(lab, lab.next_graded_step);
      this.askPrediction();
      return;
    }
    if (!this.own?.running) this.result.requested = what;
    if (this.cursor.isFinished(lab) && !this.cursor.awaitsLook(lab)) this.cursor.workOn(lab, lab.steps_done + 1);
    this.cursor.show();
    this.app.redraw();
    const isSaved = !this.editor || (await this.editor.save());
    const state = isSaved && (await this.order(what));
    // Use the response's state, because the live feed may lag behind it.
    if (state && state.began_ms > (this.grading?.began_ms ?? 0)) this.graded(state);
    this.result.requested = '';
    this.advanced();
    this.app.redraw();
    // Go to the editor, which explains why the files were not saved.
    if (!isSaved && this.tab !== 'task') await this.app.go(`/lab/${lab.id}`);
    if (state && this.address !== result && !this.isEditing) await this.app.go(result);
  }

  async stop() {
    this.focused = '.grade';
    await this.orderAndLoad('stop');
  }

  /** @param {boolean} isOn */
  async watch(isOn) {
    this.willWatch = isOn;
    const state = await (isOn ? this.order('grade', { watch: true }) : this.order('unwatch'));
    // The live feed has the rest of the state, and may be ahead of this response.
    if (state && this.grading && state.began_ms > this.grading.began_ms) this.graded(state);
    else if (state && this.grading && !isOn) this.grading.watching = state.watching;
    this.willWatch = null;
    this.app.redraw();
  }

  /** @type {(key: string, event: KeyboardEvent) => boolean} */
  key(key, event) {
    if (!this.answer) return false;
    if (event.repeat && ['g', 'h'].includes(key)) return true;
    if (key === 'g' && this.takesOrders && this.answer.folder) this.grade();
    else if (key === 'h' && document.querySelector('.next-hint')) this.hint();
    else return this.tab === 'result' && this.result.key(key, event);
    return true;
  }

  about() {
    const { answer: lab } = this;
    // A lab of the short learning path shows its position on that path instead of its chapter.
    return lab && [!lab.short && h('span', { lang: lab.language }, lab.chapter), this.busyLab(lab.id)];
  }

  view() {
    const { answer: lab } = this;
    if (!lab || !this.text) return this.waiting('Reading the lab …');
    const focus = (/** @type {HTMLElement} */ body) => {
      const target = this.focused && body.ownerDocument.querySelector(this.focused);
      if (target instanceof HTMLElement) target.focus();
      if (this.revealed) body.querySelector(this.revealed)?.scrollIntoView({ block: 'nearest' });
      this.focused = '';
      this.revealed = '';
    };
    return this.main(
      labBar(this, lab),
      h(
        'div',
        { key: this.tab, class: 'lab-body', drawn: focus },
        lab.missing.length > 0 && missingPackages(lab),
        lab.folder && lab.lacks_python && this.python.view(this.takesOrders),
        this.tab === 'task' && taskView(this, lab),
        this.tab === 'result' && this.result.view(lab, this.own, hintsPanel(this, lab)),
        this.tab === 'solutions' && solutionsView(lab, this.solutions, this.editor?.workspace.files ?? []),
      ),
    );
  }
}
