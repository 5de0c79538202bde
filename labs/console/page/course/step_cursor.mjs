// Which step of a lab is on the screen. A finished step stays there until the learner goes on, so the
// browser remembers the step that the learner works on. Steps count from 1.

/** @typedef {import('./types.mjs').Lab} Lab */

// Whether a step that was done is broken now. That step is then shown. Its repair leads back to the
// step that the learner had reached.
/** @type {(lab: Lab) => boolean} */
const isRepairing = ({ checklist, steps_done: done }) => checklist[done]?.state === 'broken';

// Returns the step's question of this kind that has no answer yet.
/** @type {(lab: Lab, step: number, kind: string) => import('./types.mjs').LabQuestion | undefined} */
export const openQuestion = ({ questions }, step, kind) =>
  questions.find((asked) => asked.step === step && asked.kind === kind && asked.chosen === null);

// Whether the latest grade agrees that the last finished step works. A step keeps its tick after a
// run that does not reach its checks, but the page does not announce it beside such a run.
/** @type {(lab: Lab) => boolean} */
const isConfirmed = ({ runs: [latest], has_own_error: hasOwnError, checklist, steps_done: done }) =>
  latest?.outcome !== 'FAIL' || (!hasOwnError && checklist[done - 1].checks.every(({ state }) => state === 'met'));

export class StepCursor {
  /** @type {'step' | 'goal' | 'text' | ''} The selected tab beside the editor. */
  tab = '';
  working = 0;
  lookedAt = 0; // A step that the learner has chosen to view, or 0 for the current one.
  isUnjudged = false;

  /** @param {string} lab */
  constructor(lab) {
    this.key = `step-${lab}`;
    this.working = Number(localStorage.getItem(this.key));
  }

  /**
   * Updates the current step from the lab's progress. A finished step is left after a later run
   * that finished no step, or after a wrong answer in answers.txt, unless it waits for a look.
   * @param {Lab} lab
   * @param {boolean} isUnjudged True if the latest run is in progress, or was stopped.
   */
  follow(lab, isUnjudged) {
    this.isUnjudged = isUnjudged;
    const [latest] = lab.runs;
    const finished = latest && lab.step_runs[latest.id];
    const isRecent = isUnjudged || !latest || (finished && lab.wrong_answers.length === 0) || latest.outcome === 'PASS';
    this.tab ||= lab.folder && (this.working || latest || lab.steps_done) ? 'step' : 'goal';
    this.working ||= finished || lab.steps_done + 1;
    const isAhead = this.working > lab.next_graded_step && !isRepairing(lab);
    const stays = this.isFinished(lab) && (isRecent || this.awaitsLook(lab));
    if (isAhead || (lab.steps_done >= this.working && !stays)) this.working = lab.steps_done + 1;
    this.working = Math.min(this.working, lab.steps.length);
    if (this.tab === 'step' && lab.folder) this.remember();
  }

  remember() {
    localStorage.setItem(this.key, `${this.working}`);
  }

  /** @param {Lab} lab */
  isFinished(lab) {
    return lab.steps_done >= Math.max(this.working, 1) && (this.isUnjudged || isConfirmed(lab));
  }

  // Whether the finished step on the screen still needs the answer to a question about its run.
  /** @param {Lab} lab */
  awaitsLook(lab) {
    const step = this.current(lab);
    return this.isFinished(lab) && step < lab.steps.length && Boolean(openQuestion(lab, step, 'look'));
  }

  // A run may finish several steps. The last one is shown, after each one that asks about the run.
  /** @param {Lab} lab */
  finishedStep({ questions, steps, steps_done: done }) {
    const looks = questions.filter(({ kind, step }) => kind === 'look' && step >= this.working && done < steps.length);
    return Math.min(done, ...looks.map(({ step }) => step));
  }

  /** @param {Lab} lab */
  current(lab) {
    if (this.isFinished(lab)) return this.finishedStep(lab);
    return isRepairing(lab) ? lab.steps_done + 1 : this.working;
  }

  /** @param {Lab} lab */
  shown(lab) {
    return this.lookedAt || this.current(lab);
  }

  // Shows a step. Without an argument, it returns to the current one.
  show(step = 0) {
    this.tab = 'step';
    this.lookedAt = step;
  }

  /** @type {(lab: Lab, step: number) => void} */
  workOn(lab, step) {
    this.working = Math.min(step, lab.steps.length);
    this.remember();
    this.show();
  }
}
