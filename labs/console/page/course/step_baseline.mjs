// The versions of the learner's files when the current step began. While the files have these
// versions, the learner has not tried the step, so its checks must fail and say nothing bad.
import { isUnsaved } from './workspace.mjs';

/** @typedef {import('./types.mjs').Lab} Lab */
/** @typedef {import('./workspace.mjs').WorkFile} WorkFile */
/** @typedef {Record<string, string | undefined>} Versions The version of each file, by its name. */

// A step begins again when the learner starts the lab over.
/** @type {(lab: Lab) => string} */
const attemptOf = (lab) => `${lab.reset_ms} ${lab.steps_done}`;

export class StepBaseline {
  /** @param {string} lab */
  constructor(lab) {
    this.key = `baseline-${lab}`;
    /** @type {{ attempt?: string, versions?: Versions }} */
    this.stored = JSON.parse(localStorage.getItem(this.key) ?? '{}');
  }

  /**
   * Notes the versions if a step has begun. They stay unknown if a run has tried the step before
   * this browser saw it.
   * @param {Lab} lab
   * @param {WorkFile[]} files
   * @param {Versions} ofLatestRun
   */
  follow(lab, files, ofLatestRun) {
    if (this.stored.attempt === attemptOf(lab) || files.length === 0) return;
    const [latest] = lab.runs;
    const isGraded = latest && latest.time_ms >= lab.reset_ms;
    const current = Object.fromEntries(files.map(({ name, stored }) => [name, stored.version]));
    const versions = isGraded ? (lab.step_runs[latest.id] ? ofLatestRun : undefined) : current;
    this.stored = { attempt: attemptOf(lab), versions };
    localStorage.setItem(this.key, JSON.stringify(this.stored));
  }

  /**
   * Whether the next step needs a change of the files, and they have none.
   * @param {Lab} lab
   * @param {WorkFile[]} files
   * @param {Versions} [ofRun] To ask about the files as a run had them, instead of as they are now.
   */
  isUntried(lab, files, ofRun) {
    const { attempt, versions } = this.stored;
    const step = lab.checklist[lab.next_graded_step - 1];
    if (!versions || attempt !== attemptOf(lab) || !step?.needs_edit || step.state !== 'todo') return false;
    return files.every((file) =>
      ofRun
        ? ofRun[file.name] === versions[file.name]
        : !isUnsaved(file) && file.stored.version === versions[file.name],
    );
  }
}
