// Which step of a lab is on the screen. A finished step stays there until the learner goes on, so the
// browser remembers the step that the learner works on. Steps count from 1.

/** @typedef {import('./types.mjs').Lab} Lab */

// Whether a step that was done is broken now. That step is then shown. Its repair leads back to the
// step that the learner had reached.
/** @type {(lab: Lab) => boolean} */
const isRepairing = ({ checklist, steps_done: done }) => checklist[done]?.state === 'broken';

export class StepCursor {
  /** @type {'step' | 'goal' | 'text' | ''} The selected tab beside the editor. */
  tab = '';
  working = 0;
  lookedAt = 0; // A step that the learner has chosen to view, or 0 for the current one.

  /** @param {string} lab */
  constructor(lab) {
    this.key = `step-${lab}`;
    this.working = Number(localStorage.getItem(this.key));
  }

  /**
   * Updates the current step from the lab's progress. A finished step is left after a later run
   * that finished no step, or after a wrong answer in answers.txt.
   * @param {Lab} lab
   * @param {boolean} isUnjudged True if the latest run is in progress, or was stopped.
   */
  follow(lab, isUnjudged) {
    const [latest] = lab.runs;
    const finished = latest && lab.step_runs[latest.id];
    const isRecent = isUnjudged || !latest || (finished && lab.wrong_answers.length === 0) || latest.outcome === 'PASS';
    this.tab ||= lab.folder && (this.working || latest || lab.steps_done) ? 'step' : 'goal';
    this.working ||= finished || lab.steps_done + 1;
    const isAhead = this.working > lab.next_graded_step && !isRepairing(lab);
    if (isAhead || (this.isFinished(lab) && !isRecent)) this.working = lab.steps_done + 1;
    this.working = Math.min(this.working, lab.steps.length);
    if (this.tab === 'step' && lab.folder) this.remember();
  }

  remember() {
    localStorage.setItem(this.key, `${this.working}`);
  }

  /** @param {Lab} lab */
  isFinished({ steps, steps_done: done }) {
    return steps.length > 0 && done >= this.working;
  }

  /** @param {Lab} lab */
  current(lab) {
    if (this.isFinished(lab)) return lab.steps_done;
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
